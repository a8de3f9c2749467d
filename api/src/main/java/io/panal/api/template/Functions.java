package io.panal.api.template;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements Go's built-in template functions, and provides argument validation for custom functions.
public final class Functions {
    /// The names of the supported built-in functions of Go templates.
    private static final List<String> BUILT_IN_NAMES = List.of(
            "and or not eq ne lt le gt ge len index slice print printf println html js urlquery".split(" ", -1));

    private Functions() {}

    /// Returns whether `name` is a supported built-in function of Go templates.
    static boolean isBuiltIn(String name) {
        return BUILT_IN_NAMES.contains(name);
    }

    /// Executes the named built-in Go template function, and returns the result.
    static @Nullable Object call(String name, List<@Nullable Object> arguments) {
        return switch (name) {
            case "and", "or" -> evaluateAndOr(name.equals("and"), arguments);
            case "not" -> !GoText.isTrue(singleArgument(name, arguments));
            case "eq", "ne", "lt", "le", "gt", "ge" -> ComparisonFunctions.evaluate(name, arguments);
            case "len" -> length(singleArgument(name, arguments));
            case "index" -> index(arguments);
            case "slice" -> slice(arguments);
            case "print" -> print(arguments);
            case "println" -> println(arguments);
            case "printf" -> Printf.format(stringArgument(arguments, 0), arguments.subList(1, arguments.size()));
            case "html" -> htmlEscape(print(arguments));
            case "js" ->
                print(arguments).replace("\\", "\\\\").replace("'", "\\'").replace("\"", "\\\"");
            case "urlquery" -> urlQueryEscape(print(arguments));
            default -> throw new IllegalStateException("no function " + name);
        };
    }

    /// Percent-encodes a string like the Go template function `urlquery`.
    private static String urlQueryEscape(String text) {
        var out = new StringBuilder();
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            if (octet > 0 && (Character.isLetterOrDigit(octet) || "-_.~".indexOf(octet) >= 0)) {
                out.append((char) octet);
            } else {
                out.append(octet == ' ' ? "+" : "%%%02X".formatted(octet));
            }
        }
        return out.toString();
    }

    /// Implements the template functions `and` and `or`: returns the first argument that decides the result, or
    /// else the last argument.
    private static @Nullable Object evaluateAndOr(boolean isAnd, List<@Nullable Object> arguments) {
        for (Object argument : arguments) {
            if (GoText.isTrue(argument) != isAnd) {
                return argument;
            }
        }
        return arguments.isEmpty() ? null : arguments.getLast();
    }

    /// Returns the only argument of a call to the template function `name`.
    ///
    /// @throws TemplateFailure if there is not exactly one argument
    public static @Nullable Object singleArgument(String name, List<@Nullable Object> arguments) {
        if (arguments.size() != 1) {
            throw TemplateFailure.at(name, "wrong number of args for " + name + ": want 1 got " + arguments.size());
        }
        return arguments.getFirst();
    }

    /// Returns a template function's argument at index `at` as a string; null becomes an empty string.
    ///
    /// @throws TemplateFailure if the argument is missing or has another type
    public static String stringArgument(List<@Nullable Object> arguments, int at) {
        if (at < 0 || at >= arguments.size()) {
            throw TemplateFailure.executionError("wrong number of args: got " + arguments.size());
        }
        return switch (arguments.get(at)) {
            case String text -> text;
            case null -> "";
            default ->
                throw TemplateFailure.executionError(
                        "wrong type for value; expected string; got " + GoText.typeOf(arguments.get(at)));
        };
    }

    /// Returns a template function's argument at index `at` as an integer.
    ///
    /// @throws TemplateFailure if the argument is missing or has another type
    public static int intArgument(List<@Nullable Object> arguments, int at) {
        if (at < arguments.size() && arguments.get(at) instanceof Long number) {
            return number.intValue();
        }
        throw TemplateFailure.executionError("expected integer argument " + (at + 1));
    }

    /// Implements the Go template function `len`; strings are measured in UTF-8 bytes.
    private static long length(@Nullable Object value) {
        return switch (value) {
            case String text -> text.getBytes(StandardCharsets.UTF_8).length;
            case List<?> list -> list.size();
            case Map<?, ?> map -> map.size();
            case null -> throw TemplateFailure.executionError("error calling len: len of nil pointer");
            default -> throw TemplateFailure.executionError("error calling len: len of type " + GoText.typeOf(value));
        };
    }

    /// Implements the Go template function `index`, which looks up the following arguments as keys in the first
    /// argument.
    private static @Nullable Object index(List<@Nullable Object> arguments) {
        Object value = arguments.isEmpty() ? null : arguments.getFirst();
        for (Object key : arguments.subList(Math.min(1, arguments.size()), arguments.size())) {
            value = switch (value) {
                case null -> throw TemplateFailure.executionError("error calling index: index of untyped nil");
                case Map<?, ?> map -> map.get(GoText.format(key));
                case List<?> list -> {
                    int at = key instanceof Long number ? number.intValue() : -1;
                    if (at < 0 || at >= list.size()) {
                        throw TemplateFailure.executionError(
                                "error calling index: index out of range: " + GoText.format(key));
                    }
                    yield list.get(at);
                }
                case String text
                when key instanceof Long at && at >= 0 && at < text.length() -> (long) text.charAt(at.intValue());
                default ->
                    throw TemplateFailure.executionError(
                            "error calling index: can't index item of type " + GoText.typeOf(value));
            };
        }
        return value;
    }

    /// Implements the Go template function `slice`, which returns a range of a list or string.
    private static Object slice(List<@Nullable Object> arguments) {
        int from = arguments.size() > 1 ? intArgument(arguments, 1) : 0;
        Object value = arguments.getFirst();
        int size = value instanceof List<?> list
                ? list.size()
                : stringArgument(arguments, 0).length();
        int to = arguments.size() > 2 ? intArgument(arguments, 2) : size;
        if (from < 0 || to > size || from > to) {
            throw TemplateFailure.executionError("error calling slice: index out of range: " + to);
        }
        return value instanceof List<?> list
                ? list.subList(from, to)
                : stringArgument(arguments, 0).substring(from, to);
    }

    /// Concatenates values like Go's `fmt.Sprint`.
    private static String print(List<@Nullable Object> arguments) {
        var out = new StringBuilder();
        boolean wasText = true;
        for (Object argument : arguments) {
            boolean isText = argument instanceof String;
            // Go's Sprint adds a blank between two operands if neither is a string.
            if (!wasText && !isText) {
                out.append(' ');
            }
            out.append(GoText.format(argument));
            wasText = isText;
        }
        return out.toString();
    }

    /// Joins values with spaces and appends a newline, like Go's `fmt.Sprintln`.
    private static String println(List<@Nullable Object> arguments) {
        var out = new StringBuilder();
        for (Object argument : arguments) {
            out.append(out.isEmpty() ? "" : " ").append(GoText.format(argument));
        }
        return out.append('\n').toString();
    }

    private static String htmlEscape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&#34;")
                .replace("'", "&#39;");
    }
}
