package io.panal.core.decision;

import io.panal.api.text.Printable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// A [Decision] rendered as strings. The managers store this form, so that any manager can display unknown kinds
/// of decisions.
///
/// @param action the event that happened to the subject, such as `failed over`
/// @param details the values such as `from`, `to` and `loss`, in display order
/// @param isWarning whether the decision needs an operator's attention
public record DecisionSummary(
        Category category,
        Subject subject,
        String action,
        Map<String, String> details,
        String reason,
        boolean isWarning) {
    /// Limits the length of each string in a recorded decision, because non-admin users and workers control parts
    /// of the strings.
    static final int CHARACTERS_MAX = 300;

    /// A category of entries in the leader's decision log. Each category has a separate quota, so that frequent
    /// decisions never evict rare decisions.
    public enum Category {
        /// Contains the failovers and failbacks of volumes.
        FAILOVER,
        /// Contains the volume failovers that had to wait.
        POSTPONEMENT,
        /// Contains the leader's decisions about nodes and moving addresses.
        NODE,
        /// Contains rollbacks, paused updates, rebalances and volume moves.
        CHANGE,
        /// Contains task replacements and changes of replica counts.
        ROUTINE
    }

    /// The object that a decision concerns, with the name and stack at that time.
    ///
    /// @param type the object kind: `node`, `address`, `stack`, `service` or `volume`
    /// @param stack the object's stack; empty if none
    public record Subject(String type, String name, String stack) {
        public Subject {
            name = Printable.line(name, CHARACTERS_MAX);
            stack = Printable.line(stack, CHARACTERS_MAX);
        }

        /// Returns the subject of a decision about the node with this hostname.
        public static Subject ofNode(String hostname) {
            return new Subject("node", hostname, "");
        }

        /// Returns the subject of a decision about a moving (floating) IP address.
        public static Subject ofAddress(String address) {
            return new Subject("address", address, "");
        }
    }

    public DecisionSummary {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        reason = Printable.line(reason, CHARACTERS_MAX);
    }

    /// Formats the details as space-separated `key=value` pairs.
    public String formatDetails() {
        return details.entrySet().stream()
                .map(detail -> detail.getKey() + "=" + detail.getValue())
                .collect(Collectors.joining(" "));
    }
}
