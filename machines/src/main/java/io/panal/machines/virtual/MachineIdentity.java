package io.panal.machines.virtual;

import io.panal.machines.host.EtcFiles;
import io.panal.machines.host.HostCommand;
import io.panal.machines.model.Address;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.SshLogin;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A virtual machine's name, address and key. Its kernel gets them on the command line, or cloud-init on a disk if
/// the image is not ours.
///
/// @param subnet the network that this host shares with it
public record MachineIdentity(Machine machine, MachineFolder folder, MachineSubnet subnet) {
    /// The key with which this host logs in to the machine as root.
    public SshLogin login() {
        return new SshLogin(SshLogin.ROOT, SshLogin.DEFAULT_PORT, privateKeyFile().toString());
    }

    private Path privateKeyFile() {
        return folder.path().resolve("id");
    }

    /// Creates the key unless it exists.
    public void ensureSshKey() throws IOException {
        if (!Files.exists(privateKeyFile())) {
            HostCommand.script(
                    "the SSH key cannot be created",
                    List.of("/bin/sh", "-e"),
                    "ssh-keygen -q -t ed25519 -N '' -C panal -f " + HostCommand.shellQuote(privateKeyFile()));
        }
    }

    private String publicKey() throws IOException {
        return Files.readString(privateKeyFile().resolveSibling("id.pub")).strip();
    }

    /// The kernel's command line, with the settings for the base image's script `panal-machine`.
    ///
    /// @param gateway the default route; empty if another interface provides it
    String commandLine(Optional<Address> gateway, List<String> resolvers) throws IOException {
        return String.join(
                " ",
                "root=LABEL=panal rw quiet console=tty0 console=ttyS0",
                "panal.name=" + machine.name(),
                "panal.hardware=" + machine.address().macAddress(),
                "panal.address=%s/%d".formatted(machine.address(), subnet.prefix()),
                "panal.gateway=" + gateway.map(Address::toString).orElse(""),
                "panal.resolvers=" + String.join(",", resolvers),
                "panal.key=" + publicKey().split(" ", 3)[1]);
    }

    /// This host's resolvers that a machine can reach.
    static List<String> resolvers() throws IOException {
        return EtcFiles.resolvers()
                .lines()
                .filter(line -> line.startsWith("nameserver "))
                .map(line -> line.substring("nameserver ".length()))
                .toList();
    }

    /// Writes the files of cloud-init's data source NoCloud. The label of their disk must be `cidata`.
    ///
    /// @return their directory
    Path writeCloudInitSeed(List<String> resolvers) throws IOException {
        var seed = Files.createDirectories(folder.path().resolve("seed"));
        MachineStorage.writeAtomically(seed.resolve("meta-data"), """
                instance-id: panal-%s-%d
                local-hostname: %s
                """.formatted(
                        machine.name(), machine.createdAt().getEpochSecond(), machine.name()));
        MachineStorage.writeAtomically(seed.resolve("user-data"), """
                #cloud-config
                disable_root: false
                users:
                  - name: root
                    ssh_authorized_keys: ["%s"]
                """.formatted(publicKey()));
        MachineStorage.writeAtomically(seed.resolve("network-config"), """
                version: 2
                ethernets:
                  panal:
                    match: {macaddress: "%s"}
                    addresses: [%s/%d]
                    gateway4: %s
                    nameservers: {addresses: [%s]}
                """.formatted(
                        machine.address().macAddress(),
                        machine.address(),
                        subnet.prefix(),
                        subnet.gateway(),
                        String.join(", ", resolvers)));
        return seed;
    }
}
