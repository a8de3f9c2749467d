package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.codec.Feature;
import io.panal.api.codec.Release;
import io.panal.api.codec.Since;
import io.panal.api.reason.LeaderText;
import io.panal.api.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A host in the swarm, as stored in the cluster state.
///
/// @param spec the settings that a user may change
/// @param description the host details that the node reports; empty until the agent has connected
/// @param status the node's reachability, which only the dispatcher changes
/// @param managerAddress the Raft address as `host:port`; empty on a worker
/// @param attachments the node's own addresses in overlay networks, chosen by the allocator
/// @param observed the Raft membership; empty until written by the leader, so read [#membership] instead
/// @param specSince the first version with this spec; empty until that version is stored
/// @param reportedStorage the shares and the volumes with driver options; empty without any, so read [#storage]
@JsonInclude(Include.NON_EMPTY)
public record Node(
        Id<Node> id,
        Meta meta,
        NodeSpec spec,
        Optional<Description> description,
        Status status,
        Optional<String> managerAddress,
        List<Task.Attachment> attachments,
        Optional<Membership> observed,
        Optional<Long> specSince,
        @Since("0.5.0") Optional<NodeStorage> reportedStorage)
        implements Stored<Node> {
    /// The default TCP port for transferring images and volumes. Docker's documentation already requires this port
    /// to be open between nodes.
    public static final int TRANSFER_PORT = 7946;
    /// The number of unannounced outages within [#FLAPPING_WINDOW] from which a node counts as flapping.
    public static final int FLAPPING_OUTAGES = 3;
    /// The period within which [#FLAPPING_OUTAGES] outages must end.
    public static final Duration FLAPPING_WINDOW = Duration.ofMinutes(5);
    /// The time without an outage after which a node's earlier outages are forgotten.
    public static final Duration STEADY_AFTER = Duration.ofMinutes(10);
    /// Limits the length of the names that a node reports, because managers copy the names into events, volumes
    /// and tasks' host names. Linux allows 64 characters in a host name.
    private static final int NAME_CHARACTERS_MAX = 255;

    /// Limits the host addresses taken from a node's report, because the addresses are sent to all nodes.
    private static final int ADDRESSES_MAX = 256;

    /// The longest textual IP address. Longer strings in a node's report are ignored.
    private static final int ADDRESS_CHARACTERS_MAX = 45;

    public Node {
        attachments = List.copyOf(attachments);
    }

    /// Creates a node that has joined with a valid token, but has not connected yet.
    public static Node create(Id<Node> id, Role role, String address) {
        return new Node(
                id,
                Meta.UNSTAMPED,
                new NodeSpec("", Map.of(), role, Availability.ACTIVE),
                Optional.empty(),
                new Status(State.UNKNOWN, "", address, Optional.empty()),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Returns a copy with the description, availability and address from the node's join request.
    public Node withJoinInfo(JoinInfo joinInfo) {
        NodeSpec desired = new NodeSpec(spec.name(), spec.labels(), spec.role(), joinInfo.availability());
        String addr = joinInfo.address().isEmpty() ? status.addr() : joinInfo.address();
        Status newStatus =
                new Status(status.state(), status.message(), addr, status.reason(), Optional.empty(), status.returns());
        Optional<Description> reportedDescription = Optional.of(joinInfo.description());
        return new Node(
                id,
                meta,
                desired,
                reportedDescription,
                newStatus,
                managerAddress,
                attachments,
                observed,
                Optional.empty(),
                reportedStorage);
    }

    /// Returns a copy with another spec, as after `docker node update`.
    public Node withSpec(NodeSpec next) {
        return new Node(
                id,
                meta,
                next,
                description,
                status,
                managerAddress,
                attachments,
                observed,
                Optional.empty(),
                reportedStorage);
    }

    /// Returns whether the node's spec is unchanged since `version`, so that an update based on that version is
    /// safe to accept.
    ///
    /// Requiring the latest version would cause false conflicts, which the stock Docker client does not retry. The
    /// leader's status writes also raise the node's version, most often while a user changes roles.
    public boolean hadSpecAt(long version) {
        return version <= meta.version().index()
                && version >= specSince.orElse(meta.version().index());
    }

    /// Returns a copy whose spec has another desired role.
    public Node withRole(Role role) {
        return withSpec(new NodeSpec(spec.name(), spec.labels(), role, spec.availability()));
    }

    /// Returns a copy in the state `ready`, with the description and address that the node reported when
    /// connecting.
    public Node markReady(Description reportedDescription, String address) {
        var ready = new Status(State.READY, "", address, Optional.empty(), Optional.empty(), status.returns());
        return new Node(
                id,
                meta,
                spec,
                Optional.of(reportedDescription),
                ready,
                managerAddress,
                attachments,
                observed,
                specSince,
                reportedStorage);
    }

    /// Returns a copy with another reachability state and status message.
    public Node withState(State state, String message) {
        return withState(state, Reason.OTHER, message);
    }

    /// Returns a copy with another reachability state, status message and machine-readable reason.
    public Node withState(State state, Reason reason, String message) {
        var next = new Status(
                state, message, status.addr(), Optional.of(reason), status.stopAnnouncedAt(), status.returns());
        return new Node(
                id, meta, spec, description, next, managerAddress, attachments, observed, specSince, reportedStorage);
    }

    /// Returns a copy with the time at which the node announced a planned stop; empty clears the announcement.
    public Node withStopAnnouncedAt(Optional<Instant> at) {
        var next = new Status(status.state(), status.message(), status.addr(), status.reason(), at, status.returns());
        return new Node(
                id, meta, spec, description, next, managerAddress, attachments, observed, specSince, reportedStorage);
    }

    /// Returns a copy that remembers the end of an unannounced outage. A flapping node stays so.
    public Node returnedAt(Instant now) {
        List<Instant> earlier = isFlapping()
                ? status.returns().subList(1, status.returns().size())
                : status.returns().stream()
                        .filter(at -> at.plus(FLAPPING_WINDOW).isAfter(now))
                        .toList();
        return withReturns(Stream.concat(earlier.stream(), Stream.of(now)).toList());
    }

    /// Returns a copy with other times of the last returns; an empty list makes the node steady.
    public Node withReturns(List<Instant> times) {
        var next = new Status(
                status.state(), status.message(), status.addr(), status.reason(), status.stopAnnouncedAt(), times);
        return new Node(
                id, meta, spec, description, next, managerAddress, attachments, observed, specSince, reportedStorage);
    }

    /// Returns whether the node keeps going down without an announcement, and has not been steady since.
    public boolean isFlapping() {
        return status.returns().size() >= FLAPPING_OUTAGES;
    }

    /// Returns whether the node has announced a stop, and its grace period still lasts.
    public boolean isInPlannedStop() {
        return status.stopAnnouncedAt().isPresent();
    }

    /// Returns a copy with the node's Raft address, as `host:port`.
    public Node withManagerAddress(String address) {
        return new Node(
                id,
                meta,
                spec,
                description,
                status,
                Optional.of(address),
                attachments,
                observed,
                specSince,
                reportedStorage);
    }

    /// Returns a copy without a Raft address, as for a worker.
    public Node withoutManagerAddress() {
        return new Node(
                id,
                meta,
                spec,
                description,
                status,
                Optional.empty(),
                attachments,
                observed,
                specSince,
                reportedStorage);
    }

    /// Returns the node's shares, and its volumes with driver options.
    public NodeStorage storage() {
        return reportedStorage.orElse(NodeStorage.NONE);
    }

    /// Returns a copy with other shares and volumes with driver options.
    public Node withStorage(NodeStorage next) {
        Optional<NodeStorage> stored = next.equals(NodeStorage.NONE) ? Optional.empty() : Optional.of(next);
        return new Node(id, meta, spec, description, status, managerAddress, attachments, observed, specSince, stored);
    }

    /// Returns the node's status in the Raft group, such as joining or voter. If the leader has not recorded a
    /// status, derives the status from the role and the manager address.
    public Membership membership() {
        return observed.orElseGet(() -> {
            boolean votes = managerAddress.isPresent();
            Membership.Phase other = isManager() ? Membership.Phase.JOINING : Membership.Phase.WORKER;
            Membership.Phase phase = votes ? Membership.Phase.VOTER : other;
            return new Membership(phase, Optional.empty(), votes && !isDown(), Optional.empty(), Optional.empty());
        });
    }

    /// Returns a copy with another Raft membership. A node that has become a worker loses the manager address.
    public Node withMembership(Membership next) {
        Optional<String> address = next.phase() == Membership.Phase.WORKER ? Optional.empty() : managerAddress;
        return new Node(
                id,
                meta,
                spec,
                description,
                status,
                address,
                attachments,
                Optional.of(next),
                specSince,
                reportedStorage);
    }

    /// Returns a copy with the node's latest report, and with the reported Raft address if the node is a manager.
    public Node withReport(Optional<Membership.Report> report) {
        Node updatedNode = report.equals(membership().report())
                ? this
                : withMembership(membership().withReport(report));
        return report.map(Membership.Report::managerAddress)
                .filter(address -> !address.isEmpty() && actsAsManager())
                .map(updatedNode::withManagerAddress)
                .orElse(updatedNode);
    }

    /// Returns whether the node may hold a manager certificate and call other managers, which is true from
    /// promotion until a demotion has completed.
    public boolean actsAsManager() {
        return isManager() || membership().phase() != Membership.Phase.WORKER;
    }

    /// Returns a message for users on why the node has not reached the role in the spec; empty if nothing blocks
    /// the node.
    public String roleChangeBlocker() {
        Optional<Membership.Report> report =
                status.state() == State.READY ? membership().report() : Optional.empty();
        String problem = report.map(Membership.Report::problem).orElse("");
        return switch (membership().phase()) {
            case WORKER, VOTER -> problem;
            case LEAVING -> LeaderText.DEMOTION_AWAITS_MAJORITY.format();
            case JOINING -> {
                if (status.state() != State.READY) {
                    yield LeaderText.PROMOTION_AWAITS_CONNECTION.format();
                }
                yield problem.isEmpty()
                        ? LeaderText.PROMOTION_AWAITS_NODES_LOG.format()
                        : LeaderText.PROMOTION_WAITS.format(problem);
            }
        };
    }

    /// Returns the faults that the node has reported; empty unless the node is ready, because the last report may
    /// be stale.
    public List<Condition> conditions() {
        if (status.state() != State.READY) {
            return List.of();
        }
        return observed.flatMap(Membership::report)
                .map(Membership.Report::conditions)
                .orElse(List.of());
    }

    /// Returns the critical disk condition from the node's last report, which says why the data root rejected
    /// writes. Works even if the node is down.
    public Optional<Condition> diskFault() {
        return observed.flatMap(Membership::report).stream()
                .flatMap(report -> report.conditions().stream())
                .filter(condition -> condition.kind() == Condition.Kind.DISK && condition.hindersTasks())
                .findFirst();
    }

    /// Returns the node's last report on moving addresses, which may be stale.
    public AddressReport addressReport() {
        return observed.flatMap(Membership::report)
                .flatMap(Membership.Report::addresses)
                .orElse(AddressReport.NONE);
    }

    /// Returns the node's last report on WireGuard, also while the node is down.
    public Optional<WireGuardReport> wireGuard() {
        return observed.flatMap(Membership::report).flatMap(Membership.Report::wireGuard);
    }

    /// Returns the node's last results for the tasks' host requirements; empty if the node's release has no such
    /// checks.
    public Optional<HostCheckResults> hostChecks() {
        return observed.flatMap(Membership::report).flatMap(Membership.Report::hostChecks);
    }

    /// Returns whether the node has a critical fault, so that the scheduler uses the node only if no other node
    /// accepts a task.
    public boolean isImpaired() {
        List<Condition> reported = conditions();
        return !reported.isEmpty() && reported.stream().anyMatch(Condition::hindersTasks);
    }

    /// Returns a copy with another list of the node's own addresses in overlay networks.
    public Node withAttachments(List<Task.Attachment> newAttachments) {
        return new Node(
                id,
                meta,
                spec,
                description,
                status,
                managerAddress,
                newAttachments,
                observed,
                specSince,
                reportedStorage);
    }

    @Override
    public Node withMeta(Meta stamp) {
        // A node that was read back from a draft has that draft's version, which is higher than the commit's.
        long version = stamp.version().index();
        Optional<Long> since = Optional.of(Math.min(specSince.orElse(version), version));
        return new Node(
                id, stamp, spec, description, status, managerAddress, attachments, observed, since, reportedStorage);
    }

    /// Returns whether the desired role in the spec is manager, even if the promotion has not completed.
    public boolean isManager() {
        return spec.role() == Role.MANAGER;
    }

    /// Returns whether the leader has marked the node as unreachable.
    public boolean isDown() {
        return status.state() == State.DOWN;
    }

    /// Returns whether `address` is an IPv4 loopback address, or belonged to the node at the last connection.
    public boolean hasAddress(String address) {
        return address.startsWith("127.")
                || address.equals(status.addr())
                || description
                        .filter(host -> host.hostAddresses().contains(address))
                        .isPresent();
    }

    /// Returns the TCP port on which the node serves images and volumes, which is also its UDP port for WireGuard.
    public int transferPort() {
        return description.flatMap(Description::transferPort).orElse(TRANSFER_PORT);
    }

    /// Returns all source addresses that the node's packets to other nodes may have. A multi-homed host chooses
    /// the source by route, and behind NAT the advertised address belongs to the gateway.
    public List<String> senderAddresses() {
        Stream<String> advertised = managerAddress.stream()
                .map(address -> address.replaceFirst(":[0-9]+$", "").replaceAll("[\\[\\]]", ""));
        Stream<String> addresses = description.stream()
                .flatMap(host -> host.hostAddresses().stream())
                .filter(address -> !address.startsWith("127.") && !address.equals("::1"))
                .filter(address -> address.length() <= ADDRESS_CHARACTERS_MAX)
                .limit(ADDRESSES_MAX);
        Stream<String> addedSinceConnect = addressReport().hosts().filter(address -> !hasAddress(address));
        return Stream.of(Stream.of(status.addr()), advertised, addresses, addedSinceConnect)
                .flatMap(some -> some)
                .toList();
    }

    /// Returns the host name that the node has reported; empty before the first report.
    public String hostname() {
        return description.map(Description::hostname).orElse("");
    }

    /// The node settings that a user may change with `docker node update` (Engine API, NodeSpec).
    @JsonInclude(Include.NON_EMPTY)
    public record NodeSpec(
            String name,
            @JsonInclude(Include.ALWAYS) Map<String, String> labels,
            Role role,
            Availability availability) {
        public NodeSpec {
            labels = Labels.sortedCopy(labels);
        }
    }

    /// The host details that a node sends with the request to join.
    ///
    /// @param address the advertised address; if empty, the leader uses the connection's address
    /// @param udpPorts the UDP ports in use on the host, sent because only the managers have the swarm's data path
    ///     port
    public record JoinInfo(
            Description description, Availability availability, String address, List<UsedPort> udpPorts) {
        public JoinInfo {
            udpPorts = List.copyOf(udpPorts);
        }

        /// Creates the join details of a host that reports no UDP ports in use.
        public JoinInfo(Description description, Availability availability, String address) {
            this(description, availability, address, List.of());
        }
    }

    /// A port that is already in use on a joining host.
    ///
    /// @param owner the user of the port, for messages
    public record UsedPort(int number, String owner) {}

    /// The reachability of a node, as determined by the leader.
    ///
    /// @param state the state, which only the dispatcher changes
    /// @param addr the node's address, without port
    /// @param reason the category of `message`, present exactly if there is a message; hidden from clients
    /// @param stopAnnouncedAt the time at which the node announced a stop of the daemon or host; empty once the
    ///     node is back or the grace period is over. Hidden from clients
    /// @param returns the ends of the node's last unannounced outages, oldest first. Hidden from clients
    @JsonInclude(Include.NON_EMPTY)
    public record Status(
            State state,
            String message,
            String addr,
            Optional<Reason> reason,
            Optional<Instant> stopAnnouncedAt,
            @Since("0.5.0") List<Instant> returns) {
        /// Creates the status of a node that has announced no stop.
        public Status(State state, String message, String addr, Optional<Reason> reason) {
            this(state, message, addr, reason, Optional.empty(), List.of());
        }

        public Status {
            returns = List.copyOf(returns);
            reason = message.isEmpty()
                    ? Optional.empty()
                    : reason.or(() -> Optional.of(Reason.fromLegacyMessage(message)));
        }

        /// Returns whether the status message belongs to the category `kind`.
        public boolean hasReason(Reason kind) {
            return reason.isPresent() && reason.get() == kind;
        }
    }

    /// The machine-readable reason why a node is down.
    public enum Reason {
        /// The node is down because of `docker swarm leave`.
        LEFT,
        /// The node is down, and cannot connect because the node's certificate has expired.
        CERTIFICATE_EXPIRED,
        /// The host has just begun to shut down, and the tasks there may still be stopping.
        SHUTTING_DOWN,
        /// The node is down for a reason that only the status message describes, such as missed heartbeats.
        OTHER;

        /// Derives the reason from the status message, because release 0.2.0 stores only the message.
        private static Reason fromLegacyMessage(String message) {
            if (message.equals(LeaderText.NODE_LEFT_SWARM.format())) {
                return LEFT;
            }
            return message.startsWith("its certificate expired at ") ? CERTIFICATE_EXPIRED : OTHER;
        }
    }

    /// The host details that a node reports (Engine API, NodeDescription).
    ///
    /// @param engine the daemon's version, labels and plugins
    /// @param hostSubnets the subnets for which the host has addresses or routes, such as 192.168.1.0/24, which
    ///     new networks avoid. Not shown to users
    /// @param hostAddresses the addresses of the host's interfaces, on which services can publish ports. Not shown
    ///     to users
    /// @param transferPort the port that serves images and volumes; empty for [#TRANSFER_PORT]
    @JsonInclude(Include.NON_EMPTY)
    public record Description(
            String hostname,
            TaskSpec.Platform platform,
            TaskSpec.Resources resources,
            Engine engine,
            TlsInfo tlsInfo,
            List<String> hostSubnets,
            List<String> hostAddresses,
            Optional<Integer> transferPort) {
        public Description {
            hostname = Printable.line(hostname, NAME_CHARACTERS_MAX);
            // A join request may lack the platform.
            if (platform != null) {
                platform = new TaskSpec.Platform(
                        Printable.line(platform.architecture(), NAME_CHARACTERS_MAX),
                        Printable.line(platform.os(), NAME_CHARACTERS_MAX));
            }
            hostSubnets = List.copyOf(hostSubnets);
            hostAddresses = List.copyOf(hostAddresses);
            transferPort = transferPort.filter(port -> port != TRANSFER_PORT && port > 0 && port <= 65_535);
        }

        /// Creates a description without interface addresses, and with the default transfer port.
        public Description(
                String hostname,
                TaskSpec.Platform platform,
                TaskSpec.Resources resources,
                Engine engine,
                TlsInfo tlsInfo,
                List<String> hostSubnets) {
            this(hostname, platform, resources, engine, tlsInfo, hostSubnets, List.of(), Optional.empty());
        }

        /// Returns a copy with the trust root and issuer of the node's new certificate.
        public Description withTlsInfo(TlsInfo next) {
            return new Description(
                    hostname, platform, resources, engine, next, hostSubnets, hostAddresses, transferPort);
        }

        /// Returns a copy with the TCP port on which the node serves images and volumes.
        public Description withTransferPort(int port) {
            return new Description(
                    hostname, platform, resources, engine, tlsInfo, hostSubnets, hostAddresses, Optional.of(port));
        }

        /// Returns a copy for a join request, without subnets, addresses or transfer port.
        ///
        /// Join requests must be small, and a host can have thousands of routes. The node reports the omitted
        /// details when connecting.
        public Description withoutSubnets() {
            return new Description(hostname, platform, resources, engine, tlsInfo, List.of());
        }
    }

    /// The version, labels and plugins of a node's daemon (Engine API, EngineDescription).
    @JsonInclude(Include.NON_EMPTY)
    public record Engine(String engineVersion, Map<String, String> labels, List<Plugin> plugins) {
        public Engine {
            engineVersion = Printable.line(engineVersion, NAME_CHARACTERS_MAX);
            Map<String, String> printable = new TreeMap<>();
            labels.forEach((name, value) -> printable.put(Printable.line(name), Printable.line(value)));
            labels = Labels.sortedCopy(printable);
            plugins = List.copyOf(plugins);
        }
    }

    /// A driver that a node's daemon lists as a plugin, such as a log, network or volume driver.
    public record Plugin(String type, String name) {
        public Plugin {
            type = Printable.line(type, NAME_CHARACTERS_MAX);
            name = Printable.line(name, NAME_CHARACTERS_MAX);
        }
    }

    /// The trusted root CA and the issuer of a node certificate (Engine API, TLSInfo).
    ///
    /// @param trustRoot the CA certificate in PEM
    /// @param certIssuerSubject the issuer's subject, as DER in Base64
    /// @param certIssuerPublicKey the issuer's public key, as DER in Base64
    @JsonInclude(Include.NON_EMPTY)
    public record TlsInfo(String trustRoot, String certIssuerSubject, String certIssuerPublicKey) {
        /// Returns whether the issuers' subjects and public keys match, ignoring the trust root.
        public boolean hasSameIssuerAs(TlsInfo other) {
            return certIssuerSubject.equals(other.certIssuerSubject)
                    && certIssuerPublicKey.equals(other.certIssuerPublicKey);
        }
    }

    /// The role of a node in the swarm: worker or manager.
    public enum Role {
        WORKER,
        MANAGER;

        /// Returns the role's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses a role name, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static Role of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// The scheduling mode of a node: accepting tasks, keeping only existing tasks, or evicting all tasks.
    public enum Availability {
        /// The scheduler may assign new tasks to the node.
        ACTIVE,
        /// The node keeps existing tasks, but gets no new tasks.
        PAUSE,
        /// The node gets no new tasks, and existing tasks move to other nodes.
        DRAIN;

        /// Returns the availability's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses an availability name, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static Availability of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// The reachability of a node, as shown by `docker node ls`.
    public enum State {
        /// The node's reachability is not established, as between joining and the first connection.
        UNKNOWN,
        /// The leader considers the node unreachable, for example after missed heartbeats.
        DOWN,
        /// The node has connected to the leader, and has not timed out.
        READY,
        /// The Engine API's state for a node whose session with the leader has closed.
        DISCONNECTED;

        /// Returns the state's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses the name of a node state, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static State of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Returns whether the node's release has a feature; false until the node has connected.
    public boolean supports(Feature feature) {
        return feature.isIn(release());
    }

    /// Returns the Panal version that the node runs; this program's version until the node has reported.
    public String release() {
        return description().map(host -> host.engine().engineVersion()).orElse(Release.CURRENT);
    }

    /// Returns the limit of the daemon's heap; the launcher's largest default if the node has not reported it.
    public long heapBytes() {
        return membership()
                .report()
                .map(Membership.Report::heapBytes)
                .filter(bytes -> bytes > 0)
                .orElse(1L << 30);
    }
}
