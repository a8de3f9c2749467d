package io.panal.web.play;

import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.machines.Machines;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSubnet;
import io.panal.web.play.SessionStep.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// Creates machines, and what runs in them, from a template. Each machine joins the swarm as soon as it is ready.
final class SessionProvisioner {
    private final Machines machines;
    private final MachineSubnet subnet;
    private final SessionLimits allowance;
    private final ProgressListener witness;
    private final MachineEngines engines;
    private final SwarmEnrollment enrolment;
    private final CountDownLatch begun = new CountDownLatch(1);
    private final AtomicReference<Optional<SwarmEnrollment.JoinInfo>> invitation = new AtomicReference<>(Optional.empty());
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /// Gets the progress.
    interface ProgressListener {
        void onStep(SessionStep step);

        /// The machines' network exists now. May be called more than once.
        void onNetworkReady();

        /// False once the session is being closed.
        boolean shouldContinue();
    }

    SessionProvisioner(Machines machines, MachineSubnet subnet, SessionLimits allowance, ProgressListener witness) {
        this.machines = machines;
        this.subnet = subnet;
        this.allowance = allowance;
        this.witness = witness;
        this.engines = new MachineEngines(machines);
        this.enrolment = new SwarmEnrollment(engines);
    }

    /// Creates machines, and joins those with a role to the swarm.
    ///
    /// @param manager a manager of an existing swarm; without one, the first new manager creates a swarm
    void addMachines(List<SessionTemplate.Member> members, Optional<MachineName> manager) throws IOException {
        StartQueue.HOST.run(
                () -> createAndJoin(members, manager),
                position -> witness.onStep(Kind.QUEUE.of("", Integer.toString(position))),
                witness::shouldContinue);
    }

