package io.panal.client.stack;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serializes a compose project as YAML that has the same meaning in YAML 1.1 and 1.2.
public final class Yaml {
    /// Matches the strings whose characters need no quotes.
    private static final Pattern UNQUOTED_STRING =
            Pattern.compile("[A-Za-z/][A-Za-z0-9_./@+=-]*(?::[A-Za-z0-9_./@+=-]+)*");

    /// Matches the originally unquoted scalars that are safe to write unquoted again. After variable
    /// interpolation, such a scalar may contain any character.
    private static final Pattern SAFE_PLAIN_SCALAR = Pattern.compile("[A-Za-z0-9./][A-Za-z0-9._/+-]*|[+-][0-9.]+");

    /// Matches the strings that YAML would parse as a number, boolean or null if unquoted.
    private static final Pattern NON_STRING_SCALAR =
            Pattern.compile("(?i)y|n|yes|no|on|off|true|false|null|\\.nan|[.+-]*inf|[0-9.+-].*");

    /// The dummy source position of values that come from no file.
    private static final Place NOWHERE = new Place("", 1, 1);

    /// The placeholder for a decrypted value. The placeholder is a required variable, so that nobody deploys the
    /// placeholder as a password.
    private static final String HIDDEN_PLACEHOLDER = "${HIDDEN_BY_PANAL?encrypted with sops}";

    /// The YAML text written so far.
    private final StringBuilder out = new StringBuilder();
    /// Selects the secret values to replace with a placeholder.
    private final Predicate<String> isHidden;

    private Yaml(Predicate<String> isHidden) {
        this.isHidden = isHidden;
    }

    /// Returns the project as the text of a compose file, with `$` in values escaped as `$$`.
    public static String serialize(Mapping project) {
        return serialize(project, _ -> false);
    }

    /// Returns the project as the text of a compose file, with some values redacted.
    ///
    /// @param isHidden a predicate for the values to replace with a placeholder
    public static String serialize(Mapping project, Predicate<String> isHidden) {
        var yaml = new Yaml(isHidden);
        yaml.appendMapping(project, 0, 0);
        return yaml.out.toString();
    }

    /// Returns the text of a compose file for a project in JSON form.
    public static String serialize(JsonObject project) {
        return serialize(mappingOf(project));
    }

    /// Converts a JSON object to a YAML mapping, recursively.
    private static Mapping mappingOf(JsonObject object) {
        Mapping mapping = Mapping.empty(NOWHERE);
        for (var member : object.map().entrySet()) {
            mapping = mapping.with(member.getKey(), toTree(member.getValue()));
        }
        return mapping;
    }

    /// Converts a parsed JSON value to a YAML node, recursively.
    private static Tree toTree(@Nullable Object value) {
        return switch (value) {
            case null -> Scalar.ofNull(NOWHERE);
            case Map<?, ?> members -> mappingOf(JsonObject.of(members));
            case List<?> items ->
                new Sequence(NOWHERE, items.stream().map(Yaml::toTree).toList());
            case Scalar scalar -> scalar;
            case String text -> Scalar.ofString(NOWHERE, text);
            case Object other -> Scalar.ofPlain(NOWHERE, other.toString());
        };
    }

    /// Appends the entries of a mapping in YAML block style.
    ///
    /// @param firstIndent the number of spaces before the first key; 0 after the dash of a list item
    private void appendMapping(Mapping mapping, int firstIndent, int depth) {
        int indent = firstIndent;
        for (var entry : mapping.entries().entrySet()) {
            out.repeat(' ', indent).append(quoteIfNeeded(entry.getKey())).append(':');
            appendValue(entry.getValue().value(), depth + 1);
            indent = depth * 2;
        }
    }

    /// Appends the YAML text that follows a key's colon or a list item's dash.
    private void appendValue(Tree value, int depth) {
        switch (value) {
            case Mapping mapping when mapping.entries().isEmpty() -> out.append(" {}\n");
            case Sequence sequence when sequence.items().isEmpty() -> out.append(" []\n");
            case Mapping mapping -> {
                out.append('\n');
                appendMapping(mapping, depth * 2, depth);
            }
            case Sequence sequence -> {
                out.append('\n');
                appendSequence(sequence, depth);
            }
            case Scalar scalar ->
                out.append(' ')
                        .append(isHidden.test(scalar.text()) ? HIDDEN_PLACEHOLDER : formatScalar(scalar))
                        .append('\n');
        }
    }

    /// Appends a list in YAML block style, indented by two spaces for each level of `depth`.
    private void appendSequence(Sequence sequence, int depth) {
        for (Tree item : sequence.items()) {
            out.repeat(' ', depth * 2).append('-');
            if (item instanceof Mapping mapping && !mapping.entries().isEmpty()) {
                out.append(' ');
                appendMapping(mapping, 0, depth + 1);
            } else {
                appendValue(item, depth + 1);
            }
        }
    }

    /// Formats a scalar for YAML. Doubles each `$`, so that variable interpolation restores the same value.
    private static String formatScalar(Scalar scalar) {
        String text = scalar.text().replace("$", "$$");
        return switch (scalar.form()) {
            case NULL -> "null";
            case PLAIN -> SAFE_PLAIN_SCALAR.matcher(text).matches() ? text : Json.plain(text);
            case QUOTED -> quoteIfNeeded(text);
        };
    }

    /// Quotes a string that has special characters, or that YAML would parse as a number, boolean or null.
    private static String quoteIfNeeded(String text) {
        return UNQUOTED_STRING.matcher(text).matches()
                        && !NON_STRING_SCALAR.matcher(text).matches()
                ? text
                : Json.plain(text);
    }
}
