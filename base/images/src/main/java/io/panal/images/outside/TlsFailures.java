package io.panal.images.outside;

import io.panal.api.reason.PullText;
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

/// Translates a failed TLS handshake into an error message that begins with docker's wording and ends with a
/// remedy.
public final class TlsFailures {
    /// The start of docker's error message for a rejected server certificate.
    private static final String VERIFICATION_FAILURE_PREFIX = "tls: failed to verify certificate: x509: ";

    /// The part of an error message that explains where to install a CA certificate that applies to all servers.
    public static final String SYSTEM_TRUST_ADVICE =
            "among this host's CAs (Debian: /usr/local/share/ca-certificates/NAME.crt, then update-ca-certificates)";

    /// Matches the TLS alerts with which a server rejects a client. The JDK exposes the alert only in the
    /// exception's message.
    private static final Pattern CLIENT_REJECTED_ALERT =
            Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca|handshake_failure)");

    private TlsFailures() {}

    /// Returns whether the server supports TLS but aborted the handshake with an alert, as happens without an
    /// accepted client certificate.
    public static boolean isRefusal(Throwable failure) {
        return findRejectionAlert(causes(failure)).isPresent();
    }

    /// Describes a certificate problem in docker's wording, and adds a remedy.
    ///
    /// @param host the server whose certificate was verified
    /// @param directory the registry's directory in `certs.d`; empty for other servers
    /// @return empty if certificates are not the cause of the failure
    static Optional<String> explain(Throwable failure, String host, Optional<Path> directory) {
        List<Throwable> causes = causes(failure);
        Optional<String> alert = findRejectionAlert(causes);
        if (alert.isPresent()) {
            String advice = directory
                    .map(place ->
                            "; " + PullText.REGISTRY_MAY_WANT_CERTIFICATE.format(host, place.resolve("client.cert")))
                    .orElse("");
            return Optional.of("remote error: tls: " + alert.get().replace('_', ' ') + advice);
        }
        if (directory.isPresent() && causes.stream().anyMatch(TlsFailures::indicatesPlainHttp)) {
            return Optional.of(
                    PullText.REGISTRY_WITHOUT_TLS.format(directory.get().getFileName()));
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
                ? Optional.of(VERIFICATION_FAILURE_PREFIX
                        + "certificate is not valid for %s: %s".formatted(host, rootMessage))
                : Optional.empty();
    }

    /// Returns whether a server has responded to a TLS handshake in plain text. The JDK says so only in words.
    private static boolean indicatesPlainHttp(Throwable cause) {
        return cause instanceof SSLException
                && String.valueOf(cause.getMessage()).contains("plaintext connection?");
    }

    /// Returns whether a handshake failed because no trusted CA has signed the server's certificate.
    public static boolean isUnknownCa(Throwable failure) {
        return causes(failure).stream().anyMatch(TlsFailures::indicatesUnknownCa);
    }

    /// Returns whether this exception means that no trusted CA has signed the server's certificate.
    private static boolean indicatesUnknownCa(Throwable cause) {
        return switch (cause) {
            case CertPathBuilderException _ -> true;
            // The issuer has the name of a trusted CA, but another key.
            case CertPathValidatorException invalid ->
                invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                        || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE;
            // This host trusts no CA at all.
            case InvalidAlgorithmParameterException empty ->
                String.valueOf(empty.getMessage()).contains("trustAnchors");
            default -> false;
        };
    }

    /// Returns the name of the TLS alert with which the server rejected the client, such as `unknown_ca`, if any.
    private static Optional<String> findRejectionAlert(List<Throwable> causes) {
        return causes.stream()
                .filter(SSLException.class::isInstance)
                .map(cause -> CLIENT_REJECTED_ALERT.matcher(String.valueOf(cause.getMessage())))
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .findFirst();
    }

    /// Returns the exception followed by the whole chain of causes.
    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    }
}
