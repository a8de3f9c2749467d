package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/// Serializes a parsed compose project as the YAML text of an equivalent compose file.
final class YamlText {
    private static final DumpSettings SETTINGS = DumpSettings.builder()
            .setIndentWithIndicator(true)
            .setIndicatorIndent(2)
            .setIndent(2)
            .setSplitLines(false)
            .build();

    private final List<Event> events = new ArrayList<>();

    private YamlText() {}

    /// Returns the project as YAML text.
    ///
    /// Each dollar sign is doubled, because a single dollar sign would begin a variable.
    static String of(Mapping project) {
        YamlText text = new YamlText();
        text.events.add(new StreamStartEvent());
        text.events.add(new DocumentStartEvent(false, Optional.empty(), new LinkedHashMap<>()));
        text.add(project);
        text.events.add(new DocumentEndEvent(false));
        text.events.add(new StreamEndEvent());
        return new Present(SETTINGS).emitToString(text.events.iterator());
    }

    private void add(Tree tree) {
        switch (tree) {
            case Scalar scalar ->
                events.add(scalarEvent(scalar.isNull() ? "null" : escapeDollars(scalar.text()), style(scalar)));
            case Sequence sequence -> {
                FlowStyle style = sequence.items().isEmpty() ? FlowStyle.FLOW : FlowStyle.BLOCK;
                events.add(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, style));
                sequence.items().forEach(this::add);
                events.add(new SequenceEndEvent());
            }
            case Mapping mapping -> {
                FlowStyle style = mapping.entries().isEmpty() ? FlowStyle.FLOW : FlowStyle.BLOCK;
                events.add(new MappingStartEvent(Optional.empty(), Optional.empty(), true, style));
                mapping.entries().forEach((key, entry) -> {
                    events.add(scalarEvent(key, isSafeUnquoted(key) ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED));
                    add(entry.value());
                });
                events.add(new MappingEndEvent());
            }
        }
    }

    private static ScalarEvent scalarEvent(String text, ScalarStyle style) {
        return new ScalarEvent(Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), text, style);
    }

    private static String escapeDollars(String text) {
        return text.replace("$", "$$");
    }

    private static ScalarStyle style(Scalar scalar) {
        if (scalar.form() != Scalar.Form.QUOTED || isSafeUnquoted(scalar.text())) {
            return ScalarStyle.PLAIN;
        }
        return scalar.text().contains("\n") ? ScalarStyle.LITERAL : ScalarStyle.DOUBLE_QUOTED;
    }

    /// Returns whether every YAML version parses the unquoted text as a string, rather than as a number, a boolean
    /// or null.
    private static boolean isSafeUnquoted(String text) {
        if (text.isEmpty() || text.contains("\n") || !(Character.isLetter(text.charAt(0)) || text.charAt(0) == '/')) {
            return false;
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "false", "yes", "no", "on", "off", "y", "n", "null" -> false;
            default -> true;
        };
    }
}
