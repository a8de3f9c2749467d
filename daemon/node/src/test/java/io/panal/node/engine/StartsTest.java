package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies Engine API requests about containers that are starting or restarting.
@Timeout(120)
class StartsTest extends SharedEngineFixture {
    @RepeatedTest(3)
    void aRestartDoesNotRemoveAContainerWithAutomaticRemoval() throws Exception {
        host.docker.run("run", "-d", "--rm", "--name", "again", "busybox", "sleep", "1000");

        assertThat(host.docker.run("restart", "-t", "0", "again")).isEqualTo(new StockDocker.Outcome(0, "again\n", ""));

        assertThat(host.docker
                        .run("ps", "--filter", "name=again", "--format", "{{.Names}}")
                        .out())
                .isEqualTo("again\n");
        host.docker.run("stop", "-t", "0", "again");
        while (host.docker.run("inspect", "again").code() == 0) {
            Thread.onSpinWait();
        }
    }

    @Test
    void anExecWaitsForAStartingContainer() throws Exception {
        String id = host.docker
                .run("create", "--name", "begins", "busybox", "sleep", "1000")
                .out()
                .strip();
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            channel.write(
                    ByteBuffer.wrap("POST /containers/begins/start HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n"
                            .getBytes(US_ASCII)));
            // A start creates the container's pipes first.
            while (!Files.exists(host.directory.resolve("run/containers/" + id))) {
                Thread.onSpinWait();
            }

            assertThat(SdkCallsTest.sendRequest("POST", "/containers/begins/exec", "{\"Cmd\":[\"true\"]}"))
                    .contains(" 201 ");
        }
        host.docker.run("rm", "-f", "begins");
    }
}
