package io.panal.simulator;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.NodeStorage.Backing;
import io.panal.api.model.VolumeUse;
import io.panal.core.agent.Assignment;
import io.panal.core.volume.PremadeVolumes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Simulates a machine's mounted shares, and its volumes with driver options.
final class SimulatedStorage {
    private final SimulatedMachine machine;
    /// Reports a change to the leader.
    private final Runnable onChange;
    /// The driver options of the volumes that have any, by name.
    private final Map<String, Map<String, String>> volumes = new TreeMap<>();

    private final Set<String> mountPoints = new TreeSet<>();

    SimulatedStorage(SimulatedMachine machine, Runnable onChange) {
        this.machine = machine;
        this.onChange = onChange;
    }

    /// Mounts a share at a host directory.
    void mountShare(String mountPoint) {
        mountPoints.add(mountPoint);
        onChange.run();
    }

    /// Creates a volume, as `docker volume create --opt` does. An existing volume keeps its options.
    void createVolume(String name, Map<String, String> options) {
        if (volumes.putIfAbsent(name, options) == null) {
            onChange.run();
        }
    }

    /// Removes a volume with driver options.
    void removeVolume(String name) {
        volumes.remove(name);
        onChange.run();
    }

    /// Creates the volumes for which a task has driver options, unless the task lacks a pre-made one.
    ///
    /// @return the error with which the node rejects the task
    Optional<String> prepare(Assignment order) {
        Optional<String> refusal = order.service().premadeVolumes().stream()
                .filter(name -> !volumes.containsKey(name)
                        && order.spec().mounts().stream()
                                .noneMatch(mount -> mount.source().equals(name) && !VolumeUse.isNamedAndLocal(mount)))
                .findFirst()
                .map(name -> PremadeVolumes.describeAbsence(name, false));
        for (ContainerSpec.Mount mount : order.spec().mounts()) {
            if (refusal.isEmpty() && !VolumeUse.driverOptions(mount).isEmpty()) {
                order.template(machine.id(), machine.description())
                        .expand(mount.source())
                        .ifPresent(name -> createVolume(name, VolumeUse.driverOptions(mount)));
            }
        }
        return refusal;
    }

    /// Returns what the node reports to the leader.
    NodeStorage describe() {
        var shares = new NodeStorage(Map.of(), List.copyOf(mountPoints), List.of());
        Map<String, Backing> backings = new TreeMap<>();
        volumes.forEach((name, options) ->
                Backing.of(options, shares::isOnShare).ifPresent(backing -> backings.put(name, backing)));
        return new NodeStorage(backings, shares.sharedPaths(), List.of());
    }
}
