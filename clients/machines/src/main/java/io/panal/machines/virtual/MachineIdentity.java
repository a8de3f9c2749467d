package io.panal.machines.virtual;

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

/// Passes the host name, IP address and SSH key to a virtual machine. Panal's base image receives these settings
/// on the kernel command line, and other images on a cloud-init disk.
///
/// @param subnet the network that this host shares with the machine
public record MachineIdentity(Machine machine, MachineFolder folder, MachineSubnet subnet) {
    /// Returns the SSH settings with which this host logs in to the machine as root.
    public SshLogin login() {
        return new SshLogin(
                SshLogin.ROOT, SshLogin.DEFAULT_PORT, privateKeyFile().toString());
    }

    /// Returns the path of the SSH key with which this host logs in to the virtual machine.
    private Path privateKeyFile() {
        return folder.path().resolve("id");
    }

    /// Generates the Ed25519 key pair for SSH logins to the machine, unless the key exists.
    public void ensureSshKey() throws IOException {
        if (!Files.exists(privateKeyFile())) {
            HostCommand.script(
                    "the SSH key cannot be created",
                    List.of("/bin/sh", "-e"),
                    "ssh-keygen -q -t ed25519 -N '' -C panal -f " + HostCommand.shellQuote(privateKeyFile()));
        }
    }

    /// Reads the OpenSSH public key that the virtual machine authorizes for root.
    private String publicKey() throws IOException {
        return Files.readString(privateKeyFile().resolveSibling("id.pub")).strip();
    }

    /// Returns the kernel command line, with the settings that the base image's `panal-machine` script reads.
    ///
    /// @param gateway the default gateway; empty if another interface provides the default route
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

    /// Writes the files of cloud-init's NoCloud data source. The disk that holds these files must have the label
    /// `cidata`.
    ///
    /// @return the directory with the files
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
