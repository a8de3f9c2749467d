package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.MANAGER;
import static io.panal.core.manager.FakeCluster.globalSpec;
import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies the leader's core behaviour in a [FakeCluster]: scheduling, scaling, heartbeat timeouts, leader
/// changes, and lost or oversized batches.
class ManagerTest {
    private static final Id<Node> WORKER = new Id<>("node1");

    private static List<Integer> slots(List<Task> tasks) {
        return tasks.stream().map(task -> task.origin().slot()).sorted().toList();
    }

    @Test
    void replicasAreSpreadAcrossNodes() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));

        cluster.settle();

        assertThat(cluster.runningTasks(web)).hasSize(3);
        assertThat(cluster.runningTasks(web).stream().map(Task::nodeId).distinct())
                .hasSize(3);
        assertThat(slots(cluster.runningTasks(web))).containsExactly(1, 2, 3);
    }

    @Test
    void aNodeHasTheDescriptionFromItsJoinBeforeItsFirstSession() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Node> newcomer = new Id<>("newcomer");
        Node.JoinInfo arrival = new Node.JoinInfo(
                FakeNode.description("host-newcomer", Map.of()), Node.Availability.DRAIN, "192.168.0.9");

        cluster.submit(new Command.AdmitNode(newcomer, Node.Role.WORKER, "10.0.0.1", Optional.of(arrival)));

        Node node = cluster.view.nodes().require(newcomer);
        assertThat(node.hostname()).isEqualTo("host-newcomer");
        assertThat(node.spec().availability()).isEqualTo(Node.Availability.DRAIN);
        assertThat(node.status()).isEqualTo(new Node.Status(Node.State.UNKNOWN, "", "192.168.0.9", Optional.empty()));
    }

    @Test
    void aNodeGetsItsFirstOrdersOnlyAfterItIsCommittedAsReady() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Node> newcomer = new Id<>("newcomer");
        cluster.submit(new Command.AdmitNode(newcomer, Node.Role.WORKER, "10.0.0.1", Optional.empty()));
        cluster.effects.clear();

        cluster.connectNode(newcomer, "192.168.0.9", Map.of());

        assertThat(cluster.effects)
                .filteredOn(effect -> effect instanceof ManagerEffect.Propose
                        || effect instanceof ManagerEffect.Assign assign
                                && assign.node().equals(newcomer))
                .hasExactlyElementsOfTypes(ManagerEffect.Propose.class, ManagerEffect.Assign.class);
        assertThat(cluster.view.nodes().require(newcomer).status().state()).isEqualTo(Node.State.READY);
    }

    @Test
    void aServiceIsCreatedAndAssignedInOneTurn() {
        FakeCluster cluster = FakeCluster.of(0);
        int before = cluster.log.size();

        cluster.create(replicatedSpec("web", 1, "web:1"));

        assertThat(cluster.log).hasSize(before + 1);
        assertThat(cluster.nodes.get(MANAGER).lastOrders.orElseThrow().tasks()).hasSize(1);
    }

    @Test
    void scalingDownRemovesTasksFromTheFullestNodes() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> web = cluster.create(replicatedSpec("web", 6, "web:1"));
        cluster.settle();

        cluster.update(web, replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        assertThat(cluster.runningTasks(web)).hasSize(3);
        assertThat(cluster.runningTasks(web).stream().map(Task::nodeId).distinct())
                .hasSize(3);
        assertThat(cluster.view.tasksOf(web)).hasSize(3);
    }

    @Test
    void aFreedSlotIsReusedBeforeANewOneIsAdded() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();
        cluster.update(web, replicatedSpec("web", 1, "web:1"));
        cluster.settle();
        int left = slots(cluster.runningTasks(web)).getFirst();

        cluster.update(web, replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        assertThat(slots(cluster.runningTasks(web))).containsExactly(1, 2, 3).contains(left);
    }

    @Test
    void removingAServiceFreesItsNameAtOnceAndItsTasksLater() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();

        assertThat(cluster.submit(new Command.RemoveService(web))).isInstanceOf(Response.Done.class);
        Id<Service> next = cluster.create(replicatedSpec("web", 1, "web:1"));
        cluster.settle();

        assertThat(cluster.view.tasksOf(web)).isEmpty();
        assertThat(cluster.view.revisionsOf(web)).isEmpty();
        assertThat(cluster.runningTasks(next)).hasSize(1);
    }

    @Test
    void aGlobalServicePutsNoTaskOnNodesThatItsNewConstraintsExclude() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> web = cluster.create(FakeCluster.globalSpec("web", "web:1"));
        cluster.settle();

        cluster.update(web, globalSpecOnHost("host-" + WORKER));
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.runningTasks(web))
                .singleElement()
                .satisfies(task -> assertThat(task.nodeId()).contains(WORKER));
        assertThat(cluster.view.tasksOf(web))
                .as("none was made that could not run")
                .hasSize(3);
    }

    @Test
    void aRemovedNodeGetsNoTaskOfAGlobalService() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(FakeCluster.globalSpec("web", "web:1"));
        cluster.settle();
        cluster.update(web, globalSpecOnHost("host-" + WORKER));
        cluster.settle();
        cluster.nodes.get(WORKER).isUp = false;
        cluster.advance(Duration.ofSeconds(17));

        cluster.submit(new Command.RemoveNode(WORKER, false));

        assertThat(cluster.liveTasks(web)).isEmpty();
    }

    private static ServiceSpec globalSpecOnHost(String host) {
        String json = """
                {"Name": "web", "Mode": {"Global": {}}, "TaskTemplate": {"ContainerSpec": {"Image": "web:1"},
                 "Placement": {"Constraints": ["node.hostname==%s"]}}}
                """.formatted(host);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Verifies that a heartbeat timeout ends the node's session, which forces the node to reconnect. After a jump
    /// of the leader's clock, all nodes may seem to have timed out, and heartbeats alone would not make the nodes
    /// ready again.
    @Test
    void aHeartbeatTimeoutEndsTheNodesSession() {
        FakeCluster cluster = FakeCluster.of(1);
        FakeNode silent = cluster.nodes.get(WORKER);

        silent.isUp = false;
        cluster.advance(Duration.ofSeconds(17));

        assertThat(cluster.effects).contains(new ManagerEffect.EndSession(WORKER, silent.session, "heartbeat failure"));
    }

    @Test
    void aRestartingDaemonGetsTwiceTheHeartbeatTimeout() {
        FakeCluster cluster = FakeCluster.of(1);
        FakeNode paused = cluster.nodes.get(WORKER);

        cluster.deliver(new ManagerEvent.Paused(WORKER, paused.session));
        paused.isUp = false;
        cluster.advance(Duration.ofSeconds(28));
        assertThat(cluster.effects).noneMatch(ManagerEffect.EndSession.class::isInstance);
        cluster.advance(Duration.ofSeconds(4));

        assertThat(cluster.effects).contains(new ManagerEffect.EndSession(WORKER, paused.session, "heartbeat failure"));
    }

    @Test
    void aNewLeaderWaitsTwiceAsLongForAManagerWhoseHostResponds() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.nodes.values().forEach(node -> node.isUp = false);

        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(28));
        assertThat(cluster.view.nodes().require(WORKER).isDown()).isTrue();
        assertThat(cluster.view.nodes().require(FakeCluster.MANAGER).isDown()).isFalse();
        cluster.advance(Duration.ofSeconds(4));

        assertThat(cluster.view.nodes().require(FakeCluster.MANAGER).isDown()).isTrue();
    }

    /// Verifies that any manager ends an unknown session on receiving a heartbeat. A session that was opened
    /// during a leader change is unknown to the new leader, and the node would wait for orders forever.
    @Test
    void aHeartbeatOfAnUnknownSessionEndsTheSessionOnLeaderAndFollower() {
        var beat = new ManagerEvent.HeartbeatReceived(WORKER, "forgotten");
        var end = new ManagerEffect.EndSession(WORKER, "forgotten", "this manager does not know the session");
        FakeCluster cluster = FakeCluster.of(1);

        cluster.deliver(new ManagerEvent.HeartbeatReceived(WORKER, cluster.nodes.get(WORKER).session));
        assertThat(cluster.effects).noneMatch(ManagerEffect.EndSession.class::isInstance);
        cluster.deliver(beat);
        assertThat(cluster.effects).contains(end);
        assertThat(new Manager().on(beat, Instant.EPOCH)).containsExactly(end);
    }

    @Test
    void theTasksOfADownNodeAreRescheduledAndDoNotMoveBack() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();
        FakeNode lost = cluster.nodes.get(WORKER);

        lost.isUp = false;
        cluster.advance(Duration.ofSeconds(17));

        Node node = cluster.view.nodes().require(WORKER);
        assertThat(node.status().state()).isEqualTo(Node.State.DOWN);
        assertThat(node.status().message()).isEqualTo("heartbeat failure");
        assertThat(cluster.runningTasks(web))
                .hasSize(3)
                .noneMatch(task -> task.nodeId().equals(java.util.Optional.of(WORKER)));
        assertThat(lost.runningCount()).isEqualTo(1);

        FakeNode back = cluster.reconnect(lost);
        cluster.settle();
        assertThat(cluster.view.nodes().require(WORKER).status().state()).isEqualTo(Node.State.READY);
        assertThat(back.runningCount()).isZero();
        assertThat(cluster.runningTasks(web)).hasSize(3);
    }

    @Test
    void aSuspendedLeaderMarksNoNodeDownWhenItResumes() {
        FakeCluster cluster = FakeCluster.of(2);
        cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.advance(Duration.ofSeconds(7));

        cluster.now = cluster.now.plus(Duration.ofMinutes(10));
        cluster.deliver(new ManagerEvent.Woken());
        cluster.advance(Duration.ofSeconds(7));

        assertThat(cluster.view.nodes().all()).allMatch(node -> node.status().state() == Node.State.READY);
    }

    @Test
    void aDrainedNodeIsEmptied() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 4, "web:1"));
        Id<Service> all = cluster.create(globalSpec("all", "web:1"));
        cluster.settle();
        assertThat(cluster.runningTasks(all)).hasSize(2);

        cluster.updateNode(WORKER, Node.Availability.DRAIN);
        cluster.settle();

        assertThat(cluster.runningTasks(web)).hasSize(4);
        assertThat(cluster.runningTasks(all)).hasSize(1);
        assertThat(cluster.nodes.get(WORKER).runningCount()).isZero();

        cluster.updateNode(WORKER, Node.Availability.ACTIVE);
        cluster.settle();
        assertThat(cluster.runningTasks(all)).hasSize(2);
    }

    @Test
    void aNewLeaderLeavesAConvergedClusterUnchanged() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> web = cluster.create(replicatedSpec("web", 5, "web:1"));
        cluster.create(globalSpec("all", "web:1"));
        cluster.settle();
        List<Task> before = cluster.runningTasks(web);

        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(60));

        assertThat(cluster.runningTasks(web))
                .extracting(Task::id)
                .containsExactlyElementsOf(before.stream().map(Task::id).toList());
    }

    @Test
    void publishedPortsAndAddressesAreAllocatedAndSentToNodes() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(
                replicatedSpec("web", 2, "web:1", ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80}]}"));
        cluster.settle();

        assertThat(cluster.service(web).endpoint().ports())
                .extracting(PortConfig::publishedPort)
                .containsExactly(30000);
        var overlay = cluster.nodes
                .get(WORKER)
                .lastOrders
                .orElseThrow()
                .network()
                .overlays()
                .getFirst();
        assertThat(overlay.name()).isEqualTo("ingress");
        assertThat(overlay.vxlanId()).isEqualTo(4096);
        assertThat(overlay.services().getFirst().backends()).hasSize(2);
        assertThat(overlay.peers()).hasSize(2);
        assertThat(cluster.submit(new Command.CreateService(
                        new Id<>("other"),
                        replicatedSpec(
                                "other",
                                1,
                                "web:1",
                                ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": 30000}]}"),
                        "")))
                .isEqualTo(
                        new Response.Refused(
                                "rpc error: code = InvalidArgument desc = port '30000' is already in use by service 'web' (service1) as an ingress port"));
    }

    @Test
    void anUnschedulableTaskReportsTheReason() {
        FakeCluster cluster = FakeCluster.of(4);
        Id<Service> web = cluster.create(io.panal.api.codec.Codec.JSON.read(
                """
                {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"},
                 "Placement": {"Constraints": ["node.labels.disk==ssd"]}}}
                """.getBytes(java.nio.charset.StandardCharsets.UTF_8), io.panal.api.model.ServiceSpec.class));
        cluster.settle();

        assertThat(cluster.liveTasks(web).getFirst().status().err())
                .isEqualTo("no suitable node (scheduling constraints not satisfied on 5 nodes)");
    }

    @ParameterizedTest
    @EnumSource(
            value = FakeCluster.CommitOutcome.class,
            names = {"LOST", "UNHEARD"})
    void theLeaderRecoversFromABatchWithAnUnknownOutcome(FakeCluster.CommitOutcome fate) {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();

        cluster.nextCommitOutcome = fate;
        assertThat(cluster.update(web, replicatedSpec("web", 4, "web:1"))).isInstanceOf(Response.Unavailable.class);
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.runningTasks(web)).hasSize(fate == FakeCluster.CommitOutcome.LOST ? 2 : 4);
        assertThat(cluster.update(web, replicatedSpec("web", 5, "web:1"))).isInstanceOf(Response.Done.class);
        cluster.settle();
        assertThat(cluster.runningTasks(web)).hasSize(5);
    }

    @Test
    void anOversizedBatchIsRetriedInSmallerBatches() {
        FakeCluster cluster = FakeCluster.of(3);
        cluster.batchChangesMax = 40;

        for (int tries = 0; cluster.view.serviceNamed("web").isEmpty() && tries < 10; tries++) {
            cluster.tryCreate(replicatedSpec("web", 200, "web:1"));
        }
        cluster.advance(Duration.ofSeconds(20));

        Id<Service> web = cluster.view.serviceNamed("web").orElseThrow().id();
        assertThat(cluster.runningTasks(web)).hasSize(200);
    }

    @Test
    void aChangeThatTheLogRejectsFailsAsTooLarge() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();

        cluster.batchChangesMax = 0;

        assertThat(cluster.update(web, replicatedSpec("web", 4, "web:1")))
                .isInstanceOf(Response.Refused.class)
                .asString()
                .contains("too large", "service web", "1.5MiB");
    }

    @Test
    void anOversizedChangeFailsWithoutFailingTheRestOfItsBatch() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.entryBytesMax = 50_000;
        String large = ", \"Labels\": {\"x\": \"%s\"}".formatted("x".repeat(60_000));
        List<Response> responses = cluster.submitConcurrently(Stream.of(
                        replicatedSpec("first", 1, "web:1"),
                        replicatedSpec("before", 1, "web:1"),
                        replicatedSpec("large", 1, "web:1", large),
                        replicatedSpec("after", 1, "web:1"))
                .map(cluster::createServiceCommand)
                .toList());

        assertThat(responses)
                .extracting(Response::getClass)
                .containsExactly(Response.Done.class, Response.Done.class, Response.Refused.class, Response.Done.class);
        assertThat(responses.get(2)).asString().contains("too large", "service large");
        assertThat(cluster.view.services().all())
                .extracting(service -> service.spec().name())
                .containsExactlyInAnyOrder("first", "before", "after");
    }

    @Test
    void aNodeWithAnOversizedDescriptionDoesNotBlockOtherNodes() {
        FakeCluster cluster = FakeCluster.of(2);
        cluster.entryBytesMax = 50_000;

        cluster.connectNode(new Id<>("node1"), "192.168.0.2", Map.of("x", "x".repeat(60_000)));
        cluster.advance(Duration.ofSeconds(2));
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        // The third task waits for the removed node.
        assertThat(cluster.runningTasks(web)).hasSize(2);
        assertThat(cluster.effects)
                .filteredOn(ManagerEffect.EndSession.class::isInstance)
                .extracting(ended -> ((ManagerEffect.EndSession) ended).node())
                .containsOnly(new Id<>("node1"));
    }

    @Test
    void aLargeServiceIsCreatedAndRemovedInSeveralBatches() {
        FakeCluster cluster = FakeCluster.of(3);
        Id<Service> web = cluster.create(replicatedSpec("web", 2_500, "web:1"));
        cluster.settle();
        assertThat(cluster.runningTasks(web)).hasSize(2_500);

        cluster.submit(new Command.RemoveService(web));
        cluster.settle();

        assertThat(cluster.view.tasks().size()).isZero();
        assertThat(cluster.view.revisions().size()).isZero();
        assertThat(cluster.log).allMatch(batch -> batch.changes().size() <= 1_300);
    }

    @Test
    void aClockThatGoesBackDelaysNothing() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "bad:1"));
        cluster.settle();
        cluster.now = cluster.now.minus(Duration.ofHours(1));

        cluster.changeLeader();
        cluster.update(web, replicatedSpec("web", 2, "web:2", ", \"UpdateConfig\": {\"Parallelism\": 0}"));
        cluster.advance(Duration.ofSeconds(20));

        assertThat(cluster.runningTasks(web)).hasSize(2);
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }

    @Test
    void theLastManagerCannotBeDemoted() {
        FakeCluster cluster = FakeCluster.of(1);
        Node manager = cluster.view.nodes().require(MANAGER);

        assertThat(cluster.submit(new Command.UpdateNode(
                        MANAGER,
                        manager.meta().version().index(),
                        new Node.NodeSpec("", java.util.Map.of(), Node.Role.WORKER, Node.Availability.ACTIVE))))
                .isEqualTo(
                        new Response.Refused(
                                "rpc error: code = FailedPrecondition desc = attempting to demote the last manager of the swarm"));
        assertThat(cluster.submit(new Command.RemoveNode(WORKER, false)))
                .isEqualTo(new Response.Refused(
                        "rpc error: code = FailedPrecondition desc = node node1 is not down and can't be removed"));
    }

    @Test
    void theTasksOfARemovedNodeRunElsewhere() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 4, "web:1"));
        cluster.settle();

        assertThat(cluster.submit(new Command.RemoveNode(WORKER, true))).isInstanceOf(Response.Done.class);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(cluster.runningTasks(web)).hasSize(4);
        assertThat(cluster.effects).anyMatch(effect -> effect instanceof ManagerEffect.EndSession);
    }
}
