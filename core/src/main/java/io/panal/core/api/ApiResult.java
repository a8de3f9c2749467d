package io.panal.core.api;

import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The result of a request.
public sealed interface ApiResult {
    /// The response is ready.
    ///
    /// @param status the HTTP status
    /// @param body empty for a response without a body
    record HttpResult(int status, Optional<JsonNode> body) implements ApiResult {
        static HttpResult json(int status, Object value) {
            return new HttpResult(status, Optional.of(Codec.JSON.tree(value)));
        }

        static HttpResult empty(int status) {
            return new HttpResult(status, Optional.empty());
        }

        /// An error response in Docker's format.
        public static HttpResult error(int status, String message) {
            return json(status, Map.of("message", message));
        }
    }

    /// The response is a JSON array, with status 200. Each element is created when it is read, so that a list of a
    /// million tasks needs no more memory than one of ten.
    ///
    /// @param elements can be read once
    record StreamedList(Stream<? extends JsonNode> elements) implements ApiResult {
        /// The whole response at once.
        public HttpResult collect() {
            return HttpResult.json(200, elements.toList());
        }
    }

    /// The response takes so much processor time that a node computes one at a time.
    ///
    /// @param response gets the present time
    record Costly(Function<Instant, HttpResult> response) implements ApiResult {}

    /// The leader must carry out a command. [#toHttpResult] converts its answer to a response.
    ///
    /// @param done creates the response after the command is committed
    record Submit(Command command, Function<Response.Done, HttpResult> done) implements ApiResult {
        /// Converts a command's answer to a response. This is the only place that does so.
        public HttpResult toHttpResult(Response response) {
            return switch (response) {
                case Response.Done committed -> done.apply(committed);
                case Response.Missing(String reason) -> HttpResult.error(404, reason);
                case Response.Conflict(String reason) -> HttpResult.error(409, reason);
                case Response.NameTaken(String reason) -> HttpResult.error(409, reason);
                case Response.Denied(String reason) -> HttpResult.error(403, reason);
                case Response.Refused(String reason) -> HttpResult.error(400, reason);
                case Response.OutOfSequence(String reason) -> HttpResult.error(500, reason);
                case Response.Unsupported(String reason) -> HttpResult.error(501, reason);
                case Response.Unavailable(String reason) ->
                    HttpResult.error(response.equals(Responses.THROTTLED) ? 429 : 500, reason);
            };
        }
    }

    /// The request is not for the cluster, but for the host.
    record ForHost() implements ApiResult {}
}
