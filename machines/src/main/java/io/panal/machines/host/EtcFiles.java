package io.panal.machines.host;

import io.panal.machines.model.Machine;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;

/// Generates the files in `/etc` that hold a machine's host name and name servers. The files are rewritten at each
/// start, because the host may have moved to another network.
public final class EtcFiles {
    /// The files in `/etc` that are generated for each machine and bind-mounted inside.
    static final List<String> NAMES = List.of("hostname", "hosts", "resolv.conf", "machine-id");
    /// The fallback name servers if all of the host's resolvers are on loopback, as in Docker.
    private static final List<String> PUBLIC_RESOLVERS = List.of("nameserver 8.8.8.8", "nameserver 8.8.4.4");

    private EtcFiles() {}

    /// Writes a machine's `hostname`, `hosts` and `resolv.conf`, and a `machine-id` if missing.
    static void write(Machine machine, MachineFolder folder) throws IOException {
        var etcDirectory = folder.injectedFiles();
        Files.createDirectories(etcDirectory);
        MachineStorage.writeAtomically(etcDirectory.resolve("hostname"), machine.name() + "\n");
        MachineStorage.writeAtomically(etcDirectory.resolve("hosts"), """
                127.0.0.1 localhost
                ::1 localhost ip6-localhost ip6-loopback
                %s %s
                """.formatted(machine.address(), machine.name()));
        MachineStorage.writeAtomically(etcDirectory.resolve("resolv.conf"), resolvers());
        if (!Files.exists(etcDirectory.resolve("machine-id"))) {
            MachineStorage.writeAtomically(
                    etcDirectory.resolve("machine-id"),
                    UUID.randomUUID().toString().replace("-", "") + "\n");
        }
        for (var name : NAMES) {
            Files.setPosixFilePermissions(
                    etcDirectory.resolve(name), java.nio.file.attribute.PosixFilePermissions.fromString("rw-r--r--"));
        }
    }

    /// Returns the content of a machine's `resolv.conf`: the host's settings without loopback resolvers, or else
    /// public name servers.
    public static String resolvers() throws IOException {
        for (var file : List.of("/etc/resolv.conf", "/run/systemd/resolve/resolv.conf")) {
            if (Files.isReadable(Path.of(file))) {
                var lines = withoutLoopbackResolvers(Files.readAllLines(Path.of(file)));
                if (lines.stream().anyMatch(line -> line.startsWith("nameserver"))) {
                    return String.join("\n", lines) + "\n";
                }
            }
        }
        return String.join("\n", PUBLIC_RESOLVERS) + "\n";
    }

    /// Keeps the `search`, `options` and `nameserver` lines of a `resolv.conf`, except resolvers on the host's
    /// loopback, which machines cannot reach.
    static List<String> withoutLoopbackResolvers(List<String> lines) {
        var kept = new LinkedHashSet<String>();
        for (var line : lines) {
            var words = line.strip().split("\\s+");
            var isResolver = words.length > 1 && words[0].equals("nameserver");
            if (words[0].equals("search") || words[0].equals("options") || isResolver) {
                if (!isResolver || !(words[1].startsWith("127.") || words[1].equals("::1"))) {
                    kept.add(String.join(" ", words));
                }
            }
        }
        return List.copyOf(kept);
    }
}
