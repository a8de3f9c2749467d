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
    record Answered(int status, Optional<JsonNode> body) implements ApiResult {
        static Answered json(int status, Object value) {
            return new Answered(status, Optional.of(Codec.JSON.tree(value)));
        }

        static Answered empty(int status) {
            return new Answered(status, Optional.empty());
        }

        /// An error response in Docker's format.
        public static Answered refused(int status, String message) {
            return json(status, Map.of("message", message));
        }
    }

    /// The response is a JSON array, with status 200. Each element is created when it is read, so that a list of a
    /// million tasks needs no more memory than one of ten.
    ///
    /// @param elements can be read once
    record Listed(Stream<? extends JsonNode> elements) implements ApiResult {
        /// The whole response at once.
        public Answered collected() {
            return Answered.json(200, elements.toList());
        }
    }

    /// The response takes so much processor time that a node computes one at a time.
    ///
    /// @param response gets the present time
    record Costly(Function<Instant, Answered> response) implements ApiResult {}

    /// The leader must carry out a command. [#outcome] converts its answer to a response.
    ///
    /// @param done creates the response after the command is committed
    record Submit(Command command, Function<Response.Done, Answered> done) implements ApiResult {
        /// Converts a command's answer to a response. This is the only place that does so.
        public Answered outcome(Response response) {
            return switch (response) {
                case Response.Done committed -> done.apply(committed);
                case Response.Missing(String reason) -> Answered.refused(404, reason);
                case Response.Conflict(String reason) -> Answered.refused(409, reason);
                case Response.NameTaken(String reason) -> Answered.refused(409, reason);
                case Response.Denied(String reason) -> Answered.refused(403, reason);
                case Response.Refused(String reason) -> Answered.refused(400, reason);
                case Response.OutOfSequence(String reason) -> Answered.refused(500, reason);
                case Response.Unsupported(String reason) -> Answered.refused(501, reason);
                case Response.Unavailable(String reason) ->
                    Answered.refused(response.equals(Responses.THROTTLED) ? 429 : 500, reason);
            };
        }
    }

    /// The request is not for the cluster, but for the host.
    record NotMine() implements ApiResult {}
}
