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

/// Finds the programs that use ports. Source: proc(5), `/proc/net/tcp`.
///
/// @param processes the directory `/proc`
/// @param tables the directory with the files `tcp`, `tcp6`, `udp` and `udp6` of a network namespace
public record PortOwners(Path processes, Path tables) {
    /// For the network namespace of the calling thread.
    public static final PortOwners HERE = new PortOwners(Path.of("/proc"), Path.of("/proc/thread-self/net"));

    private static final int LOCAL_ADDRESS_COLUMN = 1;
    private static final int STATE_COLUMN = 3;
    private static final int INODE_COLUMN = 9;
    private static final String STATE_LISTEN = "0A";

    /// Who has a socket.
    public sealed interface Owner {
        /// For messages, after "in use by".
        String description();

        /// Whether it is this process.
        default boolean isSelf() {
            return this instanceof Program program
                    && program.id() == ProcessHandle.current().pid();
        }

        record Program(String name, long id) implements Owner {
            @Override
            public String description() {
                return "%s (process %d)".formatted(name, id);
            }
        }

        /// No visible process has the socket. Tunnels have such sockets in the kernel.
        record Unseen(String protocol) implements Owner {
            @Override
            public String description() {
                return protocol.equals("udp")
                        ? "a tunnel in the kernel (such as the VXLAN of a Docker swarm)"
                        : "the kernel or a program in a container";
            }
        }
    }

    /// Who listens on a port, on any address; empty if nobody does.
    ///
    /// @param protocol `tcp` or `udp`
    public Optional<Owner> find(String protocol, int port) {
        Map<Integer, String> sockets = socketsByPort(protocol);
        sockets.keySet().retainAll(Set.of(port));
        return Optional.ofNullable(owners(protocol, sockets).get(port));
    }

    /// Returns whether anybody listens on a port, without the search for its process.
    public boolean isUsed(String protocol, int port) {
        return socketsByPort(protocol).containsKey(port);
    }

    /// As [#find], for a port that could not be opened; "another program" if it has become free meanwhile.
    public String describeOwner(String protocol, int port) {
        return find(protocol, port).map(Owner::description).orElse("another program");
    }

    /// The owners of all ports in use, by ascending port.
    public Map<Integer, Owner> all(String protocol) {
        return owners(protocol, socketsByPort(protocol));
    }

    /// One socket of each port, as a process's file links to it.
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

    /// A kernel without IPv6 lacks two of the tables.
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

    /// Processes end and close files meanwhile, so this and the following methods return nothing after a failure.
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

    /// A process chooses its name, so it may contain control characters.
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
