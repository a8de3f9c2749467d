package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.health.ProblemList;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.MissingTaskReasons;
import io.panal.client.progress.ProgressState;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.core.access.Operation;
import io.panal.core.model.Label;
import io.panal.core.text.Sizes;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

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
        JsonObject service = ServiceCommands.inspect(engine, arguments.operand(0));
        List<JsonObject> tasks = engine.list(RequestPath.of(Operation.TASK_LIST)
                .filters(Map.of("service", List.of(service.text("ID")), "_up-to-date", List.of("true"))));
        Set<String> active = ProgressState.activeNodes(engine);
        ProgressState standing = ProgressState.of(service, tasks, active);
        // Tasks that an update has not replaced yet serve too.
        List<JsonObject> all = engine.list(
                RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", List.of(service.text("ID")))));
        ProgressState serving = ProgressState.of(service, all, active);
        long finished = Math.min(serving.running(), ProgressState.countFinished(service, all));
        String name = service.text("Spec.Name");
        session.out()
                .println(
                        service.has("JobStatus")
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
        new CrashLoops(engine, session.now()).describe(service, tasks).forEach(session.out()::println);
        ProblemList.describeForServices(Set.of(service.text("ID")), engine, true)
                .forEach(session.out()::println);
        if (service.strings("Spec.Labels").containsKey(Label.SCALE_MAX.key())) {
            session.out().print(ScaleReport.format(engine.get(Operation.SERVICE_SCALING, service.text("ID"))));
        }
        return 0;
    }

    /// Returns a sentence with the start time and task counts of a job's latest run.
    private static String describeJob(JsonObject job, List<JsonObject> tasks, Session session) {
        List<String> states = tasks.stream()
                .filter(task -> task.number("JobIteration.Index") == job.number("JobStatus.JobIteration.Index"))
                .map(task -> task.text("Status.State"))
                .toList();
        String startedAt = job.text("JobStatus.LastExecution");
        if (states.isEmpty() || startedAt.isEmpty()) {
            return "Job %s has no run under way.".formatted(job.text("Spec.Name"));
        }
        return "The last run of job %s began %s; tasks that run: %d, that have completed: %d."
                .formatted(
                        job.text("Spec.Name"),
                        Text.formatAge(startedAt, session.now()).toLowerCase(Locale.ROOT),
                        Collections.frequency(states, "running"),
                        Collections.frequency(states, "complete"));
    }

    /// Returns one status line for each volume that ties the service to a node. The list is empty for a Docker
    /// daemon.
    private static List<String> describePinnedVolumes(EngineClient engine, String service) throws IOException {
        try {
            return engine.list(Operation.VOLUME_LIST).stream()
                    .filter(volume -> volume.texts("PinnedServices").contains(service))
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
    private static String describeVolume(JsonObject volume, String service) {
        // A task that waits for the volume has already reported the volume's problem.
        boolean isAwaited = volume.trees("Tasks").stream()
                .anyMatch(task -> task.text("Service").equals(service)
                        && task.text("State").equals("pending")
                        && !task.text("Error").isEmpty());
        var line = new StringBuilder(
                isAwaited || volume.text("Problem").isEmpty()
                        ? "Volume %s is pinned to %s".formatted(volume.text("Name"), volume.text("Hostname"))
                        : Text.capitalize(volume.text("Problem")));
        if (!volume.text("Notice").isEmpty()) {
            line.append("; ").append(volume.text("Notice"));
        }
        if (volume.has("Transfer")) {
            line.append("; a %s to %s is under way (%s, %s copied)"
                    .formatted(
                            volume.text("Transfer.Kind"),
                            volume.text("Transfer.Hostname"),
                            volume.text("Transfer.Phase"),
                            Sizes.decimal(volume.number("Transfer.DoneBytes"))));
        }
        return line + ".";
    }
}
