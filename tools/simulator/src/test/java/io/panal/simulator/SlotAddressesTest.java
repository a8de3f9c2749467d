package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that task slots with pinned volumes keep stable IP addresses, in a dual-stack network with five usable
/// addresses.
class SlotAddressesTest {
    private static final String PER_SLOT = "rows-{{.Task.Slot}}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 3);
    private final VolumeUser user = new VolumeUser(swarm);

    @BeforeEach
    void createNetwork() {
        user.submit(user.availabilityCommand(swarm.machines().getFirst(), Node.Availability.DRAIN));
        user.createNetwork("10.9.0.0/29");
    }

    private void submit(Command command) {
        assertThat(user.submit(command)).isInstanceOf(Response.Done.class);
    }

    private void deploy(String name, String image, int replicas, String... mounts) {
        submit(user.deployCommand(VolumeUser.spec(name, image, replicas, VolumeUser.IN_NETWORK, mounts)));
    }

    /// Returns the IP addresses of the running tasks of `db`, in slot order.
    private List<String> addresses() {
        return user.liveTasks("db").stream()
                .filter(task -> swarm.runningTasks().contains(task.id()))
                .sorted(Comparator.comparing(task -> task.origin().slot()))
                .flatMap(task -> task.networksAttachments().stream())
                .filter(attachment -> attachment.network().equals(VolumeUser.NETWORK))
                .flatMap(attachment -> attachment.addresses().stream())
                .toList();
    }

    private long leasedAddressCount() {
        return swarm.view().leases().count(VolumeUser.NETWORK, 0, 0xffffffffL);
    }

    private SimulatedMachine workerOtherThan(SimulatedMachine... excluded) {
        return swarm.machines().stream()
                .skip(1)
                .filter(machine -> !List.of(excluded).contains(machine))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void addressesSurviveAnUpdateAStopANewLeaderARebootAndAMove() {
        deploy("db", "db:1", 3, PER_SLOT, "log-{{.Task.Slot}}");
        List<String> first = addresses();
        assertThat(first).hasSize(6).doesNotHaveDuplicates();

        deploy("db", "db:2", 3, PER_SLOT);
        assertThat(addresses()).isEqualTo(first);

        deploy("db", "db:2", 0, PER_SLOT);
        reboot(swarm.machines().getFirst());
        deploy("db", "db:2", 3, PER_SLOT);
        assertThat(addresses()).isEqualTo(first);

        reboot(user.ownerOf("rows-2"));
        assertThat(addresses()).isEqualTo(first);

        submit(user.moveCommand("rows-1", workerOtherThan(user.ownerOf("rows-1"))));
        assertThat(addresses()).isEqualTo(first);
    }

    private void reboot(SimulatedMachine machine) {
        swarm.crash(machine);
        swarm.world().advance(Duration.ofMinutes(1));
        swarm.restart(machine);
        swarm.world().advance(Duration.ofMinutes(1));
    }

    @Test
    void afterAFailoverTheAddressStaysWithTheSuccessorWhileThePreviousOwnerReturns() {
        deploy("db", "db:1", 1, "rows,io.panal.volume.standby=1m");
        deploy("web", "db:1", 2);
        swarm.world().advance(Duration.ofMinutes(2));
        List<String> first = addresses();
        SimulatedMachine previous = user.ownerOf("rows");

        swarm.crash(previous);
        swarm.world().advance(Duration.ofMinutes(2));
        submit(new Command.ChangeVolume(
                "rows",
                new VolumeRequest.TakeOver("request", user.volume("rows").home().epoch())));
        assertThat(addresses()).hasSize(2).isEqualTo(first);

        Task successor = user.liveTasks("db").getFirst();
        SimulatedMachine observer = workerOtherThan(previous, user.ownerOf("rows"));
        swarm.restart(previous);
        for (int step = 0; step < 2000; step++) {
            swarm.world().advance(Duration.ofMillis(10));
            assertThat(swarm.agentOn(observer).containers().appliedNetwork().overlays())
                    .flatMap(NetworkOrders.Overlay::peers)
                    .filteredOn(peer -> first.getFirst().startsWith(peer.ip() + "/"))
                    .map(NetworkOrders.Peer::task)
                    .containsExactly(successor.id().value());
        }
    }

    @Test
    void aFullSubnetNamesTheReservationsAndStillUpdatesTheirSlots() {
        deploy("db", "db:1", 3, PER_SLOT);
        deploy("db", "db:1", 1, PER_SLOT);
        List<String> first = addresses();
        deploy("web", "db:1", 1);
        assertThat(user.placements("web").getFirst())
                .contains("5 of 5 are in use, 2 of them by stopped slots with pinned volumes");

        deploy("db", "db:2", 1, PER_SLOT);
        assertThat(addresses()).isEqualTo(first);

        submit(new Command.ChangeVolume("rows-3", new VolumeRequest.Remove()));
        assertThat(swarm.runningTasks())
                .contains(user.liveTasks("web").getFirst().id());
    }

    @Test
    void addressesAreReleasedWithTheNetworkTheMountOrTheService() {
        deploy("db", "db:1", 3, PER_SLOT);
        submit(user.deployCommand(VolumeUser.spec("db", "db:1", 3, "", PER_SLOT)));
        assertThat(leasedAddressCount()).isZero();

        deploy("db", "db:1", 3, PER_SLOT);
        deploy("db", "db:1", 0);
        assertThat(leasedAddressCount()).as("the virtual address").isOne();

        deploy("db", "db:1", 3, PER_SLOT);
        deploy("db", "db:1", 0, PER_SLOT);
        assertThat(leasedAddressCount()).isEqualTo(4);
        swarm.await(
                swarm.managers().getFirst(),
                new Command.RemoveService(
                        swarm.view().serviceNamed("db").orElseThrow().id()));
        assertThat(leasedAddressCount()).isZero();
    }

    @Test
    void tasksThatRunSideBySideHaveDifferentAddresses() {
        swarm.volumeInvariants().markShared("files");
        deploy("db", "db:1", 1, "files,io.panal.volume.writers=many");
        List<String> first = addresses();

        deploy("db", "db:2", 1, "files,io.panal.volume.writers=many");

        assertThat(addresses()).hasSize(2).doesNotContainAnyElementsOf(first);
    }
}
