package io.panal.compose.specification;

import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.ShortForm.Reporter;
import io.panal.compose.specification.ShortForm.Expander;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/// Short forms that several keys share.
final class ShortForms {
    /// A single value instead of a list with one item.
    static final ShortForm SINGLE_ITEM = ofScalar("a", typed -> new Sequence(typed.place(), List.of(typed)));

    static final ShortForm COMMAND_LINE = new ShortForm("sh -c \"echo a\"", CommandForm::split);

    static final ShortForm HEALTH_TEST = ofScalar(
            "curl localhost",
            typed -> new Sequence(typed.place(), List.of(Scalar.ofString(typed.place(), "CMD-SHELL"), typed)));

    /// `[A=1, B]` instead of `{A: 1, B: }`.
    static final ShortForm PAIRS = new ShortForm("[A=1]", (typed, complaint) -> switch (typed) {
        case Sequence sequence -> expandPairs(sequence, complaint);
        case Mapping _, Scalar _ -> Optional.of(typed);
    });

    static final ShortForm GPUS = new ShortForm("all", (typed, _) -> {
        boolean isAll = typed instanceof Scalar scalar && scalar.text().equals("all");
        return Optional.of(isAll ? new Sequence(typed.place(), List.of(Mapping.of("count", typed))) : typed);
    });

    static final ShortForm ULIMIT =
            ofScalar("1024", typed -> Mapping.of("soft", typed).with("hard", typed));

    static final ShortForm HOSTS = new ShortForm("{db: 10.0.0.1}", (typed, complaint) -> switch (typed) {
        case Mapping mapping -> Optional.of(expandHostMap(mapping));
        case Sequence sequence -> expandHostList(sequence, complaint);
        case Scalar _ -> Optional.of(typed);
    });

    /// In old files, `external: {name: x}` instead of `external: true` and `name: x`.
    static final ShortForm EXTERNAL = new ShortForm(
            "external: {name: x}",
            (typed, _) -> Optional.of(typed instanceof Mapping mapping ? expandLegacyExternal(mapping) : typed));

    private ShortForms() {}

    private static Mapping expandLegacyExternal(Mapping mapping) {
        if (!(mapping.at("external").orElse(Scalar.ofNull(mapping.place())) instanceof Mapping old)) {
            return mapping;
        }
        Mapping external = mapping.with("external", Scalar.ofPlain(old.place(), "true"));
        return old.at("name").map(name -> external.with("name", name)).orElse(external);
    }

    /// A single value instead of a section with only this key.
    static ShortForm singleKey(String key) {
        return ofScalar(key + "'s value", typed -> Mapping.of(key, typed));
    }

    /// A list of names instead of sections without values.
    static ShortForm nameList(Section section) {
        return new ShortForm("[a, b]", (typed, complaint) -> {
            if (!(typed instanceof Sequence sequence)) {
                return Optional.of(typed);
            }
            SequencedMap<String, Mapping.Entry> named = new LinkedHashMap<>();
            for (Tree item : sequence.items()) {
                Optional<String> name = requireString(item, complaint);
                if (name.isEmpty()) {
                    return Optional.empty();
                }
                named.put(name.get(), new Mapping.Entry(item.place(), defaultsOf(section, item.place())));
            }
            return Optional.of(new Mapping(typed.place(), named));
        });
    }

    private static Mapping defaultsOf(Section section, Place place) {
        Mapping untouched = Mapping.empty(place);
        for (SpecificationKey key : section.keys().values()) {
            if (key.defaultValue().isPresent()) {
                untouched = untouched.with(
                        key.name(), Scalar.ofPlain(place, key.defaultValue().get()));
            }
        }
        return untouched;
    }

    /// The text of a list's item.
    static Optional<String> requireString(Tree item, Reporter complaint) {
        if (item instanceof Scalar scalar && !scalar.isNull()) {
            return Optional.of(scalar.text());
        }
        complaint.error(item.place(), "must be a text");
        return Optional.empty();
    }

    private static ShortForm ofScalar(String example, Function<Scalar, Tree> expander) {
        Expander longForm = (input, _) ->
                Optional.of(input instanceof Scalar scalar && !scalar.isNull() ? expander.apply(scalar) : input);
        return new ShortForm(example, longForm);
    }

    private static Optional<Tree> expandPairs(Sequence sequence, Reporter complaint) {
        SequencedMap<String, Mapping.Entry> pairs = new LinkedHashMap<>();
        for (Tree item : sequence.items()) {
            if (item instanceof Mapping) {
                complaint.error(item.place(), "must be a text: write `- NAME=VALUE`, or `NAME: VALUE` without the hyphen");
                return Optional.empty();
            }
            Optional<String> text = requireString(item, complaint);
            if (text.isEmpty()) {
                return Optional.empty();
            }
            int equals = text.get().indexOf('=');
            Place place = item.place();
            Tree value = equals < 0
                    ? Scalar.ofNull(place)
                    : Scalar.ofString(place, text.get().substring(equals + 1));
            pairs.put(equals < 0 ? text.get() : text.get().substring(0, equals), new Mapping.Entry(place, value));
        }
        return Optional.of(new Mapping(sequence.place(), pairs));
    }

    private static Tree expandHostMap(Mapping mapping) {
        List<Tree> hosts = new ArrayList<>();
        for (var entry : mapping.entries().entrySet()) {
            Tree value = entry.getValue().value();
            List<Tree> addresses = value instanceof Sequence several ? several.items() : List.of(value);
            for (Tree address : addresses) {
                hosts.add(
                        address instanceof Scalar scalar
                                ? Scalar.ofString(scalar.place(), entry.getKey() + "=" + withoutBrackets(scalar.text()))
                                : address);
            }
        }
        return new Sequence(mapping.place(), hosts);
    }

    private static Optional<Tree> expandHostList(Sequence sequence, Reporter complaint) {
        List<Tree> hosts = new ArrayList<>();
        for (Tree item : sequence.items()) {
            String text = requireString(item, complaint).orElse("");
            int end = text.indexOf('=') < 0 ? text.indexOf(':') : text.indexOf('=');
            if (end < 1) {
                complaint.error(item.place(), "must be a name and its address, as in `db=10.0.0.1`");
                return Optional.empty();
            }
            hosts.add(Scalar.ofString(
                    item.place(), text.substring(0, end) + "=" + withoutBrackets(text.substring(end + 1))));
        }
        return Optional.of(new Sequence(sequence.place(), hosts));
    }

    static String withoutBrackets(String address) {
        return address.startsWith("[") && address.endsWith("]") ? address.substring(1, address.length() - 1) : address;
    }
}
