package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.fence.Fences;
import io.panal.core.fence.Protection;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the defaults for volumes with driver options, and for shares: no second writer, no empty volume in place
/// of a pre-made one, and no start without the data on a node's own disk.
class SharedStorageTest {
    private static final String NFS = "type=nfs;o=addr=10.0.0.2;device=:/rows";
    private static final String BIND = "type=none;o=bind;device=/srv/rows";
    private static final String ON_WORKERS = "node.role==worker";

    private SimulatedSwarm swarm;
    private VolumeUser user;
    private String labels = "";
    private String volumeLabels = "";
    private String constraint = ON_WORKERS;
    private int version;

    private void start(int managers) {
        swarm = SimulatedSwarm.withRaft(new World(1), managers, 3);
        user = new VolumeUser(swarm);
        swarm.machines().forEach(machine -> storage(machine).mountShare("/mnt/nas"));
    }

    private SimulatedStorage storage(SimulatedMachine machine) {
        return swarm.volumeInvariants().diskOf(machine.id()).storage();
    }

    private SimulatedMachine worker(int number) {
        return swarm.machine("docker-swarm-worker-" + number).orElseThrow();
    }

    private static Map<String, String> options(String text) {
        return Stream.of(text.split(";"))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /// Deploys a new version of the service `db`, which is updated start-first.
    ///
    /// @param mode a number of replicas, `job` or `global`
    /// @param source a volume's name or a host path, with `:ro` for a read-only mount
    private Response deploy(String mode, String source, String options) {
        String modeJson = switch (mode) {
            case "job" -> "\"Mode\": {\"ReplicatedJob\": {}}";
            case "global" -> "\"Mode\": {\"Global\": {}}";
            default ->
                "\"Mode\": {\"Replicated\": {\"Replicas\": %s}}, \"UpdateConfig\": {\"Order\": \"start-first\"}"
                        .formatted(mode);
        };
        String kind = source.startsWith("/")
                ? "\"Type\": \"bind\""
                : "\"Type\": \"volume\", \"VolumeOptions\": {\"Labels\": %s, \"DriverConfig\": {\"Options\": %s}}"
                        .formatted(Codec.JSON.tree(options(volumeLabels)), Codec.JSON.tree(options(options)));
        String json = """
                {"Name": "db", "Labels": %s, %s, "TaskTemplate": {"Placement": {"Constraints": ["%s"]},
                 "ContainerSpec": {"Image": "db:%d", "Mounts": [{%s, "Source": "%s", "Target": "/rows", "ReadOnly": %s}]}}}
                """.formatted(
                        Codec.JSON.tree(options(labels)),
                        modeJson,
                        constraint,
                        ++version,
                        kind,
                        source.replace(":ro", ""),
                        source.endsWith(":ro"));
        return submit(user.deployCommand(Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class)));
    }

    private Response submit(Command command) {
        Response response =
                swarm.await(swarm.machine("leader").flatMap(swarm::managerOn).orElseThrow(), command);
        assertThat(response).isInstanceOf(Response.Done.class);
        advance(20);
        return response;
    }

    /// Lets time pass, and checks that no slot with a fence has two running tasks meanwhile.
    private void advance(int seconds) {
        boolean hasSecondWriter = swarm.world()
                .runUntil(
                        () -> {
                            List<Task> running = swarm.runningTasks().stream()
                                    .flatMap(id -> swarm.view().tasks().find(id).stream())
                                    .filter(task -> task.fence().isPresent())
                                    .toList();
                            return running.stream()
                                            .map(task -> task.origin().slot())
                                            .distinct()
                                            .count()
                                    < running.size();
                        },
                        Duration.ofSeconds(seconds));
        assertThat(hasSecondWriter).as("a second writer").isFalse();
    }

    private List<SimulatedMachine> hosts() {
        return swarm.machines().stream()
                .filter(machine ->
                        !swarm.agentOn(machine).containers().runningTasks().isEmpty())
                .toList();
    }

    private SimulatedMachine host() {
        assertThat(hosts()).hasSize(1);
        return hosts().getFirst();
    }

    private void cutOff(SimulatedMachine machine) {
        swarm.partition(List.of(List.of(machine)));
        advance(60);
    }

    private void changeLeader() {
        swarm.restart(swarm.machine("leader").orElseThrow());
        advance(20);
    }

    private void removeService() {
        submit(new Command.RemoveService(
                swarm.view().serviceNamed("db").orElseThrow().id()));
    }

