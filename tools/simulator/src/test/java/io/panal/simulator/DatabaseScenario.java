package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// A test fixture that runs a database with a standby volume and automatic failover in a simulated swarm, checked
/// by [FailoverInvariants].
final class DatabaseScenario {
    static final String VOLUME = "rows";
    static final String BIND_SOURCE = "/srv/postgresql.conf";

    final SimulatedSwarm swarm;
    final VolumeUser user;
    final FailoverInvariants invariants;

    /// Deploys the database, and waits until the standby has a first copy.
    ///
    /// @param interval the replication interval, such as `60s`
    /// @param placement a JSON fragment for the task template; may be empty
    DatabaseScenario(SimulatedSwarm swarm, String interval, String placement) {
        this.swarm = swarm;
        user = new VolumeUser(swarm);
        swarm.volumeInvariants().markFenced(VOLUME);
        String mount = VOLUME + ",io.panal.volume.takeover=auto,io.panal.volume.standby=" + interval;
        var spec = (ObjectNode) Codec.JSON.tree(VolumeUser.spec("db", "db", 1, placement, mount));
        spec.withArray("/TaskTemplate/ContainerSpec/Mounts")
                .addObject()
                .put("Type", "bind")
                .put("Source", BIND_SOURCE)
                .put("Target", "/conf")
                .put("ReadOnly", true);
        swarm.await(swarm.managers().getFirst(), user.deployCommand(Codec.JSON.bind(spec, ServiceSpec.class)));
        assertThat(swarm.world()
                        .runUntil(
                                () -> swarm.view()
                                        .volumeNamed(VOLUME)
                                        .flatMap(Volume::standby)
                                        .flatMap(Standby::copy)
                                        .isPresent(),
                                Duration.ofMinutes(2)))
                .isTrue();
        invariants = new FailoverInvariants(swarm, VOLUME, machine -> machine.hasPath(BIND_SOURCE));
    }

    SimulatedMachine owner() {
        return user.ownerOf(VOLUME);
    }

    Optional<SimulatedMachine> standby() {
        return swarm.machines().stream()
                .filter(machine ->
                        user.volume(VOLUME).standby().map(Standby::node).equals(Optional.of(machine.id())))
                .findFirst();
    }

    /// Returns whether a task has written a row to the volume in the last second.
    boolean isServed() {
        return swarm.volumeInvariants()
                .diskOf(owner().id())
                .lastWriteAt()
                .plusSeconds(1)
                .isAfter(swarm.world().now());
    }

    void stopDaemonGracefully(SimulatedMachine machine) {
        invariants.onAnnounced(machine, swarm.stopDaemonGracefully(machine));
    }

    void shutDown(SimulatedMachine machine) {
        invariants.onAnnounced(machine, swarm.shutDown(machine));
    }

    /// Submits a change of the node's availability to the leader. Does nothing if the swarm has no leader.
    void setAvailability(SimulatedMachine machine, Node.Availability availability) {
        if (swarm.view().nodes().require(machine.id()).spec().availability() != availability) {
            swarm.log()
                    .leader()
                    .ifPresent(
                            leader -> swarm.submit(leader, user.availabilityCommand(machine, availability), _ -> {}));
        }
    }
}
