package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/// Migrates stacks (`stack move`): stops the services in Docker, hands the volumes over, and starts the services
/// in Panal. All slow work precedes the stop.
public final class MoveToPanal {
    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The stacks and options of `stack move`.
    private final MoveRequest request;
    /// The random ID by which Panal groups this migration's service creations as one deployment.
    private final String deployment = UUID.randomUUID().toString();

    /// The services that a migration affects.
    ///
    /// @param services all services that will stop, or have stopped, in Docker
    /// @param starting the services that Panal still lacks
    private record Plan(MigrationSnapshot survey, List<DockerService> services, List<ServicePlan> starting) {}

    /// Prepares the move of the requested stacks to Panal, without changing anything.
    public MoveToPanal(MigrationSwarms swarms, MoveRequest request) {
        this.swarms = swarms;
        this.request = request;
    }

    /// Moves the stacks to Panal, and waits until the tasks run. If Panal rejects a volume or a service of a
    /// freshly begun move, the move is reverted.
    ///
    /// @throws CommandFailure if a check fails, or the move is incomplete or reverted
    public void run() throws CommandFailure, IOException {
        Plan plan = prepare();
        List<String> failures;
        try (var _ = new InterruptHook(() -> swarms.printLine(incompleteMessage()))) {
            Map<String, Long> awaited = stopInDocker(plan);
            failures = startWhenStopped(plan);
            if (failures.isEmpty()) {
                awaitTasksAndReport(plan, awaited);
                return;
            }
        } catch (IOException failed) {
            throw CommandFailure.because(failed.getMessage() + "\n" + incompleteMessage());
        }
        String reason = Findings.formatSection("The move has failed:", failures);
        // Revert automatically only if no earlier command had begun the move.
        if (plan.services().stream().anyMatch(DockerService::isStopped)
                || MoveToDocker.servicesInPanal(plan.survey(), request)
                        .findAny()
                        .isPresent()) {
            throw CommandFailure.because(reason + "\n" + incompleteMessage());
        }
        swarms.printLine(reason + "\nGoing back to Docker");
        new MoveToDocker(swarms, request).undo();
        throw CommandFailure.because(reason + "\nThe stacks run in Docker again.");
    }

    /// Stops the stacks in Docker and prints the commands that hand over the volumes, for a manual migration
    /// (`--stop-only`).
    public void stopOnly() throws CommandFailure, IOException {
        MigrationSnapshot survey = MigrationSnapshot.read(swarms);
        var plan = new Plan(survey, nonJobServices(survey), List.of());
        var findings = new Findings();
        Set<String> volumes = new TreeSet<>();
        for (DockerService service : plan.services()) {
            new ServiceChecks(survey, findings).requireUpdateComplete(service);
            TaskLocations locations = TaskLocations.of(service, survey.docker(), survey.volumes(), findings);
            locations.nodes().forEach(node -> survey.requireNode(node, findings));
            for (TaskLocations.NodeVolume held : locations.volumes()) {
                new ServiceChecks(survey, findings).requireTaskHistory(held);
                volumes.add("panal volume carry --node %s %s%s"
                        .formatted(
                                held.node(), held.isAnonymous() ? "--as " + held.name() + " " : "", held.dockerName()));
            }
        }
        findings.requireNoObstacle();
        findLosses(survey).obstacles().forEach(loss -> swarms.printLine("Note: " + loss));
        stopInDocker(plan);
        startWhenStopped(plan);
        swarms.printLine("Stopped in Docker. `panal stack move --back %s` starts it there again."
                .formatted(request.stackNames()));
        if (!volumes.isEmpty()) {
            swarms.printLine(Findings.formatSection("To carry the volumes:", volumes));
        }
    }

    /// Finds the connections to workloads remaining in Docker that moving the requested stacks would break.
    private Findings findLosses(MigrationSnapshot survey) throws IOException {
        return new StackWorkloadSplitter(swarms, survey)
                .splitDockerWorkloads(request.stacks(), request.omitted())
                .findLosses();
    }

    /// Returns the advice on how to resume or revert an unfinished migration.
    private String incompleteMessage() {
        return "The move is not complete. Run this command again, or go back with `panal stack move --back %s`."
                .formatted(request.stackNames());
    }

