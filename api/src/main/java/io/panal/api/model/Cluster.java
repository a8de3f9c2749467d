package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.codec.Since;
import io.panal.api.setting.LabelPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The swarm-wide settings, CA and keys. The cluster state contains exactly one such object.
///
/// @param authority the root CA certificate, the CA key, and the join tokens
/// @param addressing the address pools and the data path port, fixed at `swarm init`
/// @param unlockKey the key that a restarted manager needs to decrypt the keys on disk; empty if autolock is off
/// @param wireGuard the stage of the overlay traffic; empty for `OFF`, so read [#wireGuardStage]
public record Cluster(
        Id<Cluster> id,
        Meta meta,
        ClusterSpec spec,
        RootCa authority,
        Addressing addressing,
        Optional<String> unlockKey,
        SwarmBackupState backups,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MovingAddress> movingAddresses,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Dashboard> dashboard,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<WireGuardStage> wireGuard)
        implements Stored<Cluster> {
    /// Moves the backup state out of the spec's labels, where log entries of earlier releases have it.
    public Cluster {
        Map<String, String> labels = new TreeMap<>(spec.labels());
        backups = Objects.requireNonNullElse(backups, SwarmBackupState.NONE).extractLegacyLabels(labels);
        spec = spec.withLabels(labels);
        movingAddresses = List.copyOf(movingAddresses);
    }

    /// Creates a cluster without backup state or moving addresses.
    public Cluster(
            Id<Cluster> id,
            Meta meta,
            ClusterSpec spec,
            RootCa rootCa,
            Addressing addressing,
            Optional<String> unlockKey) {
        this(
                id,
                meta,
                spec,
                rootCa,
                addressing,
                unlockKey,
                SwarmBackupState.NONE,
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /// Returns how far the overlay traffic has moved into WireGuard.
    public WireGuardStage wireGuardStage() {
        return wireGuard.orElse(WireGuardStage.OFF);
    }

    /// Returns a copy in another stage of the overlay traffic.
    public Cluster withWireGuardStage(WireGuardStage next) {
        return new Cluster(
                id,
                meta,
                spec,
                authority,
                addressing,
                unlockKey,
                backups,
                movingAddresses,
                dashboard,
                next == WireGuardStage.OFF ? Optional.empty() : Optional.of(next));
    }

    /// Returns a copy with another state of the swarm's backups.
    public Cluster withBackups(SwarmBackupState next) {
        return new Cluster(
                id, meta, spec, authority, addressing, unlockKey, next, movingAddresses, dashboard, wireGuard);
    }

    /// Returns a copy with another list of moving addresses.
    public Cluster withMovingAddresses(List<MovingAddress> next) {
        return new Cluster(id, meta, spec, authority, addressing, unlockKey, backups, next, dashboard, wireGuard);
    }

    /// Returns a copy with other settings of the served dashboard; empty ends the serving.
    public Cluster withDashboard(Optional<Dashboard> next) {
        return new Cluster(id, meta, spec, authority, addressing, unlockKey, backups, movingAddresses, next, wireGuard);
    }

    /// Returns a copy with other user settings, as after `docker swarm update`.
    public Cluster withSpec(ClusterSpec next) {
        return new Cluster(
                id, meta, next, authority, addressing, unlockKey, backups, movingAddresses, dashboard, wireGuard);
    }

    /// Returns a copy with another state of the root CA and join tokens.
    public Cluster withRootCa(RootCa next) {
        return new Cluster(id, meta, spec, next, addressing, unlockKey, backups, movingAddresses, dashboard, wireGuard);
    }

    /// Returns a copy that uses the next root CA, without the external CAs of the previous root.
    ///
    /// @throws IllegalStateException if no rotation is in progress
    public Cluster completeCaRotation() {
        RootCa next = authority.completeRotation();
        List<ExternalCa> kept = spec.caConfig().externalCas().stream()
                .filter(external -> external.caCert().equals(next.caCertificate()))
                .toList();
        return withRootCa(next).withSpec(spec.withExternalCas(kept));
    }

    /// Returns a copy with another autolock key; an empty key turns autolock off.
    public Cluster withUnlockKey(Optional<String> key) {
        return new Cluster(id, meta, spec, authority, addressing, key, backups, movingAddresses, dashboard, wireGuard);
    }

    @Override
    public Cluster withMeta(Meta stamp) {
        return new Cluster(
                id, stamp, spec, authority, addressing, unlockKey, backups, movingAddresses, dashboard, wireGuard);
    }

    /// The swarm's root CA, with the join tokens and any CA rotation in progress.
    ///
    /// @param caCertificate the PEM of the root certificate that every node trusts
    /// @param caKey the PEM of the root's key, never shown by the API; empty if only an external CA has the key
    /// @param tlsInfo the TLS details of this root certificate
    /// @param rotation the change to another root certificate; empty if none is in progress
    /// @param generationKey the PEM of a certificate and key that sign the Raft log's generations if `caKey` is
    ///     empty
    public record RootCa(
            String caCertificate,
            String caKey,
            JoinTokens joinTokens,
            Node.TlsInfo tlsInfo,
            Optional<Rotation> rotation,
            String generationKey) {

        /// Returns a copy that is rotating to another root certificate, which signs all new certificates from
        /// now on.
        ///
        /// Cancels an earlier rotation. A rotation to the current root only adds or removes the swarm's copy
        /// of the CA key.
        public RootCa startRotation(Rotation next) {
            boolean isBack = next.caCertificate().equals(caCertificate);
            return isBack
                    ? new RootCa(
                            caCertificate, next.caKey(), joinTokens, tlsInfo, Optional.empty(), next.generationKey())
                    : new RootCa(caCertificate, caKey, joinTokens, tlsInfo, Optional.of(next), generationKey);
        }

        /// Returns the CA with the next root as the current root. Called after every node has received a
        /// certificate signed by the next root.
        ///
        /// @throws IllegalStateException if no rotation is in progress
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

        /// Returns a copy with other tokens for `docker swarm join`.
        public RootCa withJoinTokens(JoinTokens tokens) {
            return new RootCa(caCertificate, caKey, tokens, tlsInfo, rotation, generationKey);
        }

        /// Returns the PEM of the root that signs new certificates, which is the next root during a rotation.
        public String signingRoot() {
            return rotation.map(Rotation::caCertificate).orElse(caCertificate);
        }

        /// Returns whether the swarm has the private key of [#signingRoot], and so can sign without an
        /// external CA.
        public boolean hasSigningKey() {
            return !rotation.map(Rotation::caKey).orElse(caKey).isEmpty();
        }

        /// Returns the TLS details that every node should report: the current trust root, and the issuer that
        /// signs now.
        public Node.TlsInfo desiredTlsInfo() {
            Node.TlsInfo signer = rotation.map(Rotation::tlsInfo).orElse(tlsInfo);
            return new Node.TlsInfo(tlsInfo.trustRoot(), signer.certIssuerSubject(), signer.certIssuerPublicKey());
        }
    }

    /// A root CA rotation in progress, with the next root certificate and key.
    ///
    /// @param crossSigned the PEM of the next root certificate signed by the current root, for nodes that trust
    ///     only the current root
    /// @param joinTokens the tokens that contain the digest of the next root certificate
    public record Rotation(
            String caCertificate,
            String caKey,
            String crossSigned,
            JoinTokens joinTokens,
            Node.TlsInfo tlsInfo,
            String generationKey) {}

    /// The secret tokens that `docker swarm join` needs for each role.
    public record JoinTokens(String worker, String manager) {}

    /// The swarm's address pools for overlay networks, and the UDP port for VXLAN traffic.
    ///
    /// @param defaultAddrPool the pools in CIDR notation; empty for [#DEFAULT_POOL]
    /// @param subnetSize the prefix length of each network's subnet
    public record Addressing(List<String> defaultAddrPool, int subnetSize, int dataPathPort) {
        /// The range from which overlay subnets are allocated, unless `--default-addr-pool` is set.
        public static final String DEFAULT_POOL = "10.0.0.0/8";

        public Addressing {
            defaultAddrPool = List.copyOf(defaultAddrPool);
        }
    }

    /// The swarm settings that a user may change (Engine API, SwarmSpec).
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

        /// The key of the swarm label that holds the id of the node storing the images of the built-in
        /// registry.
        public static final String REGISTRY = "panal.registry";

        /// The port of the swarm's built-in registry at 127.0.0.1 on every node.
        public static final int REGISTRY_PORT = 5000;

        public ClusterSpec {
            labels = Labels.of(labels, LabelPlace.SWARM);
        }

        /// Returns a copy with another list of external CAs that sign node certificates.
        public ClusterSpec withExternalCas(List<ExternalCa> externals) {
            var next = new CaConfig(caConfig.nodeCertExpiry(), externals, caConfig.forceRotate());
            return new ClusterSpec(name, labels, orchestration, raft, dispatcher, next, taskDefaults, encryptionConfig);
        }

        /// Returns a copy with all swarm labels replaced.
        public ClusterSpec withLabels(Map<String, String> next) {
            return new ClusterSpec(
                    name, next, orchestration, raft, dispatcher, caConfig, taskDefaults, encryptionConfig);
        }

        /// Returns the names of the host privileges that services may use; see [ServiceHostOptions]. Empty
        /// unless an administrator has allowed some.
        public NavigableSet<String> allowedHostAccess() {
            return allowedHostAccess(labels);
        }

        /// Returns the names of the host privileges that a swarm's labels allow services to use; see
        /// [ServiceHostOptions].
        public static NavigableSet<String> allowedHostAccess(Map<String, String> labels) {
            return new TreeSet<>(Settings.of(labels, LabelPlace.SWARM).value(Label.ALLOW));
        }

        /// Returns the stage that the overlay traffic should reach: `OFF` only if the network is trusted.
        public WireGuardStage wireGuardGoal() {
            return Settings.of(labels, LabelPlace.SWARM).value(Label.NETWORK_TRUSTED)
                    ? WireGuardStage.OFF
                    : WireGuardStage.ON;
        }

        /// Returns the node that stores the images of the built-in registry; empty if the swarm has no such
        /// registry.
        public Optional<Id<Node>> registryNode() {
            return Optional.ofNullable(labels.get(REGISTRY))
                    .filter(id -> !id.isEmpty())
                    .map(Id::new);
        }
    }

    /// The swarm's setting for task history (`--task-history-limit`).
    ///
    /// @param taskHistoryRetentionLimit the number of tasks to keep in a slot, including the current task; 5 if
    ///     empty
    @JsonInclude(Include.NON_EMPTY)
    public record Orchestration(Optional<Long> taskHistoryRetentionLimit) {}

    /// Docker's Raft settings for snapshots and elections. The ticks are stored and shown, but have no effect:
    /// Panal's Raft log has separate timing.
    public record Raft(
            @Unsigned long snapshotInterval,
            @Unsigned Optional<Long> keepOldSnapshots,
            @Unsigned long logEntriesForSlowFollowers,
            int electionTick,
            int heartbeatTick) {}

    /// The swarm's setting for node heartbeats (`--dispatcher-heartbeat`).
    ///
    /// @param heartbeatPeriod the interval between a node's heartbeats; 5 s if empty
    @JsonInclude(Include.NON_EMPTY)
    public record Dispatcher(Optional<Duration> heartbeatPeriod) {}

    /// The swarm's settings for issuing node certificates (Engine API, CAConfig).
    ///
    /// @param nodeCertExpiry the lifetime of a node certificate; 90 days if empty
    @JsonInclude(Include.NON_EMPTY)
    public record CaConfig(
            Optional<Duration> nodeCertExpiry,
            @JsonProperty("ExternalCAs") List<ExternalCa> externalCas,
            @Unsigned @JsonInclude(Include.NON_DEFAULT) long forceRotate) {
        public CaConfig {
            externalCas = List.copyOf(externalCas);
        }
    }

    /// The swarm-wide default log driver, for tasks whose service names none.
    @JsonInclude(Include.NON_EMPTY)
    public record TaskDefaults(Optional<TaskSpec.LogDriver> logDriver) {}

    /// The swarm's autolock setting, which makes a restarted manager require the unlock key.
    public record EncryptionConfig(boolean autoLockManagers) {}
}
