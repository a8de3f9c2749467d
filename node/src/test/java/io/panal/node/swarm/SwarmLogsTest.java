package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwarmLogsTest {
    /// Only an `IOException` makes `docker service logs` say that its output is incomplete.
    @ParameterizedTest(name = "{0} bytes, second {1}")
    @CsvSource({"9, 0", "100000, 0", "20, 9223372036854775807", "20, -9223372036854775807"})
    void aMalformedLineFailsTheLog(int bytes, long second) {
        ByteBuffer line = ByteBuffer.allocate(bytes).putLong(1, second);

        assertThatIOException().isThrownBy(() -> SwarmLogs.pass(line, (_, _, _) -> {}));
    }
}
