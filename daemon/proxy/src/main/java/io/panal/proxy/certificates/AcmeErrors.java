package io.panal.proxy.certificates;

import io.panal.images.outside.TlsFailures;
import io.panal.proxy.certificates.AcmeClient.RefusedException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;

/// Turns the errors of an ACME CA into messages with a remedy, and tells rejections from outages.
final class AcmeErrors {
    private AcmeErrors() {}

    /// Converts a failure of acme4j to a [RefusedException] if the CA has rejected the request.
    static IOException translate(String caHost, Throwable failure) {
        return switch (failure) {
            case AcmeRateLimitedException limit ->
                new RefusedException(
                        "%s limits the rate%s: %s".formatted(caHost, suggestWildcard(limit), limit.getMessage()),
                        false,
                        limit.getRetryAfter());
            case AcmeServerException refusal
            when isType(refusal.getProblem(), "externalAccountRequired") ->
                new IOException(
                        "%s needs an external account: panal route settings --eab SECRET".formatted(caHost), failure);
            case AcmeServerException refusal
            when !isType(refusal.getProblem(), "serverInternal") && !isType(refusal.getProblem(), "badNonce") ->
                new RefusedException(
                        "%s refuses: %s".formatted(caHost, describe(refusal.getProblem())), true, Optional.empty());
            case AcmeNetworkException _
            when TlsFailures.isUnknownCa(failure) ->
                new IOException(
                        "the certificate of %s has an unknown root: name it with panal route settings --directory-ca FILE"
                                .formatted(caHost),
                        failure);
            case AcmeNetworkException _ -> {
                Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                yield new IOException(
                        "%s does not respond: %s"
                                .formatted(caHost, Objects.requireNonNullElse(cause.getMessage(), "no connection")),
                        failure);
            }
            default -> new IOException("%s has failed: %s".formatted(caHost, failure.getMessage()), failure);
        };
    }

    /// Builds the error for a failed domain validation, which ends the ACME order.
    static RefusedException validationFailure(Optional<Problem> problem) {
        return new RefusedException(
                "the CA could not validate the name: "
                        + problem.map(AcmeErrors::describe).orElse("it gives no reason"),
                true,
                Optional.empty());
    }

    /// Returns the CA's reason, with a remedy if it lies in a DNS record that users often do not know of.
    private static String describe(Problem problem) {
        if (isType(problem, "caa") || problem.getSubProblems().stream().anyMatch(part -> isType(part, "caa"))) {
            return problem + "; allow this CA in the domain's CAA records, by `issue` and for a wildcard `issuewild`";
        }
        // Boulder begins the reason with the address that it has used (`detailedError` in `va/va.go`).
        boolean isOfIpv6 = problem.toString()
                .matches("(?s)(During secondary validation: )?[0-9a-f]{1,4}(:[0-9a-f]{0,4}){2,7}: .*");
        return isOfIpv6
                ? "it prefers IPv6, so correct or remove the name's AAAA record: " + problem
                : problem.toString();
    }

    /// Returns the remedy for Let's Encrypt's limit for a registered domain, which only its text identifies.
    private static String suggestWildcard(AcmeRateLimitedException limit) {
        return limit.getProblem().toString().contains("already issued for \"")
                ? " (one wildcard can serve many names: panal route settings --dns, --wildcards)"
                : "";
    }

    /// Returns whether the CA's error has this ACME error type, such as `badNonce`.
    private static boolean isType(Problem problem, String type) {
        return problem.asJSON()
                .get("type")
                .map(text -> text.asString().equals("urn:ietf:params:acme:error:" + type))
                .orElse(false);
    }
}
