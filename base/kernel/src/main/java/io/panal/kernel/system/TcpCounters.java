package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the kernel's TCP counters for a process's network namespace (proc_net(5)).
public final class TcpCounters {
    private TcpCounters() {}

    /// Counts the open TCP connections in a process's network namespace, including connections that wait for
    /// `accept`; 0 if the process has exited.
    ///
    /// @return empty if a listen queue has ever overflowed, so that further clients may be waiting uncounted
    public static Optional<Integer> countEstablished(long pid) {
        Path directory = Path.of("/proc", Long.toString(pid), "net");
        try {
            return readCounter(directory.resolve("netstat"), "ListenOverflows") > 0
                    ? Optional.empty()
                    : Optional.of((int) readCounter(directory.resolve("snmp"), "CurrEstab"));
        } catch (IOException _) {
            return Optional.of(0);
        }
    }

    /// Reads a named counter from a file such as `/proc/net/snmp`, in which lines of names and lines of values
    /// alternate.
    private static long readCounter(Path file, String name) throws IOException {
        List<String> lines = Files.readAllLines(file);
        for (int at = 0; at + 1 < lines.size(); at += 2) {
            int column = List.of(lines.get(at).split(" ", -1)).indexOf(name);
            if (column >= 0) {
                return Long.parseLong(lines.get(at + 1).split(" ", -1)[column]);
            }
        }
        throw new IOException("%s has no %s".formatted(file, name));
    }
}
