package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.machines.model.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Asserts that removed machines leave no interfaces, firewall tables, mounts or cgroups on the host.
final class LeakChecks {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private LeakChecks() {}

    /// Asserts that no interface, nftables table or mount of a network's machines remains. Waits up to five
    /// seconds, because the kernel removes network namespaces asynchronously.
    static void assertNoLeftovers(String network) throws Exception {
        var hex = Address.parse(network).hex().substring(0, 6);
        var deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!links(hex).isEmpty() && System.nanoTime() < deadline) {
            Thread.sleep(10);
        }
        assertThat(links(hex)).isEmpty();
        assertThat(commandOutput("nft", "list", "tables")).doesNotContain("panal_" + hex);
        assertThat(Files.readString(Path.of("/proc/self/mounts"))).doesNotContain("panal-machines-test-");
    }

    /// Asserts that no cgroup of the machine storage with the key `key` remains.
    static void assertNoCgroups(String key) throws IOException {
        try (var groups = Files.find(Path.of("/sys/fs/cgroup"), 2, (path, _) -> path.endsWith(key))) {
            assertThat(groups).isEmpty();
        }
    }

    private static List<String> links(String hex) throws Exception {
        try (var links = Files.list(Path.of("/sys/class/net"))) {
            return links.map(link -> link.getFileName().toString())
                    .filter(name -> name.startsWith("panal") && name.contains(hex))
                    .toList();
        }
    }

    private static String commandOutput(String... command) throws Exception {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes());
    }
}
