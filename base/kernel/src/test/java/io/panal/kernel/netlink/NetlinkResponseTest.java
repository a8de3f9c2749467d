package io.panal.kernel.netlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.KernelException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how [NetlinkResponse] matches the kernel's messages to a request, and detects interrupted or failed
/// dumps.
class NetlinkResponseTest {
    private static final int PORT = 4711;
    private static final int SEQUENCE = 7;
    private static final int LINK = 16;
    private static final int ERROR = 2;
    private static final int DONE = 3;
    private static final int MULTIPART = 2;

    private final NetlinkMessage request = new NetlinkMessage("list links", 18, 0);
    private final NetlinkResponse response = new NetlinkResponse(List.of(request), SEQUENCE, PORT);

    private static ByteBuffer message(int type, int flags, int sequence, int port, int content) {
        return ByteBuffer.allocate(20)
                .order(ByteOrder.nativeOrder())
                .putInt(20)
                .putShort((short) type)
                .putShort((short) flags)
                .putInt(sequence)
                .putInt(port)
                .putInt(content)
                .flip();
    }

    @ParameterizedTest(name = "sequence {0} and port {1}: {2} replies")
    @CsvSource({"7, 4711, 1", "6, 4711, 0", "8, 4711, 0", "7, 4712, 0", "7, 0, 0"})
    void acceptsOnlyRepliesToItsRequest(int sequence, int port, int replies) {
        response.read(message(LINK, MULTIPART, sequence, port, 1));
        assertThat(response.replies()).hasSize(replies);
    }

    @Test
    void ignoresFailuresOfEarlierRequests() {
        response.read(message(ERROR, 0, SEQUENCE - 1, PORT, -KernelException.EBUSY));
        assertThatCode(response::throwFailure).doesNotThrowAnyException();
    }

    @ParameterizedTest(name = "flags {0}: interrupted {1}")
    @CsvSource({"2, false", "18, true"})
    void recognizesAnInterruptedDump(int flags, boolean isInterrupted) {
        response.read(message(DONE, flags, SEQUENCE, PORT, 0));
        assertThat(response.isInterrupted()).isEqualTo(isInterrupted);
    }

    @Test
    void reportsADumpThatFailsAtItsEnd() {
        response.read(message(LINK, MULTIPART, SEQUENCE, PORT, 1));
        response.read(message(DONE, MULTIPART, SEQUENCE, PORT, -KernelException.EINVAL));
        assertThatThrownBy(response::throwFailure).hasMessage("list links: invalid argument");
    }
}
