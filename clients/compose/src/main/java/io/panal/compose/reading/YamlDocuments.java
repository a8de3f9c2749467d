package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.reason.EditorText;
import io.panal.api.reason.ReasonKind;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Parses YAML into trees with source positions, and records the tags `!reset` and `!override`.
///
/// An alias shares the anchor's tree, and needs no memory. Later steps process the tree once per alias, so each
/// use counts towards the limit on values.
final class YamlDocuments {
    /// Limits the number of values in a file, with aliases expanded.
    static final int VALUES_MAX = 250_000;

    private static final int NESTING_DEPTH_MAX = 60;

    /// The smallest read buffer for the YAML parser, in characters.
    private static final int BUFFER_SIZE_MIN = 1024;

    /// The context string that distinguishes this class's exceptions from the YAML library's syntax errors.
    private static final String OWN_ERROR_CONTEXT = "limit";

    /// A parsed YAML node, with the node's size and merge tags.
    ///
    /// @param valueCount the number of values in the node, with aliases expanded
    /// @param resetPaths the reset paths as in [Document], relative to this node
    /// @param mergeTag the tag `!reset` or `!override`; empty if there is none
    private record ParsedNode(Tree tree, long valueCount, List<List<String>> resetPaths, String mergeTag) {}

    /// The path of the YAML file, for source positions.
    private final String file;
    /// Collects the YAML errors for the user.
    private final Diagnostics findings;
    /// The YAML parser's remaining events, such as a scalar or the start of a mapping.
    private final Iterator<Event> events;
    /// The current document's nodes that have an `&anchor`, by anchor name.
    private final Map<String, ParsedNode> anchors = new LinkedHashMap<>();
    /// The nesting depth of the node being parsed.
    private int depth;
    /// The number of values that the file may still have, with aliases expanded.
    private long remainingValues;