    private List<Protection> protections() {
        return user.liveTasks("db").stream().map(Protection::current).distinct().toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1   | rows               | type=nfs;device=:/rows                    | false
            1   | ''                 | type=nfs4;device=:/rows                   | false
            1   | rows               | type=cifs;device=//nas/rows               | false
            1   | rows               | type=ceph;device=mon:/rows                | false
            1   | rows               | type=fuse.glusterfs;device=nas:/rows      | false
            1   | rows               | type=gfs2;device=/dev/sdb                 | false
            1   | rows               | type=ext4;device=/dev/disk/by-id/wwn-0x60 | false
            1   | rows               | type=none;o=bind;device=/mnt/nas/rows     | false
            1   | rows               | type=nfs;device=:/rows                    | true
            1   | rows               | type=none;o=bind;device=/mnt/nas/rows     | true
            1   | /mnt/nas/rows      | ''                                        | false
            job | rows               | type=nfs;device=:/rows                    | false
            """)
    void theOnlyWriterOfAShareGetsNoSecondWriter(String mode, String source, String options, boolean isPremade) {
        for (int managers : List.of(3, 1)) {
            start(managers);
            if (isPremade) {
                swarm.machines().forEach(machine -> storage(machine).createVolume(source, options(options)));
            }
            advance(1);
            deploy(mode, source, isPremade ? "" : options);
            SimulatedMachine first = host();

            cutOff(first);

            if (managers == 1) {
                assertThat(host()).isEqualTo(first);
                assertThat(user.problems())
                        .anyMatch(problem -> problem.cure().contains("docker node rm " + first.id()));
                swarm.crash(first);
                submit(new Command.RemoveNode(first.id(), false));
            }
            assertThat(host()).isNotEqualTo(first);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1      | rows:ro                 | type=nfs;device=:/rows                 | ''                   | NONE
            1      | rows                    | type=nfs;o=ro;device=:/rows            | ''                   | NONE
            1      | /mnt/nas/rows:ro        | ''                                     | ''                   | NONE
            1      | /mnt/nasty              | ''                                     | ''                   | NONE
            1      | rows                    | type=tmpfs;device=tmpfs                | ''                   | NONE
            1      | rows                    | type=nfs;device=:/rows                 | io.panal.fence=false | NONE
            2      | rows                    | type=nfs;device=:/rows                 | ''                   | NONE
            global | rows                    | type=nfs;device=:/rows                 | ''                   | NONE
            2      | rows-{{.Task.Slot}}     | type=nfs;device=:/rows                 | ''                   | NONE
            2      | rows-{{.Task.Slot}}     | type=nfs;device=:/rows/{{.Task.Slot}}  | ''                   | LEASE
            2      | /mnt/nas/{{.Task.Slot}} | ''                                     | ''                   | LEASE
            1      | rows                    | type=ext4;device=/dev/sdb              | ''                   | NONE
            1      | rows                    | type=ext4;device=/dev/sdb              | io.panal.fence=true  | LEASE
            """)
    void onlyASoleWriterIsFenced(String mode, String source, String options, String label, Protection expected) {
        start(3);
        labels = label;
        deploy(mode, source, options);
        assertThat(protections()).containsExactly(expected);

        SimulatedMachine first = hosts().getFirst();
        int tasks = user.liveTasks("db").size();
        cutOff(first);
        boolean waits = mode.equals("global") || (options.contains("sdb") && label.isEmpty());
        assertThat(user.liveTasks("db").stream().filter(Task::isAssigned)).hasSize(waits ? tasks - 1 : tasks);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void updatesDrainsAndRemovalsStopTheWriterFirst(int managers) {
        start(managers);
        assertThat(((Response.Done) deploy("1", "rows", NFS)).warnings()).anyMatch(text -> text.contains("stop-first"));
        assertThat(((Response.Done) deploy("1", "rows", NFS)).warnings()).isEmpty();
        assertThat(swarm.view().revisionOf(user.liveTasks("db").getFirst()).imageName())
                .isEqualTo("db:2");

        SimulatedMachine drained = host();
        submit(user.availabilityCommand(drained, Node.Availability.DRAIN));
        SimulatedMachine removed = host();
        assertThat(removed).isNotEqualTo(drained);

        swarm.changeDisk(removed, DiskState.FROZEN);
        submit(new Command.RemoveNode(removed.id(), true));
        assertThat(user.liveTasks("db")).noneMatch(Task::isAssigned);
        swarm.changeDisk(removed, DiskState.HEALTHY);
        advance(30);
        assertThat(host()).isNotIn(drained, removed);
    }

    @Test
    void theSuccessorOfAFencedTaskAvoidsTheLeaderWhoseDaemonIsGone() {
        swarm = SimulatedSwarm.withRaft(new World(1), 3, 0);
        var client = new StackClient(swarm, swarm.machines().getFirst());
        client.expect(0, "service create -q --name db --replicas 3 --label io.panal.fence=true db");
        SimulatedMachine leader = swarm.machine("leader").orElseThrow();

        // After a slow election, the lease ends before the new leader gives the node up.
        swarm.stopDaemon(leader);
        swarm.partition(swarm.machines().stream().map(List::of).toList());
        swarm.world().advance(Duration.ofSeconds(6));
        swarm.heal();
        swarm.world().advance(Fences.LEASE.plusSeconds(20));

        assertThat(swarm.view().tasks().all())
                .filteredOn(task -> task.isDesired() && task.status().isReady())
                .hasSize(3)
                .noneMatch(task -> task.nodeId().orElseThrow().equals(leader.id()));
    }

    @Test
    void aHoldOutlastsTheRemovalOfItsServiceButNotTheReturnOfItsNode() {
        start(1);
        deploy("1", "/mnt/nas/rows", "");
        SimulatedMachine first = host();
        cutOff(first);
        removeService();
        deploy("1", "/mnt/nas/rows", "");
        assertThat(host()).isEqualTo(first);
        assertThat(user.placements("db").getFirst()).contains("docker node rm " + first.name());

        swarm.heal();
        advance(30);
        assertThat(swarm.runningTasks())
                .containsExactly(user.liveTasks("db").getFirst().id());
    }

    @Test
    void theLabelReleasesAWaitingSuccessor() {
        start(1);
        deploy("1", "rows", NFS);
        cutOff(host());
        labels = "io.panal.fence=false";
        deploy("1", "rows", NFS);
        assertThat(hosts()).hasSize(2);
    }

    @Test
    void theOnlyManagersRebootStopsNothingAndAWorkersShutdownMovesTheWriter() {
        start(1);
        deploy("1", "rows", NFS);
        var before = swarm.runningTasks();
        swarm.crash(swarm.machines().getFirst());
        advance(60);
        swarm.restart(swarm.machines().getFirst());
        advance(60);
        assertThat(swarm.runningTasks()).isEqualTo(before);

        SimulatedMachine first = host();
        assertThat(swarm.shutDown(first)).isTrue();
        advance(60);
        assertThat(host()).isNotEqualTo(first);
    }

    @Test
    void theFenceFollowsTheNumberOfManagersWithoutARestart() {
        start(1);
        constraint = "node.hostname!=docker-swarm-manager-1";
        deploy("1", "rows", NFS);
        var before = swarm.runningTasks();
        List<SimulatedMachine> others = Stream.of(1, 2, 3)
                .map(this::worker)
                .filter(machine -> !hosts().contains(machine))
                .toList();
        assertThat(protections()).containsExactly(Protection.HOLD);

        others.forEach(machine -> submit(swarm.roleChange(machine, Node.Role.MANAGER)));
        assertThat(user.liveTasks("db")).allMatch(Task::isLeased);
        others.forEach(machine -> submit(swarm.roleChange(machine, Node.Role.WORKER)));
        assertThat(protections()).containsExactly(Protection.HOLD);

        swarm.crash(swarm.machines().getFirst());
        advance(120);
        assertThat(swarm.runningTasks()).isEqualTo(before);
    }

    @Test
    void aWriterThatCannotMoveOutlastsTheQuorum() {
        start(3);
        constraint = "node.hostname==docker-swarm-worker-1";
        deploy("1", "rows", NFS);
        cutOff(worker(1));
        assertThat(host()).isEqualTo(worker(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {NFS, "type=cifs;device=//nas/rows", BIND, "type=xfs;device=/dev/sdb"})
    void aTaskRunsOnlyWhereItsPremadeVolumeIs(String options) {
        start(3);
        storage(worker(3)).createVolume("rows", options(options));
        advance(1);
        deploy("1", "rows", "");
        assertThat(host()).isEqualTo(worker(3));
        assertThat(swarm.view().tasks().all()).hasSize(1);

        swarm.crash(worker(3));
        changeLeader();
        submit(new Command.RemoveNode(worker(3).id(), true));
        changeLeader();
        advance(30);
        assertThat(hosts()).isEmpty();
        assertThat(swarm.view().tasks().all())
                .anyMatch(task -> task.status().err().contains("this node lacks it"));
        assertThat(swarm.view().volumes().all()).isEmpty();

        storage(worker(2)).createVolume("rows", options(options));
        advance(120);
        assertThat(host()).isEqualTo(worker(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3", "global"})
    void noReplicaGetsAnEmptyVolumeInPlaceOfAShare(String mode) {
        start(1);
        storage(worker(2)).createVolume("rows", options(NFS));
        advance(1);
        deploy(mode, "rows", "");
        assertThat(host()).isEqualTo(worker(2));
        assertThat(swarm.runningTasks()).hasSize(mode.equals("3") ? 3 : 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "global"})
    void aTaskThatAlreadyRunsOnAPlainVolumeRunsOnAndIsAProblem(String mode) {
        start(1);
        constraint = "node.hostname==" + worker(1).name();
        deploy(mode, "rows", "");
        var before = swarm.runningTasks();

        storage(worker(2)).createVolume("rows", options(NFS));
        advance(70);

        assertThat(swarm.runningTasks()).hasSize(1).isEqualTo(before);
        assertThat(user.problems()).anyMatch(problem -> problem.cause().contains("other nodes mount a share"));
    }

    @Test
    void eachSlotGoesToTheNodeWithItsPremadeVolume() {
        start(1);
        List.of("rows-1", "rows-2").forEach(name -> storage(worker(3)).createVolume(name, options(NFS)));
        advance(1);
        deploy("2", "rows-{{.Task.Slot}}", "");
        assertThat(user.placements("db"))
                .containsExactly(worker(3).name(), worker(3).name());
        assertThat(protections()).containsExactly(Protection.HOLD);
    }

    @Test
    void aPremadeVolumeThatIsRemovedEverywhereIsNotReplacedUntilItsServiceIsRemoved() {
        start(1);
        storage(worker(2)).createVolume("rows", options(NFS));
        advance(1);
        deploy("1", "rows", "");
        deploy("0", "rows", "");
        storage(worker(2)).removeVolume("rows");
        deploy("1", "rows", "");
        assertThat(hosts()).isEmpty();

        removeService();
        deploy("1", "rows", "");
        assertThat(user.ownerOf("rows")).isEqualTo(host());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1   | type=none;o=bind;device=/srv/rows     | false
            1   | type=none;o=bind,rw;device=/srv/rows  | false
            1   | type=none;o=rbind;device=/srv/rows    | false
            1   | type=none;o=bind;device=/srv/rows     | true
            1   | type=ext4;device=/dev/sdb1            | false
            1   | type=ext4;device=/dev/sdb1            | true
            1   | type=xfs;o=loop;device=/srv/rows.img  | false
            job | type=none;o=bind;device=/srv/rows     | false
            """)
    void aVolumeOnANodesDiskStaysWithThatNode(String mode, String options, boolean isPremade) {
        start(3);
        if (isPremade) {
            swarm.machines().forEach(machine -> storage(machine).createVolume("rows", options(options)));
            advance(1);
        }
        String written = isPremade ? "" : options;
        constraint = "node.hostname==" + worker(3).name();
        deploy(mode, "rows", written);
        constraint = ON_WORKERS;
        deploy(mode, "rows", written);
        assertThat(host()).isEqualTo(worker(3));

        submit(user.availabilityCommand(worker(3), Node.Availability.DRAIN));
        assertThat(user.placements("db").getFirst())
                .contains("is on the disk of " + worker(3).name());
        submit(user.availabilityCommand(worker(3), Node.Availability.ACTIVE));
        assertThat(host()).isEqualTo(worker(3));

        if (mode.equals("1")) {
            deploy("0", "rows", written);
            deploy("1", "rows", written);
            assertThat(host()).isEqualTo(worker(3));
        }
        removeService();
        swarm.crash(worker(3));
        changeLeader();
        advance(30);
        deploy(mode, "rows", written);
        assertThat(hosts()).isEmpty();
        swarm.restart(worker(3));
        advance(30);
        assertThat(host()).isEqualTo(worker(3));
    }

    @Test
    void aLabelLetsTheServiceLeaveItsDiskAndTheNewNodeKeepsIt() {
        start(1);
        deploy("1", "rows", BIND);
        SimulatedMachine first = host();
        submit(user.availabilityCommand(first, Node.Availability.DRAIN));
        volumeLabels = "io.panal.volume.pin=false";
        deploy("1", "rows", BIND);
        SimulatedMachine second = host();

        submit(user.availabilityCommand(first, Node.Availability.ACTIVE));
        volumeLabels = "";
        removeService();
        deploy("1", "rows", BIND);
        assertThat(host()).isEqualTo(second).isNotEqualTo(first);
    }
}
