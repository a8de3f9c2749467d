package io.panal.machines;

import io.panal.kernel.system.CommandThreads;
import io.panal.machines.host.LocalHost;
import io.panal.machines.host.Requirements;
import io.panal.machines.model.Address;
import io.panal.machines.model.Driver;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.StepProgress;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.tls.MachineCa;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Creates machines: first stores the record with the address, so that an interrupted creation is visible, then
/// creates the certificates and starts the host.
///
/// The record is marked complete as soon as the host runs; the creation ends when the daemon has responded.
final class MachineCreation {
    /// The directories, daemon command and limits that all machines share.
    private final MachineSite site;
    /// The directory that holds the machines' records and certificates.
    private final MachineStorage storage;
    /// The lock files that serialize concurrent `panal machine` commands.
    private final StorageLocks locks;
    /// Cleans up after a machine's creation has failed.
    private final MachineRemoval removal;

    MachineCreation(MachineSite site, MachineStorage storage) {
        this.site = site;
        this.storage = storage;
        this.locks = new StorageLocks(site);
        this.removal = new MachineRemoval(site, storage);
    }

    /// Creates several machines concurrently, and allocates the addresses in the order of the list.
    ///
    /// @throws MachineFailure after all creations have finished, with one line for each failure
    void createAll(List<MachinePlan> plans, StepProgress progress) throws IOException {
        var reasons = new ArrayList<String>();
        var outcomes = new ArrayList<Future<Machine>>();
        try (var threads = CommandThreads.perTask()) {
            var lastRegistered = new CountDownLatch(0);
            for (var plan : plans) {
                var predecessorRegistered = lastRegistered;
                var registered = new CountDownLatch(1);
                outcomes.add(threads.submit(() -> {
                    try {
                        predecessorRegistered.await();
                        return create(plan, progress, registered::countDown);
                    } finally {
                        registered.countDown();
                    }
                }));
                lastRegistered = registered;
            }
            for (var outcome : outcomes) {
                awaitFailureMessage(outcome).ifPresent(reasons::add);
            }
        }
        if (!reasons.isEmpty()) {
            throw new MachineFailure(String.join("\n", reasons));
        }
    }

    /// Waits for one creation, and returns the error message; empty on success.
    private static Optional<String> awaitFailureMessage(Future<Machine> outcome) throws IOException {
        try {
            outcome.get();
            return Optional.empty();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException failure) {
                return Optional.of(String.valueOf(failure.getMessage()));
            }
            throw new IllegalStateException(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            var failure = new InterruptedIOException("interrupted while creating machines");
            failure.initCause(interrupted);
            throw failure;
        }
    }

    /// Creates one machine under the machine's lock, and waits until the daemon responds.
    ///
    /// @param onRegistered a callback that runs as soon as the machine has an address
    Machine create(MachinePlan plan, StepProgress progress, Runnable onRegistered) throws IOException {
        progress.report(plan.name(), "Running pre-create checks...");
        Requirements.check(storage, plan);
        storage.createDirectories();
        return ExclusiveFileLock.callLocked(locks.ofMachine(plan.name()), lock -> {
            var machine = registerOrCleanUp(plan, lock);
            onRegistered.run();
            progress.report(plan.name(), "Creating machine...");
            var readiness = setUp(machine, lock, progress);
            // From here on the machine runs, and stays even if this command fails.
            var completed = machine.withCreationComplete();
            storage.save(completed);
            readiness.await(line -> progress.report(plan.name(), line));
            progress.report(plan.name(), Machines.UP);
            return completed;
        });
    }

    /// Creates a machine's certificates and starts the host. Removes the machine again after a failure.
    private MachineHost.Readiness setUp(Machine machine, ExclusiveFileLock lock, StepProgress progress)
            throws IOException {
        var name = machine.name();
        try {
            certify(machine);
            var readiness = new Hosts(site, storage).of(machine).create(progress);
            progress.report(name, "Checking connection to Docker...");
            return readiness;
        } catch (IOException | RuntimeException failure) {
            removal.remove(name, lock);
            throw failure;
        }
    }

