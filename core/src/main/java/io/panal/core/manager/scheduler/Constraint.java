package io.panal.core.manager.scheduler;

import io.panal.core.manager.allocator.Subnet;
import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A placement constraint: `node.labels.disk==ssd`.
///
/// Keys and values are not case-sensitive, but names of labels are (swarmkit, `manager/constraint`).
///
/// @param equal true for `==`, false for `!=`
public record Constraint(String key, boolean equal, String value) {
    private static final Pattern KEY = Pattern.compile("(?i)^[a-z_][a-z0-9\\-_.]+$");
    private static final Pattern VALUE = Pattern.compile("(?i)^[a-z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]+$");
    private static final String NODE_LABEL = "node.labels.";
    private static final String ENGINE_LABEL = "engine.labels.";

    /// The expression is not a valid constraint. The message is Docker's.
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message);
        }
    }

    public static Constraint parse(String expression) throws Malformed {
        for (String operator : List.of("==", "!=")) {
            int at = expression.indexOf(operator);
            if (at < 0) {
                continue;
            }
            String key = expression.substring(0, at).strip();
            String value = expression.substring(at + operator.length()).strip();
            if (!KEY.matcher(key).matches()) {
                throw new Malformed("key '%s' is invalid".formatted(key));
            }
            if (!VALUE.matcher(value).matches()) {
                throw new Malformed("value '%s' is invalid".formatted(value));
            }
            return new Constraint(key, operator.equals("=="), value);
        }
        throw new Malformed("constraint expected one operator from ==, !=");
    }

    /// The constraints of a task.
    ///
    /// @throws IllegalStateException if one is malformed, although `manager/control` checks them
    public static List<Constraint> of(TaskSpec spec) {
        return of(spec.placement().map(TaskSpec.Placement::constraints).orElse(List.of()));
    }

    /// @throws IllegalStateException if one is malformed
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

    public static boolean allMatch(List<Constraint> constraints, Node node) {
        return constraints.isEmpty() || constraints.stream().allMatch(constraint -> constraint.isMetBy(node));
    }

    public boolean isMetBy(Node node) {
        String lower = key.toLowerCase(Locale.ROOT);
        if (lower.startsWith(NODE_LABEL)) {
            return matchesValue(label(node.spec().labels(), NODE_LABEL));
        }
        if (lower.startsWith(ENGINE_LABEL)) {
            return matchesValue(
                    label(node.description().map(description -> description.engine().labels()).orElse(Map.of()), ENGINE_LABEL));
        }
        Optional<TaskSpec.Platform> platform = node.description().map(Node.Description::platform);
        return switch (lower) {
            case "node.id" -> matchesValue(node.id().value());
            case "node.hostname" -> matchesValue(node.hostname());
            case "node.role" -> matchesValue(node.spec().role().word());
            case "node.ip" -> containsAddress(node.status().addr()) == equal;
            case "node.platform.os" -> matchesValue(platform.map(TaskSpec.Platform::os).orElse(""));
            case "node.platform.arch" ->
                matchesValue(platform.map(TaskSpec.Platform::architecture).orElse(""));
            // No node matches an unknown key, as in Docker.
            case String _ -> false;
        };
    }

    private String label(Map<String, String> labels, String prefix) {
        return labels.getOrDefault(key.substring(prefix.length()), "");
    }

    /// The value is an address or a subnet.
    private boolean containsAddress(String address) {
        return Subnet.parse(value)
                .flatMap(range -> Subnet.parseAddress(address).map(range::contains))
                .orElse(false);
    }

    private boolean matchesValue(String actual) {
        return value.equalsIgnoreCase(actual) == equal;
    }
}
