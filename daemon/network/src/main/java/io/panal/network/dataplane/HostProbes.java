package io.panal.network.dataplane;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.network.names.UpstreamWatch;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks the host resources on which all tasks' connections depend: the upstream DNS servers, and free space in
/// the conntrack table.
public record HostProbes(UpstreamWatch names) {
    /// Returns the current warnings about the DNS servers and the conntrack table, without blocking.
    public Stream<Condition> check() {
        return Stream.concat(names.check().stream(), checkConntrackUsage(Path.of("/proc/sys/net/netfilter")).stream());
    }

    /// Returns a warning if the conntrack table is at least 90% full.
    ///
    /// @param settings the directory with the netfilter sysctls
    static Optional<Condition> checkConntrackUsage(Path settings) {
        long count = readSysctl(settings.resolve("nf_conntrack_count"));
        long most = readSysctl(settings.resolve("nf_conntrack_max"));
        if (most == 0 || count < most * 0.9) {
            return Optional.empty();
        }
        String cause = RuntimeText.CONNTRACK_FULL.format(count, most);
        return Optional.of(Condition.warning(Kind.NETWORKS, cause, Remedy.TRACK_MORE.text(2 * most))
                .withSubject("connections"));
    }

    /// Reads a numeric sysctl, or returns 0 if the kernel module is not loaded. Uses a single read, because the
    /// kernel returns the value only to the first read.
    private static long readSysctl(Path file) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            byte[] text = new byte[32];
            return Long.parseLong(new String(text, 0, in.read(text), StandardCharsets.US_ASCII).strip());
        } catch (IOException moduleNotLoaded) {
            return 0;
        }
    }
}
