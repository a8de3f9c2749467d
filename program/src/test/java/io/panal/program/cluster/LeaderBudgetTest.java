package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Deployment;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.access.StackMemory;
import io.panal.core.store.Footprint;
import io.panal.core.store.StackHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/// Tests the limits on the leader's CPU time and memory for individual requests of deployers, with ten deployers
/// and 256 MB of heap.
class LeaderBudgetTest {
    private final MeteredLeader leader = new MeteredLeader();
    private final List<FullStack> stacks = leader.addStacks();
    private final FullStack stack = stacks.getFirst();

    @Test
    void aRollbackBesideLargeTemplatesReadsNoneOfThem() {
        stack.createTemplatedStack();
        stack.removeAndRollBack(3).require();
        leader.costs.clear();

        stack.removeAndRollBack(3).require();

        assertThat(leader.view.servicesOfStack(stack.name)).hasSize(9);
        // Decoding the three templates once would allocate more.
        assertThat(leader.costliest().bytes()).isLessThan(3_000_000);
    }

    @Test
    void aHundredOrdinaryServicesRollBackAndCostlierOnesAreRefusedWhole() {
        for (int i = 0; i < FullStack.TASKS; i++) {
            stack.create(LeaderBudgetTest::addVariables, 25).require();
        }
        stack.removeAndRollBack(FullStack.TASKS - 1).require();
        assertThat(leader.view.servicesOfStack(stack.name)).hasSize(FullStack.TASKS);

        FullStack costly = stacks.get(1);
        IntStream.range(0, 6)
                .forEach(_ ->
                        costly.create(LeaderBudgetTest::addVariables, 2_000).require());
        assertThat(costly.removeAndRollBack(5).body().toString()).contains("nothing was changed", "too much work");
        assertThat(leader.view.servicesOfStack(costly.name)).hasSize(1);
    }

    private static void addVariables(ObjectNode spec, int count) {
        IntStream.range(0, count)
                .forEach(number -> spec.withArray(LargeSpecs.CONTAINER + "/Env").add("A" + number + "=b"));
    }

    @Test
    void aFullStackIsRejectedAndReportedWithoutAffectingOthers() {
        IntStream.range(0, 5)
                .forEach(number -> stack.createFile("config", "c" + number, "x".repeat(950_000))
                        .require());
        long version = leader.view.version();

        FullStack.Reply refusal = stack.createFile("config", "more", "x".repeat(950_000));

        assertThat(refusal.status()).isEqualTo(403);
        assertThat(refusal.body().toString()).contains("its share is 6.71MB", "PANAL_DAEMON_HEAP");
        assertThat(leader.view.version()).isEqualTo(version);
        assertThat(leader.listProblems()).anyMatch(cause -> cause.startsWith("stack s0 takes 6.3"));
        stacks.get(1).createFile("config", "c", "x".repeat(950_000)).require();
    }

    @Test
    void aStackOverItsMemoryShareCanStillChangeAnImageAndRollBack() {
        stack.create(LeaderBudgetTest::addVariables, 3).require();
        for (int number = 0; number < 6; number++) {
            String config = "{'Name':'s0_%d','Labels':{'%s':'s0'},'Data':'%s'}"
                    .formatted(number, Deployment.STACK, "eHh4".repeat(300_000));
            leader.send(Optional.empty(), "POST", "/configs/create", config.replace('\'', '"'))
                    .require();
        }

        assertThat(stack.update("s0_w1", "", LeaderBudgetTest::addVariables, 4).status())
                .isEqualTo(403);
        stack.update(
                        "s0_w1",
                        "",
                        (spec, size) -> {
                            addVariables(spec, size);
                            spec.withObject(LargeSpecs.CONTAINER).put("Image", "web:1.10");
                        },
                        3)
                .require();
        stack.update("s0_w1", "", LeaderBudgetTest::addVariables, 1).require();
        stack.update("s0_w1", "&rollback=previous", LeaderBudgetTest::addVariables, 1)
                .require();
    }

    @Test
    void aPrivilegedServiceInADeployersStackIsListed() {
        String spec =
                "{'Name':'s0_agent','Labels':{'%s':'s0'},'TaskTemplate':{'ContainerSpec':{'Image':'a','CapabilityAdd':['ALL']}}}"
                        .formatted(Deployment.STACK);
        leader.send(Optional.empty(), "POST", "/services/create", spec.replace('\'', '"'))
                .require();

        assertThat(leader.listProblems()).anyMatch(cause -> cause.startsWith("service s0_agent is privileged"));
    }

    @Test
    void rulesThatMultiplyAndOversizedLabelsAreRefusedBeforeTheyAreBuilt() {
        String paths = "(" + String.join("||", Collections.nCopies(14, "Path(`/`)")) + ")";
        LargeSpecs.Inflation routers = (spec, count) -> IntStream.range(0, count)
                .forEach(number -> spec.withObject("/Labels")
                        .put(
                                "traefik.http.routers.r%d.rule".formatted(number),
                                "HostRegexp(`" + "a.".repeat(248) + "`)&&" + paths + "&&" + paths));
        stack.create(routers, 1);
        leader.costs.clear();

        stack.create(routers, 4).require();
        for (int count : List.of(10, 70, 100, 1_500)) {
            assertThat(stack.create(routers, count).status()).isEqualTo(403);
        }

        assertThat(leader.costliest().bytes()).isLessThan(20_000_000);
    }