    /// Returns the Docker services of the requested stacks, except jobs, which are not migrated.
    private List<DockerService> nonJobServices(MigrationSnapshot survey) throws CommandFailure {
        return survey.servicesOf(request.stacks()).stream()
                .filter(service -> !service.isJob())
                .toList();
    }

    /// Validates the move and pre-pulls the images while Docker's services still run, then returns a fresh plan.
    private Plan prepare() throws CommandFailure, IOException {
        var findings = new Findings();
        Plan first = plan(findings);
        if (first.starting().isEmpty()) {
            findings.requireNoObstacle();
            return first;
        }
        Set<String> needs =
                first.starting().stream().flatMap(ServicePlan::dependencies).collect(Collectors.toSet());
        ObjectCopier copies = ObjectCopier.plan(swarms, first.survey(), needs::contains, findings);
        copies.steps()
                .forEach(step -> findings.addObstacle(step.subject(), "it is not copied yet: run `panal import`"));
        findings.requireNoObstacle();
        copies.run();
        for (ServicePlan plan : first.starting()) {
            try {
                swarms.panal().post(Operation.SERVICE_CHECK, plan.spec().map());
            } catch (RefusedException refused) {
                findings.addObstacle(plan.service().subject(), refused.reason());
            }
        }
        findings.requireNoObstacle();
        swarms.printLine("Fetching the images on their nodes");
        ImageProbes.run(swarms, first.survey().panal(), first.starting(), request.timeout());
        // Tasks may have changed their nodes meanwhile.
        Plan last = plan(findings);
        findings.requireNoObstacle();
        findings.notes().forEach(note -> swarms.printLine("Note: " + note));
        return last;
    }

    /// Reads both swarms and plans the services to stop in Docker and start in Panal. Adds blocking errors and
    /// notes to `findings`.
    private Plan plan(Findings findings) throws CommandFailure, IOException {
        MigrationSnapshot survey = MigrationSnapshot.read(swarms);
        List<DockerService> services = new ArrayList<>(survey.servicesOf(request.stacks()));
        Set<String> names = services.stream().map(DockerService::name).collect(Collectors.toSet());
        request.omitted().stream()
                .filter(name -> !names.contains(name))
                .forEach(name -> findings.addObstacle(
                        "--without " + name,
                        "these stacks have no such service; they have " + String.join(", ", new TreeSet<>(names))));
        services.removeIf(service -> request.omitted().contains(service.name()));
        if (!request.isForced()) {
            survey.requireWholeGroups(request.stacks(), service -> !service.isStopped(), findings);
        }
        findings.addLosses(findLosses(survey), request.isForced());
        List<ServicePlan> plans = ServicePlan.of(services, survey, findings);
        var checks = new ServiceChecks(survey, findings);
        checks.checkProxies(plans, request);
        checks.checkPinnedVolumeConflicts(
                plans, SwarmVolumes.list(swarms.panal()).orElse(List.of()));
        for (ServicePlan plan : plans) {
            checks.check(plan, names);
            var images = new ImageCopies(swarms);
            images.requireSame(plan.service().image(), findings);
            plan.containerSpec().put("Image", images.nameInPanal(plan.service().image()));
        }
        return new Plan(survey, nonJobServices(survey), plans);
    }

    /// Requests the stop of all planned services in Docker, in parallel.
    ///
    /// @return the number of tasks that must run in Panal afterwards, by service
    private Map<String, Long> stopInDocker(Plan plan) throws IOException {
        Map<String, Long> awaited = new TreeMap<>();
        List<ParallelRequests.EngineCall<DockerService>> stops = new ArrayList<>();
        for (DockerService service : plan.services()) {
            TaskLocations locations = plan.survey().locationsOf(service);
            if (!service.isStopped()) {
                swarms.printLine("Stopping %s in Docker".formatted(service.subject()));
                stops.add(docker -> service.update(docker, service.stoppedSpec(locations)));
            }
            if (locations.wasRunning() && !request.omitted().contains(service.name())) {
                awaited.put(service.name(), locations.running());
            }
        }
        try (var requests = new ParallelRequests(swarms.docker(), ParallelRequests.CONNECTIONS)) {
            requests.runAll(stops);
        }
        return awaited;
    }

