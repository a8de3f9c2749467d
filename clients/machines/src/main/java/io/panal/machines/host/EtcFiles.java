package io.panal.machines.host;

import io.panal.machines.model.Machine;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.UUID;

/// Generates the files in `/etc` that hold a machine's host name and name servers. The files are rewritten at each
/// start, because the host may have moved to another network.
final class EtcFiles {
    /// The files in `/etc` that are generated for each machine and bind-mounted inside.
    static final List<String> NAMES = List.of("hostname", "hosts", "resolv.conf", "machine-id");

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
        MachineStorage.writeAtomically(
                etcDirectory.resolve("resolv.conf"),
                MachineResolvers.render(machine.plan().subnet().orElseThrow()));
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
}
