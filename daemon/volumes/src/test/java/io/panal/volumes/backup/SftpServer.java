package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.Semaphore;

/// Dropbear with OpenSSH's SFTP server, behind a relay that admits ten connections, as Hetzner's Storage Box does
/// (github.com/borgbase/vykar/issues/145). The relay closes further ones at once, as sshd does above
/// `MaxStartups`.
final class SftpServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 10;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /// Makes the keys, prints the host's, and runs Dropbear on the port `$0` with a home directory of its own.
    private static final String START = """
            ssh-keygen -q -t ed25519 -N '' -f key
            dropbearkey -t ed25519 -f host 2>/dev/null | grep ^ssh-
            mkdir -m 700 home home/.ssh
            cp key.pub home/.ssh/authorized_keys
            mount --bind home ~root
            exec dropbear -F -E -s -r host -P pid -p "127.0.0.1:$0" 2>&1
            """;

    private final Path directory;
    private final ServerSocket relay = new ServerSocket(0, 50, LOOPBACK);
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    private final Semaphore refusals = new Semaphore(0);
    private final int dropbearPort;
    private final Process dropbear;
    private final String hostKey;

    SftpServer(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        try (var free = new ServerSocket(0, 1, LOOPBACK)) {
            dropbearPort = free.getLocalPort();
        }
        dropbear = new ProcessBuilder("unshare", "--mount", "sh", "-ec", START, Integer.toString(dropbearPort))
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        hostKey = dropbear.inputReader().readLine();
        assertThat(dropbear.inputReader().readLine()).contains("Not backgrounding");
        Thread.ofVirtual().start(this::acceptAll);
    }

    Repository repository() throws IOException {
        return Repository.of("the file", """
                RESTIC_REPOSITORY=sftp://root@127.0.0.1:%d/%s/repository
                RESTIC_PASSWORD=p
                SFTP_HOST_KEY=%s
                SFTP_PRIVATE_KEY=%s
                """.formatted(
                        relay.getLocalPort(),
                        directory,
                        hostKey,
                        Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve("key")))));
    }

    /// Takes all connections, as the backups of other nodes would.
    void occupyAllConnections() throws InterruptedException {
        connections.acquire(CONNECTIONS_MAX);
    }

    void freeAConnection() {
        connections.release();
    }

    void awaitRefusals(int count) throws InterruptedException {
        refusals.acquire(count);
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket client = relay.accept();
                if (connections.tryAcquire()) {
                    Thread.ofVirtual().start(() -> serve(client));
                } else {
                    client.close();
                    refusals.release();
                }
            }
        } catch (IOException failed) {
            if (!relay.isClosed()) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                var server = new Socket(LOOPBACK, dropbearPort)) {
            Thread.ofVirtual().start(() -> copy(server, client));
            copy(client, server);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            connections.release();
        }
    }

    /// Copies bytes until one side ends the connection.
    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            System.err.println("a connection to the SFTP server ended: " + ended.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        relay.close();
        dropbear.destroy();
    }
}