    /// Registers a new machine. After a failure, removes the lock file and unused shared resources, unless a
    /// machine of that name exists.
    private Machine registerOrCleanUp(MachinePlan plan, ExclusiveFileLock lock) throws IOException {
        try {
            return register(plan);
        } catch (IOException | RuntimeException failure) {
            if (!storage.names().contains(plan.name())) {
                lock.deleteOnClose();
                removal.removeUnusedResources();
            }
            throw failure;
        }
    }

    /// Allocates an address, creates the network if needed, and stores the machine's incomplete record.
    private Machine register(MachinePlan plan) throws IOException {
        return ExclusiveFileLock.callLocked(locks.ofStorage(), _ -> {
            var taken = new HashMap<Address, MachineName>();
            for (var name : storage.names()) {
                var other = storage.load(name);
                if (name.isSameHostAs(plan.name())) {
                    clearUnfinished(name, other, plan.name());
                } else {
                    other.ifPresent(machine -> taken.put(machine.address(), name));
                }
            }
            var machine = new Machine(plan, allocateAddress(plan, taken), Instant.now(), false);
            if (plan.subnet().isPresent()) {
                LocalHost.ensureNetwork(site, plan.subnet().get());
            }
            storage.save(machine);
            return machine;
        });
    }

    /// Chooses a new machine's IP address: the first free address of the subnet, or the given address of an
    /// existing server.
    private static Address allocateAddress(MachinePlan plan, Map<Address, MachineName> taken) throws MachineFailure {
        return switch (plan.driver()) {
            case Driver.Local local -> requireFreeAddress(local.subnet(), taken);
            case Driver.Virtual virtual -> requireFreeAddress(virtual.subnet(), taken);
            case Driver.Generic generic -> {
                var other = taken.get(generic.address());
                if (other != null) {
                    throw new MachineFailure(
                            "the host at %s already is the machine \"%s\"".formatted(generic.address(), other));
                }
                yield generic.address();
            }
        };
    }

    /// Returns the subnet's first address that is not taken, and fails if the subnet is full.
    private static Address requireFreeAddress(MachineSubnet subnet, Map<Address, MachineName> taken)
            throws MachineFailure {
        return subnet.firstFreeAddress(taken.keySet())
                .orElseThrow(() -> new MachineFailure("no free address in %s".formatted(subnet.cidr())));
    }

    /// Deletes the leftovers of an interrupted creation with the requested name. The caller holds the machine's
    /// lock, so no other command is working on the machine.
    ///
    /// @throws MachineFailure if the existing machine is complete, or has a different name for the same host
    private void clearUnfinished(MachineName name, Optional<Machine> record, MachineName requested) throws IOException {
        if (record.map(Machine::complete).orElse(false) || !name.equals(requested)) {
            throw MachineFailure.alreadyExists(name.text());
        }
        host(name).delete();
    }

    /// Issues the machine's TLS certificates from the storage's CA, and replaces existing certificates.
    void certify(Machine machine) throws IOException {
        var ca = ExclusiveFileLock.callLocked(locks.ofStorage(), _ -> MachineCa.openOrCreate(storage.certificates()));
        var names = new ArrayList<>(
                List.of(machine.address().toString(), machine.name().text(), "localhost", "127.0.0.1"));
        machine.plan().alternativeNames().stream()
                .filter(name -> !names.contains(name))
                .forEach(names::add);
        ca.issueServerCertificate(folder(machine).path(), machine.name().text(), names);
    }

    /// Returns the directory with a machine's record, certificates and disk.
    private MachineFolder folder(Machine machine) {
        return storage.folder(machine.name());
    }

    /// Returns a handle for a local machine's processes and kernel objects.
    private LocalHost host(MachineName name) {
        return new LocalHost(site, name, storage.folder(name));
    }
}
