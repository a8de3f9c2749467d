package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The kernel's counters of TCP in a process's network namespace (proc_net(5)).
public final class TcpCounters {
    private TcpCounters() {}

    /// The open connections, also those that wait for `accept`; 0 if the process has ended.
    ///
    /// @return empty if a listener's queue has ever been full, so that clients may wait uncounted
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

    /// Lines of names and lines of values take turns.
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
