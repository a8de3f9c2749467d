package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

/// Verifies that log drivers such as syslog, gelf and fluentd forward a container's output to a receiver.
@Timeout(120)
class LogForwardingTest extends SharedEngineFixture {
    private static final int TIMEOUT_MILLIS = 60_000;

    private static StockDocker.Outcome runWithLogDriver(String driver, String address) throws Exception {
        return host.docker.run(
                "run",
                "--name",
                driver,
                "--label",
                "team=a",
                "--log-driver",
                driver,
                "--log-opt",
                driver + "-address=" + address,
                "--log-opt",
                "labels=team",
                "--log-opt",
                "tag={{.Name}}",
                "busybox",
                "echo",
                "hello");
    }

    private static DatagramSocket listener() throws IOException {
        var socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static byte[] receiveDatagram(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[65_000], 65_000);
        socket.receive(packet);
        return Arrays.copyOf(packet.getData(), packet.getLength());
    }

    @Test
    void syslogReceivesTaggedLinesAndDockerLogsStillWorks() throws Exception {
        try (DatagramSocket socket = listener()) {
            assertThat(runWithLogDriver("syslog", "udp://127.0.0.1:" + socket.getLocalPort())
                            .code())
                    .isZero();

            assertThat(new String(receiveDatagram(socket), UTF_8))
                    .matches("<30>[A-Z][a-z]{2} [ 0-9]{2} [0-9:]{8} syslog\\[[0-9]+]: hello\n");
        }
        assertThat(host.docker.run("logs", "syslog").out()).isEqualTo("hello\n");
        host.docker.run("rm", "syslog");
    }

    @Test
    void graylogReceivesTheContainersFields() throws Exception {
        try (DatagramSocket socket = listener()) {
            assertThat(runWithLogDriver("gelf", "udp://127.0.0.1:" + socket.getLocalPort())
                            .code())
                    .isZero();

            var json = JsonMapper.shared()
                    .readTree(new GZIPInputStream(new ByteArrayInputStream(receiveDatagram(socket))).readAllBytes());
            assertThat(json.path("short_message").asString()).isEqualTo("hello");
            assertThat(json.path("_container_name").asString()).isEqualTo("gelf");
            assertThat(json.path("_team").asString()).isEqualTo("a");
            assertThat(json.path("level").asInt()).isEqualTo(6);
        }
        host.docker.run("rm", "gelf");
    }

    /// Verifies that log lines are delivered to a fluentd receiver that does not exist yet when the container
    /// starts.
    @Test
    void fluentdReceivesLinesPrintedBeforeItStarted() throws Exception {
        int port;
        try (var free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        assertThat(runWithLogDriver("fluentd", "127.0.0.1:" + port).out()).isEqualTo("hello\n");

        try (var server = new ServerSocket(port);
                var connection = server.accept()) {
            byte[] record = connection.getInputStream().readNBytes(7 + 5 + 3);
            assertThat(record[0]).isEqualTo((byte) 0x93);
            assertThat(new String(record, 6, 7, UTF_8)).isEqualTo("fluentd");
        }
        host.docker.run("rm", "fluentd");
    }

    @Test
    void aLocalProgramReceivesDatagrams() throws Exception {
        Path socket = host.directory.resolve("journal");
        String listen = "import socket,sys; s=socket.socket(socket.AF_UNIX,socket.SOCK_DGRAM); s.bind(sys.argv[1]);"
                + " print('ready',flush=True); sys.stdout.buffer.write(s.recv(65000))";
        Process listener = new ProcessBuilder("python3", "-c", listen, socket.toString()).start();
        try (var lines = listener.inputReader()) {
            assertThat(lines.readLine()).isEqualTo("ready");
            assertThat(runWithLogDriver("syslog", "unixgram://" + socket).code())
                    .isZero();
            assertThat(lines.readLine()).endsWith(": hello");
        } finally {
            listener.destroy();
        }
        host.docker.run("rm", "syslog");
    }

    @Test
    void unknownLogOptionsAreRefused() throws Exception {
        assertThat(host.docker
                        .run("run", "--log-driver", "gelf", "busybox", "true")
                        .err())
                .contains("gelf-address is a required parameter");
        assertThat(host.docker
                        .run("run", "--log-driver", "syslog", "--log-opt", "syslog-facility=x", "busybox", "true")
                        .err())
                .contains("invalid syslog facility");
    }
}
