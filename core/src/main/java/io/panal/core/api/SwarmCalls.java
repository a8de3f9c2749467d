package io.panal.core.api;

import io.panal.core.api.ApiResult.HttpResult;
import io.panal.core.api.ApiResult.Submit;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Cluster;
import io.panal.core.model.TaskExtensions;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// `/swarm`, if the node is in one. The host handles init, join, leave and unlock.
final class SwarmCalls {
    private static final Duration LEAST_EXPIRY = Duration.ofHours(1);

    private SwarmCalls() {}

    static Cluster requireCluster(RequestContext ask) {
        return ask.view().cluster().orElseThrow(() -> ApiRefusal.notFound("cluster", "default"));
    }

    static ApiResult update(RequestContext ask) {
        ObjectNode tree = Bodies.parseObject(ask.request(), Cluster.ClusterSpec.class);
        long version = Bodies.parseVersion(ask.request(), "swarm");
        String name = tree.path("Name").asString("");
        if (!name.isEmpty() && !name.equals("default")) {
            throw ApiRefusal.invalid("swarm spec must be named \"default\"");
        }
        Cluster cluster = requireCluster(ask);
        // Fields that the client omits stay the same.
        ObjectNode whole = (ObjectNode) ApiJson.cluster(cluster).path("Spec");
        merge(whole, tree);
        Cluster.ClusterSpec spec = Bodies.bind(whole, Cluster.ClusterSpec.class);
        if (spec.caConfig()
                .nodeCertExpiry()
                .filter(expiry -> expiry.compareTo(LEAST_EXPIRY) < 0)
                .isPresent()) {
            throw ApiRefusal.invalid("minimum certificate expiry time is: 1h0m0s");
        }
        spec.allowedHostAccess().stream()
                .filter(subject -> !TaskExtensions.SUBJECTS.contains(subject))
                .findFirst()
                .ifPresent(unknown -> {
                    throw ApiRefusal.invalid("services cannot be allowed \"%s\": choose from %s"
                            .formatted(unknown, String.join(", ", TaskExtensions.SUBJECTS)));
                });
        ExternalCas.validateEndpoints(spec.caConfig().externalCas());
        Optional<Cluster.Rotation> rotation = caRotationIfRequested(ask, cluster, spec, SigningCa.of(tree));
        Cluster.ClusterSpec settled = ExternalCas.resolveAndValidate(cluster, spec, rotation, ask.keys());
        Cluster.JoinTokens present = cluster.authority().joinTokens();
        var fresh = new Command.FreshKeys(
                new Cluster.JoinTokens(
                        ask.query().isSet("rotateWorkerToken") ? rotateToken(present.worker(), ask) : "",
                        ask.query().isSet("rotateManagerToken") ? rotateToken(present.manager(), ask) : ""),
                rotation,
                newUnlockKeyIfNeeded(ask, cluster, spec));
        return new Submit(new Command.UpdateCluster(version, settled, fresh), _ -> HttpResult.empty(200));
    }

    private static Optional<Cluster.Rotation> caRotationIfRequested(
            RequestContext ask, Cluster cluster, Cluster.ClusterSpec spec, SigningCa given) {
        given.check(spec);
        boolean isForced =
                spec.caConfig().forceRotate() != cluster.spec().caConfig().forceRotate();
        return isForced || !given.certificate().isEmpty()
                ? Optional.of(ask.keys()
                        .prepareRotation(
                                cluster.authority(),
                                given.certificate(),
                                given.key(),
                                cluster.spec().caConfig().externalCas()))
                : Optional.empty();
    }

    private static Optional<String> newUnlockKeyIfNeeded(RequestContext ask, Cluster cluster, Cluster.ClusterSpec spec) {
        boolean isAsked = ask.query().isSet("rotateManagerUnlockKey")
                || cluster.unlockKey().isEmpty();
        return spec.encryptionConfig().autoLockManagers() && isAsked
                ? Optional.of(ask.keys().unlockKey())
                : Optional.empty();
    }

    private static void merge(ObjectNode whole, ObjectNode changes) {
        changes.properties().forEach(entry -> {
            if (entry.getValue() instanceof ObjectNode inner
                    && whole.path(entry.getKey()) instanceof ObjectNode previous
                    && !entry.getKey().equals("Labels")) {
                merge(previous, inner);
            } else if (!entry.getValue().isNull()) {
                whole.set(entry.getKey(), entry.getValue());
            }
        });
    }

    /// The new token keeps the digest of the swarm's CA certificate. Its last part, 25 characters of base 36, is
    /// the secret.
    private static String rotateToken(String token, RequestContext ask) {
        return token.substring(0, token.lastIndexOf('-') + 1) + ask.freshName().get();
    }
}
