package io.panal.compose.specification;

import io.panal.api.reason.ComposeText;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.ShortForm.Expander;
import io.panal.compose.specification.ShortForm.Reporter;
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

/// The short syntaxes that several compose keys share.
final class ShortForms {
    /// The short syntax that writes a list with one item as a single value.
    static final ShortForm SINGLE_ITEM = ofScalar("a", typed -> new Sequence(typed.place(), List.of(typed)));

    /// The short syntax that writes a command as one string, which is split into shell words.
    static final ShortForm COMMAND_LINE = new ShortForm("sh -c \"echo a\"", CommandForm::split);

    /// The short syntax that writes a health check's `test` as a string, which implies `CMD-SHELL`.
    static final ShortForm HEALTH_TEST = ofScalar(
            "curl localhost",
            typed -> new Sequence(typed.place(), List.of(Scalar.ofString(typed.place(), "CMD-SHELL"), typed)));

    /// The short syntax that writes a map as a list: `[A=1, B]` instead of `{A: 1, B: }`.
    static final ShortForm PAIRS = new ShortForm("[A=1]", (typed, complaint) -> switch (typed) {
        case Sequence sequence -> expandPairs(sequence, complaint);
        case Mapping _, Scalar _ -> Optional.of(typed);
    });

    /// The short syntax `gpus: all`, which stands for one request with `count: all`.
    static final ShortForm GPUS = new ShortForm("all", (typed, _) -> {
        boolean isAll = typed instanceof Scalar scalar && scalar.text().equals("all");
        return Optional.of(isAll ? new Sequence(typed.place(), List.of(Mapping.of("count", typed))) : typed);
    });

    /// The short syntax that sets a ulimit's `soft` and `hard` values with one number.
    static final ShortForm ULIMIT =
            ofScalar("1024", typed -> Mapping.of("soft", typed).with("hard", typed));

    /// The alternative syntaxes of `extra_hosts`, which are all converted to a list of `NAME=ADDRESS`.
    static final ShortForm HOSTS = new ShortForm("{db: 10.0.0.1}", (typed, complaint) -> switch (typed) {
        case Mapping mapping -> Optional.of(expandHostMap(mapping));
        case Sequence sequence -> expandHostList(sequence, complaint);
        case Scalar _ -> Optional.of(typed);
    });

    /// The legacy syntax `external: {name: x}`, which stands for `external: true` and `name: x`.
    static final ShortForm EXTERNAL = new ShortForm(
            "external: {name: x}",
            (typed, _) -> Optional.of(typed instanceof Mapping mapping ? expandLegacyExternal(mapping) : typed));

    private ShortForms() {}

    /// Rewrites `external: {name: x}` to `external: true` and `name: x`.
    private static Mapping expandLegacyExternal(Mapping mapping) {
        if (!(mapping.at("external").orElse(Scalar.ofNull(mapping.place())) instanceof Mapping old)) {
            return mapping;
        }
        Mapping external = mapping.with("external", Scalar.ofPlain(old.place(), "true"));
        return old.at("name").map(name -> external.with("name", name)).orElse(external);
    }

    /// Returns the short syntax in which a scalar stands for a section that has only `key`.
    static ShortForm singleKey(String key) {
        return ofScalar(key + "'s value", typed -> Mapping.of(key, typed));
    }

    /// Returns the short syntax that lists only names, as in `depends_on: [db]`. Each name expands to `section`
    /// with default values.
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

    /// Returns a mapping with the default values of the section's keys.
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

    /// Returns the string value of a list item. Reports an error and returns empty if the item is null or not a
    /// scalar.
    static Optional<String> requireString(Tree item, Reporter complaint) {
        if (item instanceof Scalar scalar && !scalar.isNull()) {
            return Optional.of(scalar.text());
        }
        complaint.error(item.place(), ComposeText.MUST_BE.format(ComposeText.A_TEXT.format()));
        return Optional.empty();
    }

    /// Returns a short syntax that expands non-null scalars with a function, and leaves all other values
    /// unchanged.
    private static ShortForm ofScalar(String example, Function<Scalar, Tree> expander) {
        Expander longForm = (input, _) ->
                Optional.of(input instanceof Scalar scalar && !scalar.isNull() ? expander.apply(scalar) : input);
        return new ShortForm(example, longForm);
    }

    /// Converts a list of `NAME=VALUE` to a mapping. Reports an invalid item and returns empty.
    private static Optional<Tree> expandPairs(Sequence sequence, Reporter complaint) {
        SequencedMap<String, Mapping.Entry> pairs = new LinkedHashMap<>();
        for (Tree item : sequence.items()) {
            if (item instanceof Mapping) {
                complaint.error(item.place(), ComposeText.NEEDS_ASSIGNMENT.format());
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

    /// Converts the map form of `extra_hosts` to a list of `NAME=ADDRESS`.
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

    /// Normalizes the items of `extra_hosts` to `NAME=ADDRESS`. Reports an invalid item and returns empty.
    private static Optional<Tree> expandHostList(Sequence sequence, Reporter complaint) {
        List<Tree> hosts = new ArrayList<>();
        for (Tree item : sequence.items()) {
            String text = requireString(item, complaint).orElse("");
            int end = text.indexOf('=') < 0 ? text.indexOf(':') : text.indexOf('=');
            if (end < 1) {
                complaint.error(item.place(), ComposeText.NEEDS_HOST_AND_ADDRESS.format());
                return Optional.empty();
            }
            hosts.add(Scalar.ofString(
                    item.place(), text.substring(0, end) + "=" + withoutBrackets(text.substring(end + 1))));
        }
        return Optional.of(new Sequence(sequence.place(), hosts));
    }

    /// Strips the square brackets around an IPv6 address, if present.
    static String withoutBrackets(String address) {
        return address.startsWith("[") && address.endsWith("]") ? address.substring(1, address.length() - 1) : address;
    }
}
