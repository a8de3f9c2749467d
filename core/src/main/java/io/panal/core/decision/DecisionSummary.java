package io.panal.core.decision;

import io.panal.core.text.Printable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// A summary is a [Decision] in words. The managers store it, so that each can show kinds that it does not know.
///
/// @param action says what happened to the subject, such as `failed over`
/// @param details has values such as `from`, `to` and `loss`, in the order in which they are shown
/// @param isWarning is true if somebody should look at it
public record DecisionSummary(
        Category category,
        Subject subject,
        String action,
        Map<String, String> details,
        String reason,
        boolean isWarning) {
    /// Limits each text, because deployers and workers control parts of them.
    static final int CHARACTERS_MAX = 300;

    /// Each category has its own room in the history, so that frequent decisions never displace rare ones.
    public enum Category {
        FAILOVER,
        POSTPONEMENT,
        /// Contains the decisions about nodes and moving addresses.
        NODE,
        /// Contains rollbacks, paused updates, rebalances and moves.
        CHANGE,
        /// Contains replacements and scaling.
        ROUTINE
    }

    /// A subject is what a decision is about, with its name and stack at that time.
    ///
    /// @param type is `node`, `address`, `stack`, `service` or `volume`
    /// @param stack is empty if the subject belongs to no stack
    public record Subject(String type, String name, String stack) {
        public Subject {
            name = Printable.line(name, CHARACTERS_MAX);
            stack = Printable.line(stack, CHARACTERS_MAX);
        }

        public static Subject ofNode(String hostname) {
            return new Subject("node", hostname, "");
        }

        public static Subject ofAddress(String address) {
            return new Subject("address", address, "");
        }
    }

    public DecisionSummary {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        reason = Printable.line(reason, CHARACTERS_MAX);
    }

    /// Formats the details as `key=value`.
    public String formatDetails() {
        return details.entrySet().stream()
                .map(detail -> detail.getKey() + "=" + detail.getValue())
                .collect(Collectors.joining(" "));
    }
}
