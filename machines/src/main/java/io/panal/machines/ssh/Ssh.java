package io.panal.machines.ssh;

import io.panal.machines.host.HostCommand;
import io.panal.machines.model.Address;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.SshLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The system's ssh client, for one host.
///
/// The host's key is stored beside the machine's record at the first connection. Keys that the user's own ssh knows
/// are accepted too.
///
/// @param knownHosts where the host's key is stored
public record Ssh(Address address, SshLogin login, Path knownHosts) {
    /// ssh's exit status if it could not run the command.
    private static final int SSH_ERROR_STATUS = 255;

    /// The command of this host that runs a program there.
    ///
    /// @param terminal whether the program gets its own terminal, connected to the caller's
    public List<String> command(boolean terminal, List<String> words) {
        var command = new ArrayList<>(List.of(
                HostCommand.resolveProgram("ssh"),
                "-F",
                "/dev/null",
                "-o",
                "BatchMode=yes",
                "-o",
                "ConnectTimeout=10",
                "-o",
                "ServerAliveInterval=15",
                "-o",
                "LogLevel=ERROR",
                "-o",
                "StrictHostKeyChecking=accept-new",
                "-o",
                "UserKnownHostsFile=%s ~/.ssh/known_hosts".formatted(knownHosts),
                "-p",
                Integer.toString(login.port()),
                terminal ? "-t" : "-T"));
        if (!login.key().isEmpty()) {
            command.addAll(List.of("-o", "IdentitiesOnly=yes", "-i", login.key()));
        }
        command.addAll(List.of("-l", login.user(), address.toString(), "--"));
        command.add(words.stream().map(HostCommand::shellQuote).collect(Collectors.joining(" ")));
        return command;
    }

    /// Runs a program there and collects its output.
    ///
    /// @throws MachineFailure if ssh cannot log in; the message says what to do
    public CommandResult run(List<String> words, String input) throws IOException {
        return requireLoginSuccess(HostCommand.run(command(false, words), input));
    }

    /// Runs a program there with a file of this host as its input.
    public CommandResult run(List<String> words, Path input) throws IOException {
        return requireLoginSuccess(HostCommand.run(command(false, words), input));
    }

    private CommandResult requireLoginSuccess(CommandResult result) throws MachineFailure {
        if (result.status() == SSH_ERROR_STATUS) {
            throw new MachineFailure(
                    new SshLoginErrors(this).explain(result.errors().strip()));
        }
        return result;
    }
}
