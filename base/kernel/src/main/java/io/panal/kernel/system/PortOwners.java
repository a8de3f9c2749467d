package io.panal.kernel.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the processes that listen on TCP and UDP ports. Source: proc(5), `/proc/net/tcp`.
///
/// @param processes the directory `/proc`
/// @param tables the directory with the files `tcp`, `tcp6`, `udp` and `udp6` of a network namespace
public record PortOwners(Path processes, Path tables) {
    /// Looks up the ports of the calling thread's network namespace.
    public static final PortOwners HERE = new PortOwners(Path.of("/proc"), Path.of("/proc/thread-self/net"));

    /// The index of the column with a socket's address and port in `/proc/net/tcp`.
    private static final int LOCAL_ADDRESS_COLUMN = 1;
    /// The index of the column with a socket's state in `/proc/net/tcp`.
    private static final int STATE_COLUMN = 3;
    /// The index of the column with a socket's inode number in `/proc/net/tcp`.
    private static final int INODE_COLUMN = 9;
    /// The state code of a listening socket in `/proc/net/tcp`.
    private static final String STATE_LISTEN = "0A";

    /// The holder of a listening socket: a visible process, or an unidentified holder such as the kernel.
    public sealed interface Owner {
        /// Returns a phrase that names the owner, for messages after "in use by".
        String description();

        /// Returns whether the current process holds the socket.
        default boolean isSelf() {
            return this instanceof Program program
                    && program.id() == ProcessHandle.current().pid();
        }

        /// A process that holds a listening socket.
        ///
        /// @param name the process's command name
        /// @param id the PID
        record Program(String name, long id) implements Owner {
            @Override
            public String description() {
                return "%s (process %d)".formatted(name, id);
            }
        }

        /// The owner of a socket that no visible process holds, such as the socket of a tunnel in the kernel.
        record Unseen(String protocol) implements Owner {
            @Override
            public String description() {
                return protocol.equals("udp")
                        ? "a tunnel in the kernel (such as the VXLAN of a Docker swarm)"
                        : "the kernel or a program in a container";
            }
        }
    }

    /// Returns the owner of the socket that listens on a port, on any address; empty if the port is free.
    ///
    /// @param protocol the protocol: `tcp` or `udp`
    public Optional<Owner> find(String protocol, int port) {
        Map<Integer, String> sockets = socketsByPort(protocol);
        sockets.keySet().retainAll(Set.of(port));
        return Optional.ofNullable(owners(protocol, sockets).get(port));
    }

    /// Returns whether any socket listens on a port, without the costly search for the owning process.
    public boolean isUsed(String protocol, int port) {
        return socketsByPort(protocol).containsKey(port);
    }

    /// Names the owner of a port that could not be bound, for an error message; "another program" if the port has
    /// become free meanwhile.
    public String describeOwner(String protocol, int port) {
        return find(protocol, port).map(Owner::description).orElse("another program");
    }

    /// Returns the owners of all listening ports of a protocol, sorted by port.
    public Map<Integer, Owner> all(String protocol) {
        return owners(protocol, socketsByPort(protocol));
    }

    /// Returns one listening socket for each port, in the form `socket:[INODE]` of the links in `/proc/PID/fd`.
    private Map<Integer, String> socketsByPort(String protocol) {
        Map<Integer, String> sockets = new HashMap<>();
        for (String family : List.of("", "6")) {
            for (String[] fields : listeners(protocol, tables.resolve(protocol + family))) {
                String port = fields[LOCAL_ADDRESS_COLUMN].substring(fields[LOCAL_ADDRESS_COLUMN].indexOf(':') + 1);
                sockets.putIfAbsent(Integer.parseInt(port, 16), "socket:[" + fields[INODE_COLUMN] + "]");
            }
        }
        return sockets;
    }

    /// Reads the rows of listening sockets from a table such as `/proc/net/tcp`. Returns no rows for a missing
    /// table, as in a kernel without IPv6.
    private static List<String[]> listeners(String protocol, Path table) {
        try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
            return lines.skip(1)
                    .map(line -> line.strip().split("\\s+", -1))
                    .filter(fields -> fields.length > INODE_COLUMN)
                    // Listeners come first, and a server may have a million connections after them.
                    .takeWhile(fields -> protocol.equals("udp") || fields[STATE_COLUMN].equals(STATE_LISTEN))
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    /// Searches `/proc/PID/fd` for the process that holds each socket. The keys of both maps are port numbers.
    private Map<Integer, Owner> owners(String protocol, Map<Integer, String> sockets) {
        Map<Integer, Owner> owners = new TreeMap<>();
        Map<String, Integer> open = new HashMap<>();
        sockets.forEach((port, socket) -> open.put(socket, port));
        for (Path process : open.isEmpty() ? List.<Path>of() : listOrEmpty(processes)) {
            String id = process.getFileName().toString();
            for (Path file :
                    open.isEmpty() || !id.matches("[0-9]+") ? List.<Path>of() : listOrEmpty(process.resolve("fd"))) {
                Integer port = open.remove(readLinkOrEmpty(file));
                if (port != null) {
                    owners.put(port, new Owner.Program(processName(process), Long.parseLong(id)));
                }
            }
        }
        open.values().forEach(port -> owners.put(port, new Owner.Unseen(protocol)));
        return owners;
    }

    /// Lists a directory of `/proc`. Returns an empty list after a failure, because processes exit and close files
    /// during the scan.
    private static List<Path> listOrEmpty(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static String readLinkOrEmpty(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns a process's name, or an empty string if the process has exited. Replaces unprintable characters
    /// with `?`, because a process can choose any name.
    private static String processName(Path process) {
        try {
            return Files.readString(process.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .strip()
                    .replaceAll("[^ -~]", "?");
        } catch (IOException _) {
            return "";
        }
    }
}
