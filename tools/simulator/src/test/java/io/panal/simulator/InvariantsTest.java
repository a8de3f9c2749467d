package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.Assignment;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that each of the simulator's invariants detects a violation, by injecting the defect into the state of a
/// healthy swarm.
class InvariantsTest {
    private static final String WEB = """
            {"Name": "web", "Mode": {"Replicated": {"Replicas": 2}},
             "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}},
             "EndpointSpec": {"Ports": [{"TargetPort": 80}]}}
            """;
    private static final String API = """
            {"Name": "api", "Mode": {"Replicated": {"Replicas": 1}},
             "TaskTemplate": {"ContainerSpec": {"Image": "api:1"}},
             "EndpointSpec": {"Ports": [{"TargetPort": 80}, {"TargetPort": 81, "PublishedPort": 81, "PublishMode": "host"}]}}
            """;

    private final World world = new World(1);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 2);
    private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
    private final View view = deployServices();

    private View deployServices() {
        create(WEB);
        create(API);
        swarm.settle();
        return swarm.view();
    }

    private void create(String spec) {
        Response response = swarm.await(
                swarm.managers().getFirst(), new Command.CreateService(new Id<>(world.freshName()), spec(spec), ""));
        assertThat(response).isInstanceOf(Response.Done.class);
    }

    private static ServiceSpec spec(String json) {
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private Service service(String name) {
        return view.serviceNamed(name).orElseThrow();
    }

    private Task task(String service) {
        return view.tasksOf(service(service).id()).iterator().next();
    }

    private Node nodeOf(Task task) {
        return view.nodes().find(task.nodeId().orElseThrow()).orElseThrow();
    }

    private Id<Node> nodeOtherThan(Id<Node> node) {
        return view.nodes().all().stream()
                .map(Node::id)
                .filter(id -> !id.equals(node))
                .findFirst()
                .orElseThrow();
    }

    /// Adds the objects to the healthy state, and checks all invariants.
    ///
    /// @throws InvariantViolation if an invariant is violated
    private void check(Stored<?>... planted) {
        Batch batch = new Batch(
                world.now(), Stream.of(planted).<Change>map(Change.Put::new).toList());
        new Invariants().check(view, batch, view.after(batch));
    }

    private void assertViolates(String invariant, Stored<?>... planted) {
        assertThatThrownBy(() -> check(planted))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining(invariant);
    }

    private static Task copyTask(Task task, String id, TaskStatus status, List<Task.Attachment> attachments) {
        return new Task(
                new Id<>(id),
                Meta.UNSTAMPED,
                task.origin(),
                task.nodeId(),
                task.desiredState(),
                task.pace(),
                status,
                attachments);
    }

    @Test
    void aHealthySwarmViolatesNoInvariant() {
        check(service("web"), task("web"));
        assertThat(ConvergenceChecks.findDifferences(swarm)).isEmpty();
    }

    @Test
    void aVirtualIpSharedByTwoServicesIsDetected() {
        Service.Endpoint webEndpoint = service("web").endpoint();
        assertThat(webEndpoint.virtualIps()).isNotEmpty();
        assertViolates(
                "no address is given twice",
                service("api")
                        .withEndpoint(new Service.Endpoint(
                                webEndpoint.spec(), service("api").endpoint().ports(), webEndpoint.virtualIps())));
    }

    @Test
    void anAddressSharedByTwoTasksIsDetected() {
        Task web = task("web");
        assertThat(web.networksAttachments()).isNotEmpty();
        Task api = task("api");
        assertViolates(
                "no address is given twice",
                new Task(
                        api.id(),
                        api.meta(),
                        api.origin(),
                        api.nodeId(),
                        api.desiredState(),
                        api.pace(),
                        api.status(),
                        web.networksAttachments()));
    }

    @Test
    void anAddressSharedByATaskAndANodeIsDetected() {
        Task web = task("web");
        Task.Attachment ofNode = nodeOf(web).attachments().getFirst();
        assertViolates(
                "no address is given twice",
                copyTask(web, "other", web.status(), List.of(ofNode)).withDesiredState(TaskState.SHUTDOWN));
    }

    @Test
    void aDuplicateVxlanIdOrSubnetIsDetected() {
        Network ingress = view.networks().all().stream()
                .filter(network -> network.spec().ingress())
                .findFirst()
                .orElseThrow();
        Network.Allocation allocation = ingress.allocation().orElseThrow();
        Network other = Network.create(new Id<>("other"), ingress.spec());
        assertViolates(
                "no VXLAN id is given twice",
                other.withAllocation(new Network.Allocation(allocation.vxlanId(), List.of())));
        assertViolates(
                "no subnet is given twice",
                other.withAllocation(new Network.Allocation(allocation.vxlanId() + 1, allocation.subnets())));
    }

    @Test
    void aPublishedPortSharedByTwoServicesIsDetected() {
        Service.Endpoint api = service("api").endpoint();
        assertViolates(
                "no published port is given twice",
                service("api")
                        .withEndpoint(new Service.Endpoint(
                                api.spec(), service("web").endpoint().ports(), api.virtualIps())));
    }

    @Test
    void aHostPortSharedByTwoTasksIsDetected() {
        Task api = task("api");
        Task second = copyTask(api, "other", api.status(), List.of());
        Task.Origin inSlotTwo = new Task.Origin(
                api.serviceId(), 2, api.origin().revision(), api.origin().jobIteration());
        assertViolates(
                "no host port is given twice",
                new Task(
                        second.id(),
                        second.meta(),
                        inSlotTwo,
                        second.nodeId(),
                        second.desiredState(),
                        second.pace(),
                        second.status(),
                        List.of()));
    }

    @Test
    void aSecondTaskInASlotIsDetected() {
        Task web = task("web");
        assertViolates("a slot has at most 1 live tasks", copyTask(web, "other", web.status(), List.of()));
    }

    @Test
    void aTaskStateRegressionIsDetected() {
        Task web = task("web");
        TaskStatus earlier = TaskStatus.of(world.now(), TaskState.PREPARING, "preparing");
        assertViolates("states only advance", copyTask(web, web.id().value(), earlier, web.networksAttachments()));
    }

    @Test
    void aTaskThatChangesItsNodeIsDetected() {
        Task web = task("web");
        assertViolates(
                "a task keeps its node",
                new Task(
                        web.id(),
                        web.meta(),
                        web.origin(),
                        Optional.of(nodeOtherThan(web.nodeId().orElseThrow())),
                        web.desiredState(),
                        web.pace(),
                        web.status(),
                        web.networksAttachments()));
    }

    @Test
    void aTaskAssignedToADrainedNodeIsDetected() {
        Task web = task("web");
        Node node = nodeOf(web);
        Task.Origin inSlotThree = new Task.Origin(
                web.serviceId(), 3, web.origin().revision(), web.origin().jobIteration());
        Task assignedTask = Task.create(new Id<>("other"), inSlotThree, TaskState.RUNNING, world.now())
                .assignedTo(node.id(), world.now());
        check(assignedTask);
        assertViolates("only an active node is given tasks", withDrainAvailability(node), assignedTask);
    }

    @Test
    void aTaskAssignedBeforeItsDependencyRunsIsDetected() {
        Id<Service> early = new Id<>("early");
        ServiceSpec spec = spec("""
                {"Name": "early", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}},
                 "Labels": {"io.panal.depends-on": "{\\"gone\\":{\\"condition\\":\\"service_healthy\\"}}"}}
                """);
        Id<Revision> revision = new Id<>("revision");
        Task assignedTask = Task.create(
                        new Id<>("other"), new Task.Origin(early, 1, revision, 0), TaskState.RUNNING, world.now())
                .assignedTo(nodeOf(task("web")).id(), world.now());
        assertViolates(
                "what a task depends on runs first",
                Service.create(early, spec, revision, world.now()),
                new Revision(revision, Meta.UNSTAMPED, early, spec.taskTemplate(), List.of(), ""),
                assignedTask);
    }

    @Test
    void aJobRunOutsideItsScheduleIsDetected() {
        ServiceSpec spec = spec("""
                {"Name": "job", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}, "Mode": {"GlobalJob": {}},
                 "Labels": {"io.panal.schedule": "{\\"cron\\":\\"@yearly\\"}"}}
                """);
        Service job = Service.create(new Id<>("job"), spec, new Id<>("revision"), world.now())
                .withFirstRunPending(world.now());
        Service.JobStatus status = job.jobStatus().orElseThrow();
        Service begun = job.withJobStatus(
                status.withSettledUntil(world.now().plusSeconds(9)).withNextIteration(world.now()));
        assertThatThrownBy(() -> ExtensionInvariants.checkScheduledRunIsDue(job, begun))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("a scheduled run has its time");
    }

    private static Node withDrainAvailability(Node node) {
        return node.withSpec(new Node.NodeSpec(
                node.spec().name(), node.spec().labels(), node.spec().role(), Node.Availability.DRAIN));
    }

    @Test
    void aTaskLeftOnADrainedNodeHasNotConverged() {
        View planted =
                view.after(new Batch(world.now(), List.of(new Change.Put(withDrainAvailability(nodeOf(task("web")))))));
        assertThat(ConvergenceChecks.findDifferences(swarm, planted))
                .anyMatch(open -> open.contains("on a drained node"));
    }

    @Test
    void anEndpointThatOutlivesItsLeaseHasNotConverged() {
        assertThat(EndpointInvariants.findStaleEndpoints(swarm, view)).isEmpty();
        Task web = task("web");
        View gone = view.after(new Batch(
                world.now(),
                List.of(new Change.Delete(Kind.TASK.name(), web.id().value()))));
        assertThat(EndpointInvariants.findStaleEndpoints(swarm, gone))
                .anyMatch(open -> open.contains("which nobody has"))
                .anyMatch(open -> open.contains("for web, which has no such task"));
    }

    @Test
    void specsThatAreNotFulfilledHaveNotConverged() {
        Task web = task("web");
        View gone = view.after(new Batch(
                world.now(),
                List.of(new Change.Delete(Kind.TASK.name(), web.id().value()))));
        assertThat(ConvergenceChecks.findDifferences(swarm, gone))
                .anyMatch(open -> open.contains("service web has 1 live tasks"))
                .anyMatch(open -> open.contains("containers run for"));
        View orphaned = view.after(new Batch(
                world.now(),
                List.of(new Change.Delete(
                        Kind.SERVICE.name(), service("web").id().value()))));
        assertThat(ConvergenceChecks.findDifferences(swarm, orphaned))
                .anyMatch(open -> open.contains("belongs to a removed service"));
        swarm.crash(swarm.machine("docker-swarm-worker-2").orElseThrow());
        world.advance(Duration.ofSeconds(30));
        assertThat(ConvergenceChecks.findDifferences(swarm))
                .anyMatch(open -> open.contains("node docker-swarm-worker-2 is DOWN"));
    }

    @Test
    void theLossOfAnAcknowledgedServiceIsDetected() {
        Id<Service> id = service("web").id();
        acknowledged.recordResponse(
                new Command.CreateService(id, service("web").spec(), ""), successResponse(view), view);
        acknowledged.check(view);
        View without = view.after(new Batch(world.now(), List.of(new Change.Delete(Kind.SERVICE.name(), id.value()))));
        assertThatThrownBy(() -> acknowledged.check(without))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("no acknowledged write is lost: service %s is missing".formatted(id));
    }

    @Test
    void theLossOfAnAcknowledgedRemovalIsDetected() {
        Command.RemoveService removal = new Command.RemoveService(service("web").id());
        acknowledged.recordRequest(removal, View.EMPTY);
        assertThatThrownBy(() -> acknowledged.recordResponse(removal, successResponse(view), view))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("exists again after its removal");
    }

    @Test
    void theLossOfAnAcknowledgedUpdateIsDetected() {
        Service web = service("web");
        Command.UpdateService update =
                new Command.UpdateService(web.id(), web.meta().version().index(), web.spec(), false, "");
        View updated = view.after(
                new Batch(world.now(), List.of(new Change.Put(web.withUpdatedSpec(web.spec(), web.revision())))));
        acknowledged.recordResponse(update, successResponse(updated), updated);
        assertThatThrownBy(() -> acknowledged.check(view))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("service %s has its old spec".formatted(web.id()));
    }

    @Test
    void aResponseAheadOfTheLogIsDetected() {
        Command command =
                new Command.CreateService(service("web").id(), service("web").spec(), "");
        Response early = new Response.Done("web", view.version() + 1, List.of());
        assertThatThrownBy(() -> acknowledged.recordResponse(command, early, view))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("every acknowledged write is in the log");
        acknowledged.recordResponse(command, Responses.NO_LEADER, view);
    }

    private static Response successResponse(View view) {
        return new Response.Done("web", view.version(), List.of());
    }

    @Test
    void aContainerCreatedOrStartedTwiceIsDetected() {
        Task web = task("web");
        SimulatedMachine host = swarm.machine("docker-swarm-worker-1").orElseThrow();
        var volumes = new SimulatedVolumes(world, swarm.network(), host, new VolumeInvariants(), _ -> {});
        var containers = new SimulatedContainers(world, host, swarm.images(), volumes, swarm.fenceInvariant(), _ -> {});
        AgentEffect prepare = new AgentEffect.Prepare(assignment(web));
        AgentEffect start = new AgentEffect.Start(web.id(), "");
        containers.perform(prepare);
        swarm.settle();
        containers.perform(start);
        swarm.settle();
        assertThat(containers.runningTasks()).containsExactly(web.id());

        containers.perform(prepare);
        assertThatThrownBy(swarm::settle)
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("is prepared twice");
        containers.perform(start);
        assertThatThrownBy(swarm::settle)
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("is started again");
    }

    private Assignment assignment(Task task) {
        Service service = service("web");
        return new Assignment(
                task.id(),
                task.origin().slot(),
                task.desiredState(),
                new Assignment.ServiceIdentity(service.id(), "web", Map.of()),
                view.revisionOf(task).spec(),
                List.of(),
                List.of(),
                false,
                false,
                Map.of(),
                "");
    }

    @Test
    void aManagerWithADivergentStateIsDetected() {
        SimulatedManagerRole manager = swarm.managers().getLast();
        int last = swarm.log().length() - 1;
        assertThatThrownBy(() -> swarm.log().checkDigest(manager, last, 1))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("all managers have the same state after the same entry");
    }
}
