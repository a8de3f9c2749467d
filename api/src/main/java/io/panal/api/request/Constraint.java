package io.panal.api.request;

import io.panal.api.address.Subnet;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.api.reason.SpecText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A placement constraint, such as `node.labels.disk==ssd`.
///
/// Keys and values are case-insensitive, but label names are case-sensitive (swarmkit, `manager/constraint`).
///
/// @param equal whether the operator is `==` rather than `!=`
public record Constraint(String key, boolean equal, String value) {
    /// Matches a valid left side of a placement constraint, such as `node.role`.
    private static final Pattern KEY = Pattern.compile("(?i)^[a-z_][a-z0-9\\-_.]+$");
    /// Matches a valid right side of a placement constraint.
    private static final Pattern VALUE = Pattern.compile("(?i)^[a-z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]+$");
    /// The prefix of constraint keys that refer to a node label.
    private static final String NODE_LABEL = "node.labels.";
    /// The prefix of constraint keys that refer to a label of the node's daemon.
    private static final String ENGINE_LABEL = "engine.labels.";

    /// Signals that an expression is not a valid constraint. The message has Docker's wording.
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message);
        }
    }

    /// Parses an expression of the form `key==value` or `key!=value`.
    ///
    /// @throws Malformed if the operator is missing, or the key or value is invalid
    public static Constraint parse(String expression) throws Malformed {
        for (String operator : List.of("==", "!=")) {
            int at = expression.indexOf(operator);
            if (at < 0) {
                continue;
            }
            String key = expression.substring(0, at).strip();
            String value = expression.substring(at + operator.length()).strip();
            if (!KEY.matcher(key).matches()) {
                throw new Malformed(SpecText.INVALID_CONSTRAINT_KEY.format(key));
            }
            if (!VALUE.matcher(value).matches()) {
                throw new Malformed(SpecText.INVALID_CONSTRAINT_VALUE.format(value));
            }
            return new Constraint(key, operator.equals("=="), value);
        }
        throw new Malformed(SpecText.CONSTRAINT_WITHOUT_OPERATOR.format());
    }

    /// Parses the placement constraints of a validated task spec.
    ///
    /// @throws IllegalStateException if a constraint is malformed, which the validation in `manager/control`
    ///     should prevent
    public static List<Constraint> of(TaskSpec spec) {
        return of(spec.placement().map(TaskSpec.Placement::constraints).orElse(List.of()));
    }

    /// Parses constraint expressions that have already been validated.
    ///
    /// @throws IllegalStateException if an expression is malformed
    public static List<Constraint> of(List<String> expressions) {
        List<Constraint> constraints = new ArrayList<>(expressions.size());
        for (String expression : expressions) {
            try {
                constraints.add(parse(expression));
            } catch (Malformed malformed) {
                throw new IllegalStateException("constraint " + expression, malformed);
            }
        }
        return constraints;
    }

    /// Returns true if the node meets all constraints, or if the list is empty.
    public static boolean allMatch(List<Constraint> constraints, Node node) {
        return constraints.isEmpty() || constraints.stream().allMatch(constraint -> constraint.isMetBy(node));
    }

    /// Returns true if the node meets this constraint. A missing label counts as an empty string, and no node
    /// meets an unknown key.
    public boolean isMetBy(Node node) {
        String lower = key.toLowerCase(Locale.ROOT);
        if (lower.startsWith(NODE_LABEL)) {
            return matchesValue(label(node.spec().labels(), NODE_LABEL));
        }
        if (lower.startsWith(ENGINE_LABEL)) {
            return matchesValue(label(
                    node.description()
                            .map(description -> description.engine().labels())
                            .orElse(Map.of()),
                    ENGINE_LABEL));
        }
        Optional<TaskSpec.Platform> platform = node.description().map(Node.Description::platform);
        return switch (lower) {
            case "node.id" -> matchesValue(node.id().value());
            case "node.hostname" -> matchesValue(node.hostname());
            case "node.role" -> matchesValue(node.spec().role().word());
            case "node.ip" -> containsAddress(node.status().addr()) == equal;
            case "node.platform.os" ->
                matchesValue(platform.map(TaskSpec.Platform::os).orElse(""));
            case "node.platform.arch" ->
                matchesValue(platform.map(TaskSpec.Platform::architecture).orElse(""));
            // No node matches an unknown key, as in Docker.
            case String _ -> false;
        };
    }

    /// Returns the value of the label that this constraint's key names after `prefix`; empty if the label is
    /// missing.
    private String label(Map<String, String> labels, String prefix) {
        return labels.getOrDefault(key.substring(prefix.length()), "");
    }

    /// Returns true if the constraint's value, an IPv4 address or subnet, contains the address.
    private boolean containsAddress(String address) {
        return Subnet.parse(value)
                .flatMap(range -> Subnet.parseAddress(address).map(range::contains))
                .orElse(false);
    }

    /// Returns true if `actual` satisfies this constraint's `==` or `!=` comparison, ignoring case.
    private boolean matchesValue(String actual) {
        return value.equalsIgnoreCase(actual) == equal;
    }
}
