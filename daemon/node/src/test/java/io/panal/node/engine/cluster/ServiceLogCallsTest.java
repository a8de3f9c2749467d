package io.panal.node.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.node.engine.formats.LogFrames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the validation of `tail` and the error frames of the service logs endpoint.
class ServiceLogCallsTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "all", "0", "10"})
    void tailIsANumberOrAll(String tail) {
        assertThatCode(() -> ServiceLogCalls.validateTail(tail)).doesNotThrowAnyException();
    }

    /// Verifies that a failure to read a log is sent as a frame of stream type 3. Docker's client fails on reading
    /// such a frame.
    @Test
    void anUnreadableLogEndsTheStreamWithAnError() throws IOException {
        var out = new ByteArrayOutputStream();

        new LogFrames(out, false).fail("no");

        assertThat(out.toByteArray()).containsExactly(3, 0, 0, 0, 0, 0, 0, 3, 'n', 'o', '\n');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            many | tail value must be a positive integer or "all"
            1.5  | tail value must be a positive integer or "all"
            -3   | negative tail values not supported
            """)
    void otherValuesAreRefusedWithDockersMessage(String tail, String words) {
        assertThatThrownBy(() -> ServiceLogCalls.validateTail(tail)).hasMessage(words);
    }
}
