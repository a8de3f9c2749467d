package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.client.session.CommandFailure;
import io.panal.machines.model.Address;
import io.panal.machines.model.Driver;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.SshLogin;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The options of `create --driver generic`, for an existing server that is reached by SSH.
final class GenericOptions {
    /// The definitions and help of the `--generic-*` options of `machine create`.
    static final String OPTIONS = """
            --generic-ip-address string           Driver generic: address or name of the host [$GENERIC_IP_ADDRESS]
            --generic-ssh-key string              Driver generic: file of the private key (default those that ssh tries) [$GENERIC_SSH_KEY]
            --generic-ssh-port int                Driver generic: SSH port [$GENERIC_SSH_PORT] (default 22)
            --generic-ssh-user string             Driver generic: root, or a user who may run sudo without a password [$GENERIC_SSH_USER] (default "root")
            """;

    private GenericOptions() {}

    /// Returns the specification of a machine on an existing SSH server, from the options of
    /// `machine create --driver generic`.
    static MachinePlan plan(Arguments arguments, CreateCommand.Settings settings)
            throws CommandFailure, MachineFailure {
        if (arguments.operands().size() > 1) {
            throw CommandFailure.because("Error: the driver generic needs exactly one machine name");
        }
        var host = settings.text("generic-ip-address", "GENERIC_IP_ADDRESS", "");
        if (host.isEmpty()) {
            throw new MachineFailure("generic driver requires the --generic-ip-address option");
        }
        var port = settings.text("generic-ssh-port", "GENERIC_SSH_PORT", Integer.toString(SshLogin.DEFAULT_PORT));
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
            throw new MachineFailure("invalid value \"%s\" for generic-ssh-port: a port is 1 to 65535".formatted(port));
        }
        var login = new SshLogin(
                settings.text("generic-ssh-user", "GENERIC_SSH_USER", SshLogin.ROOT),
                Integer.parseInt(port),
                resolveReadableFile("generic-ssh-key", settings.text("generic-ssh-key", "GENERIC_SSH_KEY", "")));
        var address = resolveIpv4(host);
        var names = new ArrayList<>(arguments.all("tls-san"));
        if (!host.equals(address.toString())) {
            names.add(host);
        }
        var engine = new EngineOptions(
                arguments.all("engine-opt"),
                arguments.all("engine-env"),
                arguments.all("engine-insecure-registry"),
                arguments.all("engine-label"),
                arguments.all("engine-registry-mirror"),
                "");
        var driver = new Driver.Generic(
                address, login, resolveReadableFile("panal-package", arguments.text("panal-package")));
        return new MachinePlan(MachineName.of(arguments.operand(0)), driver, engine, List.copyOf(names));
    }

    /// Validates a file option and returns the absolute path, because later commands may run in another directory.
    /// An empty value stays empty.
    static String resolveReadableFile(String option, String name) throws MachineFailure {
        if (name.isEmpty()) {
            return name;
        }
        var path = Path.of(name).toAbsolutePath().normalize();
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw new MachineFailure("--%s: no file %s can be read".formatted(option, path));
        }
        return path.toString();
    }

    private static Address resolveIpv4(String host) throws MachineFailure {
        try {
            for (var address : InetAddress.getAllByName(host)) {
                if (address instanceof Inet4Address) {
                    return Address.parse(address.getHostAddress());
                }
            }
        } catch (UnknownHostException unknown) {
            throw new MachineFailure("--generic-ip-address: unknown host \"%s\"".formatted(host), unknown);
        }
        throw new MachineFailure("--generic-ip-address %s: only IPv4 addresses are supported".formatted(host));
    }
}
