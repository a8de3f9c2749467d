package io.panal.images.outside;

import java.nio.file.Path;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Says why a TLS handshake failed, beginning with docker's words, and what to do.
public final class TlsFailures {
    private static final String VERIFICATION_FAILURE_PREFIX = "tls: failed to verify certificate: x509: ";

    /// Where a certificate belongs that counts for all servers.
    public static final String SYSTEM_TRUST_ADVICE =
            "among this host's CAs (Debian: /usr/local/share/ca-certificates/NAME.crt, then update-ca-certificates)";

    /// The JDK reports the server's alert only in words.
    private static final Pattern CLIENT_REJECTED_ALERT =
            Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca|handshake_failure)");

    private TlsFailures() {}

    /// Whether the server speaks TLS, but has ended the handshake, as it does without the right client certificate.
    public static boolean isRefusal(Throwable failure) {
        return findRejectionAlert(causes(failure)).isPresent();
    }

    /// @param host whose certificate was checked
    /// @param directory the directory of the registry in `certs.d`; empty for other servers
    /// @return empty if certificates are not the reason
    static Optional<String> explain(Throwable failure, String host, Optional<Path> directory) {
        List<Throwable> causes = causes(failure);
        Optional<String> alert = findRejectionAlert(causes);
        if (alert.isPresent()) {
            String advice = directory
                    .map(place ->
                            "; if %s wants a client certificate, put one that it accepts on this node at %s, with client.key beside it"
                                    .formatted(host, place.resolve("client.cert")))
                    .orElse("");
            return Optional.of("remote error: tls: " + alert.get().replace('_', ' ') + advice);
        }
        if (isUnknownCa(failure)) {
            return Optional.of(VERIFICATION_FAILURE_PREFIX
                    + "certificate signed by unknown authority; on this node, put the PEM certificate of the CA of %s %s%s"
                            .formatted(
                                    host,
                                    directory
                                            .map("at %s/ca.crt, or "::formatted)
                                            .orElse(""),
                                    SYSTEM_TRUST_ADVICE));
        }
        String rootMessage = causes.getLast().getMessage();
        if (causes.getLast() instanceof CertificateExpiredException
                || causes.getLast() instanceof CertificateNotYetValidException) {
            return Optional.of(VERIFICATION_FAILURE_PREFIX
                    + "certificate has expired or is not yet valid (%s); check this node's clock, or renew the certificate of %s"
                            .formatted(rootMessage, host));
        }
        return causes.stream().anyMatch(CertificateException.class::isInstance)
                ? Optional.of(VERIFICATION_FAILURE_PREFIX + "certificate is not valid for %s: %s".formatted(host, rootMessage))
                : Optional.empty();
    }

    /// Whether no trusted authority has signed the server's certificate.
    public static boolean isUnknownCa(Throwable failure) {
        return causes(failure).stream().anyMatch(TlsFailures::indicatesUnknownCa);
    }

    private static boolean indicatesUnknownCa(Throwable cause) {
        return switch (cause) {
            case CertPathBuilderException _ -> true;
            // An authority of the same name with another key has signed it.
            case CertPathValidatorException invalid ->
                invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                        || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE;
            // This host trusts no authority at all.
            case InvalidAlgorithmParameterException empty ->
                String.valueOf(empty.getMessage()).contains("trustAnchors");
            default -> false;
        };
    }

    private static Optional<String> findRejectionAlert(List<Throwable> causes) {
        return causes.stream()
                .filter(SSLException.class::isInstance)
                .map(cause -> CLIENT_REJECTED_ALERT.matcher(String.valueOf(cause.getMessage())))
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .findFirst();
    }

    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    }
}
