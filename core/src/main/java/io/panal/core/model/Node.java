package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.codec.Release;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A host in the swarm.
///
/// @param spec the settings that a user may change
/// @param description reported by the node; empty until its agent has connected
/// @param status whether the node is reachable; only the dispatcher changes it
/// @param managerAddress its address for consensus, host:port; empty on a worker
/// @param attachments its own addresses in overlay networks, chosen by the allocator
/// @param observed empty until the leader has written it; read [#membership]
/// @param specSince the first version with this spec; empty until that is stored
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
        Optional<Long> specSince)
        implements Stored<Node> {
    /// The default port for images and volumes. Docker's documentation asks for it to be open between nodes.
    public static final int TRANSFER_PORT = 7946;
    /// Managers copy a node's names into events, volumes and the host names of its tasks. Linux allows 64
    /// characters.
    private static final int NAME_CHARACTERS_MAX = 255;

    /// All nodes receive what one says about its addresses.
    private static final int ADDRESSES_MAX = 256;

    private static final int ADDRESS_CHARACTERS_MAX = 45;

    public Node {
        attachments = List.copyOf(attachments);
    }

    /// A node that has joined with a valid token, but has not connected yet.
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
                Optional.empty());
    }

    /// Adds what the node reported when it joined.
    public Node withJoinInfo(JoinInfo joinInfo) {
        NodeSpec desired = new NodeSpec(spec.name(), spec.labels(), spec.role(), joinInfo.availability());
        String addr = joinInfo.address().isEmpty() ? status.addr() : joinInfo.address();
        Status newStatus = new Status(status.state(), status.message(), addr, status.reason());
        Optional<Description> reportedDescription = Optional.of(joinInfo.description());
        return new Node(id, meta, desired, reportedDescription, newStatus, managerAddress, attachments, observed, Optional.empty());
    }

    public Node withSpec(NodeSpec next) {
        return new Node(id, meta, next, description, status, managerAddress, attachments, observed, Optional.empty());
    }

    /// Whether an update from this version loses no other. The leader's own notes about the node raise its version
    /// too, and most often while a user changes roles; the stock client does not try again.
    public boolean hadSpecAt(long version) {
        return version <= meta.version().index()
                && version >= specSince.orElse(meta.version().index());
    }

    public Node withRole(Role role) {
        return withSpec(new NodeSpec(spec.name(), spec.labels(), role, spec.availability()));
    }

    public Node markReady(Description reportedDescription, String address) {
        var ready = new Status(State.READY, "", address, Optional.empty());
        return new Node(id, meta, spec, Optional.of(reportedDescription), ready, managerAddress, attachments, observed, specSince);
    }

    public Node withState(State state, String message) {
        return withState(state, Reason.OTHER, message);
    }

    public Node withState(State state, Reason reason, String message) {
        var next = new Status(state, message, status.addr(), Optional.of(reason), status.stopAnnouncedAt());
        return new Node(id, meta, spec, description, next, managerAddress, attachments, observed, specSince);
    }

    public Node withStopAnnouncedAt(Optional<Instant> at) {
        var next = new Status(status.state(), status.message(), status.addr(), status.reason(), at);
        return new Node(id, meta, spec, description, next, managerAddress, attachments, observed, specSince);
    }

    /// Returns whether the node has announced a stop, and its grace period still lasts.
    public boolean isInPlannedStop() {
        return status.stopAnnouncedAt().isPresent();
    }

    public Node withManagerAddress(String address) {
        return new Node(id, meta, spec, description, status, Optional.of(address), attachments, observed, specSince);
    }

    public Node withoutManagerAddress() {
        return new Node(id, meta, spec, description, status, Optional.empty(), attachments, observed, specSince);
    }

    public Membership membership() {
        return observed.orElseGet(() -> {
            boolean votes = managerAddress.isPresent();
            Membership.Phase other = isManager() ? Membership.Phase.JOINING : Membership.Phase.WORKER;
            Membership.Phase phase = votes ? Membership.Phase.VOTER : other;
            return new Membership(phase, Optional.empty(), votes && !isDown(), Optional.empty(), Optional.empty());
        });
    }

    /// A node that has become a worker loses its manager's address.
    public Node withMembership(Membership next) {
        Optional<String> address = next.phase() == Membership.Phase.WORKER ? Optional.empty() : managerAddress;
        return new Node(id, meta, spec, description, status, address, attachments, Optional.of(next), specSince);
    }

    /// Stores what the node says about itself, and follows a manager to its new address.
    public Node withReport(Optional<Membership.Report> report) {
        Node updatedNode = report.equals(membership().report())
                ? this
                : withMembership(membership().withReport(report));
        return report.map(Membership.Report::managerAddress)
                .filter(address -> !address.isEmpty() && actsAsManager())
                .map(updatedNode::withManagerAddress)
                .orElse(updatedNode);
    }

    /// Whether it may have a manager's certificate and call other managers: from its promotion until it has left.
    public boolean actsAsManager() {
        return isManager() || membership().phase() != Membership.Phase.WORKER;
    }

    /// What keeps the node from the role in its spec, for a user; empty if nothing does.
    public String roleChangeBlocker() {
        Optional<Membership.Report> report =
                status.state() == State.READY ? membership().report() : Optional.empty();
        String problem = report.map(Membership.Report::problem).orElse("");
        return switch (membership().phase()) {
            case WORKER, VOTER -> problem;
            case LEAVING ->
                "the demotion waits until a majority of the other managers responds, and no other manager is being added";
            case JOINING -> {
                if (status.state() != State.READY) {
                    yield "the promotion waits until the node connects";
                }
                yield problem.isEmpty()
                        ? "the promotion waits until the node has received the log"
                        : "the promotion waits: " + problem;
            }
        };
    }

    /// What the node finds wrong with its host; empty while it is not ready, because its last report may be old.
    public List<Condition> conditions() {
        if (status.state() != State.READY) {
            return List.of();
        }
        return observed.flatMap(Membership::report)
                .map(Membership.Report::conditions)
                .orElse(List.of());
    }

    /// Returns why the data root's disk took no writes at the node's last report, also if the node is down.
    public Optional<Condition> diskFault() {
        return observed.flatMap(Membership::report).stream()
                .flatMap(report -> report.conditions().stream())
                .filter(condition -> condition.kind() == Condition.Kind.DISK && condition.hindersTasks())
                .findFirst();
    }

    /// Its last report, which may be old.
    public AddressReport addressReport() {
        return observed.flatMap(Membership::report)
                .flatMap(Membership.Report::addresses)
                .orElse(AddressReport.NONE);
    }

    /// Returns the last results of its host checks; empty if its release makes none.
    public Optional<HostCheckResults> hostChecks() {
        return observed.flatMap(Membership::report).flatMap(Membership.Report::hostChecks);
    }

    /// Whether it gets new tasks only if no other node accepts them.
    public boolean isImpaired() {
        List<Condition> reported = conditions();
        return !reported.isEmpty() && reported.stream().anyMatch(Condition::hindersTasks);
    }

    public Node withAttachments(List<Task.Attachment> newAttachments) {
        return new Node(id, meta, spec, description, status, managerAddress, newAttachments, observed, specSince);
    }

    @Override
    public Node withMeta(Meta stamp) {
        // A node that was read back from a draft has that draft's version, which is higher than the commit's.
        long version = stamp.version().index();
        Optional<Long> since = Optional.of(Math.min(specSince.orElse(version), version));
        return new Node(id, stamp, spec, description, status, managerAddress, attachments, observed, since);
    }

    public boolean isManager() {
        return spec.role() == Role.MANAGER;
    }

    /// Whether the node counts as unreachable.
    public boolean isDown() {
        return status.state() == State.DOWN;
    }

    /// Whether it had an address when it last connected.
    public boolean hasAddress(String address) {
        return address.startsWith("127.")
                || address.equals(status.addr())
                || description
                        .filter(host -> host.hostAddresses().contains(address))
                        .isPresent();
    }

    /// The TCP port on which it serves images and volumes to other nodes.
    public int transferPort() {
        return description.flatMap(Description::transferPort).orElse(TRANSFER_PORT);
    }

    /// The addresses from which it may send to other nodes. A host with several chooses by its routes, and behind
    /// a gateway the advertised one is not its own.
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

    public String hostname() {
        return description.map(Description::hostname).orElse("");
    }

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

    /// What a node reports about itself when it asks to join.
    ///
    /// @param address the address at which other nodes reach it; if empty, the leader uses the connection's
    ///     address
    /// @param udpPorts the ports that programs of its host use; only the managers know the swarm's data path port
    public record JoinInfo(Description description, Availability availability, String address, List<UsedPort> udpPorts) {
        public JoinInfo {
            udpPorts = List.copyOf(udpPorts);
        }

        public JoinInfo(Description description, Availability availability, String address) {
            this(description, availability, address, List.of());
        }
    }

    /// @param owner who uses it, for messages
    public record UsedPort(int number, String owner) {}

    /// @param state only the dispatcher changes it
    /// @param addr the node's address, without port
    /// @param reason the kind of `message`, and present if that is; clients do not see it
    /// @param stopAnnouncedAt when the node announced a stop of its daemon or host; empty once the node is back or
    ///     its grace period is over. Clients do not see it
    @JsonInclude(Include.NON_EMPTY)
    public record Status(
            State state, String message, String addr, Optional<Reason> reason, Optional<Instant> stopAnnouncedAt) {
        public Status(State state, String message, String addr, Optional<Reason> reason) {
            this(state, message, addr, reason, Optional.empty());
        }

        public Status {
            reason = message.isEmpty() ? Optional.empty() : reason.or(() -> Optional.of(Reason.fromLegacyMessage(message)));
        }

        public boolean hasReason(Reason kind) {
            return reason.isPresent() && reason.get() == kind;
        }
    }

    /// Why a node is down.
    public enum Reason {
        LEFT,
        CERTIFICATE_EXPIRED,
        /// Its host has just begun to shut down, and its tasks may still be stopping.
        SHUTTING_DOWN,
        OTHER;

        /// Release 0.2.0 stores only the sentence.
        private static Reason fromLegacyMessage(String message) {
            if (message.equals("the node left the swarm")) {
                return LEFT;
            }
            return message.startsWith("its certificate expired at ") ? CERTIFICATE_EXPIRED : OTHER;
        }
    }

    /// @param engine version, labels and plugins
    /// @param hostSubnets subnets in which the host has addresses or to which it has routes, such as
    ///     192.168.1.0/24. New networks avoid them. Not shown to users.
    /// @param hostAddresses the addresses of its interfaces, on which services can publish ports. Not shown to
    ///     users.
    /// @param transferPort where it serves images and volumes; empty for [#TRANSFER_PORT]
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
            // A request to join may lack it.
            if (platform != null) {
                platform = new TaskSpec.Platform(
                        Printable.line(platform.architecture(), NAME_CHARACTERS_MAX),
                        Printable.line(platform.os(), NAME_CHARACTERS_MAX));
            }
            hostSubnets = List.copyOf(hostSubnets);
            hostAddresses = List.copyOf(hostAddresses);
            transferPort = transferPort.filter(port -> port != TRANSFER_PORT && port > 0 && port <= 65_535);
        }

        /// A host that reports no addresses.
        public Description(
                String hostname,
                TaskSpec.Platform platform,
                TaskSpec.Resources resources,
                Engine engine,
                TlsInfo tlsInfo,
                List<String> hostSubnets) {
            this(hostname, platform, resources, engine, tlsInfo, hostSubnets, List.of(), Optional.empty());
        }

        /// The same description with the node's new certificate.
        public Description withTlsInfo(TlsInfo next) {
            return new Description(
                    hostname, platform, resources, engine, next, hostSubnets, hostAddresses, transferPort);
        }

        public Description withTransferPort(int port) {
            return new Description(
                    hostname, platform, resources, engine, tlsInfo, hostSubnets, hostAddresses, Optional.of(port));
        }

        /// Requests to join must be small, and a host can have thousands of routes. The node reports them
        /// when it connects.
        public Description withoutSubnets() {
            return new Description(hostname, platform, resources, engine, tlsInfo, List.of());
        }
    }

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

    public record Plugin(String type, String name) {
        public Plugin {
            type = Printable.line(type, NAME_CHARACTERS_MAX);
            name = Printable.line(name, NAME_CHARACTERS_MAX);
        }
    }

    /// @param trustRoot the CA certificate, PEM
    /// @param certIssuerSubject DER, base 64
    /// @param certIssuerPublicKey DER, base 64
    @JsonInclude(Include.NON_EMPTY)
    public record TlsInfo(String trustRoot, String certIssuerSubject, String certIssuerPublicKey) {
        public boolean hasSameIssuerAs(TlsInfo other) {
            return certIssuerSubject.equals(other.certIssuerSubject)
                    && certIssuerPublicKey.equals(other.certIssuerPublicKey);
        }
    }

    /// Whether the node is a manager or a worker.
    public enum Role {
        WORKER,
        MANAGER;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static Role of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Whether the node accepts tasks.
    public enum Availability {
        ACTIVE,
        PAUSE,
        DRAIN;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static Availability of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Whether the node is reachable.
    public enum State {
        UNKNOWN,
        DOWN,
        READY,
        DISCONNECTED;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static State of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// The release of Panal that it runs; this one until it has said so.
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
