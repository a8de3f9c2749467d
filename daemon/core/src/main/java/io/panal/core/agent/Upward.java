package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.sharing.NodeImageMessage;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A message from a node to the leader.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Upward {
    /// The first message of a session, in which a node describes itself to the leader.
    ///
    /// @param address the node's advertised address; if empty, the leader uses the connection's source address
    /// @param managerAddress the node's Raft address as `host:port`; empty on a worker
    record Hello(
            Node.Description description, String address, String managerAddress, Optional<Membership.Report> report)
            implements Upward {
        /// Creates a node's first message to the leader, without a membership report.
        public Hello(Node.Description description, String address, String managerAddress) {
            this(description, address, managerAddress, Optional.empty());
        }

        /// Creates a node's first message to the leader, with a membership report that supplies the Raft
        /// address.
        public Hello(Node.Description description, String address, Membership.Report report) {
            this(description, address, report.managerAddress(), Optional.of(report));
        }

        public Hello {
            Objects.requireNonNull(description.platform(), "a greeting needs the node's platform");
            Objects.requireNonNull(description.resources(), "a greeting needs the node's resources");
            Objects.requireNonNull(description.engine(), "a greeting needs the node's engine");
            Objects.requireNonNull(description.tlsInfo(), "a greeting needs the node's trusted roots");
        }
    }

    /// A node's message to the leader that updates the membership details from [Hello], such as the Raft address
    /// and certificate expiry.
    record OfMembership(Membership.Report report) implements Upward {
        public OfMembership {
            Objects.requireNonNull(report, "a message about the membership needs a report");
        }
    }

    /// A node's periodic liveness signal.
    ///
    /// @param clock the node's wall clock time, for detecting skew
    record Heartbeat(Optional<Instant> clock) implements Upward {
        public Heartbeat() {
            this(Optional.empty());
        }
    }

    /// A batch of task status reports from a node to the leader.
    record Reports(List<Report> reports) implements Upward {
        public Reports {
            reports = List.copyOf(reports);
        }
    }

    /// Confirms to the leader that the node has applied the network configuration. `generation` is the sequence
    /// number of the applied desired state.
    record Connected(long generation) implements Upward {}

    /// Requests addresses for a standalone container (`docker run`) on a swarm network. The leader responds with
    /// [Downward.Hosted].
    ///
    /// @param guest the attachment's ID, chosen by this node; the next orders contain the address lease under this
    ///     ID
    /// @param network the network's name or ID
    /// @param names the container's DNS names, starting with the container name
    /// @param address the requested address; empty for any
    /// @param disablesIpv6 whether the container needs no IPv6 address
    record Hosts(
            Id<Guest> guest, String container, String network, List<String> names, String address, boolean disablesIpv6)
            implements Upward {
        public Hosts {
            Objects.requireNonNull(guest, "a container's attachment needs an id");
            Objects.requireNonNull(container, "a container has a name");
            Objects.requireNonNull(network, "a network has a name");
            names = List.copyOf(names);
            address = address == null ? "" : address;
        }
    }

    /// Asks the leader to release the overlay addresses of standalone containers that are gone. The node repeats
    /// this message until the attachments leave the desired state.
    record Drops(List<Id<Guest>> guests) implements Upward {
        public Drops {
            guests = List.copyOf(guests);
        }
    }

    /// A message that coordinates the peer-to-peer distribution of images between nodes.
    record OfImages(NodeImageMessage word) implements Upward {
        public OfImages {
            Objects.requireNonNull(word, "a message about images needs content");
        }
    }

    /// Reports the state of the node's volumes to the leader. Sent after the first desired state of a session, and
    /// after each change.
    record OfVolumes(VolumeReports reports) implements Upward {
        public OfVolumes {
            Objects.requireNonNull(reports, "a message about volumes needs reports");
        }
    }

    /// Reports the node's load for autoscaling and traffic statistics.
    ///
    /// Sent periodically while an autoscaled service is running, at once when a request waits for such a service,
    /// and every few seconds while routes receive requests.
    record OfLoad(LoadReport report) implements Upward {
        public OfLoad {
            Objects.requireNonNull(report, "a message about load needs a report");
        }
    }

    /// Asks the leader to renew the leases of fenced tasks, which must stop when the node loses the leader. Sent
    /// periodically while the node has such tasks.
    record OfLeases(LeaseRequest request) implements Upward {
        public OfLeases {
            Objects.requireNonNull(request, "a message about leases needs a request");
        }
    }

    /// Announces that the daemon is stopping, for example for an upgrade, while the containers keep running. The
    /// leader then waits longer for the node.
    ///
    /// @param isFailure whether the daemon exits because of a fatal error, which gets no grace period
    record Pausing(boolean isFailure) implements Upward {}

    /// Announces that the host is shutting down, with all containers.
    record Parting() implements Upward {}

    /// Announces that the node is leaving the swarm permanently.
    record Farewell() implements Upward {}
}
