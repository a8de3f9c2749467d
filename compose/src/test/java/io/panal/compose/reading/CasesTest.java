package io.panal.compose.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the result of each case with the expected one. If it differs from that of Docker's programs, the
/// case's description says why.
class CasesTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.panal.compose.reading.Case#all")
    void eachCaseGivesTheExpectedResult(Case testCase) {
        assertThat(testCase.outcome()).isEqualTo(testCase.expected());
    }

    /// A saved result gives the same project when it is read again.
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
