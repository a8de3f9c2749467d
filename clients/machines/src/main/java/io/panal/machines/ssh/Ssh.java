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

/// Runs commands on a remote host through the system's ssh client.
///
/// The host key is stored beside the machine's configuration at the first connection. Host keys in the user's own
/// `known_hosts` are accepted too.
///
/// @param knownHosts the file that stores the host key
public record Ssh(Address address, SshLogin login, Path knownHosts) {
    /// The exit status with which ssh reports that the remote command could not be run.
    private static final int SSH_ERROR_STATUS = 255;

    /// Returns the local ssh command line that runs a program on the remote host.
    ///
    /// @param terminal whether the program gets a pseudo-terminal, connected to the caller's terminal
    /// @param words the remote program and arguments, unquoted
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

    /// Runs a program on the remote host with a string as stdin, and collects the output.
    ///
    /// @throws MachineFailure if ssh cannot log in; the message gives the remedy
    public CommandResult run(List<String> words, String input) throws IOException {
        return requireLoginSuccess(HostCommand.run(command(false, words), input));
    }

    /// Runs a program on the remote host with a local file as stdin, and collects the output.
    ///
    /// @throws MachineFailure if ssh cannot log in
    public CommandResult run(List<String> words, Path input) throws IOException {
        return requireLoginSuccess(HostCommand.run(command(false, words), input));
    }

    /// Returns the result unchanged, or throws an explanation if the exit status shows that ssh could not log in.
    private CommandResult requireLoginSuccess(CommandResult result) throws MachineFailure {
        if (result.status() == SSH_ERROR_STATUS) {
            throw new MachineFailure(
                    new SshLoginErrors(this).explain(result.errors().strip()));
        }
        return result;
    }
}
