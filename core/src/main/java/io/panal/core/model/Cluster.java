package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.core.setting.LabelPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The swarm itself. The state contains exactly one such object.
///
/// @param authority the root certificate, its key, and the tokens with which nodes join
/// @param addressing fixed at `swarm init`
/// @param unlockKey needed by a restarted manager to read its keys; empty if autolock is off
public record Cluster(
        Id<Cluster> id,
        Meta meta,
        ClusterSpec spec,
        RootCa authority,
        Addressing addressing,
        Optional<String> unlockKey,
        SwarmBackupState backups,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MovingAddress> movingAddresses)
        implements Stored<Cluster> {
    /// Release 0.2.0 has labels in place of `backups`.
    public Cluster {
        Map<String, String> labels = new TreeMap<>(spec.labels());
        backups = Objects.requireNonNullElse(backups, SwarmBackupState.NONE).extractLegacyLabels(labels);
        spec = spec.withLabels(labels);
        movingAddresses = List.copyOf(movingAddresses);
    }

    public Cluster(
            Id<Cluster> id,
            Meta meta,
            ClusterSpec spec,
            RootCa rootCa,
            Addressing addressing,
            Optional<String> unlockKey) {
        this(id, meta, spec, rootCa, addressing, unlockKey, SwarmBackupState.NONE, List.of());
    }

    /// What the log and snapshots get in place of `spec`.
    @JsonProperty("Spec")
    ClusterSpec storedSpec() {
        return backups.addAuthorLabel(spec);
    }

    public Cluster withBackups(SwarmBackupState next) {
        return new Cluster(id, meta, spec, authority, addressing, unlockKey, next, movingAddresses);
    }

    public Cluster withMovingAddresses(List<MovingAddress> next) {
        return new Cluster(id, meta, spec, authority, addressing, unlockKey, backups, next);
    }

    public Cluster withSpec(ClusterSpec next) {
        return new Cluster(id, meta, next, authority, addressing, unlockKey, backups, movingAddresses);
    }

    public Cluster withRootCa(RootCa next) {
        return new Cluster(id, meta, spec, next, addressing, unlockKey, backups, movingAddresses);
    }

    /// Ends the change to the next root, and forgets the external CAs of the former one.
    public Cluster completeCaRotation() {
        RootCa next = authority.completeRotation();
        List<ExternalCa> kept = spec.caConfig().externalCas().stream()
                .filter(external -> external.caCert().equals(next.caCertificate()))
                .toList();
        return withRootCa(next).withSpec(spec.withExternalCas(kept));
    }

    public Cluster withUnlockKey(Optional<String> key) {
        return new Cluster(id, meta, spec, authority, addressing, key, backups, movingAddresses);
    }

    @Override
    public Cluster withMeta(Meta stamp) {
        return new Cluster(id, stamp, spec, authority, addressing, unlockKey, backups, movingAddresses);
    }

    /// @param caCertificate PEM; the root certificate that every node trusts
    /// @param caKey PEM; never shown by the API; empty if only an external CA has it
    /// @param tlsInfo the TLS details of this root certificate
    /// @param rotation the change to another root certificate; empty if none is in progress
    /// @param generationKey PEM of a certificate and key that sign the log's generations if `caKey` is empty
    public record RootCa(
            String caCertificate,
            String caKey,
            JoinTokens joinTokens,
            Node.TlsInfo tlsInfo,
            Optional<Rotation> rotation,
            String generationKey) {

        /// Starts a change to another root certificate, which signs all new certificates from now on.
        /// Cancels an
        /// earlier change. A change to the present root only gives its key to the swarm, or takes it away.
        public RootCa startRotation(Rotation next) {
            boolean isBack = next.caCertificate().equals(caCertificate);
            return isBack
                    ? new RootCa(
                            caCertificate, next.caKey(), joinTokens, tlsInfo, Optional.empty(), next.generationKey())
                    : new RootCa(caCertificate, caKey, joinTokens, tlsInfo, Optional.of(next), generationKey);
        }

        /// Ends the change, after every node has received a certificate signed by the next root.
        public RootCa completeRotation() {
            Rotation next = rotation.orElseThrow(() -> new IllegalStateException("no rotation is under way"));
            return new RootCa(
                    next.caCertificate(),
                    next.caKey(),
                    next.joinTokens(),
                    next.tlsInfo(),
                    Optional.empty(),
                    next.generationKey());
        }

        public RootCa withJoinTokens(JoinTokens tokens) {
            return new RootCa(caCertificate, caKey, tokens, tlsInfo, rotation, generationKey);
        }

        /// PEM of the root that signs new certificates.
        public String signingRoot() {
            return rotation.map(Rotation::caCertificate).orElse(caCertificate);
        }

        /// Whether the swarm has the key of [#signingRoot].
        public boolean hasSigningKey() {
            return !rotation.map(Rotation::caKey).orElse(caKey).isEmpty();
        }

        /// What the nodes' certificates should show: the present root, and the issuer that signs now.
        public Node.TlsInfo desiredTlsInfo() {
            Node.TlsInfo signer = rotation.map(Rotation::tlsInfo).orElse(tlsInfo);
            return new Node.TlsInfo(tlsInfo.trustRoot(), signer.certIssuerSubject(), signer.certIssuerPublicKey());
        }
    }

    /// A change to the next root certificate.
    ///
    /// @param crossSigned PEM; the next root certificate, signed by the present one, so that nodes which trust
    ///     only the present one accept it
    /// @param joinTokens tokens that contain the digest of the next root certificate
    public record Rotation(
            String caCertificate,
            String caKey,
            String crossSigned,
            JoinTokens joinTokens,
            Node.TlsInfo tlsInfo,
            String generationKey) {}

    public record JoinTokens(String worker, String manager) {}

    /// @param defaultAddrPool empty for [#DEFAULT_POOL]
    /// @param subnetSize prefix length of each network's subnet
    public record Addressing(List<String> defaultAddrPool, int subnetSize, int dataPathPort) {
        public static final String DEFAULT_POOL = "10.0.0.0/8";

        public Addressing {
            defaultAddrPool = List.copyOf(defaultAddrPool);
        }
    }

    /// The settings that a user may change (Engine API, SwarmSpec).
    @JsonInclude(Include.NON_EMPTY)
    public record ClusterSpec(
            @JsonInclude(Include.ALWAYS) String name,
            @JsonInclude(Include.ALWAYS) Map<String, String> labels,
            @JsonInclude(Include.ALWAYS) Orchestration orchestration,
            @JsonInclude(Include.ALWAYS) Raft raft,
            @JsonInclude(Include.ALWAYS) Dispatcher dispatcher,

            @JsonProperty("CAConfig") @JsonInclude(Include.ALWAYS)
            CaConfig caConfig,

            @JsonInclude(Include.ALWAYS) TaskDefaults taskDefaults,
            @JsonInclude(Include.ALWAYS) EncryptionConfig encryptionConfig) {
        /// The defaults of Docker 20.10 (`docker swarm init`, `GET /swarm`).
        public static final ClusterSpec DEFAULT = new ClusterSpec(
                "default",
                Map.of(),
                new Orchestration(Optional.of(5L)),
                new Raft(10000, Optional.of(0L), 500, 10, 1),
                new Dispatcher(Optional.of(Duration.ofSeconds(5))),
                new CaConfig(Optional.of(Duration.ofDays(90)), List.of(), 0),
                new TaskDefaults(Optional.empty()),
                new EncryptionConfig(false));

        /// The label with the id of the node that stores the images of the swarm's own registry.
        public static final String REGISTRY = "panal.registry";

        /// The port of that registry at 127.0.0.1 on every node.
        public static final int REGISTRY_PORT = 5000;

        public ClusterSpec {
            labels = Labels.of(labels, LabelPlace.SWARM);
        }

        public ClusterSpec withExternalCas(List<ExternalCa> externals) {
            var next = new CaConfig(caConfig.nodeCertExpiry(), externals, caConfig.forceRotate());
            return new ClusterSpec(name, labels, orchestration, raft, dispatcher, next, taskDefaults, encryptionConfig);
        }

        public ClusterSpec withLabels(Map<String, String> next) {
            return new ClusterSpec(
                    name, next, orchestration, raft, dispatcher, caConfig, taskDefaults, encryptionConfig);
        }

        /// The names of the [ServiceHostOptions] that services may use; empty unless an administrator has
        /// allowed some.
        public NavigableSet<String> allowedHostAccess() {
            return allowedHostAccess(labels);
        }

        /// The same from a swarm's labels.
        public static NavigableSet<String> allowedHostAccess(Map<String, String> labels) {
            return new TreeSet<>(Settings.of(labels, LabelPlace.SWARM).value(Label.ALLOW));
        }

        /// The node that stores the registry's images; empty if the swarm has no registry of its own.
        public Optional<Id<Node>> registryNode() {
            return Optional.ofNullable(labels.get(REGISTRY))
                    .filter(id -> !id.isEmpty())
                    .map(Id::new);
        }
    }

    /// @param taskHistoryRetentionLimit the number of tasks to keep in a slot, including the current one; 5 if
    ///     empty
    @JsonInclude(Include.NON_EMPTY)
    public record Orchestration(Optional<Long> taskHistoryRetentionLimit) {}

    /// Docker's settings. The ticks are stored and shown, but have no effect: the log has its own timing.
    public record Raft(
            @Unsigned long snapshotInterval,
            @Unsigned Optional<Long> keepOldSnapshots,
            @Unsigned long logEntriesForSlowFollowers,
            int electionTick,
            int heartbeatTick) {}

    /// @param heartbeatPeriod 5 s if empty
    @JsonInclude(Include.NON_EMPTY)
    public record Dispatcher(Optional<Duration> heartbeatPeriod) {}

    /// @param nodeCertExpiry 90 days if empty
    @JsonInclude(Include.NON_EMPTY)
    public record CaConfig(
            Optional<Duration> nodeCertExpiry,
            @JsonProperty("ExternalCAs") List<ExternalCa> externalCas,
            @Unsigned @JsonInclude(Include.NON_DEFAULT) long forceRotate) {
        public CaConfig {
            externalCas = List.copyOf(externalCas);
        }
    }

    @JsonInclude(Include.NON_EMPTY)
    public record TaskDefaults(Optional<TaskSpec.LogDriver> logDriver) {}

    public record EncryptionConfig(boolean autoLockManagers) {}
}
