package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.text.ReasonKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Keeps the sentences of the daemon and the translations of the page together.
class ReasonKindsTest {
    private static final Pattern VALUE = Pattern.compile("\\$(\\d)");

    @ParameterizedTest
    @EnumSource(ReasonKind.class)
    void eachKindHasBothLanguagesWithTheSameValues(ReasonKind kind) {
        int holes =
                (int) kind.sentence().chars().filter(letter -> letter == '{').count();
        Set<Integer> expected = kind.plainEnglish().isEmpty()
                ? IntStream.rangeClosed(1, holes).boxed().collect(Collectors.toSet())
                : findValues(kind.plainEnglish());

        assertThat(kind.spanish()).isNotBlank().isNotEqualTo(kind.sentence());
        assertThat(findValues(kind.spanish())).isEqualTo(expected).allMatch(number -> number <= holes);
        assertThat(kind.format(Collections.nCopies(holes, "x").toArray())).doesNotContain("{", "}");
    }

    /// A kind that no code uses would let the daemon's sentence drift away from its translation.
    @Test
    void mainCodeUsesEachKind() {
        Set<String> used = Code.MAIN.get(ReasonKind.class).getFieldAccessesToSelf().stream()
                .filter(access -> !access.getOriginOwner().isEquivalentTo(ReasonKind.class))
                .map(access -> access.getTarget().getName())
                .collect(Collectors.toSet());

        assertThat(ReasonKind.values()).extracting(ReasonKind::name).isSubsetOf(used);
    }

    @Test
    void thePagesTableIsMadeFromTheKinds() throws IOException {
        String table = Stream.of(ReasonKind.values())
                .map(kind -> Stream.of(kind.sentence(), kind.spanish(), kind.plainEnglish())
                        .filter(text -> !text.isEmpty())
                        .map(text -> "'" + text.replace("'", "\\'") + "'")
                        .collect(Collectors.joining(", ", "    [", "],\n")))
                .collect(Collectors.joining("", """
                        // ReasonKindsTest makes this file from ReasonKind.java.

                        /** @type {[sentence: string, es: string, en?: string][]} */
                        export const REASONS = [
                        """, "];\n"));
        Path file = Sources.ROOT.resolve("clients/web/page/src/picture/reasonKinds.js");
        if (Boolean.getBoolean("panal.rewrite")) {
            Files.writeString(file, table);
        }

        assertThat(Files.readString(file))
                .as("to renew it: ./test ReasonKindsTest -Dpanal.rewrite=true")
                .isEqualTo(table);
    }

    private static Set<Integer> findValues(String translation) {
        return VALUE.matcher(translation)
                .results()
                .map(value -> Integer.valueOf(value.group(1)))
                .collect(Collectors.toSet());
    }
}
