package io.panal.machines;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.Driver;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.StepProgress;
import io.panal.machines.ssh.DebianPackageFinder;
import io.panal.machines.ssh.Server;
import io.panal.machines.ssh.Ssh;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/// Manages an existing server as a machine, over SSH.
///
/// As with docker-machine's driver `generic`, the server can be restarted, but not started or stopped.
record GenericHost(MachineSite site, Machine machine, Driver.Generic driver, MachineFolder folder)
        implements MachineHost {
    private static final int SSH_PROBE_TIMEOUT_MILLIS = 1_000;

    /// Returns a handle that administers this machine over SSH.
    private Server server() {
        var ssh = new Ssh(machine.address(), driver.login(), folder.path().resolve("known_hosts"));
        return new Server(ssh, machine, folder);
    }

    /// Returns whether the server's SSH port accepts a connection within a second.
    @Override
    public boolean isRunning() throws IOException {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            machine.address().toString(), driver.login().port()),
                    SSH_PROBE_TIMEOUT_MILLIS);
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    @Override
    public Readiness create(StepProgress progress) throws IOException {
        server().install(driver.software(), DebianPackageFinder.of(site), progress.forMachine(machine.name()));
        return new ServerReadiness(server());
    }

    @Override
    public Readiness start() throws IOException {
        throw unsupportedAction("start", "Start the server itself");
    }

    @Override
    public void stop() throws IOException {
        throw unsupportedAction("stop", "To shut it down: panal machine ssh %s sudo poweroff");
    }

    @Override
    public void kill() throws IOException {
        throw unsupportedAction("kill", "To shut it down: panal machine ssh %s sudo poweroff");
    }

    /// Creates the error for a start, stop or kill, which the `generic` driver cannot perform.
    private MachineFailure unsupportedAction(String action, String advice) {
        return new MachineFailure(("generic driver does not support %s: \"%s\" is an existing server.  " + advice)
                .formatted(action, machine.name(), machine.name()));
    }

    @Override
    public Readiness restart() throws IOException {
        server().reboot();
        return new ServerReadiness(server());
    }

    @Override
    public void reloadCertificates() throws IOException {
        server().renewCertificates();
        new ServerReadiness(server()).await(_ -> {});
    }

    /// Returns the `ssh` command line that runs `words` as the user who was named at the machine's creation.
    /// Ignores `environment`, because ssh forwards the terminal type itself.
    @Override
    public List<String> command(boolean terminal, List<String> environment, List<String> words) {
        return server().ssh().command(terminal, words);
    }

    @Override
    public CommandResult execute(List<String> words) throws IOException {
        return server().ssh().run(words, "");
    }
}
