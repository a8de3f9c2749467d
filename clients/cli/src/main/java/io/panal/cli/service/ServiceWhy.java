package io.panal.cli.service;

import io.panal.api.condition.Progress;
import io.panal.api.condition.ServiceCondition;
import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.health.ProblemList;
import io.panal.client.progress.MissingTaskReasons;
import io.panal.client.progress.ProgressState;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ScalingView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Implements `service why`, which explains why tasks of a service are not running.
final class ServiceWhy implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service why",
            "SERVICE",
            "Say why tasks of a service do not run, node by node, and how it scales",
            "",
            CommandUsage.Arity.ONE);

    private ServiceWhy() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceWhy());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        ServiceView inspected = ServiceCommands.inspect(engine, arguments.operand(0));
        List<String> id = List.of(inspected.id());
        ServiceView service =
                ServiceView.listOf(engine.list(ServiceConditions.listPath().filters(Map.of("id", id)))).stream()
                        .findFirst()
                        .orElse(inspected);
        List<TaskView> tasks = TaskView.listOf(engine.list(
                RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", id, "_up-to-date", List.of("true")))));
        List<TaskView> all =
                TaskView.listOf(engine.list(RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", id))));
        Set<String> current = tasks.stream().map(task -> task.id()).collect(Collectors.toSet());
        ServiceCondition condition =
                new ServiceConditions(engine, session.now()).find(service, all, task -> current.contains(task.id()));
        ProgressState standing = ProgressState.of(condition.current(), service, tasks);
        Progress serving = condition.serving();
        long finished = serving.finished();
        String name = service.name();
        session.out()
                .println(
                        service.hasJobStatus()
                                ? describeJob(service, tasks, session)
                                : "%d of %d tasks of %s run."
                                        .formatted(serving.running() - finished, serving.desired(), name));
        if (serving.running() > standing.running()) {
            session.out().println("Not updated yet: %d.".formatted(serving.running() - standing.running()));
        }
        if (finished > 0) {
            session.out()
                    .println(
                            "%d ended with status 0, so the restart policy starts no other; `docker service update --force %s` does."
                                    .formatted(finished, name));
        }
        new MissingTaskReasons(engine, session.now()).explain(service, standing).forEach(session.out()::println);
        describePinnedVolumes(engine, name).forEach(session.out()::println);
        new CrashLoops(engine, session.now())
                .describe(service, condition, tasks)
                .forEach(session.out()::println);
        ProblemList.describeForServices(Set.of(service.id()), engine, true).forEach(session.out()::println);
        if (service.labels().containsKey(Label.SCALE_MAX.key())) {
            session.out()
                    .print(ScaleReport.format(new ScalingView(engine.get(Operation.SERVICE_SCALING, service.id()))));
        }
        return 0;
    }

    /// Returns a sentence with the start time and task counts of a job's latest run.
    private static String describeJob(ServiceView job, List<TaskView> tasks, Session session) {
        List<String> states = tasks.stream()
                .filter(task -> task.jobIteration() == job.jobIteration())
                .map(TaskView::stateWord)
                .toList();
        String startedAt = job.lastExecution();
        if (states.isEmpty() || startedAt.isEmpty()) {
            return "Job %s has no run under way.".formatted(job.name());
        }
        return "The last run of job %s began %s; tasks that run: %d, that have completed: %d."
                .formatted(
                        job.name(),
                        Text.formatAge(startedAt, session.now()).toLowerCase(Locale.ROOT),
                        Collections.frequency(states, "running"),
                        Collections.frequency(states, "complete"));
    }

    /// Returns one status line for each volume that ties the service to a node. The list is empty for a Docker
    /// daemon.
    private static List<String> describePinnedVolumes(EngineClient engine, String service) throws IOException {
        try {
            return VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                    .filter(volume -> volume.pinnedServices().contains(service))
                    .map(volume -> describeVolume(volume, service))
                    .toList();
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }

    /// Returns a sentence on a node-bound volume: the node or the problem, and any running transfer.
    private static String describeVolume(VolumeView volume, String service) {
        // A task that waits for the volume has already reported the volume's problem.
        boolean isAwaited = volume.tasks().stream()
                .anyMatch(task -> task.service().equals(service)
                        && task.state().equals("pending")
                        && !task.error().isEmpty());
        var line = new StringBuilder(
                isAwaited || volume.problem().isEmpty()
                        ? "Volume %s is pinned to %s".formatted(volume.name(), volume.hostname())
                        : Text.capitalize(volume.problem()));
        if (!volume.notice().isEmpty()) {
            line.append("; ").append(volume.notice());
        }
        if (volume.hasTransfer()) {
            line.append("; a %s to %s is under way (%s, %s copied)"
                    .formatted(
                            volume.transfer().kind(),
                            volume.transfer().hostname(),
                            volume.transfer().phase(),
                            Sizes.decimal(volume.transfer().doneBytes())));
        }
        return line + ".";
    }
}