    private void createAndJoin(List<SessionTemplate.Member> members, Optional<MachineName> manager) throws IOException {
        Map<String, String> roles =
                members.stream().collect(Collectors.toMap(SessionTemplate.Member::name, SessionTemplate.Member::role));
        var plans = new ArrayList<MachinePlan>();
        for (SessionTemplate.Member member : members) {
            plans.add(plan(MachineName.of(member.name())));
        }
        if (manager.isPresent()) {
            publishJoinInfo(enrolment.fetchJoinInfo(machines.require(manager.orElseThrow())));
        }
        Optional<String> first = manager.isPresent()
                ? Optional.empty()
                : members.stream()
                        .filter(each -> each.role().equals("manager"))
                        .map(SessionTemplate.Member::name)
                        .findFirst();
        try (var joins = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                machines.create(plans, (name, step) -> {
                    onMachineStep(name, step);
                    if (step.equals(Machines.UP)) {
                        witness.onNetworkReady();
                        Runnable enrol = () -> initOrJoinSwarm(name, roles.getOrDefault(name.text(), ""), first);
                        if (first.equals(Optional.of(name.text()))) {
                            enrol.run();
                        } else {
                            joins.execute(enrol);
                        }
                    }
                });
            } finally {
                // The others wait for the swarm as long as its first manager may still come, and no longer.
                begun.countDown();
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("\n", failures));
        }
    }

    /// Runs on the thread that creates the machine.
    private void onMachineStep(MachineName name, String step) {
        boolean isWaiting = step.startsWith(Machines.WAITING);
        witness.onStep((isWaiting ? Kind.ANSWER : Kind.CREATE).of(name.text(), ""));
        if (isWaiting && !witness.shouldContinue()) {
            // The wait holds the machine's lock, which the closing of the session needs.
            Thread.currentThread().interrupt();
        }
    }

    private MachinePlan plan(MachineName name) {
        var mirror = "http://%s:%d".formatted(subnet.gateway(), RegistryMirror.PORT);
        var options = new EngineOptions(List.of(), List.of(), List.of(), List.of(), List.of(mirror), "");
        return new MachinePlan(name, subnet, allowance.machine(), options, List.of());
    }

    private void publishJoinInfo(SwarmEnrollment.JoinInfo given) {
        invitation.set(Optional.of(given));
        begun.countDown();
    }

    private void initOrJoinSwarm(MachineName name, String role, Optional<String> first) {
        try {
            if (first.equals(Optional.of(name.text()))) {
                witness.onStep(Kind.INIT.of(name.text(), ""));
                publishJoinInfo(enrolment.initSwarm(machines.require(name)));
            } else if (!role.isEmpty()) {
                begun.await();
                witness.onStep(Kind.JOIN.of(name.text(), role));
                enrolment.join(
                        machines.require(name),
                        role,
                        invitation.get().orElseThrow(() -> new IOException("there is no swarm to join")));
            }
        } catch (IOException failed) {
            failures.add("%s: %s".formatted(name, failed.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            failures.add("%s: interrupted".formatted(name));
        }
    }

    /// Creates everything in a template, in a session without machines.
    void provision(SessionTemplate template) throws IOException {
        addMachines(template.machines(), Optional.empty());
        Optional<MachineName> manager = firstManagerOf(template);
        if (manager.isPresent()) {
            long nodes = template.machines().stream()
                    .filter(each -> !each.role().isEmpty())
                    .count();
            witness.onStep(Kind.SWARM.of("", ""));
            enrolment.awaitReady(manager.orElseThrow(), (int) nodes);
            populateSwarm(template, manager.orElseThrow());
        }
        for (SessionTemplate.Member member : template.machines()) {
            for (String line : member.run()) {
                witness.onStep(Kind.RUN.of(member.name(), line));
                runOrThrow(MachineName.of(member.name()), List.of("/bin/sh", "-c", line), "");
            }
        }
        var first = MachineName.of(template.machines().getFirst().name());
        for (String check : template.checks()) {
            witness.onStep(Kind.CHECK.of("", check));
            awaitCheck(manager.orElse(first), check);
        }
    }

    private static Optional<MachineName> firstManagerOf(SessionTemplate template) throws IOException {
        for (SessionTemplate.Member member : template.machines()) {
            if (member.role().equals("manager")) {
                return Optional.of(MachineName.of(member.name()));
            }
        }
        return Optional.empty();
    }

    private void populateSwarm(SessionTemplate template, MachineName manager) throws IOException {
        for (SessionTemplate.Member member : template.machines()) {
            var name = MachineName.of(member.name());
            if (!member.labels().isEmpty()) {
                enrolment.setNodeLabels(manager, name, member.labels());
            }
            for (String image : member.images()) {
                witness.onStep(Kind.PULL.of(name.text(), image));
                runOrThrow(name, List.of("docker", "pull", "-q", image), "");
            }
        }
        for (Map<String, Object> network : template.networks()) {
            JsonObject _ = engines.call(
                    manager, MachineEngines.LONG_TIMEOUT, engine -> engine.post(Operation.NETWORK_CREATE, network));
        }
        for (Map<String, Object> service : template.services()) {
            JsonObject _ = engines.call(
                    manager, MachineEngines.LONG_TIMEOUT, engine -> engine.post(Operation.SERVICE_CREATE, service));
        }
        for (var stack : template.stacks().entrySet()) {
            witness.onStep(Kind.DEPLOY.of("", stack.getKey()));
            runOrThrow(manager, List.of("docker", "stack", "deploy", "-c", "-", stack.getKey()), stack.getValue());
        }
    }

    private void runOrThrow(MachineName name, List<String> command, String input) throws IOException {
        CommandResult ran = new MachineShell(machines::execPrefix)
                .run(name, command, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        if (ran.status() != 0) {
            throw new IOException("%s: \"%s\" ended with status %d:\n%s"
                    .formatted(
                            name,
                            String.join(" ", command),
                            ran.status(),
                            ran.errors().strip()));
        }
    }

    private void awaitCheck(MachineName name, String check) throws IOException {
        long deadline = System.nanoTime() + MachineEngines.LONG_TIMEOUT.toNanos();
        CommandResult ran = new MachineShell(machines::execPrefix).run(name, check);
        while (ran.status() != 0) {
            if (System.nanoTime() > deadline) {
                throw new IOException("\"%s\" still fails after %d s:\n%s"
                        .formatted(
                                check,
                                MachineEngines.LONG_TIMEOUT.toSeconds(),
                                ran.errors().strip()));
            }
            ran = new MachineShell(machines::execPrefix).run(name, check);
        }
    }
}
