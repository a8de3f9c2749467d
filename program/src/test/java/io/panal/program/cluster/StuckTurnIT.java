package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.request.EventRequest;
import io.panal.core.manager.control.Control;
import io.panal.kernel.time.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests that fenced tasks on all nodes survive a stuck leader. A debugger suspends the leader's thread in the
/// middle of a request.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StuckTurnIT {
    private static final List<String> MACHINES = List.of("one", "two", "three");
    private static final String DEBUG_PORT = "5005";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;
    private List<String> processes;

    @BeforeAll
    void deploy() throws Exception {
        place.create("one", "two", "three");
        registry = ImageRegistry.start(place, "busybox");
        String control = Files.readString(Path.of("..", "setup", "machine-daemon"));
        runOn("one", "set -- debug %s:%s\n%s".formatted(place.address("one"), DEBUG_PORT, control));
        Eventually.untilAsserted(() -> runOn("one", "docker info"));
        runOn("one", "docker swarm init --advertise-addr " + place.address("one"));
        String token = runOn("one", "docker swarm join-token -q worker");
        for (String worker : List.of("two", "three")) {
            runOn(worker, "docker swarm join --token %s %s:2377".formatted(token, place.address("one")));
        }
        runOn(
                "one",
                "docker service create -d --name db --mode global --label io.panal.fence=true %s sleep 100000"
                        .formatted(registry.image("busybox")));
        Eventually.awaitEqual("the tasks", "3/3", () -> runOn("one", "docker service ls --format {{.Replicas}}"));
        processes = listProcesses();
    }

    @AfterAll
    void remove() {
        if (registry != null) {
            registry.close();
        }
        place.close();
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void fencedTasksSurviveAStuckLeader() throws Exception {
        theOnlyManagerRenewsLeasesDuringAStuckTurn();
        aStuckLeaderHandsOverAndItsRequestIsNeitherRepeatedNorCommitted();
    }

    private void theOnlyManagerRenewsLeasesDuringAStuckTurn() throws Exception {
        VirtualMachine debugger = suspendLeaderOnNextRequest();
        try {
            assertThat(createConfig("one", "late")).contains("the leader is stuck on this request");
            assertThat(place.runInside("one", "panal doctor").output())
                    .contains("a turn of the leader takes more than");
            assertProcessesSurvive(Duration.ofSeconds(Long.getLong("panal.stall", 75)));
        } finally {
            debugger.dispose();
        }

        Eventually.awaitEqual("the configs", "late", this::listConfigs);
        assertAllTasksAndNodesSurvived();
        runOn("one", "docker config rm late");
    }

    private void aStuckLeaderHandsOverAndItsRequestIsNeitherRepeatedNorCommitted() throws Exception {
        runOn("one", "docker node promote two three");
        Eventually.untilAsserted(
                () -> assertThat(listManagers()).containsOnly("one Leader", "two Reachable", "three Reachable"));
        VirtualMachine debugger = suspendLeaderOnNextRequest();
        try {
            assertThat(createConfig("two", "poison")).contains("the leader is stuck on this request");
            Eventually.untilAsserted(() -> assertThat(listManagers()).containsAnyOf("two Leader", "three Leader"));
            createConfig("one", "next");
            assertProcessesSurvive(Duration.ofSeconds(35));
            assertThat(place.runInside("two", "panal doctor").output())
                    .contains("a turn of the leader takes more than");
        } finally {
            debugger.dispose();
        }

        assertAllTasksAndNodesSurvived();
        assertThat(listConfigs()).isEqualTo("next");
    }

    private VirtualMachine suspendLeaderOnNextRequest() throws Exception {
        var connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(candidate -> candidate.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        arguments.get("hostname").setValue(place.address("one"));
        arguments.get("port").setValue(DEBUG_PORT);
        VirtualMachine daemon = connector.attach(arguments);
        for (var method :
                daemon.classesByName(Control.class.getName()).getFirst().methodsByName("apply")) {
            var breakpoint = daemon.eventRequestManager().createBreakpointRequest(method.location());
            breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
            breakpoint.enable();
        }
        return daemon;
    }

    private void assertAllTasksAndNodesSurvived() throws InterruptedException {
        assertProcessesSurvive(Duration.ofSeconds(20));
        // A node that was down for a moment would have a second task.
        assertThat(runOn("one", "docker service ps db --format {{.DesiredState}}")
                        .lines())
                .containsExactly("Running", "Running", "Running");
        assertThat(runOn("one", "docker node ls --format {{.Status}}").lines()).containsOnly("Ready");
    }

    /// Asserts that the leases and task processes stay unchanged for the whole period. The fixed wait is the
    /// test's input: nothing may happen during the period.
    private void assertProcessesSurvive(Duration period) throws InterruptedException {
        Deadline end = Deadline.after(period);
        while (!end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
            assertThat(listProcesses()).isEqualTo(processes);
        }
    }

    private List<String> listProcesses() {
        return MACHINES.stream()
                .map(machine -> runOn(machine, "ls /run/panal/fences/*.lease && pgrep -xf 'sleep 100000'"))
                .toList();
    }

    private List<String> listManagers() {
        return runOn("two", "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'")
                .lines()
                .toList();
    }

    private String createConfig(String machine, String name) {
        return place.runInside(machine, "echo content | docker config create %s -".formatted(name))
                .output();
    }

    private String listConfigs() {
        return runOn("one", "docker config ls --format {{.Name}}");
    }

    private String runOn(String machine, String script) {
        return place.runInside(machine, script).requireSuccess();
    }
}
