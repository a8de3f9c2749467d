package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import io.panal.core.sharing.NodeImageMessage;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A message from a node to the leader.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Upward {
    /// The first message of a session.
    ///
    /// @param address the address at which other nodes reach this one; if empty, the leader uses the connection's
    ///     address
    /// @param managerAddress its address for consensus, host:port; empty on a worker
    /// @param keepsOverlays always true, as is `keepsBackends`; a leader of 0.2.0 reads both
    record Hello(
            Node.Description description,
            String address,
            String managerAddress,
            boolean keepsOverlays,
            boolean keepsBackends,
            Optional<Membership.Report> report)
            implements Upward {
        public Hello(Node.Description description, String address, String managerAddress) {
            this(description, address, managerAddress, true, true, Optional.empty());
        }

        public Hello(Node.Description description, String address, Membership.Report report) {
            this(description, address, report.managerAddress(), true, true, Optional.of(report));
        }

        public Hello {
            Objects.requireNonNull(description.platform(), "a greeting needs the node's platform");
            Objects.requireNonNull(description.resources(), "a greeting needs the node's resources");
            Objects.requireNonNull(description.engine(), "a greeting needs the node's engine");
            Objects.requireNonNull(description.tlsInfo(), "a greeting needs the node's trusted roots");
        }
    }

    /// Replaces the report of the greeting.
    record OfMembership(Membership.Report report) implements Upward {
        public OfMembership {
            Objects.requireNonNull(report, "a message about the membership needs a report");
        }
    }

    /// @param clock the time of the node
    record Heartbeat(Optional<Instant> clock) implements Upward {
        public Heartbeat() {
            this(Optional.empty());
        }
    }

    record Reports(List<Report> reports) implements Upward {
        public Reports {
            reports = List.copyOf(reports);
        }
    }

    /// The node's kernel matches the orders of this generation and all earlier ones.
    record Connected(long generation) implements Upward {}

    /// Asks for addresses for a container that a user started with `docker run` on a network of the swarm. The
    /// leader answers with [Downward.Hosted].
    ///
    /// @param guest chosen by this node; the next orders contain the lease under this id
    /// @param network its name or id
    /// @param names the names of the container; its own name comes first
    /// @param address the requested address; empty for any
    /// @param disablesIpv6 whether the container has no use for such an address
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

    /// Such containers are gone. The node repeats this message until the orders no longer contain them.
    record Drops(List<Id<Guest>> guests) implements Upward {
        public Drops {
            guests = List.copyOf(guests);
        }
    }

    /// A message about images that nodes fetch from each other.
    record OfImages(NodeImageMessage word) implements Upward {
        public OfImages {
            Objects.requireNonNull(word, "a message about images needs content");
        }
    }

    /// Follows the first orders of a session, and each change.
    record OfVolumes(VolumeReports reports) implements Upward {
        public OfVolumes {
            Objects.requireNonNull(reports, "a message about volumes needs reports");
        }
    }

    /// Comes regularly while a service that scales is awake, and at once when a request waits for one. Also every
    /// few seconds while routes get requests.
    record OfLoad(LoadReport report) implements Upward {
        public OfLoad {
            Objects.requireNonNull(report, "a message about load needs a report");
        }
    }

    /// Comes regularly while the node has fenced tasks, which a leader of 0.2.0 never orders.
    record OfLeases(LeaseRequest request) implements Upward {
        public OfLeases {
            Objects.requireNonNull(request, "a message about leases needs a request");
        }
    }

    /// The daemon stops, for example for an upgrade, but its containers continue. The leader waits longer for its
    /// return.
    ///
    /// @param isFailure whether the daemon ends because it cannot continue, which gets no grace period
    record Pausing(boolean isFailure) implements Upward {}

    /// The host shuts down, with all its containers.
    record Parting() implements Upward {}

    /// The node leaves the swarm permanently.
    record Farewell() implements Upward {}
}
