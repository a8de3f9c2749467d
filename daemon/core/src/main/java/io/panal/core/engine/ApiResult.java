package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.mounts.DataProbe;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The outcome of handling an API request: a response, a command for the leader, or a referral to the host.
public sealed interface ApiResult {
    /// A complete HTTP response that is ready to send.
    ///
    /// @param status the HTTP status code
    /// @param body the JSON body; empty for a response without a body
    record HttpResult(int status, Optional<JsonNode> body) implements ApiResult {
        /// Returns an HTTP response whose body is the value serialized as JSON.
        static HttpResult json(int status, Object value) {
            return new HttpResult(status, Optional.of(Codec.JSON.tree(value)));
        }

        /// Returns an HTTP response without a body.
        static HttpResult empty(int status) {
            return new HttpResult(status, Optional.empty());
        }

        /// Returns an error response in Docker's format, `{"message": ...}`.
        public static HttpResult error(int status, String message) {
            return json(status, Map.of("message", message));
        }
    }

    /// A 200 response with a JSON array whose elements are created lazily, so that listing a million tasks needs
    /// no more memory than listing ten.
    ///
    /// @param elements the array's elements, which can be consumed only once
    record StreamedList(Stream<? extends JsonNode> elements) implements ApiResult {
        /// Consumes the stream, and returns the whole array as a buffered response.
        public HttpResult collect() {
            return HttpResult.json(200, elements.toList());
        }
    }

    /// A response that depends on the time.
    record Timed(Function<Instant, ApiResult> response) implements ApiResult {}

    /// A CPU-intensive response that is computed later. A node computes only one such response at a time.
    ///
    /// @param response the function that computes the response from the current time
    record Costly(Function<Instant, HttpResult> response) implements ApiResult {}

    /// A response that depends on the files that nodes have at this moment.
    ///
    /// @param probes the questions for each node
    /// @param response the function that computes the response from what the nodes have found, in the order of
    ///     the questions. A node that does not respond is left out
    record Probed(
            Map<Id<Node>, List<DataProbe>> probes, Function<Map<Id<Node>, List<Volume.Content>>, HttpResult> response)
            implements ApiResult {}

    /// A command that the leader must execute before the client gets a response; see [#toHttpResult].
    ///
    /// @param done the callback that builds the response after the command is committed
    record Submit(Command command, Function<Response.Done, HttpResult> done) implements ApiResult {
        /// Converts the result of a command on the leader to an HTTP response. This is the only place with
        /// that mapping.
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

    /// Indicates that the host's API must handle the request instead of the cluster's API.
    record ForHost() implements ApiResult {}
}
