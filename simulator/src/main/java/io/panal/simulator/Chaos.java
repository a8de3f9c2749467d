package io.panal.simulator;

import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Guest;
import io.panal.core.model.ServiceHostOptions;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.ServiceExtensions.Condition;
import io.panal.core.model.ServiceExtensions.Dependency;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Task;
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

/// A cluster with random events from a seed: users who change things, and faults.
///
/// Faults come first, and the rules are checked after every step. Then the faults end, and within a limited time
/// the cluster must reach the wanted state.
public final class Chaos {
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(15);
    private static final int MOST_SERVICES = 5;
    private static final int ATTEMPTS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 6_000;
    private static final long LONGEST_FAULT_MILLIS = 30_000;
    private static final long SMALL_SKEW_MILLIS = 30_000;
    private static final long LARGE_SKEW_MILLIS = 3_600_000;

    private final SplittableRandom chance;
    private final World world;
    private final SimulatedSwarm swarm;
    private final List<String> story = new ArrayList<>();
    private int names;

    private final boolean isVoting;

    private Chaos(long seed, boolean isVoting) {
        this.isVoting = isVoting;
        this.chance = new SplittableRandom(seed ^ 0x5EED);
        this.world = new World(seed);
        int managers = 1 + 2 * chance.nextInt(3);
        int workers = 1 + chance.nextInt(4);
        this.swarm = isVoting
                ? SimulatedSwarm.voting(world, managers, workers)
                : SimulatedSwarm.of(world, managers, workers);
        swarm.images().say("done", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(2)));
    }

    /// @param steps number of events before the faults end
    /// @return the events in their order
    /// @throws InvariantViolation with the last events, if a rule is broken or the wanted state is not reached
    public static List<String> run(long seed, int steps) {
        return run(new Chaos(seed, false), steps);
    }

    /// A run with a separate log for each manager and real elections. Daemons are killed too, messages arrive
    /// twice, logs are damaged and replaced, and reads must return everything that was acknowledged.
    public static List<String> runVoting(long seed, int steps) {
        return run(new Chaos(seed, true), steps);
    }

    private static List<String> run(Chaos chaos, int steps) {
        try {
            chaos.rage(steps);
            chaos.calmDown();
            if (chaos.isVoting) {
                chaos.disturbMinority();
            }
            return List.copyOf(chaos.story);
        } catch (RuntimeException broken) {
            List<String> last = chaos.story.subList(Math.max(0, chaos.story.size() - 12), chaos.story.size());
            InvariantViolation told =
                    new InvariantViolation("%s\nafter %s".formatted(reason(broken), String.join("; ", last)));
            told.initCause(broken);
            throw told;
        }
    }

    private static String reason(RuntimeException broken) {
        return broken instanceof InvariantViolation ? String.valueOf(broken.getMessage()) : broken.toString();
    }

    private void rage(int steps) {
        swarm.log().calm(false);
        for (int step = 0; step < steps; step++) {
            if (chance.nextInt(5) < 3) {
                actAsUser();
            } else {
                befall();
            }
            if (isVoting) {
                befallManagers();
            }
            world.advance(Duration.ofMillis(chance.nextLong(LONGEST_PAUSE_MILLIS)));
            EndpointInvariants.check(swarm);
        }
    }

    private void calmDown() {
        tell("calm");
        swarm.heal();
        swarm.log().calm(true);
        for (SimulatedMachine machine : swarm.machines()) {
            machine.slowDown(1);
            machine.misadjust(Duration.ZERO);
            if (!machine.isUp()) {
                swarm.restart(machine);
            }
        }
        for (String image : List.of("web", "api", "bad", "gone")) {
            swarm.images().forget(image);
        }
        if (!world.until(() -> swarm.log().leader().isPresent(), LEADER_TIMEOUT)) {
            throw new InvariantViolation("without faults managers soon have a leader: not within %s; the log is %s"
                    .formatted(LEADER_TIMEOUT, swarm.log()));
        }
        world.advance(Duration.ofSeconds(20));
        List<Node> nodes = List.copyOf(swarm.view().nodes().all());
        for (int i = 0; i < nodes.size(); i++) {
            boolean isLeftOut = i > 0 && i == nodes.size() - 1 && chance.nextBoolean();
            Id<Node> id = nodes.get(i).id();
            insist(() -> availability(id, isLeftOut ? Node.Availability.DRAIN : Node.Availability.ACTIVE));
        }
        // What was restlessly wanted would close circles.
        for (Service service : List.copyOf(swarm.view().services().all())) {
            insist(() -> update(service.id(), spec(service.spec().name(), SpecChoices.NONE, "")));
        }
        for (Service service : List.copyOf(swarm.view().services().all())) {
            insist(() -> update(service.id(), spec(service.spec().name(), SpecChoices.NONE, calmly(service))));
        }
        List<String> open = List.of("nothing was looked at");
        for (int look = 0; look < TIMEOUT.toSeconds() / 10 && !open.isEmpty(); look++) {
            world.advance(Duration.ofSeconds(10));
            open = Stream.concat(ConvergenceChecks.open(swarm).stream(), swarm.log().open().stream())
                    .toList();
        }
        swarm.checkAcknowledged();
        if (!open.isEmpty()) {
            throw new InvariantViolation("without faults the cluster reaches the state in its specs: %s; the log is %s"
                    .formatted(open, swarm.log()));
        }
    }

    private void disturbMinority() {
        MajorityInvariant invariant = new MajorityInvariant(swarm);
        for (SimulatedMachine follower : invariant.minority(chance.nextInt(4))) {
            disturb(follower);
        }
        invariant.checkThrough(Duration.ofMillis(chance.nextLong(LONGEST_FAULT_MILLIS)));
    }

    private void disturb(SimulatedMachine machine) {
        HostFault[] all = HostFault.values();
        HostFault fault = all[chance.nextInt(all.length)];
        tell(machine + " " + fault);
        fault.apply(swarm, machine);
    }

    private void tell(String what) {
        story.add(Duration.between(World.BEGINNING, world.now()).toMillis() + " ms " + what);
    }

    private void actAsUser() {
        List<Service> services = List.copyOf(swarm.view().services().all());
        Optional<Service> some =
                services.isEmpty() ? Optional.empty() : Optional.of(services.get(chance.nextInt(services.size())));
        switch (chance.nextInt(7)) {
            case 6 -> guest();
            case 0, 1 -> create(services);
            case 2, 3 ->
                some.flatMap(service -> update(service.id(), spec(service.spec().name(), whim(), restlessly(services))))
                        .ifPresent(this::ask);
            case 4 -> {
                if (services.size() > 2) {
                    some.ifPresent(service -> {
                        tell("rm " + service.spec().name());
                        ask(new Command.RemoveService(service.id()));
                    });
                }
            }
            default -> {
                Node.Availability[] all = Node.Availability.values();
                availability(machine().id(), all[chance.nextInt(all.length)]).ifPresent(this::ask);
            }
        }
    }

    /// Adds users' own containers to a small network and removes them. The network is removed when possible, and
    /// created again.
    private void guest() {
        Optional<Network> yard = swarm.view().networkNamed("yard");
        List<Guest> there = List.copyOf(swarm.view().guests().all());
        if (yard.isEmpty()) {
            tell("network yard");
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
            ask(new Command.CreateNetwork(new Id<>(world.freshName()), yardSpec));
        } else if (there.isEmpty() || chance.nextInt(3) > 0) {
            String container = "run-" + chance.nextInt(9);
            tell("host " + container);
            ask(new Command.HostGuest(
                    new Id<>(world.freshName()), machine().id(), container, "yard", List.of(container), ""));
        } else {
            Guest gone = there.get(chance.nextInt(there.size()));
            tell("drop " + gone.container());
            ask(new Command.DropGuests(gone.node(), List.of(gone.id())));
            ask(new Command.RemoveNetwork(yard.get().id()));
        }
    }

    private String image() {
        return switch (chance.nextInt(6)) {
            case 0 -> "bad:" + chance.nextInt(3);
            case 1 -> "gone:" + chance.nextInt(3);
            case 2 -> "api:" + chance.nextInt(3);
            default -> "web:" + chance.nextInt(3);
        };
    }

    private void create(List<Service> present) {
        if (present.size() < MOST_SERVICES) {
            names++;
            String kind = List.of("global", "some", "some", "some", "job").get(chance.nextInt(5));
            String name = (chance.nextBoolean() ? "first" : "stop") + "-" + kind + names;
            tell("create " + name);
            ask(new Command.CreateService(new Id<>(world.freshName()), spec(name, whim(), restlessly(present)), ""));
        }
    }

    private Optional<Command> update(Id<Service> id, ServiceSpec spec) {
        return swarm.view().services().find(id).map(service -> {
            tell("update %s to %s %s"
                    .formatted(
                            spec.name(),
                            spec.mode(),
                            spec.taskTemplate().containerSpec().map(ContainerSpec::image)));
            return new Command.UpdateService(id, service.meta().version().index(), spec, false, "");
        });
    }

    private Optional<Command> availability(Id<Node> id, Node.Availability availability) {
        return swarm.view().nodes().find(id).map(node -> {
            tell("node %s %s".formatted(node.hostname(), availability));
            return new Command.UpdateNode(
                    id,
                    node.meta().version().index(),
                    new Node.NodeSpec(
                            node.spec().name(),
                            chance.nextBoolean() ? Map.of("disk", "ssd") : Map.of(),
                            node.spec().role(),
                            availability));
        });
    }

    /// Repeats the request until it succeeds, because its data may be outdated when it arrives.
    private void insist(Supplier<Optional<Command>> request) {
        Optional<Command> open = request.get();
        for (int attempt = 0; attempt < ATTEMPTS && open.isPresent(); attempt++) {
            Response response = swarm.await(swarm.managers().getFirst(), open.get());
            open = response instanceof Response.Done ? Optional.empty() : request.get();
        }
        open.ifPresent(command -> {
            throw new InvariantViolation(
                    "without faults requests succeed: %s; the log is %s".formatted(command, swarm.log()));
        });
    }

    private void ask(Command command) {
        List<SimulatedManagerRole> up = swarm.managers().stream()
                .filter(manager -> manager.machine().isUp())
                .toList();
        if (!up.isEmpty()) {
            swarm.submit(up.get(chance.nextInt(up.size())), command, _ -> {});
        }
    }

    /// A random change of a service.
    private record SpecChoices(String image, int replicas, boolean publishes, boolean isPicky, String afterFailure) {
        static final SpecChoices NONE = new SpecChoices("web:9", 2, false, false, "continue");
    }

    private SpecChoices whim() {
        String afterFailure = List.of("continue", "pause", "rollback").get(chance.nextInt(3));
        return new SpecChoices(image(), chance.nextInt(6), chance.nextBoolean(), chance.nextInt(4) == 0, afterFailure);
    }

    /// Sometimes a service is to wait for another one, though that may never run. One that closes a circle is
    /// refused.
    private String restlessly(List<Service> others) {
        return others.isEmpty() || chance.nextInt(3) > 0
                ? ""
                : dependsOn(others.get(chance.nextInt(others.size())).spec().name(), chance.nextBoolean());
    }

    /// In calm times each waits for the one before it.
    private String calmly(Service service) {
        return swarm.view().services().all().stream()
                .map(other -> other.spec().name())
                .filter(name -> number(name) < number(service.spec().name()) && !name.contains("job"))
                .max(Comparator.comparingInt(Chaos::number))
                .map(name -> dependsOn(name, true))
                .orElse("");
    }

    private static int number(String name) {
        return Integer.parseInt(name.replaceAll("[^0-9]", ""));
    }

    private static String dependsOn(String name, boolean required) {
        return new ServiceExtensions(
                        Map.of(name, new Dependency(Condition.SERVICE_HEALTHY, Optional.of(required), false)),
                        ServiceExtensions.Hooks.NONE,
                        Optional.empty(),
                        ServiceHostOptions.NONE)
                .labels().entrySet().stream()
                        .map(label -> Codec.JSON.tree(label.getKey()) + ": " + Codec.JSON.tree(label.getValue()))
                        .collect(Collectors.joining(", "));
    }

    /// The spec of a job that runs every minute.
    private static ServiceSpec job(String name) {
        return Codec.JSON.read(
                """
                {"Name": "%s", "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 2}},
                 "Labels": {"io.panal.schedule": "{\\"cron\\":\\"* * * * *\\",\\"overlap\\":\\"%s\\"}"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "done:1"}}}
                """.formatted(name, name.startsWith("first") ? "replace" : "forbid")
                        .getBytes(StandardCharsets.UTF_8),
                ServiceSpec.class);
    }

    /// @param labels the labels as members of a JSON object
    private static ServiceSpec spec(String name, SpecChoices whim, String labels) {
        if (name.contains("job")) {
            return job(name);
        }
        String order = name.startsWith("first") ? "start-first" : "stop-first";
        String mode = name.contains("global")
                ? "{\"Global\": {}}"
                : "{\"Replicated\": {\"Replicas\": %d}}".formatted(whim.replicas());
        String constraints = whim.isPicky() ? "\"node.labels.disk==ssd\"" : "";
        String ports = whim.publishes() ? "{\"TargetPort\": 80}" : "";
        String json = """
                {"Name": "%s", "Labels": {%s}, "Mode": %s,
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "Placement": {"Constraints": [%s]}},
                 "UpdateConfig": {"Parallelism": 2, "Order": "%s", "FailureAction": "%s", "Monitor": 1000000000},
                 "EndpointSpec": {"Ports": [%s]}}
                """.formatted(name, labels, mode, whim.image(), constraints, order, whim.afterFailure(), ports);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private SimulatedMachine machine() {
        List<SimulatedMachine> machines = swarm.machines();
        return machines.get(chance.nextInt(machines.size()));
    }

    private void befallManagers() {
        List<SimulatedManagerRole> managers = swarm.managers();
        SimulatedManagerRole one = managers.get(chance.nextInt(managers.size()));
        switch (chance.nextInt(9)) {
            case 0 -> {
                tell("kill the daemon of " + one.machine());
                swarm.stopDaemon(one.machine());
                world.after(Duration.ofMillis(chance.nextLong(300, 4_000)), () -> {
                    if (!one.machine().isUp()) {
                        swarm.restart(one.machine());
                    }
                });
            }
            case 1 -> {
                tell("kill all managers' daemons");
                managers.forEach(manager -> swarm.stopDaemon(manager.machine()));
                managers.forEach(manager -> world.after(
                        Duration.ofMillis(chance.nextLong(500, 2_000)), () -> swarm.restart(manager.machine())));
            }
            case 2 -> {
                tell("damage the log of " + one.machine());
                swarm.damageLog(one.machine());
            }
            case 3 -> {
                Optional<String> key = chance.nextInt(4) > 0 ? Optional.of(world.freshName()) : Optional.empty();
                tell(key.isPresent() ? "another unlock key" : "autolock off");
                swarm.view()
                        .cluster()
                        .map(cluster -> LockSettings.locked(cluster, key))
                        .ifPresent(this::ask);
            }
            case 4 -> disturb(one.machine());
            default -> {
                if (one.machine().isUp()) {
                    swarm.read(one, Duration.ofSeconds(10), _ -> {});
                }
            }
        }
    }

    private void befall() {
        SimulatedMachine machine = machine();
        switch (chance.nextInt(12)) {
            case 0, 1 -> {
                tell("crash " + machine);
                swarm.crash(machine);
            }
            case 2, 3, 4 -> {
                tell("restart " + machine);
                swarm.restart(machine);
            }
            case 5 -> {
                tell("cut off " + machine);
                swarm.partition(List.of(List.of(machine, machine())));
            }
            case 6 -> {
                tell("heal");
                swarm.heal();
            }
            case 7 -> {
                tell("bad network");
                swarm.network().disturb(chance.nextLong(5, 800), chance.nextInt(30));
            }
            case 8 -> {
                tell("slow disk on " + machine);
                machine.slowDown(1 + chance.nextInt(40));
            }
            case 9 -> {
                SimulatedMachine whose =
                        chance.nextBoolean() ? machine : swarm.machine("leader").orElse(machine);
                long most = chance.nextBoolean() ? LARGE_SKEW_MILLIS : SMALL_SKEW_MILLIS;
                Duration off = Duration.ofMillis(chance.nextLong(-most, most));
                tell("clock of %s off by %s".formatted(whose, off));
                whose.misadjust(off);
            }
            case 10 -> {
                tell("another leader");
                swarm.log().transfer();
            }
            default -> imagesAndProcesses();
        }
    }

    private void imagesAndProcesses() {
        swarm.images()
                .say("bad", new ImageBehaviour.Script.Exits(chance.nextInt(3), Duration.ofMillis(chance.nextInt(4_000))));
        swarm.images().say("gone", new ImageBehaviour.Script.PullFails("No such image"));
        Duration well = Duration.ofMillis(chance.nextInt(6_000));
        Optional<Duration> ill =
                chance.nextBoolean() ? Optional.of(Duration.ofMillis(chance.nextInt(20_000))) : Optional.empty();
        swarm.images().say("api", new ImageBehaviour.Script.HealthCheck(Optional.of(well), ill));
        List<Task> running = swarm.view().tasks().all().stream()
                .filter(task -> swarm.running().contains(task.id()))
                .toList();
        if (!running.isEmpty()) {
            Task task = running.get(chance.nextInt(running.size()));
            tell("kill a task of service " + task.serviceId());
            swarm.kill(task);
        }
    }
}
