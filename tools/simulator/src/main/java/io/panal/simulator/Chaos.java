package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs a randomized test of a simulated cluster, with user commands and faults that are derived from a seed.
///
/// First, faults are injected, and the invariants are checked after every step. Then the faults end, and the
/// cluster must converge to the desired state within a time limit.
public final class Chaos {
    /// The virtual time in which the cluster must reach the desired state after all faults have ended.
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(8);
    /// The virtual time in which a leader must be elected after all faults have ended.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(15);
    /// The maximum number of services in the randomized test's cluster.
    private static final int SERVICES_MAX = 5;
    /// The number of attempts in which a command must succeed once all faults have ended.
    private static final int COMMAND_ATTEMPTS_MAX = 10;
    /// The upper bound of the random virtual time between two test steps.
    private static final long LONGEST_PAUSE_MILLIS = 6_000;
    /// The maximum duration of a fault injected into a minority of the Raft followers.
    private static final long LONGEST_FAULT_MILLIS = 30_000;
    /// The maximum offset of a mild injected clock error.
    private static final long SMALL_SKEW_MILLIS = 30_000;
    /// The maximum offset of a severe injected clock error.
    private static final long LARGE_SKEW_MILLIS = 3_600_000;

    /// One run in so many has oversized services, which are costly to simulate.
    private static final int RUNS_PER_OVERSIZED_RUN = 10;
    /// The virtual time in which a leader examines every service.
    private static final Duration SWEEP_TIME = Duration.ofSeconds(65);

    /// Chooses the oversized services; empty in a run without them.
    private final Optional<SplittableRandom> sizes;
    /// The seeded generator that chooses the test's commands and faults.
    private final SplittableRandom random;
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated cluster under test.
    private final SimulatedSwarm swarm;
    /// The timestamped descriptions of all commands and faults so far, for failure messages.
    private final List<String> eventLog = new ArrayList<>();
    /// Numbers the created services, to give each a unique name.
    private int serviceCounter;

    /// Selects a separate Raft log for each manager, with elections, in place of an idealized shared log.
    private final boolean simulatesRaft;

