package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.util.Optional;

/// Recognises the containers that the daemon has created for itself: those of tasks, hooks and builds.
///
/// Images and users can set any label, so a label alone proves nothing. Only the daemon writes a container's details:
/// a task has facts about its service, a user's container has its request, and hooks and builds have none.
public final class OwnContainers {
    /// Label on the containers of builds.
    public static final String BUILD_LABEL = "io.panal.build";

    /// Label on the containers of `pre_start` hooks; its value is the task's container.
    public static final String HOOK_LABEL = "io.panal.pre-start-of";

    /// The daemon sets it on each task's container, over any value of the image or the service.
    public static final String TASK_LABEL = "com.docker.swarm.task.id";

    private OwnContainers() {}

    /// The task that a container runs; empty for all other containers.
    public static Optional<Id<Task>> task(Container container) {
        return container.plan().details().startsWith("{\"Task\":")
                ? Optional.ofNullable(container.plan().labels().get(TASK_LABEL)).map(Id::new)
                : Optional.empty();
    }

    public static boolean isOfTask(Container container) {
        return task(container).isPresent();
    }

    /// Whether a container runs a command of a build.
    public static boolean isOfBuild(Container container) {
        return label(container, BUILD_LABEL).isPresent();
    }

    /// The id of the task's container whose `pre_start` hook a container runs; empty for all other containers.
    public static Optional<String> hooked(Container container) {
        return label(container, HOOK_LABEL);
    }

    private static Optional<String> label(Container container, String name) {
        return container.plan().details().isEmpty()
                ? Optional.ofNullable(container.plan().labels().get(name))
                : Optional.empty();
    }
}
