package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the listening sockets that systemd has passed to this process by socket activation (`ListenStream=` of a
/// socket unit).
///
/// Source: sd_listen_fds(3).
public final class SystemdSockets {
    /// The file descriptor of the first socket that systemd passes (`SD_LISTEN_FDS_START`).
    private static final int FIRST_DESCRIPTOR = 3;
    private static final int F_SETFL = 4;
    /// The file status flags `O_RDWR` and `O_NONBLOCK`, for inherited sockets.
    private static final int READ_WRITE_NONBLOCK = 2 | 0x800;
    /// The index of the column with a socket's inode number in `/proc/net/unix`.
    private static final int INODE_FIELD = 6;
    private static final MethodHandle FCNTL =
            Bindings.bindVariadic("fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), 2);

    private SystemdSockets() {}

    /// A listening socket that this process has inherited from systemd.
    ///
    /// @param isUnix whether the socket is a unix socket; otherwise a TCP socket
    public record InheritedSocket(int descriptor, boolean isUnix) {}
    /// Returns the sockets that the environment variable `LISTEN_FDS` announces; empty if `LISTEN_PID` names
    /// another process.
    ///
    /// @param environment this process's environment variables, as from [System#getenv]
    public static List<InheritedSocket> of(Map<String, String> environment) throws IOException {
        List<InheritedSocket> sockets = new ArrayList<>();
        String pid = Long.toString(ProcessHandle.current().pid());
        String count = environment.getOrDefault("LISTEN_FDS", "");
        if (pid.equals(environment.get("LISTEN_PID")) && count.matches("[0-9]{1,4}")) {
            for (int i = 0; i < Integer.parseInt(count); i++) {
                sockets.add(adopt(FIRST_DESCRIPTOR + i));
            }
        }
        return sockets;
    }

    /// Switches an inherited socket to non-blocking mode, and determines the socket's type.
    ///
    /// @throws IOException if the descriptor is not a socket
    static InheritedSocket adopt(int descriptor) throws IOException {
        Bindings.call("fcntl of socket " + descriptor, (_, state) ->
                (int) FCNTL.invokeExact(state, descriptor, F_SETFL, READ_WRITE_NONBLOCK));
        String kind = Files.readSymbolicLink(Path.of("/proc/self/fd", Integer.toString(descriptor)))
                .toString();
        if (!kind.startsWith("socket:")) {
            throw new IOException("inherited descriptor %d is not a socket, but %s".formatted(descriptor, kind));
        }
        String inode = kind.replaceAll("[^0-9]", "");
        try (Stream<String> sockets = Files.lines(Path.of("/proc/self/net/unix"))) {
            return new InheritedSocket(
                    descriptor,
                    sockets.map(line -> line.strip().split("\\s+"))
                            .anyMatch(fields -> fields.length > INODE_FIELD && fields[INODE_FIELD].equals(inode)));
        }
    }
}
