package io.panal.web.server;

import io.panal.api.text.Printable;
import io.panal.http.Handler;
import io.panal.http.HttpRefusal;
import io.panal.web.cluster.ReasonJson;
import io.panal.web.http.JsonRecords;
import java.util.Map;

/// Sends the page each refusal with its kind, from which the page makes the sentence in its user's language.
final class Refusals {
    private Refusals() {}

    /// Returns a handler that responds to the other's [HttpRefusal] with `{"message", "reason"}`.
    static Handler explain(Handler handler) {
        return exchange -> {
            try {
                handler.handle(exchange);
            } catch (HttpRefusal refusal) {
                if (exchange.hasResponded() || exchange.isClientGone()) {
                    throw refusal;
                }
                String message = Printable.lines(refusal.message());
                JsonRecords.respond(
                        exchange, refusal.status(), Map.of("message", message, "reason", ReasonJson.of(message)));
            }
        };
    }
}
