package io.panal.core.api;

import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Answer;
import io.panal.core.manager.control.Command;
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

    /// The leader must carry out a command. [#outcome] converts its answer to a response.
    ///
    /// @param done creates the response after the command is committed
    record Submit(Command command, Function<Answer.Done, Answered> done) implements ApiResult {
        /// Converts a command's answer to a response. This is the only place that does so.
        public Answered outcome(Answer answer) {
            return switch (answer) {
                case Answer.Done committed -> done.apply(committed);
                case Answer.Missing(String why) -> Answered.refused(404, why);
                case Answer.Conflict(String why) -> Answered.refused(409, why);
                case Answer.NameTaken(String why) -> Answered.refused(409, why);
                case Answer.Denied(String why) -> Answered.refused(403, why);
                case Answer.Refused(String why) -> Answered.refused(400, why);
                case Answer.OutOfSequence(String why) -> Answered.refused(500, why);
                case Answer.Unsupported(String why) -> Answered.refused(501, why);
                case Answer.Unavailable(String why) -> Answered.refused(500, why);
            };
        }
    }

    /// The request is not for the cluster, but for the host.
    record NotMine() implements ApiResult {}
}
