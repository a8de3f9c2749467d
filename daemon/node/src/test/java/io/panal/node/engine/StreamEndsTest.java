package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the attach, exec and log streams of containers begin and end. `StreamsIT` verifies that the
/// streams carry every byte.
@Timeout(60)
class StreamEndsTest extends SharedEngineFixture {
    private static final String ATTACH_ALL_STREAMS = "/attach?stream=1&stdin=1&stdout=1&stderr=1";

    /// Sends a POST request that upgrades to a raw stream, and returns the connection after reading the headers of
    /// the 101 response.
    private static SocketChannel upgrade(String path, String body) throws IOException {
        String request = "POST %s HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n".formatted(path)
                + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s".formatted(body.length(), body);
        return send(request, " 101 ");
    }

    /// Sends a raw request, asserts that the response's headers contain `status`, and returns the connection,
    /// positioned at the body.
    private static SocketChannel send(String request, String status) throws IOException {
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()));
        Channels.newOutputStream(channel).write(request.getBytes(UTF_8));
        InputStream in = Channels.newInputStream(channel);
        var head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            head.append((char) in.readNBytes(1)[0]);
        }
        assertThat(head).contains(status);
        return channel;
    }

    private static SocketChannel exec(String container, String creation, String start) throws IOException {
        String id = SdkCallsTest.json(
                        SdkCallsTest.sendRequest("POST", "/containers/%s/exec".formatted(container), creation))
                .path("Id")
                .asString();
        return upgrade("/exec/%s/start".formatted(id), start);
    }

    private static byte[] readToEndAndClose(SocketChannel channel) throws IOException {
        try (channel) {
            return Channels.newInputStream(channel).readAllBytes();
        }
    }

    private static String sendAndHalfClose(String line) throws IOException {
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()));
        Channels.newOutputStream(channel).write((line + "\r\nHost: docker\r\n\r\n").getBytes(UTF_8));
        return new String(readToEndAndClose(channel.shutdownOutput()), UTF_8);
    }

    @Test
    void aHalfClosedClientGetsCompleteResponses() throws Exception {
        String script = "seq 100000 | tee /numbers | tail -n 1; sleep 1000";
        host.docker.run("run", "-d", "--name", "half", "busybox", "sh", "-c", script);
        host.awaitOutput("100000", "logs", "half");

        assertThat(sendAndHalfClose("GET /containers/half/export HTTP/1.0")).contains("\n99999\n100000\n");
        assertThat(sendAndHalfClose("GET /containers/half/archive?path=/numbers HTTP/1.1"))
                .endsWith("\r\n0\r\n\r\n");
        assertThat(sendAndHalfClose("GET /containers/half/logs?stdout=1 HTTP/1.0"))
                .endsWith("100000\n");
        assertThat(sendAndHalfClose("POST /containers/half/stop?t=2 HTTP/1.1")).startsWith("HTTP/1.1 204 ");
    }

    @Test
    void followingTheLogOfAContainerThatNeverStartedEndsAtOnce() throws Exception {
        host.docker.run("create", "--name", "unborn", "busybox", "true");

        assertThat(host.docker.run("logs", "-f", "unborn")).isEqualTo(new StockDocker.Outcome(0, "", ""));
    }

    @Test
    void removingAContainerThatNeverStartedDetachesItsClients() throws Exception {
        host.docker.run("create", "-i", "--name", "unused", "busybox", "cat");
        SocketChannel client = upgrade("/containers/unused" + ATTACH_ALL_STREAMS, "");

        host.docker.run("rm", "unused");

        assertThat(readToEndAndClose(client)).isEmpty();
    }

    @Test
    void aContainersTerminalHasItsSizeFromTheStart() throws Exception {
        SdkCallsTest.sendRequest("POST", "/containers/create?name=sized", """
                {"Image":"busybox","Cmd":["stty","size"],"Tty":true,"HostConfig":{"ConsoleSize":[33,77]}}""");

        assertThat(host.docker.run("start", "-a", "sized").out()).isEqualTo("33 77\r\n");
    }

    @ParameterizedTest(name = "created with {0}, started with {1}")
    @CsvSource(delimiter = '|', textBlock = """
            [33,77] | null    | 33 77
            null    | [21,99] | 21 99
            [33,77] | [21,99] | 21 99
            """)
    void anExecsTerminalHasItsSizeFromTheStart(String created, String started, String size) throws Exception {
        String id = host.docker.run("run", "-d", "busybox").out().strip();

        SocketChannel client = exec(
                id,
                "{\"Cmd\":[\"stty\",\"size\"],\"Tty\":true,\"ConsoleSize\":%s}".formatted(created),
                "{\"Tty\":true,\"ConsoleSize\":%s}".formatted(started));

        assertThat(readToEndAndClose(client)).asString(UTF_8).isEqualTo(size + "\r\n");
    }

    @Test
    void anExecWhosePipesCannotBeCreatedFails() throws Exception {
        String id = host.docker.run("run", "-d", "busybox").out().strip();
        Path pipes = host.directory.resolve("run/containers").resolve(id);
        Path aside = Files.move(pipes, host.directory.resolve("aside"));
        Files.createFile(pipes);

        StockDocker.Outcome outcome = host.docker.run("exec", id, "true");

        Files.delete(pipes);
        Files.move(aside, pipes);
        assertThat(outcome.code()).isEqualTo(126);
        assertThat(outcome.out()).contains("cannot prepare the command");
    }

    @Test
    void aContainerThatClosesItsOutputsStillGetsItsInput() throws Exception {
        String script = "exec >/dev/null 2>&1; test $(wc -c) = 20000000";

        assertThat(host.docker
                        .runWithStdin(new byte[20_000_000], "run", "-i", "--rm", "busybox", "sh", "-c", script)
                        .code())
                .isZero();
    }

    @Test
    void aContainerGetsInputInItsSecondRunToo() throws Exception {
        host.docker.runWithStdin("first".getBytes(UTF_8), "run", "-i", "--name", "twice", "busybox", "cat");

        assertThat(host.docker.runWithStdin("second".getBytes(UTF_8), "start", "-ai", "twice"))
                .isEqualTo(new StockDocker.Outcome(0, "second", ""));
    }

    @Test
    void stdinIsDeliveredEvenIfTheClientDisconnectsImmediately() throws Exception {
        host.docker.run("create", "-i", "--name", "fed", "busybox", "wc", "-c");
        host.docker.run("run", "-d", "--name", "shell", "busybox");
        String command = "{\"Cmd\":[\"sh\",\"-c\",\"wc -c >/count\"],\"AttachStdin\":true}";

        for (SocketChannel client :
                List.of(upgrade("/containers/fed" + ATTACH_ALL_STREAMS, ""), exec("shell", command, "{}"))) {
            try (client) {
                // More than the daemon reads ahead, so that the rest waits in the socket.
                // A blocking write would sleep until three quarters of the socket's buffer are free.
                client.configureBlocking(false);
                for (var input = ByteBuffer.allocate(1_150_000);
                        input.hasRemaining() && !Thread.currentThread().isInterrupted();
                        Thread.yield()) {
                    client.write(input);
                }
            }
        }
        host.docker.run("start", "fed");

        host.awaitOutput("1150000", "logs", "fed");
        host.awaitOutput("1150000", "exec", "shell", "cat", "/count");
    }

    @Test
    void theExitStatusOfARunIsSentAfterItsOutput() throws Exception {
        // The output is larger than a socket's buffer, and smaller than the daemon's buffer.
        host.docker.run("create", "--name", "brief", "busybox", "head", "-c", "900000", "/dev/zero");
        SocketChannel client = upgrade("/containers/brief" + ATTACH_ALL_STREAMS, "");
        SocketChannel wait = send(
                "POST /containers/brief/wait?condition=next-exit HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n",
                " 200 ");
        var status = new FutureTask<>(() -> new String(readToEndAndClose(wait), UTF_8));
        Thread.startVirtualThread(status);

        host.docker.run("start", "brief");
        host.awaitOutput("die", "events", "--since", "0", "--until", "0s", "--filter", "container=brief");

        assertThat(host.docker.run("wait", "brief").out())
                .as("for another client")
                .isEqualTo("0\n");
        assertThat(status).isNotDone();
        assertThat(readToEndAndClose(client)).hasSizeGreaterThan(900_000);
        assertThat(status.get()).contains("\"StatusCode\":0");
    }

    @Test
    void clientsThatDisconnectFromIdleStreamsLeakNoThread() throws Exception {
        host.docker.run("run", "-d", "--name", "silent", "busybox");
        host.docker.run("create", "--name", "never", "busybox");
        List<SocketChannel> clients = List.of(
                upgrade("/containers/silent" + ATTACH_ALL_STREAMS, ""),
                upgrade("/containers/never" + ATTACH_ALL_STREAMS, ""),
                exec("silent", "{\"Cmd\":[\"sleep\",\"1000\"]}", "{}"));
        assertThat(threadsOfClients()).hasSizeGreaterThanOrEqualTo(clients.size());

        for (SocketChannel client : clients) {
            client.shutdownOutput().close();
        }

        // If a thread leaks, the test's timeout ends this loop.
        while (!threadsOfClients().isEmpty()) {
            Thread.sleep(50);
        }
    }

    /// Lists virtual threads too. A thread dump would, but can crash Java 25.0.3 while such threads end.
    private static List<String> threadsOfClients() throws ReflectiveOperationException {
        Object root = Class.forName("jdk.internal.vm.ThreadContainers")
                .getMethod("root")
                .invoke(null);
        return listThreadNames(root).stream()
                .filter(name -> name.matches("(http POST /(exec|containers)/|attach input|exec input).*"))
                .toList();
    }

    private static List<String> listThreadNames(Object container) throws ReflectiveOperationException {
        Class<?> type = Class.forName("jdk.internal.vm.ThreadContainer");
        List<String> names = new ArrayList<>();
        ((Stream<?>) type.getMethod("threads").invoke(container))
                .forEach(thread -> names.add(((Thread) thread).getName()));
        for (Object child : ((Stream<?>) type.getMethod("children").invoke(container)).toList()) {
            names.addAll(listThreadNames(child));
        }
        return names;
    }
}
