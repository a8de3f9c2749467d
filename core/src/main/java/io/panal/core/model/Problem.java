package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Condition.Severity;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;

/// One entry of `GET /panal/problems`.
///
/// @param id an id that stays the same as long as the problem lasts
/// @param since the problem's beginning, by the clock of the node that has observed it
/// @param cause one sentence that names the object
/// @param cure advice; a command in it stands between backticks
/// @param follows the id of the node or service whose problem explains this one; empty if there is none
/// @param refersToTasks whether the cure only sends the reader to `panal service why`
public record Problem(
        String id,
        Kind kind,
        Severity severity,
        Subject object,
        Instant since,
        String cause,
        String cure,
        String follows,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refersToTasks) {
    /// @param type `swarm`, `node`, `service`, `volume`, `route`, `address` or `alert`
    /// @param id the object's id; for a route, its service's id
    public record Subject(String type, String id, String name) {
        public static final Subject SWARM = new Subject("swarm", "", "");

        public static Subject of(Node node) {
            return new Subject(
                    "node",
                    node.id().value(),
                    node.hostname().isEmpty() ? node.id().value() : node.hostname());
        }

        public static Subject of(Service service) {
            return new Subject("service", service.id().value(), service.spec().name());
        }

        /// Such as `node/worker-1`.
        public String displayName() {
            return name.isEmpty() ? type : type + "/" + name;
        }
    }

    public Problem {
        Objects.requireNonNull(kind, "a problem needs a kind");
        Objects.requireNonNull(severity, "a problem needs a severity");
        Objects.requireNonNull(object, "a problem needs an object");
        Objects.requireNonNull(since, "a problem needs a time");
    }

    public static Problem of(Subject object, Condition condition) {
        String owner = object.id().isEmpty() ? object.type() : object.type() + "/" + object.id();
        return new Problem(
                owner + "/" + condition.key(),
                condition.kind(),
                condition.severity(),
                object,
                condition.since().truncatedTo(ChronoUnit.SECONDS),
                condition.cause(),
                condition.cure(),
                "",
                false);
    }

    /// A node's own condition, whose cause lacks its name.
    public static Problem reportedBy(Subject node, Condition condition) {
        return of(node, condition.withCause("node %s: %s".formatted(node.name(), condition.cause())));
    }

    public Problem truncate(int charactersMax) {
        String briefCause = Printable.line(cause, charactersMax);
        String briefRemedy = Printable.line(cure, charactersMax);
        return new Problem(id, kind, severity, object, since, briefCause, briefRemedy, follows, refersToTasks);
    }

    public Problem withCause(String other) {
        return new Problem(id, kind, severity, object, since, other, cure, follows, refersToTasks);
    }

    public Problem withTaskReferral() {
        return new Problem(id, kind, severity, object, since, cause, cure, follows, true);
    }

    public Problem withRootCause(Optional<Node> node) {
        return withRootCause(node.map(culprit -> culprit.id().value()).orElse(""));
    }

    public Problem withRootCause(String objectId) {
        return new Problem(id, kind, severity, object, since, cause, cure, objectId, refersToTasks);
    }

    public Problem withSeverity(Severity other) {
        return new Problem(id, kind, other, object, since, cause, cure, follows, refersToTasks);
    }
}
