package io.panal.manager.dashboard;

import io.panal.api.model.Dashboard;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.Priority;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Starts the process of the served dashboard without root, without a network, and without the host's data.
///
/// @param directory the directory below the daemon's exec-root for the sockets, which only root can enter
/// @param proxySocket the path at which HAProxy connects to the process
record PageSandbox(Path directory, Path proxySocket) {
    /// The process's UID and GID. Debian reserves this number, and systemd's dynamic users end below it.
    static final int UID = 65_521;

    /// Returns the directory that the process sees as `/sockets`.
    private Path sockets() {
        return directory.resolve("sockets");
    }

    /// Returns the socket on which the daemon serves the Engine API to browser sessions.
    Path sessionSocket() {
        return sockets().resolve("session.sock");
    }

    /// Starts a trial, which only loads the page's main class in the sandbox, and then exits with 0.
    Process startTrial() throws IOException {
        return launch(List.of("--dry-run"));
    }

    /// Starts the page's process.
    Process start(Dashboard dashboard) throws IOException {
        Files.deleteIfExists(sockets().resolve("page.sock"));
        changeSocketsOwner(UID);
        return launch(List.of(
                "--listen",
                "/sockets/page.sock",
                "--engine",
                "/sockets/session.sock",
                "--origin",
                dashboard.origin(),
                "--idle",
                Long.toString(dashboard.idle().toSeconds())));
    }

    /// Creates the directories, if they are missing.
    void createDirectories() throws IOException {
        Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(directory.resolve("root"));
        Files.createDirectories(sockets());
    }

    /// Starts the sandbox, with stderr joined to stdout. The kernel kills it when the calling thread ends.
    private Process launch(List<String> arguments) throws IOException {
        String program = System.getenv("PANAL_HOME");
        if (program == null) {
            throw new IOException("PANAL_HOME is not set: start the daemon with its launcher, panal");
        }
        Path script = directory.resolve("sandbox.sh");
        try (InputStream text = Objects.requireNonNull(PageSandbox.class.getResourceAsStream("sandbox.sh"))) {
            Files.write(script, text.readAllBytes());
        }
        var command = new ArrayList<>(Priority.normalPriorityCommand());
        command.addAll(List.of("setsid", "setpriv", "--pdeathsig", "KILL"));
        command.addAll(List.of("unshare", "--pid", "--kill-child", "--mount", "--net", "--ipc", "--uts", "--"));
        command.addAll(List.of("sh", script.toString(), directory.toString(), Integer.toString(UID)));
        command.addAll(List.of(program, System.getProperty("java.home")));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        return builder.start();
    }

    /// Moves the process's socket to HAProxy, and takes the directory away from the process.
    ///
    /// The process has seen no request yet, so these paths can be trusted.
    void publishSocket() throws IOException {
        changeSocketsOwner(0);
        Path socket = sockets().resolve("page.sock");
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.move(socket, proxySocket, StandardCopyOption.ATOMIC_MOVE);
    }

    private void changeSocketsOwner(int uid) throws IOException {
        Files.setAttribute(sockets(), "unix:uid", uid);
        Files.setAttribute(sockets(), "unix:gid", uid);
    }

    /// Sends an anonymous request to the process, and blocks until the process responds or disconnects.
    void probe() throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(proxySocket))) {
            channel.write(StandardCharsets.US_ASCII.encode("GET /api/cluster HTTP/1.1\r\nHost: probe\r\n\r\n"));
            channel.read(ByteBuffer.allocate(4096));
        }
    }

    /// Deletes the sandbox's files, after the process has ended.
    void remove() throws IOException {
        Files.deleteIfExists(proxySocket);
        if (Files.exists(directory)) {
            FileTrees.delete(directory);
        }
    }
}