    @Test
    void updatesOfAFullStackPileUpNoRevisions() {
        LargeSpecs.Inflation large = (spec, version) -> {
            spec.withArray(LargeSpecs.CONTAINER + "/Env").add("A=" + version + "a".repeat(62_000));
            spec.withArray("/TaskTemplate/Placement/Constraints").add("node.hostname==none");
        };
        IntStream.range(0, 25).forEach(_ -> stack.create(large, 0));

        for (int version = 1; version <= 6; version++) {
            for (Service service : leader.view.servicesOfStack(stack.name)) {
                stack.update(service.spec().name(), "", large, version);
            }
        }

        assertThat(leader.view.footprints().ofStack(stack.name).objectBytes())
                .isLessThan(StackMemory.of(leader.view).shareBytes() * 5 / 4);
    }

    @Test
    void aConfigsTemplatingOptionsCountTowardsTheSpecLimit() {
        String config =
                "{'Name':'s0_a','Labels':{'%s':'s0'},'Data':'eA==','Templating':{'Name':'','Options':{'a':'%s'}}}"
                        .formatted(Deployment.STACK, "a".repeat(100_000));

        assertThat(leader.send(leader.view.userNamed("user0"), "POST", "/configs/create", config.replace('\'', '"'))
                        .body()
                        .toString())
                .contains("more than 64 KiB");
    }

    @Test
    void aDeniedRequestLeavesAnotherStacksHistoryAlone() {
        stack.create(LeaderBudgetTest::addVariables, 1).require();

        FullStack.Reply refusal =
                stacks.get(1).create((spec, _) -> spec.withObject("/Labels").put(Deployment.STACK, stack.name), 1);

        assertThat(refusal.status()).isEqualTo(403);
        assertThat(new StackHistory(stack.name, leader.view)
                        .releases()
                        .getFirst()
                        .refused())
                .isEmpty();
    }

    @Test
    void aFileCountsForItsCopiesOnlyWhileTasksUseIt() {
        String id = stack.createFile("config", "c", "x".repeat(750_000))
                .require()
                .path("ID")
                .asString();
        Footprint unused = leader.view.footprints().ofStack(stack.name);
        String service = stack.create((spec, _) -> stack.useConfig(spec, "c", id), 1)
                .require()
                .path("ID")
                .asString();
        Footprint used = leader.view.footprints().ofStack(stack.name);
        assertThat(used.objectBytes() - unused.objectBytes()).isBetween(2_000_000L, 2_050_000L);

        leader.failOver();
        assertThat(leader.view.footprints().ofStack(stack.name)).isEqualTo(used);

        leader.send(Optional.empty(), "DELETE", "/services/" + service, "").require();
        leader.advance(Duration.ofSeconds(2));
        assertThat(leader.view.footprints().ofStack(stack.name)).isEqualTo(unused);
    }

    @Test
    void costlyRequestsDelayOnlyTheirSender() {
        String template = "{{.Task.ID}}".repeat(80_000);
        Instant begin = leader.now();
        IntStream.range(0, 20).forEach(number -> stack.createFile("config", "c" + number, template));
        assertThat(Duration.between(begin, leader.now())).isGreaterThan(Duration.ofSeconds(3));

        Instant throttled = leader.now();

        leader.send(Optional.empty(), "POST", "/secrets/create", FullStack.sharedSecret())
                .require();
        assertThat(leader.now()).isEqualTo(throttled);
        stacks.get(1).createFile("config", "c", "x").require();
        assertThat(leader.now()).isBefore(throttled.plusSeconds(1));
    }

    @Test
    void aSmallWorkerGetsNoMoreFilesThanItsHeapTakes() {
        leader.addWorker("node4", 128 << 20);
        LargeSpecs.Inflation onWorker = (spec, _) ->
                spec.withArray("/TaskTemplate/Placement/Constraints").add("node.role==worker");
        for (FullStack tenant : stacks) {
            String id = tenant.createFile("config", "c", "x".repeat(1_000_000))
                    .require()
                    .path("ID")
                    .asString();
            tenant.create(
                            (spec, size) -> {
                                onWorker.apply(spec, size);
                                tenant.useConfig(spec, "c", id);
                            },
                            1)
                    .require();
        }
        stack.create(onWorker, 1).require();
        leader.advance(Duration.ofSeconds(5));

        assertThat(leader.view.tasks().all())
                .filteredOn(task -> !task.isAssigned())
                .hasSize(2)
                .allMatch(task -> task.status().err().contains("no daemon memory"));
        assertThat(leader.view.tasksOf(
                        leader.view.serviceNamed("s0_w2").orElseThrow().id()))
                .singleElement()
                .matches(Task::isAssigned);
    }
}
