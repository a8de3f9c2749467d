package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests the parsing of `HEALTHCHECK` intervals. The expected results come from Docker 28.5.
class HealthchecksTest {
    @ParameterizedTest
    @CsvSource({"0, ''", ".5s, 500000000", "1m30s, 90000000000"})
    void anIntervalIsADurationOfGo(String text, String nanos) throws BuildException {
        assertThat(parseWithInterval(text).path("Interval").asString("")).isEqualTo(nanos);
    }

    @ParameterizedTest
    @CsvSource({"500us, cannot be less than 1ms", "-1s, cannot be less than 1ms", "5, missing unit in duration"})
    void anUnusableIntervalIsRefused(String text, String reason) {
        assertThatThrownBy(() -> parseWithInterval(text)).hasMessageContaining(reason);
    }

    private static ObjectNode parseWithInterval(String interval) throws BuildException {
        return Healthchecks.of(Dockerfile.parseInstruction("HEALTHCHECK --interval=" + interval + " CMD true"));
    }
}
