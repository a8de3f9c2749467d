package io.panal.cli.context;

import io.panal.api.text.Printable;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.images.outside.SettingsException;
import io.panal.images.outside.TlsFailures;
import io.panal.images.outside.WebClient;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Objects;

/// Asks a dashboard over verified HTTPS whether a user has enrolled a key.
///
/// @param origin the dashboard's URL without a path
record EnrolmentPoller(WebClient web, URI origin, String fingerprint) {
    /// The time limit of one request, which may have to start the dashboard's process.
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    /// The result of one request.
    sealed interface Status {
        /// The key is enrolled.
        ///
        /// @param ca the PEM certificate by which users know the managers
        /// @param port the managers' port for users
        record Enrolled(String ca, long port) implements Status {}

        /// Nobody has enrolled the key yet.
        record Pending() implements Status {}

        /// The dashboard cannot tell now, as during a failover.
        record Unavailable(String reason) implements Status {}
    }

    /// Sends one request.
    ///
    /// @throws CommandFailure if repeating the request cannot help
    Status poll() throws CommandFailure, InterruptedException {
        var request = HttpRequest.newBuilder(origin.resolve("/api/sign-in/key?fingerprint=" + fingerprint))
                .build();
        try {
            HttpResponse<InputStream> response =
                    web.sendBuffered(request, RESPONSE_BYTES_MAX, Deadline.after(REQUEST_TIMEOUT));
            return interpret(response.statusCode(), parse(response.body()));
        } catch (SettingsException untrusted) {
            throw CommandFailure.because(
                    TlsFailures.isUnknownCa(untrusted)
                            ? "this computer does not trust the certificate of %s: add --ca FILE. If the swarm has issued the certificate, `panal route ca` prints that file"
                                    .formatted(origin)
                            : "cannot connect to %s: %s".formatted(origin, untrusted.getMessage()));
        } catch (IOException failure) {
            return new Status.Unavailable(Objects.requireNonNullElse(failure.getMessage(), "cannot connect"));
        }
    }

    private Status interpret(int status, JsonObject body) throws CommandFailure {
        if (status == 429 || status >= 500) {
            return new Status.Unavailable(
                    body.has("message") ? Printable.line(body.text("message"), 300) : "status " + status);
        }
        if (status == 403) {
            throw CommandFailure.because(
                    "%s refuses this computer's address: ask an administrator about `panal dashboard serve --allow`"
                            .formatted(origin));
        }
        if (status != 200 || !body.has("IsEnrolled")) {
            throw CommandFailure.because(
                    "%s is no dashboard of Panal (status %d): check the name. For a registry, use `docker login`"
                            .formatted(origin, status));
        }
        return body.isTrue("IsEnrolled")
                ? new Status.Enrolled(body.text("Certificate"), body.number("Port"))
                : new Status.Pending();
    }

    /// Parses a JSON object; a proxy's error page becomes an empty object.
    private static JsonObject parse(InputStream body) {
        try {
            return JsonObject.of(Json.read(body.readAllBytes()));
        } catch (IOException _) {
            return JsonObject.empty();
        }
    }
}
