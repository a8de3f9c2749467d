package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.reason.DurationText;
import io.panal.api.reason.KeyText;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.ReasonKinds;
import io.panal.api.reason.RecoveredText;
import io.panal.api.reason.StateText;
import io.panal.api.reason.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps the sentences of the daemon and the translations of the page together.
class ReasonKindsTest {
    private static final Pattern VALUE = Pattern.compile("\\$\\d");
    private static final Pattern COMMAND = Pattern.compile("`[^`]*`");

    @Test
    void eachKindHasBothLanguagesWithTheSameValuesAndCommands() {
        assertThat(ReasonKinds.all()).allSatisfy(kind -> {
            String english = formatEnglish(kind);
            String spanish = kind.wording().spanish();

            assertThat(spanish).as(kind.name()).isNotBlank();
            assertThat(findAll(VALUE, spanish)).as(kind.name()).isEqualTo(findAll(VALUE, english));
            assertThat(findAll(COMMAND, spanish)).as(kind.name()).isEqualTo(findAll(COMMAND, english));
            if (english.matches(".*[a-z]{2}.*")) {
                assertThat(spanish).as(kind.name()).isNotEqualTo(english);
            }
        });
    }

    @Test
    void noTwoKindsHaveTheSameNameOrSentence() {
        assertThat(ReasonKinds.all()).extracting(ReasonKind::name).doesNotHaveDuplicates();
        assertThat(ReasonKinds.all())
                .extracting(kind -> kind.wording().english())
                .doesNotHaveDuplicates();
    }

    @Test
    void eachTableIsListed() {
        List<String> tables = Code.MAIN.stream()
                .filter(type -> type.isEnum() && type.isAssignableTo(ReasonKind.class))
                .map(type -> type.getName())
                .toList();

        assertThat(ReasonKinds.all().stream().map(kind -> kind.getClass().getName()))
                .containsAll(tables);
    }

    /// A kind that no code uses would let the daemon's sentence drift away from its translation. Some kinds are
    /// only recovered, which `StoredSentencesTest` and `MemoryRefusalsTest` check. A table of text names those of
    /// `KeyText`, which `TreatmentsTest` checks.
    @Test
    void mainCodeUsesEachKind() {
        Set<String> used = Code.MAIN.stream()
                .flatMap(type -> type.getFieldAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().isAssignableTo(ReasonKind.class))
                .filter(access -> !access.getOriginOwner().equals(access.getTargetOwner())
                        || access.getOrigin().getName().equals("sanitize"))
                .map(access -> access.getTarget().getName())
                .collect(Collectors.toSet());

        assertThat(ReasonKinds.all())
                .filteredOn(kind -> !(kind instanceof DurationText
                                || kind instanceof RecoveredText
                                || kind instanceof StateText
                                || kind instanceof KeyText)
                        && !used.contains(kind.name()))
                .isEmpty();
    }

    @Test
    void thePagesTableIsMadeFromTheKinds() throws IOException {
        String table = ReasonKinds.all().stream()
                .map(kind -> Stream.of(formatEnglish(kind), kind.wording().spanish())
                        .map(text -> "'" + text.replace("'", "\\'").replace("\n", "\\n") + "'")
                        .collect(Collectors.joining(", ", "    " + kind.name() + ": [", "],\n")))
                .collect(Collectors.joining("", """
                        // ReasonKindsTest makes this file from the tables of io.panal.api.reason.

                        /** @type {Record<string, [en: string, es: string]>} */
                        export const REASONS = {
                        """, "};\n"));
        Path file = Sources.ROOT.resolve("clients/web/page/src/picture/reasonKinds.js");
        if (Boolean.getBoolean("panal.rewrite")) {
            Files.writeString(file, table);
        }

        assertThat(Files.readString(file))
                .as("to renew it: ./test ReasonKindsTest -Dpanal.rewrite=true")
                .isEqualTo(table);
    }

    /// Returns the English that the page shows, with `$1`, `$2` for the values.
    private static String formatEnglish(ReasonKind kind) {
        Wording wording = kind.wording();
        return wording.plainEnglish().isEmpty()
                ? kind.format(IntStream.rangeClosed(1, wording.parse().valueCount())
                        .mapToObj(number -> "$" + number)
                        .toArray())
                : wording.plainEnglish();
    }

    private static Set<String> findAll(Pattern part, String sentence) {
        return part.matcher(sentence).results().map(match -> match.group()).collect(Collectors.toSet());
    }
}