    /// Starts each stack in Panal as soon as the stack has stopped in Docker, so that a slow stack delays no
    /// other. Stacks that share volumes start together.
    ///
    /// All stacks wait for the services in `--without` to stop, because Panal's proxy may need the ports.
    ///
    /// @return the messages about volumes and services that Panal has rejected
    private List<String> startWhenStopped(Plan plan) throws CommandFailure, IOException {
        List<StackGroup> waiting = new ArrayList<>(StackGroup.of(plan.services(), MigrationSnapshot::volumesOf));
        Duration began = swarms.session().monotonicTime();
        List<String> failures = List.of();
        while (!waiting.isEmpty() && failures.isEmpty()) {
            swarms.pause();
            List<DockerService> live = stillRunningInDocker(plan);
            if (!live.isEmpty() && swarms.hasPassed(began, request.timeout())) {
                throw new IOException(
                        "Docker has not stopped " + live.getFirst().subject());
            }
            List<StackGroup> ended = waiting.stream()
                    .filter(group -> live.stream()
                            .noneMatch(service -> group.stacks().contains(service.stack())
                                    || request.omitted().contains(service.name())))
                    .toList();
            waiting.removeAll(ended);
            failures = carryVolumesAndCreateServices(
                    plan.survey(),
                    plan.starting().stream()
                            .filter(next -> ended.stream()
                                    .anyMatch(group -> group.stacks()
                                            .contains(next.service().stack())))
                            .toList());
        }
        return failures;
    }

    private List<DockerService> stillRunningInDocker(Plan plan) throws IOException {
        Set<String> ids = TaskWaits.liveServices(
                swarms.docker(), plan.services(), plan.survey().docker());
        return plan.services().stream()
                .filter(service -> ids.contains(service.id()))
                .toList();
    }

    /// Hands the services' volumes over from Docker to Panal, then creates the services in Panal. Returns the
    /// error messages; empty on success.
    private List<String> carryVolumesAndCreateServices(MigrationSnapshot survey, List<ServicePlan> plans)
            throws CommandFailure, IOException {
        List<String> failures = swarms.carry(plans.stream()
                .flatMap(plan -> plan.locations().volumes().stream())
                .map(held -> held.toPanal(survey.volumes()))
                .toList());
        if (!failures.isEmpty()) {
            return failures;
        }
        List<ParallelRequests.EngineCall<Optional<String>>> creations = new ArrayList<>();
        for (ServicePlan plan : plans) {
            swarms.printLine("Starting %s in Panal".formatted(plan.service().subject()));
            creations.add(panal -> create(panal, plan, survey));
        }
        return swarms.session().requests().runAll(creations).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /// Creates a service in Panal, and returns the error message if the service is definitely rejected.
    private Optional<String> create(EngineClient panal, ServicePlan plan, MigrationSnapshot survey) throws IOException {
        // A deployment is refused for an external volume that no task has created yet.
        RequestPath path = RequestPath.of(Operation.SERVICE_CREATE)
                .with("deployment", plan.locations().wasRunning() ? deployment : "")
                .with("companions", String.join(",", plan.servicesSharingVolumes(survey)) + ",");
        try {
            panal.post(
                    path,
                    plan.spec().map(),
                    swarms.registryAuthHeader(plan.service().image()));
            return Optional.empty();
        } catch (RefusedException refused) {
            // After a change of the leader or a move from another manager, the service may well be there.
            if (refused.kind() == RefusedException.Kind.UNAVAILABLE
                    || Inventory.read(panal)
                            .services()
                            .containsKey(plan.service().name())) {
                throw refused;
            }
            return Optional.of(plan.service().subject() + ": " + refused.reason());
        }
    }

    /// Waits until the migrated services run in Panal, and prints the result.
    ///
    /// @param awaited the required number of running tasks, by service name
    private void awaitTasksAndReport(Plan plan, Map<String, Long> awaited) throws CommandFailure, IOException {
        List<String> reasons = TaskWaits.awaitRunning(swarms, swarms.panal(), awaited, request.timeout());
        if (!reasons.isEmpty()) {
            throw CommandFailure.because(
                    Findings.formatSection("Not all tasks run in Panal:", reasons) + "\n" + incompleteMessage());
        }
        if (plan.services().isEmpty()) {
            throw CommandFailure.because("nothing was moved: jobs stay in Docker, because they would run again");
        }
        SwarmRoutes.printAddresses(swarms.session(), awaited::containsKey);
        swarms.printLine("Moved to Panal: %1$s. The way back is `panal stack move --back %1$s`."
                .formatted(request.stackNames()));
    }
}
