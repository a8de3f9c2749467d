package io.panal.api.route;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.reason.RouteText;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The status of a route and the route's certificate, as listed by `GET /panal/routes`.
///
/// @param name the host and path; empty for a service whose labels are invalid or unsupported
/// @param ready the number of tasks that get requests
/// @param issuer the issuer of the certificate that nodes serve; empty if there is none
/// @param isUserSupplied whether the user must renew the certificate
/// @param problem the reason why there is no route, no certificate, or no renewal; empty if there is no problem
public record RouteStatus(
        String name,
        String service,
        int port,
        long ready,
        String issuer,
        Optional<Instant> end,
        @JsonProperty("Own") boolean isUserSupplied,
        String problem,
        boolean asleep,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean maintenance) {

    /// The remaining lifetime below which a user-supplied certificate is reported, because CAs no longer send
    /// expiry reminders.
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);

    /// Returns the route's problem, or a message about an expired or expiring certificate. A certificate that is
    /// still being obtained is no problem.
    public Optional<String> findProblem(Instant now) {
        if (!problem.isEmpty()) {
            return Optional.of(problem);
        }
        if (end.filter(now::isAfter).isPresent()) {
            return Optional.of(RouteText.CERTIFICATE_EXPIRED.format());
        }
        return end.filter(at -> isUserSupplied && at.isBefore(now.plus(EXPIRY_WARNING_PERIOD)))
                .map(_ -> service.isEmpty()
                        ? RouteText.DASHBOARD_CERTIFICATE_EXPIRES.format()
                        : RouteText.CERTIFICATE_EXPIRES.format());
    }

    /// Returns a copy with `reason` as the error shown for the route.
    public RouteStatus withProblem(String reason) {
        return new RouteStatus(name, service, port, ready, issuer, end, isUserSupplied, reason, asleep, maintenance);
    }
}
