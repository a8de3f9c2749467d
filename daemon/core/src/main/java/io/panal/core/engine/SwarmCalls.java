package io.panal.core.engine;

import io.panal.api.model.Cluster;
import io.panal.api.model.TaskExtensions;
import io.panal.api.request.ApiRefusal;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.engine.ApiResult.Submit;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/swarm` routes that inspect and update an existing swarm. The host handles init, join, leave and
/// unlock.
final class SwarmCalls {
    /// The shortest lifetime of node certificates that `swarm update` accepts.
    private static final Duration CERTIFICATE_EXPIRY_MIN = Duration.ofHours(1);

    private SwarmCalls() {}

    /// Returns the object with the swarm's settings, or throws a 404 error.
    static Cluster requireCluster(RequestContext context) {
        return context.view().cluster().orElseThrow(() -> ApiRefusal.notFound("cluster", "default"));
    }

    /// Validates `POST /swarm/update`, generates any requested tokens and keys, and returns the command for the
    /// leader.
    static ApiResult update(RequestContext context) {
        ObjectNode tree = Bodies.parseObject(context.request(), Cluster.ClusterSpec.class);
        long version = Bodies.parseVersion(context.request(), "swarm");
        String name = tree.path("Name").asString("");
        if (!name.isEmpty() && !name.equals("default")) {
            throw ApiRefusal.invalid("swarm spec must be named \"default\"");
        }
        Cluster cluster = requireCluster(context);
        // Fields that the client omits stay the same.
        ObjectNode whole = (ObjectNode) ApiJson.cluster(cluster).path("Spec");
        merge(whole, tree);
        Cluster.ClusterSpec spec = Bodies.bind(whole, Cluster.ClusterSpec.class);
        if (spec.caConfig()
                .nodeCertExpiry()
                .filter(expiry -> expiry.compareTo(CERTIFICATE_EXPIRY_MIN) < 0)
                .isPresent()) {
            throw ApiRefusal.invalid("minimum certificate expiry time is: 1h0m0s");
        }
        spec.allowedHostAccess().stream()
                .filter(subject -> !TaskExtensions.HOST_PRIVILEGES.contains(subject))
                .findFirst()
                .ifPresent(unknown -> {
                    throw ApiRefusal.invalid("services cannot be allowed \"%s\": choose from %s"
                            .formatted(unknown, String.join(", ", TaskExtensions.HOST_PRIVILEGES)));
                });
        ExternalCas.validateEndpoints(spec.caConfig().externalCas());
        Optional<Cluster.Rotation> rotation = caRotationIfRequested(context, cluster, spec, SigningCa.of(tree));
        Cluster.ClusterSpec settled = ExternalCas.resolveAndValidate(cluster, spec, rotation, context.keys());
        Cluster.JoinTokens present = cluster.authority().joinTokens();
        var fresh = new Command.FreshKeys(
                new Cluster.JoinTokens(
                        context.query().isSet("rotateWorkerToken") ? rotateToken(present.worker(), context) : "",
                        context.query().isSet("rotateManagerToken") ? rotateToken(present.manager(), context) : ""),
                rotation,
                newUnlockKeyIfNeeded(context, cluster, spec));
        return new Submit(new Command.UpdateCluster(version, settled, fresh), _ -> HttpResult.empty(200));
    }

    /// Prepares a root CA rotation if the update changes `ForceRotate` or supplies a CA certificate.
    private static Optional<Cluster.Rotation> caRotationIfRequested(
            RequestContext context, Cluster cluster, Cluster.ClusterSpec spec, SigningCa signingCa) {
        signingCa.check(spec);
        boolean isForced =
                spec.caConfig().forceRotate() != cluster.spec().caConfig().forceRotate();
        return isForced || !signingCa.certificate().isEmpty()
                ? Optional.of(context.keys()
                        .prepareRotation(
                                cluster.authority(),
                                signingCa.certificate(),
                                signingCa.key(),
                                cluster.spec().caConfig().externalCas()))
                : Optional.empty();
    }

    /// Generates an unlock key if autolock is on, and the swarm has no key or the request rotates the key.
    private static Optional<String> newUnlockKeyIfNeeded(
            RequestContext context, Cluster cluster, Cluster.ClusterSpec spec) {
        boolean needsKey = context.query().isSet("rotateManagerUnlockKey")
                || cluster.unlockKey().isEmpty();
        return spec.encryptionConfig().autoLockManagers() && needsKey
                ? Optional.of(context.keys().unlockKey())
                : Optional.empty();
    }

    /// Merges the non-null fields of an update into a spec recursively. `Labels` is replaced as a whole.
    private static void merge(ObjectNode target, ObjectNode changes) {
        changes.properties().forEach(entry -> {
            if (entry.getValue() instanceof ObjectNode inner
                    && target.path(entry.getKey()) instanceof ObjectNode previous
                    && !entry.getKey().equals("Labels")) {
                merge(previous, inner);
            } else if (!entry.getValue().isNull()) {
                target.set(entry.getKey(), entry.getValue());
            }
        });
    }

    /// Returns a join token with a new secret, the last 25 characters of base 36. The digest of the swarm's CA
    /// certificate is kept.
    private static String rotateToken(String token, RequestContext context) {
        return token.substring(0, token.lastIndexOf('-') + 1)
                + context.freshName().get();
    }
}
