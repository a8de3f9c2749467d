package io.panal.core.engine;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.request.ApiRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Validates the external CAs in a swarm spec. Each method throws [ApiRefusal] for settings that the swarm would
/// not use.
public final class ExternalCas {
    /// Limits the number of external CA servers, because a node's single timeout for a certificate must cover all
    /// servers.
    private static final int SERVERS_MAX = 8;

    private static final String PEM_BEGIN = "-----BEGIN";

    private ExternalCas() {}

    /// Validates a new swarm's CA settings, and returns the external CA's root certificate; empty if the swarm
    /// signs certificates itself.
    public static Optional<String> initialRootCertificate(Cluster.ClusterSpec spec, SigningCa signingCa) {
        signingCa.check(spec);
        List<ExternalCa> externals = spec.caConfig().externalCas();
        if (externals.isEmpty()) {
            return Optional.empty();
        }
        validateEndpoints(externals);
        requireUnchangedExpiry(Cluster.ClusterSpec.DEFAULT, spec);
        if (!signingCa.key().isEmpty()) {
            throw ApiRefusal.invalid(
                    "a new swarm takes a signing CA key or an external CA, not both: create it with the key, then run docker swarm update --external-ca ...");
        }
        String root = signingCa.certificate().isEmpty() ? externals.getFirst().caCert() : signingCa.certificate();
        Stream<String> named = externals.stream()
                .map(external -> external.caCert().isEmpty() ? signingCa.certificate() : external.caCert());
        if (root.isBlank() || !named.allMatch(pem -> isSame(pem, root))) {
            throw ApiRefusal.invalid(
                    "a new swarm needs the root certificate of its external CA: give the same cacert=FILE in each --external-ca. Older docker clients do not send it; with these, create the swarm without --external-ca, then run docker swarm ca --rotate --ca-cert FILE --external-ca ...");
        }
        return Optional.of(root);
    }

    /// Rejects too many external CAs, and any CA that has extra options or is not a cfssl server with an HTTPS
    /// URL.
    static void validateEndpoints(List<ExternalCa> externals) {
        if (externals.size() > SERVERS_MAX) {
            throw ApiRefusal.invalid("a swarm can have at most %d external CAs".formatted(SERVERS_MAX));
        }
        for (ExternalCa external : externals) {
            if (!external.protocol().equalsIgnoreCase(ExternalCa.CFSSL)) {
                throw ApiRefusal.invalid(
                        "the external CA's protocol must be cfssl, not \"%s\"".formatted(external.protocol()));
            }
            if (!external.url().matches("https://[^\\s/@]+(/\\S*)?")) {
                throw ApiRefusal.invalid(
                        "the external CA's URL must use https and contain no login, as in https://HOST:8888/api/v1/cfssl/sign");
            }
            if (!external.options().isEmpty()) {
                throw ApiRefusal.invalid("an external CA takes only protocol, url and cacert: remove "
                        + String.join(", ", external.options().keySet()));
            }
        }
    }

    /// Returns the swarm spec to store, in which each external CA names its root certificate.
    ///
    /// Only changed servers are tested, so that users can change other settings while the CA is down.
    static Cluster.ClusterSpec resolveAndValidate(
            Cluster cluster, Cluster.ClusterSpec spec, Optional<Cluster.Rotation> rotation, KeyMaker keys) {
        Cluster.RootCa next = rotation.map(cluster.authority()::startRotation).orElse(cluster.authority());
        List<ExternalCa> previous = cluster.spec().caConfig().externalCas();
        List<ExternalCa> externals = assignRoots(spec.caConfig().externalCas(), previous, next);
        List<String> urls = ExternalCa.urls(externals, next.signingRoot());
        if (urls.isEmpty() && !next.hasSigningKey()) {
            throw noSignerError();
        }
        if (!urls.isEmpty()) {
            requireUnchangedExpiry(cluster.spec(), spec);
            boolean losesKey = rotation.isPresent() && !next.hasSigningKey();
            if (losesKey || !urls.equals(ExternalCa.urls(previous, next.signingRoot()))) {
                keys.testExternalCas(next, externals);
            }
        }
        return spec.withExternalCas(externals);
    }

    /// Creates the error for a root certificate with neither a private key nor an external CA.
    static ApiRefusal noSignerError() {
        return ApiRefusal.invalid(
                "the signing CA cert needs its key or an external CA that signs with it: use docker swarm ca --rotate --ca-cert FILE with --ca-key or --external-ca");
    }

    /// Pairs each requested external CA with the swarm's root certificate for which that CA signs. Rejects a new
    /// CA with an unknown root.
    ///
    /// An already stored CA with an unknown root is dropped without an error, because clients send back the stored
    /// CAs even after a root rotation was cancelled.
    private static List<ExternalCa> assignRoots(
            List<ExternalCa> requested, List<ExternalCa> previous, Cluster.RootCa ca) {
        var matched = new ArrayList<ExternalCa>();
        for (ExternalCa external : requested) {
            Optional<String> root = Stream.of(ca.signingRoot(), ca.caCertificate())
                    .filter(known -> external.caCert().isEmpty() || isSame(external.caCert(), known))
                    .findFirst();
            if (root.isEmpty() && !previous.contains(external)) {
                throw ApiRefusal.invalid(
                        "the cacert of the external CA %s is not the swarm's root: to change the root, run docker swarm ca --rotate --ca-cert FILE --external-ca ..."
                                .formatted(external.url()));
            }
            root.map(external::withRoot).ifPresent(matched::add);
        }
        return matched;
    }

    /// Rejects a change to `--cert-expiry`, because an external CA controls the lifetime of certificates.
    private static void requireUnchangedExpiry(Cluster.ClusterSpec previous, Cluster.ClusterSpec next) {
        if (!next.caConfig().nodeCertExpiry().equals(previous.caConfig().nodeCertExpiry())) {
            throw ApiRefusal.invalid(
                    "the external CA decides when certificates expire: set the expiry in its signing profile instead of --cert-expiry");
        }
    }

    /// Returns whether two PEM certificates are equal, ignoring whitespace and leading text.
    private static boolean isSame(String certificate, String other) {
        return normalizePem(certificate).equals(normalizePem(other));
    }

    /// Strips any leading description and all whitespace from a PEM string, so that certificates compare equal
    /// despite different line endings.
    private static String normalizePem(String pem) {
        return pem.substring(Math.max(0, pem.indexOf(PEM_BEGIN))).replaceAll("\\s", "");
    }
}
