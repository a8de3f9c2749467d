package io.panal.volumes.transfer;

import static io.panal.volumes.transfer.Copies.python;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.HostMounts;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.volumes.transfer.Copies.Connection;
import io.panal.volumes.transfer.Copies.TransferThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests volume transfers with a peer node that is malicious, unresponsive or dead. Marker files reveal any access
/// outside the volume.
@Timeout(60)
@RequiresRoot
class HostilePeerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    Path testDirectory;

    /// Attempts various accesses from inside the sandbox, and returns the name of each successful attempt on a
    /// separate line.
    private String probeSandbox(Sandbox sandbox) throws Exception {
        python(testDirectory, """
                put('marker', b'untouched'); os.mkdir('data'); put('data/own', b'own')
                os.symlink(os.path.abspath('marker'), 'data/out'); os.symlink('own', 'data/inner')
                os.mknod('data/zero', 0o20666, os.makedev(1, 5))
                """);
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String script = """
                    try() { (eval "$2") 2>&- && echo "$1"; }
                    try read 'read -N1 < /data/own'
                    try write ': > /data/new'
                    try follow 'read -N1 < /data/inner'
                    try marker ': < "$0"'
                    try link ': > /data/out'
                    try parent ': > /data/../marker'
                    try programs 'test -w /usr/bin'
                    try proc 'test -e /proc/self'
                    try device ': < /data/zero'
                    try network ': < /dev/tcp/127.0.0.1/%d'
                    try mount 'mount -n -t tmpfs none /data'
                    try chroot 'chroot / true'
                    try users 'unshare --user true'
                    true
                    """.formatted(server.getLocalPort());
            List<String> command = List.of(
                    "bash", "-c", script, testDirectory.resolve("marker").toString());
            String output =
                    Copies.run(testDirectory, sandbox.wrapCommand(command).toArray(String[]::new));
            assertThat(testDirectory.resolve("marker")).hasContent("untouched");
            return output;
        }
    }

    @Test
    void theReceiverReachesOnlyItsDirectory() throws Exception {
        assertThat(probeSandbox(Sandbox.forWriting(testDirectory.resolve("root"), testDirectory.resolve("data"))))
                .isEqualTo("read\nwrite\nfollow\n");
    }

    @Test
    void theSenderOnlyReadsItsVolumeAndFollowsNoLink() throws Exception {
        assertThat(probeSandbox(Sandbox.forReading(testDirectory.resolve("root"), testDirectory.resolve("data"))))
                .isEqualTo("read\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../marker", "/MARKER", "link", "directory/marker"})
    void aSourceCannotWriteOutsideTheStagingDirectory(String path) throws Exception {
        python(testDirectory, """
                put('marker', b'untouched'); os.makedirs('staging/_data')
                os.symlink('../../marker', 'staging/_data/link'); os.symlink('../..', 'staging/_data/directory')
                """);
        try (var connection = Connection.open()) {
            TransferThread receiving = TransferThread.start(() -> VolumeReceiver.receive(
                    Pass.FIRST, connection.target(), testDirectory.resolve("staging"), (_, _) -> {}));
            TransferConnection wire = TransferConnection.over(connection.source(), TransferConnection.TIMEOUT);
            wire.run(() -> {
                wire.out.writeInt(Request.PROTOCOL_VERSION);
                wire.out.writeUTF(Pass.FIRST.name());
                Request.PATCH.write(wire);
                FileEntry.writePath(wire.out, path.replace("/MARKER", testDirectory + "/marker"));
                wire.out.write(new byte[2 * Long.BYTES + 1]);
            });

            assertThat(receiving.failure()).hasMessageFindingMatch("outside the volume|neither a regular|has no");
        }
        assertThat(testDirectory.resolve("marker")).hasContent("untouched");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../marker", "link", "directory/marker"})
    void aTargetCannotReadOutsideTheVolume(String path) throws Exception {
        python(testDirectory, """
                put('marker', b'secret'); os.mkdir('data'); os.symlink('../marker', 'data/link'); os.symlink('..', 'data/directory')
                """);
        try (var connection = Connection.open()) {
            var sender = new VolumeSender(testDirectory.resolve("data"), testDirectory.resolve("scratch"));
            TransferThread sending = TransferThread.start(() -> sender.send(Pass.FIRST, connection.source()));
            TransferConnection wire = TransferConnection.over(connection.target(), TransferConnection.TIMEOUT);
            var received = new StringBuilder();

            assertThatThrownBy(() -> wire.run(() -> {
                        wire.out.write(new byte[2]);
                        wire.out.writeInt(1);
                        FileEntry.writePath(wire.out, path);
                        // rsync's input ends at once.
                        wire.out.writeInt(0);
                        wire.out.writeUTF("");
                        // The response to the flush, and a count that ends the next round.
                        wire.out.write(new byte[2]);
                        wire.out.writeInt(-1);
                        wire.out.flush();
                        for (int nextByte = wire.in.read(); nextByte >= 0; nextByte = wire.in.read()) {
                            received.append((char) nextByte);
                        }
                    }))
                    .isInstanceOf(IOException.class);

            assertThat(sending.failure()).hasMessageFindingMatch("outside the volume|announced -1");
            assertThat(received).doesNotContain("secret");
        }
    }

    @Test
    void anEndlessFileListAbortsTheCopyWithoutCrashingTheDaemon() throws Exception {
        var metadata = new FileEntry.Metadata(Checksum.ZERO, Map.of("trusted.a", new byte[65_536]));
        var entry = new FileEntry("file", 0, 1, 0, metadata, Optional.empty(), false);
        try (var connection = Connection.open()) {
            TransferThread receiving = TransferThread.start(() -> VolumeReceiver.receive(
                    Pass.FIRST, connection.target(), testDirectory.resolve("staging"), (_, _) -> {}));
            TransferConnection wire = TransferConnection.over(connection.source(), TransferConnection.TIMEOUT);
            TransferThread.start(() -> wire.run(() -> {
                wire.out.writeInt(Request.PROTOCOL_VERSION);
                wire.out.writeUTF(Pass.FIRST.name());
                Request.OFFER.write(wire);
                wire.out.writeBoolean(false);
                while (true) {
                    wire.out.writeBoolean(true);
                    entry.write(wire.out);
                }
            }));

            assertThat(receiving.failure()).hasMessageContaining("for the daemon's memory");
        }
    }

    @Test
    void aFileWithTooManyAttributesEndsTheCopy() throws Exception {
        Path data = Files.createDirectory(testDirectory.resolve("data"));
        HostMounts.mount("tmpfs", "none", data, List.of());
        try (var sender = new VolumeSender(data, testDirectory.resolve("scratch"))) {
            python(data, "for n in range(17): os.setxattr('.', 'trusted.%d' % n, bytes(65536))");

            assertThatThrownBy(() -> sender.copyTo(Pass.FIRST, testDirectory.resolve("staging")))
                    .hasMessageContaining("more than 1 MiB of a file's attributes");
        } finally {
            HostMounts.unmount(data);
        }
    }

    @Test
    void anUnresponsivePeerTimesOutEvenDuringAWriteButABusyPeerDoesNot() throws Exception {
        try (var connection = Connection.open()) {
            TransferConnection writer = TransferConnection.over(connection.source(), TIMEOUT);
            TransferThread writing = TransferThread.start(() -> writer.run(() -> writer.out.write(new byte[64 << 20])));
            try (var other = Connection.open()) {
                TransferConnection slow = TransferConnection.over(other.target(), TIMEOUT);
                TransferConnection waiting = TransferConnection.over(other.source(), TIMEOUT);
                TransferThread.start(() -> slow.run(() -> {
                    new CountDownLatch(1).await(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                    slow.out.write(7);
                }));
                waiting.run(() -> assertThat(waiting.in.read()).isEqualTo(7));
            }

            assertThat(writing.failure()).hasMessage("the other node sent nothing for 1 s");
        }
    }

    @Test
    void sandboxedProcessesDieWithTheDaemon() throws Exception {
        Files.createDirectory(testDirectory.resolve("data"));
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process daemon = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin/java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Daemon.class.getName(),
                            testDirectory.toString(),
                            String.valueOf(server.getLocalPort()))
                    .start();
            try (Socket _ = server.accept()) {
                while (!Files.exists(testDirectory.resolve("data/started"))) {
                    Thread.sleep(10);
                }
                assertThat(Copies.sandboxedProcesses(testDirectory)).isNotEmpty();
                // Before the connection closes, which would make the daemon end them itself.
                daemon.destroyForcibly().waitFor();
            } finally {
                daemon.destroyForcibly();
            }
            while (!Copies.sandboxedProcesses(testDirectory).isEmpty()) {
                Thread.sleep(10);
            }
        }
    }

    /// A fake daemon that runs a sandboxed program. The program ignores stdin, and starts a child process in a
    /// separate session.
    static final class Daemon {
        private Daemon() {}

        static void main(String[] arguments) throws Exception {
            Path place = Path.of(arguments[0]);
            TransferConnection wire = TransferConnection.over(
                    new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[1])),
                    TransferConnection.TIMEOUT);
            List<String> command = List.of("sh", "-c", "setsid sleep 100 & : > /data/started; sleep 100");
            List<String> line = Sandbox.forWriting(place.resolve("root"), place.resolve("data"))
                    .wrapCommand(command);
            wire.run(() -> new PipedProgram("test", line, Set.of(0)).run(wire, _ -> {}));
        }
    }
}
