package io.panal.api.template;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Implements the Go template functions `eq`, `ne`, `lt`, `le`, `gt` and `ge`.
final class ComparisonFunctions {
    private ComparisonFunctions() {}

    /// Applies the Go template comparison `name`, such as `eq` or `lt`, to the arguments.
    static boolean evaluate(String name, List<@Nullable Object> arguments) {
        if (arguments.size() < 2) {
            throw TemplateFailure.executionError("error calling " + name + ": missing argument for comparison");
        }
        Object first = arguments.getFirst();
        Object second = arguments.get(1);
        return switch (name) {
            case "eq" -> anyEqual(first, arguments.subList(1, arguments.size()));
            case "ne" -> !isEqual(first, second);
            case "lt" -> compare(name, first, second) < 0;
            case "le" -> compare(name, first, second) <= 0;
            case "gt" -> compare(name, first, second) > 0;
            default -> compare(name, first, second) >= 0;
        };
    }

    /// Returns whether `first` equals any of `others`, like the Go template function `eq`.
    private static boolean anyEqual(@Nullable Object first, List<@Nullable Object> others) {
        for (Object other : others) {
            if (isEqual(first, other)) {
                return true;
            }
        }
        return false;
    }

    /// Compares two template values like Go's `eq`; throws for incompatible types.
    private static boolean isEqual(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Number one && right instanceof Number other) {
            return Double.compare(one.doubleValue(), other.doubleValue()) == 0;
        }
        if (left instanceof Missing || right instanceof Missing) {
            return !GoText.isTrue(left) && !GoText.isTrue(right);
        }
        if (left != null && right != null && !GoText.typeOf(left).equals(GoText.typeOf(right))) {
            throw TemplateFailure.executionError("error calling eq: incompatible types for comparison");
        }
        return Objects.equals(left, right);
    }

    /// Orders two numbers or two strings; throws for other types, with the function `name` in the message.
    private static int compare(String name, @Nullable Object left, @Nullable Object right) {
        if (left instanceof Number one && right instanceof Number other) {
            return Double.compare(one.doubleValue(), other.doubleValue());
        }
        if (left instanceof String one && right instanceof String other) {
            return one.compareTo(other);
        }
        throw TemplateFailure.executionError("error calling " + name + ": incompatible types for comparison");
    }
}
