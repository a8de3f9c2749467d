package io.panal.core.whatif;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Problem.Subject;
import io.panal.api.reason.Explanation;
import io.panal.api.reason.Reason;
import io.panal.api.text.Printable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Describes one predicted effect of a node's failure or drain on a service, a volume, an address or the swarm.
///
/// @param severity the severity; critical if something would stay out of service until a person acts or the node
///     returns
/// @param object the affected object
/// @param effect a sentence about the object, without the object's name
/// @param cure the suggested remedy, with commands between backticks; may be empty
/// @param tasks the number of the service's tasks that are affected
/// @param to the host names of the nodes that take over
/// @param dataAgeSeconds the age of a volume's newest copy; empty if no copy exists
/// @param explanation the effect and the remedy as kinds with values; empty unless the client has requested them
public record Consequence(
        Kind kind,
        Severity severity,
        Subject object,
        String effect,
        String cure,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tasks,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> to,
        Optional<Long> dataAgeSeconds,
        Optional<Explanation> explanation) {
    /// Classifies the predicted effects of a node's failure or drain. docs/reference/monitoring.md explains each
    /// kind.
    public enum Kind {
        /// The node is already down, so the simulated failure or drain changes nothing.
        ALREADY_DOWN,
        /// The managers would lose the Raft quorum without the node.
        QUORUM_LOST,
        /// The managers would keep the Raft quorum.
        QUORUM_KEPT,
        /// No other node could take over the node's moving address.
        ADDRESS_LOST,
        /// A moving address would fail over to another node.
        ADDRESS_MOVES,
        /// The swarm's built-in image registry would be lost with the node.
        REGISTRY_LOST,
        /// The node's tasks would be replaced on other nodes.
        TASKS_MOVE,
        /// The replacement tasks would stay pending, for lack of a volume or a suitable node.
        TASKS_WAIT,
        /// The node's tasks would end without a replacement.
        TASKS_END,
        /// The service's disruption budget would keep tasks on the drained node.
        TASKS_STAY,
        /// Tasks that may run only with a leader's lease would stop on other nodes too, because the quorum is
        /// lost.
        TASKS_FENCED,
        /// A clustered service would lose more replicas than the disruption budget allows.
        MEMBERS_LOST,
        /// The only known copy of a service's image would be lost with the node.
        IMAGE_LOST,
        /// A moved task would leave the data of a bind mount or per-node volume behind.
        DATA_LEFT,
        /// A volume would move or fail over to another node.
        VOLUME_MOVES,
        /// A volume would stay on the failed or drained node, unavailable to tasks.
        VOLUME_WAITS,
        /// A volume would lose the standby replica that is stored on the node.
        STANDBY_LOST;

        /// Returns the name of this kind in JSON, such as `quorum-lost`.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Consequence {
        to = List.copyOf(to);
    }

    Consequence(Kind kind, Severity severity, Subject object, Reason effect) {
        // A worker chooses its own host name, so backticks are replaced: the name must not be displayed as a
        // command.
        Reason printable = effect.rewrite(text -> Printable.line(text).replace('`', '"'));
        var explanation = Optional.of(new Explanation(printable, Reason.NONE));
        this(kind, severity, object, printable.sentence(), "", 0, List.of(), Optional.empty(), explanation);
    }

    /// Returns a copy that has only the English sentences.
    public Consequence withoutExplanation() {
        return new Consequence(kind, severity, object, effect, cure, tasks, to, dataAgeSeconds, Optional.empty());
    }

    /// Returns a copy with a suggested remedy.
    ///
    /// @param remedy the advice for the user, with commands between backticks
    public Consequence withRemedy(Reason remedy) {
        Optional<Explanation> next = explanation.map(known -> new Explanation(known.reason(), remedy));
        return new Consequence(kind, severity, object, effect, remedy.sentence(), tasks, to, dataAgeSeconds, next);
    }

    /// Returns a copy with the number of affected tasks.
    Consequence withTasks(int count) {
        return new Consequence(kind, severity, object, effect, cure, count, to, dataAgeSeconds, explanation);
    }

    /// Returns a copy that names the nodes that take over the affected object.
    Consequence withDestinations(List<String> hostnames) {
        return new Consequence(kind, severity, object, effect, cure, tasks, hostnames, dataAgeSeconds, explanation);
    }

    /// Returns a copy with the age of the volume's newest replica or backup.
    Consequence withDataAge(Duration age) {
        return new Consequence(
                kind, severity, object, effect, cure, tasks, to, Optional.of(age.toSeconds()), explanation);
    }
}
