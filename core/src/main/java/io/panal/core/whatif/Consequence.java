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

/// One thing that would happen.
///
/// @param severity critical if something would stay out of service until a person acts or the node returns
/// @param effect a sentence about the object, without its name
/// @param cure advice, with commands between backticks; may be empty
/// @param tasks how many tasks of the service it concerns
/// @param to the host names of the nodes that take over
/// @param dataAgeSeconds the age of a volume's newest copy; empty without one
public record Consequence(
        Kind kind,
        Severity severity,
        Subject object,
        String effect,
        String cure,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tasks,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> to,
        Optional<Long> dataAgeSeconds) {
    /// docs/reference/what-if.md explains each.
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

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Consequence {
        // A worker chooses its host name, which must not pass for a command.
        effect = Printable.line(effect).replace('`', '"');
        to = List.copyOf(to);
    }

    Consequence(Kind kind, Severity severity, Subject object, String effect) {
        this(kind, severity, object, effect, "", 0, List.of(), Optional.empty());
    }

    public Consequence withRemedy(String remedy) {
        return new Consequence(kind, severity, object, effect, remedy, tasks, to, dataAgeSeconds);
    }

    Consequence withTasks(int count) {
        return new Consequence(kind, severity, object, effect, cure, count, to, dataAgeSeconds);
    }

    Consequence withDestinations(List<String> hostnames) {
        return new Consequence(kind, severity, object, effect, cure, tasks, hostnames, dataAgeSeconds);
    }

    Consequence withDataAge(Duration age) {
        return new Consequence(kind, severity, object, effect, cure, tasks, to, Optional.of(age.toSeconds()));
    }
}
