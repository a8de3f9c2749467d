package io.panal.machines;

import io.panal.machines.host.LocalHost;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.StepProgress;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Controls a local machine that consists of Linux namespaces on this host.
record NamespaceHost(MachineSite site, Machine machine, MachineFolder folder) implements MachineHost {
    /// Returns a handle for this machine's processes and kernel objects.
    private LocalHost local() {
        return new LocalHost(site, machine.name(), folder);
    }

    @Override
    public boolean isRunning() throws IOException {
        return local().initPid().isPresent();
    }

    /// Starts the machine's namespaces for the first time. The network already exists, because allocating the
    /// machine's address creates the network.
    @Override
    public Readiness create(StepProgress progress) throws IOException {
        var readiness = MachineReadiness.of(machine, folder, local());
        progress.report(
                machine.name(), "(%s) Starting namespaces at %s...".formatted(machine.name(), machine.address()));
        local().start(machine);
        return readiness::await;
    }

    @Override
    public Readiness start() throws IOException {
        ExclusiveFileLock.runLocked(
                new StorageLocks(site).ofStorage(),
                _ -> LocalHost.ensureNetwork(site, machine.plan().subnet().orElseThrow()));
        var readiness = MachineReadiness.of(machine, folder, local());
        local().start(machine);
        return readiness::await;
    }

    @Override
    public void stop() throws IOException {
        local().stop();
        LocalHost.unplug(machine);
    }

    /// Simulates a power cut: shuts down the disk, removes the network interface, and only then kills the
    /// processes.
    ///
    /// The order matters, because the kernel closes the connections of a killed process, which a host without
    /// power would not do.
    @Override
    public void kill() throws IOException {
        try {
            local().cutDiskPower();
        } finally {
            LocalHost.unplug(machine);
            local().killAndCleanUp();
        }
    }

    @Override
    public Readiness restart() throws IOException {
        local().stop();
        return start();
    }

    @Override
    public void reloadCertificates() throws IOException {
        if (isRunning()) {
            restart().await(_ -> {});
        }
    }

    @Override
    public List<String> command(boolean terminal, List<String> environment, List<String> words) {
        var command = new ArrayList<>(local().execPrefix(terminal, environment));
        command.addAll(words);
        return command;
    }

    @Override
    public CommandResult execute(List<String> words) throws IOException {
        return local().execute(words);
    }
}
