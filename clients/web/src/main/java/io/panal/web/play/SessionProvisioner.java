package io.panal.web.play;

import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ServiceSpecView;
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
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// Creates a playground session's machines, swarm and workloads from a template. Each machine joins the swarm as
/// soon as the machine is ready.
final class SessionProvisioner {
    /// Creates the playground session's machines.
    private final Machines machines;
    /// The private subnet for the playground session's machines.
    private final MachineSubnet subnet;
    /// The resource limits to apply to each new machine.
    private final SessionLimits limits;
    /// Receives the provisioning steps, and signals cancellation.
    private final ProgressListener listener;
    /// Sends Engine API requests to the daemons in the new machines.
    private final MachineEngines engines;
    /// Initializes the swarm, and joins the machines.
    private final SwarmEnrollment enrolment;
    /// The latch on which machines wait before joining the swarm. Opens when the swarm exists or can no longer be
    /// created.
    private final CountDownLatch swarmInitDone = new CountDownLatch(1);
    /// The manager address and join tokens; empty until the swarm exists.
    private final AtomicReference<Optional<SwarmEnrollment.JoinInfo>> invitation =
            new AtomicReference<>(Optional.empty());
    /// The error messages of machines that failed to initialize or join the swarm.
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /// Receives the progress of provisioning, and signals cancellation.
    interface ProgressListener {
        /// Reports that a provisioning step has begun.
        void onStep(SessionStep step);

        /// Reports that the machines' network exists. May be called more than once.
        void onNetworkReady();

        /// Returns whether provisioning should continue; false once the session is being closed.
        boolean shouldContinue();
    }

    SessionProvisioner(Machines machines, MachineSubnet subnet, SessionLimits limits, ProgressListener listener) {
        this.machines = machines;
        this.subnet = subnet;
        this.limits = limits;
        this.listener = listener;
        this.engines = new MachineEngines(machines);
        this.enrolment = new SwarmEnrollment(engines);
    }

    /// Waits in the host's start queue, creates machines, and joins each machine with a role to the swarm.
    ///
    /// @param manager a manager of an existing swarm; if empty, the first new manager initializes a swarm
    void addMachines(List<SessionTemplate.Member> members, Optional<MachineName> manager) throws IOException {
        StartQueue.HOST.run(
                () -> createAndJoin(members, manager),
                position -> listener.onStep(Kind.QUEUE.of("", Integer.toString(position))),
                listener::shouldContinue);
    }

