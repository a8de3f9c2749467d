package io.panal.client.migration;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Pre-pulls images on Panal's nodes before Docker's services stop, and verifies that each service has an eligible
/// node.
///
/// Each combination of image and placement gets a global job with a nonexistent command, so no code of the image
/// runs.
final class ImageProbes {
    /// The longest wait for an image pre-pull job to get a task. After this time, the job is assumed to have no
    /// eligible node.
    private static final Duration SCHEDULING_DELAY = Duration.ofSeconds(3);

    /// The number of attempts to pre-pull the images. A pull from a busy node may fail at first, and a real task
    /// would be retried too.
    private static final int ATTEMPTS = 3;

    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The snapshot of Panal's swarm, for looking up nodes.
    private final Inventory panal;
    /// Collects the errors of this pre-pull attempt, which block the migration.
    private final Findings findings = new Findings();
    /// Records whether a node failed to get an image, which causes another attempt.
    private boolean lacksImage;

    private ImageProbes(MigrationSwarms swarms, Inventory panal) {
        this.swarms = swarms;
        this.panal = panal;
    }

    /// Pulls the images of the planned services on all eligible nodes, retrying if an image is missing.
    ///
    /// @throws CommandFailure if a service has no eligible node, or a node cannot get the image
    static void run(MigrationSwarms swarms, Inventory panal, List<ServicePlan> plans, Duration timeout)
            throws CommandFailure, IOException {
        for (int attempt = 1; ; attempt++) {
            var probes = new ImageProbes(swarms, panal);
            probes.attempt(plans, timeout);
            if (!probes.lacksImage || attempt == ATTEMPTS) {
                probes.findings.requireNoObstacle();
                return;
            }
        }
    }

    /// Pre-pulls the services' images once: creates temporary global jobs, waits for the results, and removes the
    /// jobs.
    private void attempt(List<ServicePlan> plans, Duration timeout) throws CommandFailure, IOException {
        Inventory.removeTemporary(swarms.panal());
        Map<String, ServicePlan> probes = new TreeMap<>();
        Set<ServiceView> created = new HashSet<>();
        try {
            for (ServicePlan plan : plans) {
                ServiceView job = new ServiceView(probeJobSpec(plan));
                if (plan.locations().wasRunning() && created.add(job.copy())) {
                    job.put("Name", "panal-fetch-" + plan.service().id());
                    String login = swarms.registryAuthHeader(plan.service().image());
                    RequestPath path = RequestPath.of(Operation.SERVICE_CREATE);
                    probes.put(swarms.panal().post(path, job.map(), login).id(), plan);
                }
            }
            await(probes, timeout);
        } finally {
            Inventory.removeTemporary(swarms.panal());
        }
    }

    /// Returns a global job that pulls a service's image on each eligible node, with a nonexistent command so that
    /// nothing runs.
    private JsonObject probeJobSpec(ServicePlan plan) {
        JsonObject job = JsonObject.empty()
                .put("Labels", Map.of(Inventory.TEMPORARY_LABEL, "true"))
                .put("Mode", Map.of("GlobalJob", Map.of()));
        job.make("TaskTemplate")
                .put("RestartPolicy", Map.of("Condition", "none"))
                .make("ContainerSpec")
                .put("Image", plan.containerSpec().image())
                .put("Command", List.of("/dev/null/only-fetch-the-image"));
        job.make("TaskTemplate.Placement").put("Platforms", plan.spec().at("TaskTemplate.Placement.Platforms"));
        Placements.replace(new ServiceSpecView(job), Placements.constraints(plan.spec()).stream());
        Placements.confine(new ServiceSpecView(job), plan.locations().volumeNodes(), panal);
        return job;
    }

    /// Polls the image pre-pull jobs until all have finished, and records an error for each timeout.
    ///
    /// @param probes the services' plans by job ID; finished jobs are removed
    private void await(Map<String, ServicePlan> probes, Duration timeout) throws CommandFailure, IOException {
        Duration began = swarms.session().monotonicTime();
        while (!probes.isEmpty() && !swarms.hasPassed(began, timeout)) {
            swarms.pause();
            Map<String, List<TaskView>> tasks = TaskWaits.tasksOf(swarms.panal(), probes.keySet()).stream()
                    .filter(task -> !task.hasState(TaskState.NEW, TaskState.PENDING))
                    .collect(Collectors.groupingBy(task -> task.serviceId()));
            probes.entrySet()
                    .removeIf(probe ->
                            evaluateProbe(probe.getValue(), tasks.getOrDefault(probe.getKey(), List.of()), began));
        }
        probes.values()
                .forEach(plan -> findings.addObstacle(
                        plan.service().subject(), "its nodes have not fetched its image in time: raise --timeout"));
    }

    /// Returns whether an image pre-pull job has finished. Blocks the migration if the job has no node or cannot
    /// get the image.
    private boolean evaluateProbe(ServicePlan plan, List<TaskView> tasks, Duration began) {
        String subject = plan.service().subject();
        if (tasks.isEmpty() && swarms.hasPassed(began, SCHEDULING_DELAY)) {
            findings.addObstacle(
                    subject,
                    "no active node of Panal meets %s: compare the nodes' roles, and the labels in daemon.json"
                            .formatted(Placements.constraints(new ServiceSpecView(probeJobSpec(plan)))));
            return true;
        }
        for (TaskView task : tasks) {
            String error = task.error();
            if (error.startsWith("No such image")) {
                lacksImage = true;
                findings.addObstacle(subject, "on %s: %s".formatted(panal.hostname(task.nodeId()), error));
            }
        }
        return !tasks.isEmpty()
                && tasks.stream()
                        .allMatch(task -> task.hasState(TaskState.FAILED, TaskState.REJECTED, TaskState.SHUTDOWN));
    }
}
