package io.panal.node.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.link.ByteStream;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteTasksTest {
    @ParameterizedTest(name = "upgrade {0}, {1}: {2}")
    @CsvSource({"true, ls, ls(end)", "false, POST /secrets/create, (abort)", "false, '', (end)"})
    void aNodeReadsInputOfCommandsButNoFurtherRequest(boolean isUpgrade, String sent, String read) {
        var node = new Noted(new StringBuilder());

        RemoteTasks.sendInput(new ByteArrayInputStream(sent.getBytes(StandardCharsets.UTF_8)), node, isUpgrade);

        assertThat(node.read()).hasToString(read);
    }

    @ParameterizedTest
    @CsvSource({"HTTP/1.1 101 UPGRADED, true", "HTTP/1.1 200 OK, false", "HTTP/1.1 404 Not Found, false"})
    void onlyAnAcceptedUpgradeOpensTheInput(String answer, boolean opens) {
        assertThat(RemoteTasks.acceptsUpgrade(answer.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(opens);
    }

    private record Noted(StringBuilder read) implements ByteStream {
        @Override
        public Optional<byte[]> receive() {
            return Optional.empty();
        }

        @Override
        public void send(byte[] message) {
            read.append(new String(message, StandardCharsets.UTF_8));
        }

        @Override
        public void end() {
            read.append("(end)");
        }

        @Override
        public void abort(String why) {
            read.append("(abort)");
        }

        @Override
        public void close() {}
    }
}