    private Chaos(long seed, boolean simulatesRaft) {
        this.simulatesRaft = simulatesRaft;
        this.random = new SplittableRandom(seed ^ 0x5EED);
        var ofSizes = new SplittableRandom(seed ^ 0x512E);
        this.sizes = ofSizes.nextInt(RUNS_PER_OVERSIZED_RUN) == 0 ? Optional.of(ofSizes) : Optional.empty();
        this.world = new World(seed);
        int managers = 1 + 2 * random.nextInt(3);
        int workers = 1 + random.nextInt(4);
        this.swarm = simulatesRaft
                ? SimulatedSwarm.withRaft(world, managers, workers)
                : SimulatedSwarm.of(world, managers, workers);
        swarm.images().configure("done", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(2)));
    }

    /// Runs a chaos test in which the managers share an idealized log.
    ///
    /// @param steps the number of random steps before the faults end
    /// @return the descriptions of all events, in order
    /// @throws InvariantViolation with the last events, if an invariant is violated or the desired state is not
    ///     reached
    public static List<String> run(long seed, int steps) {
        return run(new Chaos(seed, false), steps);
    }

    /// Runs a chaos test with a separate Raft log for each manager and real elections, and returns the
    /// descriptions of all events.
    ///
    /// In addition, daemons are killed, messages arrive twice, logs are damaged and replaced, and reads must
    /// return every acknowledged write.
    public static List<String> runWithRaft(long seed, int steps) {
        return run(new Chaos(seed, true), steps);
    }

    /// Runs the random steps and the final convergence checks, and returns the descriptions of all events.
    private static List<String> run(Chaos chaos, int steps) {
        try {
            chaos.runRandomSteps(steps);
            chaos.healAndAwaitConvergence();
            if (chaos.simulatesRaft) {
                chaos.checkMinorityFaults();
            }
            return List.copyOf(chaos.eventLog);
        } catch (RuntimeException failure) {
            List<String> last = chaos.eventLog.subList(Math.max(0, chaos.eventLog.size() - 12), chaos.eventLog.size());
            InvariantViolation violation =
                    new InvariantViolation("%s\nafter %s".formatted(describeFailure(failure), String.join("; ", last)));
            violation.initCause(failure);
            throw violation;
        }
    }

    private static String describeFailure(RuntimeException failure) {
        return failure instanceof InvariantViolation ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /// Submits a random command or injects a random fault in each step, and advances virtual time between steps.
    private void runRandomSteps(int steps) {
        swarm.log().setFaultFree(false);
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(5) < 3) {
                submitRandomCommand();
            } else {
                injectFault();
            }
            if (sizes.isPresent() && sizes.get().nextInt(steps) < 2) {
                addOversizedService(sizes.get().nextBoolean());
            }
            if (simulatesRaft) {
                injectManagerFault();
            }
            world.advance(Duration.ofMillis(random.nextLong(LONGEST_PAUSE_MILLIS)));
            EndpointInvariants.check(swarm);
        }
    }

    /// Requests a service that is too large for the log, or stores one as an earlier release would have.
    private void addOversizedService(boolean isStored) {
        serviceCounter++;
        ServiceSpec spec =
                OversizedServices.withLongPortName(spec("stop-some" + serviceCounter, SpecChoices.STABLE, ""));
        recordEvent((isStored ? "store oversized " : "create oversized ") + spec.name());
        if (isStored) {
            swarm.log().leader().ifPresent(leader -> leader.storeUnchecked(OversizedServices.create(spec, world)));
        } else {
            submitToRandomManager(new Command.CreateService(new Id<>(world.freshName()), spec, ""));
        }
    }

    /// Checks that the leader has done its work, also for a service that is newer than any oversized one.
    private void checkProgress() {
        if (sizes.isPresent()) {
            serviceCounter++;
            var create = new Command.CreateService(
                    new Id<>(world.freshName()), spec("stop-some" + serviceCounter, SpecChoices.STABLE, ""), "");
            retryUntilDone(() -> Optional.of(create));
            swarm.managers().forEach(manager -> manager.storeUnchecked(List.of()));
            world.advance(SWEEP_TIME);
        }
        ProgressInvariant.check(swarm);
    }

    /// Ends all faults, gives each service a working spec, and waits until the cluster has reached the desired
    /// state.
    ///
    /// @throws InvariantViolation if the cluster does not converge in time
    private void healAndAwaitConvergence() {
        recordEvent("calm");
        swarm.heal();
        swarm.log().setFaultFree(true);
        for (SimulatedMachine machine : swarm.machines()) {
            machine.slowDown(1);
            machine.skewClock(Duration.ZERO);
            if (!machine.isUp()) {
                swarm.restart(machine);
            }
        }
        for (String image : List.of("web", "api", "bad", "gone")) {
            swarm.images().reset(image);
        }
        if (!world.runUntil(() -> swarm.log().leader().isPresent(), LEADER_TIMEOUT)) {
            throw new InvariantViolation("without faults managers soon have a leader: not within %s; the log is %s"
                    .formatted(LEADER_TIMEOUT, swarm.log()));
        }
        world.advance(Duration.ofSeconds(20));
        checkProgress();
        List<Node> nodes = List.copyOf(swarm.view().nodes().all());
        for (int i = 0; i < nodes.size(); i++) {
            boolean isLeftOut = i > 0 && i == nodes.size() - 1 && random.nextBoolean();
            Id<Node> id = nodes.get(i).id();
            retryUntilDone(() -> buildNodeUpdate(id, isLeftOut ? Node.Availability.DRAIN : Node.Availability.ACTIVE));
        }
        // Remove the random dependencies first, which would form cycles with the new dependencies.
        for (Service service : List.copyOf(swarm.view().services().all())) {
            retryUntilDone(
                    () -> buildServiceUpdate(service.id(), spec(service.spec().name(), SpecChoices.STABLE, "")));
        }
        for (Service service : List.copyOf(swarm.view().services().all())) {
            retryUntilDone(() -> buildServiceUpdate(
                    service.id(), spec(service.spec().name(), SpecChoices.STABLE, chainDependencyLabels(service))));
        }
        List<String> differences = List.of("nothing was looked at");
        for (int poll = 0; poll < CONVERGENCE_TIMEOUT.toSeconds() / 10 && !differences.isEmpty(); poll++) {
            world.advance(Duration.ofSeconds(10));
            differences = Stream.concat(
                            ConvergenceChecks.findDifferences(swarm).stream(), swarm.log().findDifferences().stream())
                    .toList();
        }
        swarm.checkAcknowledged();
        if (!differences.isEmpty()) {
            throw new InvariantViolation("without faults the cluster reaches the state in its specs: %s; the log is %s"
                    .formatted(differences, swarm.log()));
        }
    }

    /// Injects faults into a minority of followers, and checks that the leader is unaffected.
    private void checkMinorityFaults() {
        MajorityInvariant invariant = new MajorityInvariant(swarm);
        for (SimulatedMachine follower : invariant.minority(random.nextInt(4))) {
            injectHostFault(follower);
        }
        invariant.checkDuringAndAfterFaults(Duration.ofMillis(random.nextLong(LONGEST_FAULT_MILLIS)));
    }

    /// Applies a random [HostFault] to the machine.
    private void injectHostFault(SimulatedMachine machine) {
        HostFault[] all = HostFault.values();
        HostFault fault = all[random.nextInt(all.length)];
        recordEvent(machine + " " + fault);
        fault.apply(swarm, machine);
    }

    /// Appends a description with the virtual time to the test's event log.
    private void recordEvent(String description) {
        eventLog.add(Duration.between(World.BEGINNING, world.now()).toMillis() + " ms " + description);
    }

    /// Submits a random change of a service, a node or a network attachment, without awaiting the response.
    private void submitRandomCommand() {
        List<Service> services = List.copyOf(swarm.view().services().all());
        Optional<Service> randomService =
                services.isEmpty() ? Optional.empty() : Optional.of(services.get(random.nextInt(services.size())));
        switch (random.nextInt(7)) {
            case 6 -> changeRandomGuest();
            case 0, 1 -> createRandomService(services);
            case 2, 3 ->
                randomService
                        .flatMap(service -> buildServiceUpdate(
                                service.id(),
                                spec(service.spec().name(), randomChoices(), randomDependencyLabels(services))))
                        .ifPresent(this::submitToRandomManager);
            case 4 -> {
                if (services.size() > 2) {
                    randomService.ifPresent(service -> {
                        recordEvent("rm " + service.spec().name());
                        submitToRandomManager(new Command.RemoveService(service.id()));
                    });
                }
            }
            default -> {
                Node.Availability[] all = Node.Availability.values();
                buildNodeUpdate(randomMachine().id(), all[random.nextInt(all.length)])
                        .ifPresent(this::submitToRandomManager);
            }
        }
    }

    /// Attaches a standalone container to a small overlay network, or detaches such a container. The network is
    /// removed when possible, and created again.
    private void changeRandomGuest() {
        Optional<Network> yard = swarm.view().networkNamed("yard");
        List<Guest> guests = List.copyOf(swarm.view().guests().all());
        if (yard.isEmpty()) {
            recordEvent("network yard");
            var yardSpec = new Network.NetworkSpec(
                    "yard",
                    Map.of(),
                    "overlay",
                    Map.of(),
                    false,
                    true,
                    false,
                    false,
                    Optional.of(new Network.Ipam("", Map.of(), List.of(Network.Subnet.of("10.77.0.0/29", "", "")))));
            submitToRandomManager(new Command.CreateNetwork(new Id<>(world.freshName()), yardSpec));
        } else if (guests.isEmpty() || random.nextInt(3) > 0) {
            String container = "run-" + random.nextInt(9);
            recordEvent("host " + container);
            submitToRandomManager(new Command.HostGuest(
                    new Id<>(world.freshName()), randomMachine().id(), container, "yard", List.of(container), ""));
        } else {
            Guest removedGuest = guests.get(random.nextInt(guests.size()));
            recordEvent("drop " + removedGuest.container());
            submitToRandomManager(new Command.DropGuests(removedGuest.node(), List.of(removedGuest.id())));
            submitToRandomManager(new Command.RemoveNetwork(yard.get().id()));
        }
    }

    /// Returns a random image reference; some of the images are scripted to fail.
    private String randomImage() {
        return switch (random.nextInt(6)) {
            case 0 -> "bad:" + random.nextInt(3);
            case 1 -> "gone:" + random.nextInt(3);
            case 2 -> "api:" + random.nextInt(3);
            default -> "web:" + random.nextInt(3);
        };
    }

    /// Submits a new service with a random spec, unless [#SERVICES_MAX] services exist.
    private void createRandomService(List<Service> present) {
        if (present.size() < SERVICES_MAX) {
            serviceCounter++;
            String kind = List.of("global", "some", "some", "some", "job").get(random.nextInt(5));
            String name = (random.nextBoolean() ? "first" : "stop") + "-" + kind + serviceCounter;
            recordEvent("create " + name);
            submitToRandomManager(new Command.CreateService(
                    new Id<>(world.freshName()), spec(name, randomChoices(), randomDependencyLabels(present)), ""));
        }
    }

    /// Returns a command that replaces the service's spec, or empty if the service no longer exists.
    private Optional<Command> buildServiceUpdate(Id<Service> id, ServiceSpec spec) {
        return swarm.view().services().find(id).map(service -> {
            recordEvent("update %s to %s %s"
                    .formatted(
                            spec.name(),
                            spec.mode(),
                            spec.taskTemplate().containerSpec().map(ContainerSpec::image)));
            return new Command.UpdateService(id, service.meta().version().index(), spec, false, "");
        });
    }

    /// Returns a command that sets the node's availability and random labels, or empty for an unknown node.
    private Optional<Command> buildNodeUpdate(Id<Node> id, Node.Availability availability) {
        return swarm.view().nodes().find(id).map(node -> {
            recordEvent("node %s %s".formatted(node.hostname(), availability));
            return new Command.UpdateNode(
                    id,
                    node.meta().version().index(),
                    new Node.NodeSpec(
                            node.spec().name(),
                            random.nextBoolean() ? Map.of("disk", "ssd") : Map.of(),
                            node.spec().role(),
                            availability));
        });
    }

    /// Builds and submits a command until the command succeeds, because the object's version may be stale on
    /// arrival.
    ///
    /// @throws InvariantViolation if all attempts fail
    private void retryUntilDone(Supplier<Optional<Command>> request) {
        Optional<Command> pending = request.get();
        for (int attempt = 0; attempt < COMMAND_ATTEMPTS_MAX && pending.isPresent(); attempt++) {
            Response response = swarm.await(swarm.managers().getFirst(), pending.get());
            pending = response instanceof Response.Done ? Optional.empty() : request.get();
        }
        pending.ifPresent(command -> {
            throw new InvariantViolation(
                    "without faults requests succeed: %s; the log is %s".formatted(command, swarm.log()));
        });
    }

    private void submitToRandomManager(Command command) {
        List<SimulatedManagerRole> up = swarm.managers().stream()
                .filter(manager -> manager.machine().isUp())
                .toList();
        if (!up.isEmpty()) {
            swarm.submit(up.get(random.nextInt(up.size())), command, _ -> {});
        }
    }

    /// The randomly chosen settings of a service's spec.
    ///
    /// @param publishes whether the service publishes a port
    /// @param hasConstraint whether the service requires a node with the label `disk=ssd`
    /// @param failureAction the action after a failed update: `continue`, `pause` or `rollback`
    private record SpecChoices(
            String image, int replicas, boolean publishes, boolean hasConstraint, String failureAction) {
        /// The service settings that cause no task failures, so that every service of the randomized test can
        /// reach the desired state.
        static final SpecChoices STABLE = new SpecChoices("web:9", 2, false, false, "continue");
    }

    /// Returns random settings for a service's spec, such as the image and the replica count.
    private SpecChoices randomChoices() {
        String afterFailure = List.of("continue", "pause", "rollback").get(random.nextInt(3));
        return new SpecChoices(
                randomImage(), random.nextInt(6), random.nextBoolean(), random.nextInt(4) == 0, afterFailure);
    }

    /// Returns, in one of three calls, the JSON labels for a dependency on a random service, and otherwise an
    /// empty string. That service may never run, and the leader rejects a dependency that forms a cycle.
    private String randomDependencyLabels(List<Service> others) {
        return others.isEmpty() || random.nextInt(3) > 0
                ? ""
                : dependencyLabels(
                        others.get(random.nextInt(others.size())).spec().name(), random.nextBoolean());
    }

    /// Returns the JSON labels that make a service depend on the preceding non-job service, or an empty string if
    /// there is none. Used after the faults have ended.
    private String chainDependencyLabels(Service service) {
        return swarm.view().services().all().stream()
                .map(other -> other.spec().name())
                .filter(name ->
                        serviceNumber(name) < serviceNumber(service.spec().name()) && !name.contains("job"))
                .max(Comparator.comparingInt(Chaos::serviceNumber))
                .map(name -> dependencyLabels(name, true))
                .orElse("");
    }

    /// Extracts the sequence number from a generated service name.
    private static int serviceNumber(String name) {
        return Integer.parseInt(name.replaceAll("[^0-9]", ""));
    }

    /// Returns the labels, as members of a JSON object, that make a service wait until the named service is
    /// healthy.
    private static String dependencyLabels(String name, boolean required) {
        return new ServiceExtensions(
                        Map.of(name, new Dependency(Condition.SERVICE_HEALTHY, Optional.of(required), false)),
                        ServiceExtensions.Hooks.NONE,
                        Optional.empty(),
                        ServiceHostOptions.NONE)
                .labels().entrySet().stream()
                        .map(label -> Codec.JSON.tree(label.getKey()) + ": " + Codec.JSON.tree(label.getValue()))
                        .collect(Collectors.joining(", "));
    }

    /// Returns the spec of a scheduled job that runs every minute.
    private static ServiceSpec jobSpec(String name) {
        return Codec.JSON.read(
                """
                {"Name": "%s", "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 2}},
                 "Labels": {"io.panal.schedule": "{\\"cron\\":\\"* * * * *\\",\\"overlap\\":\\"%s\\"}"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "done:1"}}}
                """.formatted(name, name.startsWith("first") ? "replace" : "forbid")
                        .getBytes(StandardCharsets.UTF_8),
                ServiceSpec.class);
    }

    /// Builds a service's spec. Words in the name select the mode (`job`, `global`) and the update order
    /// (`first`).
    ///
    /// @param labels the labels as members of a JSON object
    private static ServiceSpec spec(String name, SpecChoices choices, String labels) {
        if (name.contains("job")) {
            return jobSpec(name);
        }
        String order = name.startsWith("first") ? "start-first" : "stop-first";
        String mode = name.contains("global")
                ? "{\"Global\": {}}"
                : "{\"Replicated\": {\"Replicas\": %d}}".formatted(choices.replicas());
        String constraints = choices.hasConstraint() ? "\"node.labels.disk==ssd\"" : "";
        String ports = choices.publishes() ? "{\"TargetPort\": 80}" : "";
        String json =
                """
                {"Name": "%s", "Labels": {%s}, "Mode": %s,
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "Placement": {"Constraints": [%s]}},
                 "UpdateConfig": {"Parallelism": 2, "Order": "%s", "FailureAction": "%s", "Monitor": 1000000000},
                 "EndpointSpec": {"Ports": [%s]}}
                """.formatted(name, labels, mode, choices.image(), constraints, order, choices.failureAction(), ports);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private SimulatedMachine randomMachine() {
        List<SimulatedMachine> machines = swarm.machines();
        return machines.get(random.nextInt(machines.size()));
    }

    /// Kills managers' daemons, damages a log, changes the unlock key, injects a host fault or starts a read, at
    /// random.
    private void injectManagerFault() {
        List<SimulatedManagerRole> managers = swarm.managers();
        SimulatedManagerRole target = managers.get(random.nextInt(managers.size()));
        switch (random.nextInt(9)) {
            case 0 -> {
                recordEvent("kill the daemon of " + target.machine());
                swarm.stopDaemon(target.machine());
                world.schedule(Duration.ofMillis(random.nextLong(300, 4_000)), () -> {
                    if (!target.machine().isUp()) {
                        swarm.restart(target.machine());
                    }
                });
            }
            case 1 -> {
                recordEvent("kill all managers' daemons");
                managers.forEach(manager -> swarm.stopDaemon(manager.machine()));
                managers.forEach(manager -> world.schedule(
                        Duration.ofMillis(random.nextLong(500, 2_000)), () -> swarm.restart(manager.machine())));
            }
            case 2 -> {
                recordEvent("damage the log of " + target.machine());
                swarm.damageLog(target.machine());
            }
            case 3 -> {
                Optional<String> key = random.nextInt(4) > 0 ? Optional.of(world.freshName()) : Optional.empty();
                recordEvent(key.isPresent() ? "another unlock key" : "autolock off");
                swarm.view()
                        .cluster()
                        .map(cluster -> LockSettings.autolockCommand(cluster, key))
                        .ifPresent(this::submitToRandomManager);
            }
            case 4 -> injectHostFault(target.machine());
            default -> {
                if (target.machine().isUp()) {
                    swarm.read(target, Duration.ofSeconds(10), _ -> {});
                }
            }
        }
    }

    /// Applies a random event such as a crash, restart, partition, slow disk, clock skew or change of leader.
    private void injectFault() {
        SimulatedMachine machine = randomMachine();
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                recordEvent("crash " + machine);
                swarm.crash(machine);
            }
            case 2, 3, 4 -> {
                recordEvent("restart " + machine);
                swarm.restart(machine);
            }
            case 5 -> {
                recordEvent("cut off " + machine);
                swarm.partition(List.of(List.of(machine, randomMachine())));
            }
            case 6 -> {
                recordEvent("heal");
                swarm.heal();
            }
            case 7 -> {
                recordEvent("bad network");
                swarm.network().degrade(random.nextLong(5, 800), random.nextInt(30));
            }
            case 8 -> {
                recordEvent("slow disk on " + machine);
                machine.slowDown(1 + random.nextInt(40));
            }
            case 9 -> {
                SimulatedMachine skewedMachine =
                        random.nextBoolean() ? machine : swarm.machine("leader").orElse(machine);
                long skewMillisMax = random.nextBoolean() ? LARGE_SKEW_MILLIS : SMALL_SKEW_MILLIS;
                Duration skew = Duration.ofMillis(random.nextLong(-skewMillisMax, skewMillisMax));
                recordEvent("clock of %s off by %s".formatted(skewedMachine, skew));
                skewedMachine.skewClock(skew);
            }
            case 10 -> {
                recordEvent("another leader");
                swarm.log().transferLeadership();
            }
            default -> injectContainerFaults();
        }
    }

    /// Makes some images exit, fail to pull or become unhealthy, and kills a random running task.
    private void injectContainerFaults() {
        swarm.images()
                .configure(
                        "bad",
                        new ImageBehaviour.Script.Exits(random.nextInt(3), Duration.ofMillis(random.nextInt(4_000))));
        swarm.images().configure("gone", new ImageBehaviour.Script.PullFails("No such image"));
        Duration healthyAfter = Duration.ofMillis(random.nextInt(6_000));
        Optional<Duration> unhealthyAfter =
                random.nextBoolean() ? Optional.of(Duration.ofMillis(random.nextInt(20_000))) : Optional.empty();
        swarm.images()
                .configure("api", new ImageBehaviour.Script.HealthCheck(Optional.of(healthyAfter), unhealthyAfter));
        List<Task> running = swarm.view().tasks().all().stream()
                .filter(task -> swarm.runningTasks().contains(task.id()))
                .toList();
        if (!running.isEmpty()) {
            Task task = running.get(random.nextInt(running.size()));
            recordEvent("kill a task of service " + task.serviceId());
            swarm.kill(task);
        }
    }
}
