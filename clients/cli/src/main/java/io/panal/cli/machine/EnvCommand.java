package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import java.io.IOException;

/// Implements `machine env`, which prints shell commands that set or unset the docker client's environment
/// variables for a machine.
final class EnvCommand implements Subcommand.Action {
    /// The option definitions and help of `machine env`.
    private static final String OPTIONS = """
            --no-proxy       Add machine IP to NO_PROXY environment variable
            --shell string   Force environment to be configured for a specified shell: [fish, cmd, powershell, tcsh, emacs], default is auto-detect
            --swarm          Classic Swarm (accepted, not used)
            -u, --unset      Unset variables instead of setting them
            """;

    private EnvCommand() {}

    /// Returns the command `machine env`, which points the docker client at a machine.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "env",
                        "[OPTIONS] [NAME]",
                        "Display the commands to set up the environment for the Docker client",
                        OPTIONS,
                        Arity.ANY),
                new EnvCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var shell = Shell.of(arguments.text("shell", session.variable("SHELL")));
        if (arguments.isOn("unset")) {
            if (!arguments.operands().isEmpty()) {
                throw CommandFailure.because("Error: Expected no machine name when the -u flag is present");
            }
            session.out().print(formatUnsets(shell, arguments, session));
            return 0;
        }
        if (arguments.operands().size() > 1) {
            throw CommandFailure.because("Error: Expected one machine name as an argument");
        }
        var machines = Storages.open(arguments, session);
        var name = Storages.selectMachine(arguments, machines);
        if (machines.state(name) != MachineState.RUNNING) {
            throw CommandFailure.because("Error checking TLS connection: Host is not running");
        }
        session.out().print(formatExports(shell, machines, name, new NoProxyVariable(arguments, session)));
        return 0;
    }

    /// Returns the shell commands that set `DOCKER_HOST` and the TLS variables for a machine.
    private static String formatExports(Shell shell, Machines machines, MachineName name, NoProxyVariable proxy)
            throws IOException {
        var machine = machines.require(name);
        var text = shell.set("DOCKER_TLS_VERIFY", "1")
                + shell.set("DOCKER_HOST", machine.url())
                + shell.set("DOCKER_CERT_PATH", machines.certificates(name).toString())
                + shell.set("DOCKER_MACHINE_NAME", name.text());
        if (proxy.isRequested()) {
            text += shell.set(proxy.variable(), proxy.listWith(machine.address().toString()));
        }
        return text + shell.hint(originalCommand(proxy.arguments()));
    }

    /// Returns the shell commands that unset `DOCKER_HOST` and the related variables.
    private static String formatUnsets(Shell shell, Arguments arguments, Session session) {
        var text = shell.unset("DOCKER_TLS_VERIFY")
                + shell.unset("DOCKER_HOST")
                + shell.unset("DOCKER_CERT_PATH")
                + shell.unset("DOCKER_MACHINE_NAME");
        var proxy = new NoProxyVariable(arguments, session);
        if (proxy.isRequested()) {
            text += shell.unset(proxy.variable());
        }
        return text + shell.hint(originalCommand(arguments));
    }

    /// Reconstructs the command that the user typed, for the `eval` hint.
    private static String originalCommand(Arguments arguments) {
        var line = new StringBuilder("panal machine env");
        for (var flag : arguments.usage().flags()) {
            for (var value : arguments.all(flag.name())) {
                line.append(flag.shorthand().isEmpty() ? " --" + flag.name() : " -" + flag.shorthand());
                line.append(flag.type().isEmpty() ? "" : " " + value);
            }
        }
        arguments.operands().forEach(operand -> line.append(' ').append(operand));
        return line.toString();
    }

    /// Computes the `NO_PROXY` variable for `--no-proxy`. An existing lowercase `no_proxy` is used instead.
    private record NoProxyVariable(Arguments arguments, Session session) {
        /// Returns whether the user passed `--no-proxy`.
        boolean isRequested() {
            return arguments.isOn("no-proxy");
        }

        /// Returns the variable name to use: `no_proxy` if already set, otherwise `NO_PROXY`.
        String variable() {
            return session.variable("no_proxy").isEmpty() ? "NO_PROXY" : "no_proxy";
        }

        /// Returns the current `NO_PROXY` list, with the address appended if missing.
        String listWith(String address) {
            var list = session.variable(variable());
            if (list.isEmpty()) {
                return address;
            }
            for (var host : list.split(",", -1)) {
                if (host.equals(address)) {
                    return list;
                }
            }
            return list + "," + address;
        }
    }
}
