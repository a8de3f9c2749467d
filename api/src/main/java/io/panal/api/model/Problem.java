package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Explanation;
import io.panal.api.reason.Reason;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A current fault of the swarm or of an object, with cause and remedy, as listed by `GET /panal/problems`.
///
/// @param id an id that stays the same as long as the problem lasts
/// @param since the problem's start, by the clock of the observing node
/// @param cause a single sentence that names the object
/// @param cure the remedy for the user, with any command between backticks
/// @param follows the id of the node or service whose problem is the root cause; empty if there is none
/// @param refersToTasks whether the remedy only points to `panal service why`
/// @param actions the steps of the remedy that a program can take, in the order of `cure`
/// @param explanation the cause and the remedy as kinds with values; empty where it is stored, or not requested
public record Problem(
        String id,
        Kind kind,
        Severity severity,
        Subject object,
        Instant since,
        String cause,
        String cure,
        String follows,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refersToTasks,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RemedyAction> actions,
        @Since("0.5.0") Optional<Explanation> explanation) {
    /// The object that a problem affects.
    ///
    /// @param type the kind of object: `swarm`, `node`, `service`, `volume`, `route`, `address` or `alert`
    /// @param id the object's id; for a route, the service's id
    public record Subject(String type, String id, String name) {
        /// The subject of a problem that affects the whole swarm rather than one object.
        public static final Subject SWARM = new Subject("swarm", "", "");

        /// Returns the subject for a node, named by host name, or by id if the host name is unknown.
        public static Subject of(Node node) {
            return new Subject(
                    "node",
                    node.id().value(),
                    node.hostname().isEmpty() ? node.id().value() : node.hostname());
        }

        /// Returns the subject for a problem that affects a service.
        public static Subject of(Service service) {
            return new Subject("service", service.id().value(), service.spec().name());
        }

        /// Returns the type and name for display, such as `node/worker-1`.
        public String displayName() {
            return name.isEmpty() ? type : type + "/" + name;
        }
    }

    public Problem {
        Objects.requireNonNull(kind, "a problem needs a kind");
        Objects.requireNonNull(severity, "a problem needs a severity");
        Objects.requireNonNull(object, "a problem needs an object");
        Objects.requireNonNull(since, "a problem needs a time");
        actions = List.copyOf(actions);
    }

    /// Converts a fault of an object, such as a node, to an entry in the swarm's problem list. The entry's stable
    /// ID combines the object and the fault's key.
    public static Problem of(Subject object, Condition condition) {
        return of(object, Finding.of(condition));
    }

    /// Converts a finding about an object to an entry in the swarm's problem list.
    public static Problem of(Subject object, Finding finding) {
        Condition condition = finding.toCondition();
        var explanation = new Explanation(
                finding.cause().rewrite(Condition::limit), finding.remedy().rewrite(Condition::limit));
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
                false,
                List.of(),
                Optional.of(explanation));
    }

    /// Creates the problem for a condition that a node has reported, and prefixes the cause with the node's name.
    public static Problem reportedBy(Subject node, Finding finding) {
        return of(node, finding.withCause(CommonText.OF_NODE.with(node.name(), finding.cause())));
    }

    /// Returns the cause and the remedy as kinds with values, also if the problem has arrived without them.
    public Explanation explain() {
        return explanation.orElseGet(() -> Explanation.recover(cause, cure));
    }

    /// Returns a copy that has only the English sentences.
    public Problem withoutExplanation() {
        return new Problem(
                id, kind, severity, object, since, cause, cure, follows, refersToTasks, actions, Optional.empty());
    }

    /// Returns a copy whose cause and remedy are each cut to a single line of limited length, without explanation.
    public Problem truncate(int charactersMax) {
        String briefCause = Printable.line(cause, charactersMax);
        String briefRemedy = Printable.line(cure, charactersMax);
        return new Problem(
                id,
                kind,
                severity,
                object,
                since,
                briefCause,
                briefRemedy,
                follows,
                refersToTasks,
                actions,
                Optional.empty());
    }

    /// Returns a copy with another description of the fault.
    public Problem withCause(Reason other) {
        var next = Optional.of(new Explanation(other, explain().remedy()));
        return new Problem(
                id, kind, severity, object, since, other.sentence(), cure, follows, refersToTasks, actions, next);
    }

    /// Returns a copy marked as having no specific remedy: the advice only refers the user to `panal service why`.
    public Problem withTaskReferral() {
        return new Problem(id, kind, severity, object, since, cause, cure, follows, true, actions, explanation);
    }

    /// Returns a copy marked as a consequence of a node's problem; an empty `node` clears the mark.
    public Problem withRootCause(Optional<Node> node) {
        return withRootCause(node.map(culprit -> culprit.id().value()).orElse(""));
    }

    /// Returns a copy marked as a consequence of the problem of the node or service with this id.
    public Problem withRootCause(String objectId) {
        return new Problem(
                id, kind, severity, object, since, cause, cure, objectId, refersToTasks, actions, explanation);
    }

    /// Returns a copy whose remedy has exactly these actions.
    public Problem withActions(RemedyAction... steps) {
        return new Problem(
                id, kind, severity, object, since, cause, cure, follows, refersToTasks, List.of(steps), explanation);
    }

    /// Returns a copy without actions.
    public Problem withoutActions() {
        return withActions();
    }

    /// Returns a copy with another severity and the same id.
    public Problem withSeverity(Severity other) {
        return new Problem(id, kind, other, object, since, cause, cure, follows, refersToTasks, actions, explanation);
    }
}