    private YamlDocuments(String file, String text, Diagnostics findings, long valuesMax) {
        this.remainingValues = valuesMax;
        this.file = file;
        this.findings = findings;
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setCodePointLimit(Integer.MAX_VALUE)
                // The parser copies long texts once for each buffer, so large files need a large buffer.
                .setBufferSize(BUFFER_SIZE_MIN + text.length() / 16)
                .build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /// Parses all YAML documents of a file. For invalid YAML, adds the error to `findings` and returns an empty
    /// list.
    ///
    /// @param valuesMax the limit of values in all documents together, for a server with little memory
    static List<Document> parse(String file, String text, Diagnostics findings, long valuesMax) {
        try {
            return new YamlDocuments(file, text, findings, valuesMax).parseDocuments();
        } catch (MarkedYamlEngineException exception) {
            Place place =
                    exception.getProblemMark().map(mark -> place(file, mark)).orElse(new Place(file, 1, 1));
            boolean isLimit = OWN_ERROR_CONTEXT.equals(exception.getContext());
            ReasonKind kind = "while scanning an alias".equals(exception.getContext())
                    ? ComposeText.NOT_YAML_AT_ALIAS
                    : ComposeText.NOT_YAML;
            findings.addError(
                    place, KeyPath.of(), isLimit ? exception.getProblem() : kind.format(exception.getProblem()));
        } catch (YamlEngineException exception) {
            findings.addError(new Place(file, 1, 1), KeyPath.of(), ComposeText.NOT_YAML.format(exception.getMessage()));
        }
        return List.of();
    }

    /// Parses all documents of the file. Skips an empty document, and reports a document that is not a mapping.
    private List<Document> parseDocuments() {
        List<Document> documents = new ArrayList<>();
        while (events.hasNext()) {
            if (events.next().getEventId() == Event.ID.DocumentStart) {
                anchors.clear();
                ParsedNode part = parseNode(events.next());
                if (part.tree() instanceof Mapping mapping) {
                    documents.add(new Document(mapping, part.resetPaths()));
                } else if (!(part.tree() instanceof Scalar scalar && scalar.isNull())) {
                    findings.addError(part.tree().place(), KeyPath.of(), ComposeText.MUST_BEGIN_WITH_KEY.format());
                }
            }
        }
        return documents;
    }

    /// Counts values against the limit of the whole file.
    private void countValues(Event event, long count) {
        remainingValues -= count;
        if (remainingValues < 0) {
            throw failure(event, EditorText.YAML_TOO_LARGE_FOR_PAGE.format());
        }
    }

    /// Parses the YAML node that starts with `event`. Resolves aliases, and enforces the limits on depth and size.
    private ParsedNode parseNode(Event event) {
        if (event instanceof AliasEvent alias) {
            ParsedNode anchored = anchors.get(alias.getAlias().getValue());
            if (anchored == null) {
                throw failure(
                        event,
                        ComposeText.NO_SUCH_ANCHOR.format(alias.getAlias().getValue()));
            }
            countValues(event, anchored.valueCount());
            return anchored;
        }
        countValues(event, 1);
        if (++depth > NESTING_DEPTH_MAX) {
            throw failure(event, ComposeText.VALUES_TOO_DEEP.format(NESTING_DEPTH_MAX));
        }
        ParsedNode part = event instanceof ScalarEvent scalar
                ? parseScalar(scalar)
                : parseCollection((CollectionStartEvent) event);
        depth--;
        if (part.valueCount() > VALUES_MAX) {
            throw failure(event, ComposeText.TOO_MANY_VALUES.format("%,d".formatted(VALUES_MAX)));
        }
        if (event instanceof NodeEvent node) {
            node.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), part));
        }
        return part;
    }

    private ParsedNode parseScalar(ScalarEvent event) {
        String tag = event.getTag().orElse("");
        String text = event.getValue();
        Place place = place(event);
        boolean isNull = (event.isPlain() && tag.isEmpty() && isNull(text)) || tag.endsWith(":null");
        Scalar scalar = isNull
                ? Scalar.ofNull(place)
                : event.isPlain() && !tag.endsWith(":str") ? Scalar.ofPlain(place, text) : Scalar.ofString(place, text);
        return new ParsedNode(scalar, 1, List.of(), parseMergeTag(event, event.getTag()));
    }

    /// Parses the mapping or list that starts with `event`, with any `!reset` or `!override` tag.
    private ParsedNode parseCollection(CollectionStartEvent event) {
        ParsedNode content = event.getEventId() == Event.ID.MappingStart ? parseMapping(event) : parseSequence(event);
        return new ParsedNode(
                content.tree(), content.valueCount(), content.resetPaths(), parseMergeTag(event, event.getTag()));
    }

    /// Consumes the parser's events up to the end of a YAML list, and returns the list.
    private ParsedNode parseSequence(Event start) {
        List<Tree> items = new ArrayList<>();
        long values = 1;
        for (Event event = events.next(); event.getEventId() != Event.ID.SequenceEnd; event = events.next()) {
            ParsedNode item = parseNode(event);
            if (!item.mergeTag().isEmpty() || !item.resetPaths().isEmpty()) {
                findings.addError(place(event), KeyPath.of(), ComposeText.TAG_IN_LIST.format());
            }
            items.add(item.tree());
            values += item.valueCount();
        }
        return new ParsedNode(new Sequence(place(start), items), values, List.of(), "");
    }

    /// Consumes the parser's events up to the end of a YAML mapping. Applies `<<` merge keys, and reports
    /// duplicate keys.
    private ParsedNode parseMapping(Event start) {
        SequencedMap<String, Mapping.Entry> entries = new LinkedHashMap<>();
        SequencedMap<String, Mapping.Entry> inherited = new LinkedHashMap<>();
        List<List<String>> resetPaths = new ArrayList<>();
        long values = 1;
        for (Event event = events.next(); event.getEventId() != Event.ID.MappingEnd; event = events.next()) {
            Place place = place(event);
            if (!(parseNode(event).tree() instanceof Scalar key)) {
                throw failure(event, ComposeText.KEY_MUST_BE_TEXT.format());
            }
            ParsedNode value = parseNode(events.next());
            values += value.valueCount();
            if (key.text().equals("<<") && key.form() == Scalar.Form.PLAIN) {
                applyMergeKey(value.tree(), inherited);
                resetPaths.addAll(value.resetPaths());
                continue;
            }
            if (entries.containsKey(key.text())) {
                int first = entries.get(key.text()).place().line();
                findings.addError(place, KeyPath.of(), ComposeText.DUPLICATE_KEY.format(key.text(), first));
            }
            value.resetPaths().forEach(below -> resetPaths.add(prependKey(key.text(), below)));
            if (!value.mergeTag().isEmpty()) {
                resetPaths.add(List.of(key.text()));
            }
            if (!value.mergeTag().equals("!reset")) {
                entries.put(key.text(), new Mapping.Entry(place, value.tree()));
            }
        }
        inherited.forEach(entries::putIfAbsent);
        return new ParsedNode(new Mapping(place(start), entries), values, resetPaths, "");
    }

    /// Adds the entries of a YAML merge key, `<<`, to `inherited`. If several mappings have the same key, the
    /// first mapping wins.
    private void applyMergeKey(Tree value, SequencedMap<String, Mapping.Entry> inherited) {
        switch (value) {
            case Mapping mapping -> mapping.entries().forEach(inherited::putIfAbsent);
            case Sequence sequence -> sequence.items().forEach(item -> applyMergeKey(item, inherited));
            case Scalar scalar ->
                findings.addError(scalar.place(), KeyPath.of(), ComposeText.MERGE_NEEDS_MAPPING.format());
        }
    }

    /// Returns the tag if `!reset` or `!override`, otherwise an empty string. Reports an unknown tag.
    private String parseMergeTag(Event event, Optional<String> tag) {
        String name = tag.orElse("");
        if (name.equals("!reset") || name.equals("!override")) {
            return name;
        }
        if (!name.isEmpty() && !name.equals("!") && !name.startsWith("tag:yaml.org,2002:")) {
            findings.addError(place(event), KeyPath.of(), ComposeText.UNKNOWN_TAG.format(name));
        }
        return "";
    }

    private static List<String> prependKey(String key, List<String> path) {
        List<String> longer = new ArrayList<>(List.of(key));
        longer.addAll(path);
        return longer;
    }

    /// Returns whether an unquoted YAML scalar means null, as `~` and `null` do.
    private static boolean isNull(String text) {
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> true;
            default -> false;
        };
    }

    /// Creates an exception of the YAML library's own type, which aborts parsing at the event's position.
    private static ParserException failure(Event event, String message) {
        return new ParserException(OWN_ERROR_CONTEXT, Optional.empty(), message, event.getStartMark());
    }

    /// Returns the file, line and column at which a parser event starts.
    private Place place(Event event) {
        return event.getStartMark().map(mark -> place(file, mark)).orElse(new Place(file, 1, 1));
    }

    /// Converts the YAML library's zero-based position to a one-based line and column.
    private static Place place(String file, Mark mark) {
        return new Place(file, mark.getLine() + 1, mark.getColumn() + 1);
    }
}
