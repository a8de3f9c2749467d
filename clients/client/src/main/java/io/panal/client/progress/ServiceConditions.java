package io.panal.client.progress;

import io.panal.api.condition.ServiceCondition;
import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Gets the conditions of services for one look at a swarm: a manager's, or [DockerConditions] if it sends none.
public final class ServiceConditions {
    private final EngineClient engine;
    private final Instant now;
    private Optional<DockerConditions> docker = Optional.empty();

    public ServiceConditions(EngineClient engine, Instant now) {
        this.engine = engine;
        this.now = now;
    }

    /// Returns the request for services with their counts and conditions.
    public static RequestPath listPath() {
        return RequestPath.of(Operation.SERVICE_LIST).with("status", true).with("condition", true);
    }

    /// Returns a service's condition.
    ///
    /// @param service an element of the response to [#listPath]
    /// @param tasks the service's tasks; those of the present spec are enough for [ServiceCondition#current]
    /// @param isCurrent the test whether a task has the present spec
    public ServiceCondition find(ServiceView service, List<TaskView> tasks, Predicate<TaskView> isCurrent)
            throws IOException {
        Optional<ServiceCondition> sent = service.condition();
        if (sent.isPresent()) {
            return sent.get();
        }
        if (docker.isEmpty()) {
            docker = Optional.of(DockerConditions.ofActiveNodes(ProgressState.activeNodes(engine), now));
        }
        return docker.get().derive(service, tasks, isCurrent);
    }

    /// Returns the progress of a service's present spec.
    ///
    /// @param tasks the tasks of that spec, including ended ones
    public ProgressState findProgress(ServiceView service, List<TaskView> tasks) throws IOException {
        return ProgressState.of(find(service, tasks, _ -> true).current(), service, tasks);
    }

    /// Groups tasks by the keys with which a condition names replicas. Leaves out a job's earlier runs, and tasks
    /// that are being removed.
    public static Map<String, List<TaskView>> groupByReplica(ServiceView service, Collection<TaskView> tasks) {
        long run = service.jobIteration();
        boolean isGlobal = isGlobal(service);
        return tasks.stream()
                .filter(task ->
                        task.jobIteration() == run && task.desiredState().compareTo(TaskState.REMOVE) < 0)
                .collect(Collectors.groupingBy(
                        task -> isGlobal ? task.nodeId() : Long.toString(task.slot()),
                        LinkedHashMap::new,
                        Collectors.toList()));
    }

    static boolean isGlobal(ServiceView service) {
        return service.isGlobal() || service.spec().mode().isGlobalJob();
    }
}
