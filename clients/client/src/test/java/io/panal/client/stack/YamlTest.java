package io.panal.client.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the serialization of compose projects as YAML, in particular the quoting of strings.
class YamlTest {
    private static final Place PLACE = new Place("a", 1, 1);

    private static Mapping mapping(Object... pairs) {
        var entries = new LinkedHashMap<String, Mapping.Entry>();
        for (int i = 0; i < pairs.length; i += 2) {
            entries.put((String) pairs[i], new Mapping.Entry(PLACE, (Tree) pairs[i + 1]));
        }
        return new Mapping(PLACE, entries);
    }

    @Test
    void ambiguousStringsAreQuoted() {
        Mapping project = mapping(
                "services",
                mapping(
                        "web",
                        mapping(
                                "ports",
                                new Sequence(
                                        PLACE,
                                        List.of(
                                                mapping(
                                                        "target",
                                                        Scalar.ofPlain(PLACE, "80"),
                                                        "mode",
                                                        Scalar.ofString(PLACE, "host")),
                                                Scalar.ofString(PLACE, "22:22"))),
                                "environment",
                                mapping(
                                        "VERSION",
                                        Scalar.ofString(PLACE, "1.10"),
                                        "on",
                                        Scalar.ofString(PLACE, "yes"),
                                        "LINES",
                                        Scalar.ofString(PLACE, "a\nb: c"),
                                        "HOME",
                                        Scalar.ofString(PLACE, "$HOME"),
                                        "NONE",
                                        Scalar.ofNull(PLACE)),
                                "labels",
                                mapping())));

        assertThat(Yaml.serialize(project)).isEqualTo("""
                services:
                  web:
                    ports:
                      - target: 80
                        mode: host
                      - "22:22"
                    environment:
                      VERSION: "1.10"
                      "on": "yes"
                      LINES: "a\\nb: c"
                      HOME: "$$HOME"
                      NONE: null
                    labels: {}
                """);
    }
}
