package io.panal.core.whatif;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.model.Condition.Severity;
import io.panal.core.model.Problem.Subject;
import io.panal.core.text.Printable;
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
public record Consequence(
        Kind kind,
        Severity severity,
        Subject object,
        String effect,
        String cure,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tasks,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> to,
        Optional<Long> dataAgeSeconds) {
    /// Classifies the predicted effects of a node's failure or drain. docs/reference/what-if.md explains each
    /// kind.
    public enum Kind {
        ALREADY_DOWN,
        QUORUM_LOST,
        QUORUM_KEPT,
        ADDRESS_LOST,
        ADDRESS_MOVES,
        REGISTRY_LOST,
        TASKS_MOVE,
        TASKS_WAIT,
        TASKS_END,
        TASKS_STAY,
        TASKS_FENCED,
        MEMBERS_LOST,
        IMAGE_LOST,
        DATA_LEFT,
        UNFENCED,
        VOLUME_MOVES,
        VOLUME_WAITS,
        STANDBY_LOST;

        /// Returns the name of this kind in JSON, such as `quorum-lost`.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Consequence {
        // A worker chooses its own host name, so backticks are replaced: the name must not be displayed as a
        // command.
        effect = Printable.line(effect).replace('`', '"');
        to = List.copyOf(to);
    }

    Consequence(Kind kind, Severity severity, Subject object, String effect) {
        this(kind, severity, object, effect, "", 0, List.of(), Optional.empty());
    }

    /// Returns a copy with a suggested remedy.
    ///
    /// @param remedy the advice for the user, with commands between backticks
    public Consequence withRemedy(String remedy) {
        return new Consequence(kind, severity, object, effect, remedy, tasks, to, dataAgeSeconds);
    }

    Consequence withTasks(int count) {
        return new Consequence(kind, severity, object, effect, cure, count, to, dataAgeSeconds);
    }

    /// Returns a copy that names the nodes that take over the affected object.
    Consequence withDestinations(List<String> hostnames) {
        return new Consequence(kind, severity, object, effect, cure, tasks, hostnames, dataAgeSeconds);
    }

    Consequence withDataAge(Duration age) {
        return new Consequence(kind, severity, object, effect, cure, tasks, to, Optional.of(age.toSeconds()));
    }
}
