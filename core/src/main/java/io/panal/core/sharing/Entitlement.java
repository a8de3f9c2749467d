package io.panal.core.sharing;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;

/// Decides which images a node may fetch from other nodes.
final class Entitlement {
    private Entitlement() {}

    /// Whether the node has a task, to run or to prepare, that names this image by its digest; or receives the
    /// volume of such a task.
    static boolean covers(View view, Id<Node> node, String image) {
        return view.tasksOn(node).stream()
                        .anyMatch(task ->
                                isToCome(task) && isOf(view.revisionOf(task).spec(), image))
                || view.volumesOn(node).stream()
                        .filter(volume -> volume.transfer()
                                .filter(own -> own.target().equals(node))
                                .isPresent())
                        .flatMap(volume -> VolumeClaims.users(volume.name(), view).stream())
                        .anyMatch(service -> isOf(service.spec().taskTemplate(), image));
    }

    private static boolean isToCome(Task task) {
        return task.desiredState().compareTo(TaskState.RUNNING) <= 0
                && !task.status().state().isTerminal();
    }

    private static boolean isOf(TaskSpec spec, String image) {
        return spec.containerSpec()
                .map(ContainerSpec::image)
                .filter(name -> name.endsWith("@" + image))
                .isPresent();
    }
}
