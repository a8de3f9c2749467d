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
import io.panal.machines.virtual.MachineIdentity;
import io.panal.machines.virtual.Qemu;
import io.panal.machines.virtual.VirtualBox;
import io.panal.machines.virtual.VirtualHardware;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Controls a machine that is a QEMU or VirtualBox virtual machine with Debian, reached by SSH.
record VirtualHost(MachineSite site, Machine machine, Driver.Virtual driver, MachineFolder folder)
        implements MachineHost {
    /// The longest wait for a virtual machine to accept SSH. With an emulated CPU, Debian takes minutes to start
    /// and to stop.
    private static final Duration BOOT_TIMEOUT = Duration.ofMinutes(10);
    /// The longest wait for a virtual machine to power off before being killed.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(2);

    /// Returns the virtual machine's network settings and SSH login.
    private MachineIdentity identity() {
        return new MachineIdentity(machine, folder, driver.subnet());
    }

    /// Returns the QEMU or VirtualBox backend that runs this virtual machine.
    private VirtualHardware hardware() {
        return switch (driver.hypervisor()) {
            case QEMU -> new Qemu(site, driver, identity(), new StorageLocks(site).ofStorage());
            case VIRTUALBOX -> new VirtualBox(site, driver, identity(), VirtualBox.PROGRAM);
        };
    }

    /// Returns a handle that administers the virtual machine over SSH.
    private Server server() {
        var ssh = new Ssh(machine.address(), identity().login(), folder.path().resolve("known_hosts"));
        return new Server(ssh, machine, folder);
    }

    /// Deletes the virtual machine from the hypervisor, but leaves the machine's folder.
    void delete() throws IOException {
        hardware().delete();
    }

    @Override
    public boolean isRunning() throws IOException {
        return hardware().isRunning();
    }

    @Override
    public Readiness create(StepProgress progress) throws IOException {
        var steps = progress.forMachine(machine.name());
        identity().ensureSshKey();
        hardware().create(steps);
        steps.accept("Starting a virtual machine at %s...".formatted(machine.address()));
        var readiness = start();
        server().install(driver.software(), DebianPackageFinder.of(site), steps);
        return readiness;
    }

    @Override
    public Readiness start() throws IOException {
        hardware().start();
        if (!server().awaitLogin(BOOT_TIMEOUT, this::isRunning)) {
            throw new MachineFailure(
                    "the virtual machine at %s cannot be reached by SSH. The end of its kernel's output:%n%s"
                            .formatted(machine.address(), hardware().consoleTail()));
        }
        return new ServerReadiness(server());
    }

    @Override
    public void stop() throws IOException {
        server().runAsRoot("the machine cannot be shut down", "systemctl --no-block poweroff");
        if (!hardware().awaitShutdown(SHUTDOWN_TIMEOUT)) {
            hardware().kill();
        }
    }

    @Override
    public void kill() throws IOException {
        hardware().kill();
    }

    @Override
    public Readiness restart() throws IOException {
        if (isRunning()) {
            stop();
        }
        return start();
    }

    @Override
    public void reloadCertificates() throws IOException {
        if (!isRunning()) {
            throw new MachineFailure(
                    "Machine \"%s\" is stopped: start it first, because its certificates are on its own disk."
                            .formatted(machine.name()));
        }
        server().renewCertificates();
        new ServerReadiness(server()).await(_ -> {});
    }

    @Override
    public List<String> command(boolean terminal, List<String> environment, List<String> words) {
        return server().ssh().command(terminal, words);
    }

    @Override
    public CommandResult execute(List<String> words) throws IOException {
        return server().ssh().run(words, "");
    }
}