    /// Creates machines, and joins each machine with a role to the swarm of `manager`, or to a new swarm if
    /// `manager` is empty.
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
        Optional<String> firstManager = manager.isPresent()
                ? Optional.empty()
                : members.stream()
                        .filter(candidate -> candidate.role().equals("manager"))
                        .map(SessionTemplate.Member::name)
                        .findFirst();
        try (var joins = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                machines.create(plans, (name, step) -> {
                    onMachineStep(name, step);
                    if (step.equals(Machines.UP)) {
                        listener.onNetworkReady();
                        Runnable enrol = () -> initOrJoinSwarm(name, roles.getOrDefault(name.text(), ""), firstManager);
                        if (firstManager.equals(Optional.of(name.text()))) {
                            enrol.run();
                        } else {
                            joins.execute(enrol);
                        }
                    }
                });
            } finally {
                // Release the machines that wait to join, even if the first manager has failed.
                swarmInitDone.countDown();
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("\n", failures));
        }
    }

    /// Reports a machine's creation step, and interrupts the wait for the machine if the session is being closed.
    /// Runs on the thread that creates the machine.
    private void onMachineStep(MachineName name, String step) {
        boolean isWaiting = step.startsWith(Machines.WAITING);
        listener.onStep((isWaiting ? Kind.ANSWER : Kind.CREATE).of(name.text(), ""));
        if (isWaiting && !listener.shouldContinue()) {
            // The wait holds the machine's lock, which the closing of the session needs.
            Thread.currentThread().interrupt();
        }
    }

    /// Returns a new machine's configuration, with the session's subnet, resource limits and registry mirror.
    private MachinePlan plan(MachineName name) {
        var mirror = "http://%s:%d".formatted(subnet.gateway(), RegistryMirror.PORT);
        var options = new EngineOptions(List.of(), List.of(), List.of(), List.of(), List.of(mirror), "");
        return new MachinePlan(name, subnet, limits.machine(), options, List.of());
    }

    /// Stores the swarm's address and tokens, and wakes the threads that wait to join machines.
    private void publishJoinInfo(SwarmEnrollment.JoinInfo joinInfo) {
        invitation.set(Optional.of(joinInfo));
        swarmInitDone.countDown();
    }

    /// Initializes the swarm on the first manager, or joins another machine with a role. A failure is collected,
    /// and not thrown.
    private void initOrJoinSwarm(MachineName name, String role, Optional<String> firstManager) {
        try {
            if (firstManager.equals(Optional.of(name.text()))) {
                listener.onStep(Kind.INIT.of(name.text(), ""));
                publishJoinInfo(enrolment.initSwarm(machines.require(name)));
            } else if (!role.isEmpty()) {
                swarmInitDone.await();
                listener.onStep(Kind.JOIN.of(name.text(), role));
                enrolment.join(
                        machines.require(name),
                        role,
                        invitation
                                .get()
                                .orElseThrow(() -> new IOException(RequestText.SESSION_WITHOUT_SWARM.format())));
            }
        } catch (IOException failed) {
            failures.add("%s: %s".formatted(name, failed.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            failures.add("%s: interrupted".formatted(name));
        }
    }

    /// Creates a template's machines, swarm and workloads in an empty session, and waits until the template's
    /// checks pass.
    void provision(SessionTemplate template) throws IOException {
        addMachines(template.machines(), Optional.empty());
        Optional<MachineName> manager = firstManagerOf(template);
        if (manager.isPresent()) {
            long nodes = template.machines().stream()
                    .filter(machine -> !machine.role().isEmpty())
                    .count();
            listener.onStep(Kind.SWARM.of("", ""));
            enrolment.awaitReady(manager.orElseThrow(), (int) nodes);
            populateSwarm(template, manager.orElseThrow());
        }
        for (SessionTemplate.Member member : template.machines()) {
            for (String line : member.run()) {
                listener.onStep(Kind.RUN.of(member.name(), line));
                runOrThrow(MachineName.of(member.name()), List.of("/bin/sh", "-c", line), "");
            }
        }
        var first = MachineName.of(template.machines().getFirst().name());
        for (String check : template.checks()) {
            listener.onStep(Kind.CHECK.of("", check));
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

    /// Sets the template's node labels, pulls the images, and creates the networks, services and stacks.
    private void populateSwarm(SessionTemplate template, MachineName manager) throws IOException {
        for (SessionTemplate.Member member : template.machines()) {
            var name = MachineName.of(member.name());
            if (!member.labels().isEmpty()) {
                enrolment.setNodeLabels(manager, name, member.labels());
            }
            for (String image : member.images()) {
                listener.onStep(Kind.PULL.of(name.text(), image));
                runOrThrow(name, List.of("docker", "pull", "-q", image), "");
            }
        }
        for (Map<String, Object> network : template.networks()) {
            JsonObject _ = engines.call(
                    manager, MachineEngines.LONG_TIMEOUT, engine -> engine.post(Operation.NETWORK_CREATE, network));
        }
        Map<String, String> secretIds = createFiles(manager, Operation.SECRET_CREATE, template.secrets());
        Map<String, String> configIds = createFiles(manager, Operation.CONFIG_CREATE, template.configs());
        for (Map<String, Object> service : template.services()) {
            ServiceSpecView spec = new ServiceSpecView(JsonObject.of(service).copy());
            for (ContainerSpecView.Reference secret : spec.containerSpec().secrets()) {
                secret.put("SecretID", secretIds.getOrDefault(secret.secretName(), ""));
            }
            for (ContainerSpecView.Reference config : spec.containerSpec().configs()) {
                config.put("ConfigID", configIds.getOrDefault(config.configName(), ""));
            }
            JsonObject _ = engines.call(
                    manager, MachineEngines.LONG_TIMEOUT, engine -> engine.post(Operation.SERVICE_CREATE, spec.map()));
        }
        for (var stack : template.stacks().entrySet()) {
            listener.onStep(Kind.DEPLOY.of("", stack.getKey()));
            runOrThrow(manager, List.of("docker", "stack", "deploy", "-c", "-", stack.getKey()), stack.getValue());
        }
    }

    /// Runs a command in a machine with `input` as stdin, and throws on a non-zero exit status.
    private void runOrThrow(MachineName name, List<String> command, String input) throws IOException {
        CommandResult result = new MachineShell(machines::execPrefix)
                .run(name, command, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        if (result.status() != 0) {
            throw new IOException("%s: \"%s\" ended with status %d:\n%s"
                    .formatted(
                            name,
                            String.join(" ", command),
                            result.status(),
                            result.errors().strip()));
        }
    }

    /// Repeats a shell command in a machine until the command succeeds, for at most a minute.
    private void awaitCheck(MachineName name, String check) throws IOException {
        long deadline = System.nanoTime() + MachineEngines.LONG_TIMEOUT.toNanos();
        CommandResult result = new MachineShell(machines::execPrefix).run(name, check);
        while (result.status() != 0) {
            if (System.nanoTime() > deadline) {
                throw new IOException("\"%s\" still fails after %d s:\n%s"
                        .formatted(
                                check,
                                MachineEngines.LONG_TIMEOUT.toSeconds(),
                                result.errors().strip()));
            }
            result = new MachineShell(machines::execPrefix).run(name, check);
        }
    }

    /// Creates secrets or configs, with a random value where the spec has none, and returns their IDs by name.
    private Map<String, String> createFiles(MachineName manager, Operation creation, List<Map<String, Object>> specs)
            throws IOException {
        Map<String, String> ids = new HashMap<>();
        for (Map<String, Object> spec : specs) {
            Map<String, Object> body = new HashMap<>(spec);
            body.putIfAbsent(
                    "Data",
                    Base64.getEncoder()
                            .encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8)));
            ids.put(
                    String.valueOf(spec.get("Name")),
                    engines.call(manager, MachineEngines.LONG_TIMEOUT, engine -> engine.post(creation, body))
                            .id());
        }
        return ids;
    }
}
