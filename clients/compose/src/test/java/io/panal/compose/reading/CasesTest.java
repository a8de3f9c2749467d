package io.panal.compose.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.tree.Untranslated;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the compose parser's result for each golden [Case] with the expected result. Where the result differs
/// from Docker's programs, the case's description explains why.
class CasesTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.panal.compose.reading.Case#all")
    void eachCaseGivesTheExpectedResult(Case testCase) {
        assertThat(testCase.outcome()).isEqualTo(testCase.expected());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.panal.compose.reading.Case#all")
    void eachMessageHasAKind(Case testCase) {
        assertThat(Untranslated.findIn(testCase.messages())).isEmpty();
    }

    /// Verifies that parsing a serialized result yields the same project again.
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.panal.compose.reading.Case#all")
    void parsingIsIdempotent(Case testCase) {
        String read = testCase.expected().get("read");
        if (read != null) {
            Case again = new Case(
                    testCase.name(),
                    List.of("-p", "none", "--profile", "*"),
                    new LinkedHashMap<>(Map.of("again.yml", read)),
                    testCase.expected());
            assertThat(again.outcome().get("read")).isEqualTo(read);
        }
    }
}
