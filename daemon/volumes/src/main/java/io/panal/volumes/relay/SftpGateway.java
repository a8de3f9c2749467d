package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Connects each SFTP session of restic to a manager, which runs ssh.
public final class SftpGateway implements Gateway {
    private static final int TOKEN_TIMEOUT_MILLIS = 10_000;

    private final Managers managers;
    private final Path errorLog;
    private final String token = UUID.randomUUID().toString();
    private final Acceptor acceptor;
    private final Path script;

    /// Starts listening.
    ///
    /// @param errorLog the file for ssh's errors, in a directory that only root can read
    public SftpGateway(Managers managers, Path errorLog) throws IOException {
        this.managers = managers;
        this.errorLog = errorLog;
        script = Files.createFile(errorLog.resolveSibling("gateway.sh"));
        acceptor = Acceptor.start(
                Acceptor.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0)),
                Budget.ofMemory("SFTP sessions", 1, Acceptor.RELAY_BYTES),
                (client, share) -> serve(client.socket(), share));
        try {
            Files.writeString(script, formatScript(acceptor.port(), token));
        } catch (IOException failed) {
            acceptor.close();
            throw failed;
        }
    }

    @Override
    public List<String> options() {
        return List.of("--option", "sftp.command=bash '%s'".formatted(script));
    }

    @Override
    public Map<String, String> environment() {
        return Map.of();
    }

    private void serve(Socket restic, Budget.Share share) throws IOException, InterruptedException {
        restic.setSoTimeout(TOKEN_TIMEOUT_MILLIS);
        if (!MessageDigest.isEqual(restic.getInputStream().readNBytes(token.length()), token.getBytes(UTF_8))) {
            return;
        }
        restic.setSoTimeout(0);
        restic.setTcpNoDelay(true);
        try (Socket manager = managers.connect()) {
            manager.setKeepAlive(true);
            manager.setTcpNoDelay(true);
            String sshErrors = new DataInputStream(manager.getInputStream()).readUTF();
            if (sshErrors.isEmpty()) {
                Acceptor.relay(restic, manager, share);
            } else {
                Files.writeString(errorLog, sshErrors);
            }
        } catch (IOException failed) {
            Files.writeString(errorLog, failed.getMessage() + "\n");
        }
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }

    /// Returns the script that stands in for ssh: sends the token, and copies between restic and the gateway until
    /// either ends.
    private static String formatScript(int port, String token) {
        return """
            exec 3<>/dev/tcp/127.0.0.1/%d || exit
            printf %s >&3
            cat <&3 & reader=$!
            cat <&0 >&3 &
            wait -n
            kill $reader $! 2>/dev/null
            exit 0
            """.formatted(port, token);
    }
}
