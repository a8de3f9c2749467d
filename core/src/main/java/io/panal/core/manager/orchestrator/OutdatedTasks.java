package io.panal.core.manager.orchestrator;

import io.panal.core.codec.Codec;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.scheduler.Constraint;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import io.panal.core.text.ImageNames;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Decides whether a task differs from its service's present spec.
public final class OutdatedTasks {
    private final View view;
    private final Service service;
    private final Revision current;
    /// Whether each earlier revision equals the present one but for its placement. Many tasks have the same.
    private final Map<Id<Revision>, Boolean> sameSpecs = new TreeMap<>();

    private final List<Id<Network>> networks;
    /// Tasks that ran before an update that they are to follow (`depends_on` with `restart`).
    private final Optional<Instant> restartCutoff;

    /// Tasks that a rebalance replaces.
    private final Set<Id<Task>> rebalancedTasks;

    /// Parsed at the first use, because most examinations need none.
    private Optional<List<Constraint>> constraints = Optional.empty();

    public OutdatedTasks(View view, Service service) {
        this(view, service, Collections.emptyNavigableSet());
    }

    OutdatedTasks(View view, Service service, Set<Id<Task>> rebalancedTasks) {
        this.rebalancedTasks = rebalancedTasks;
        this.view = view;
        this.service = service;
        this.current = view.revisions().require(service.revision());

        this.networks = Attachments.desiredBy(service, view);
        this.restartCutoff = Dependencies.findRestartCutoff(service, view);
    }

    public boolean isOutdated(Task task) {
        return hasOutdatedSpec(task)
                || isOnOtherNetworks(task)
                || (!rebalancedTasks.isEmpty() && rebalancedTasks.contains(task.id()))
                || restartCutoff.filter(since -> task.pace()
                                .runningSince()
                                .filter(began -> began.isBefore(since))
                                .isPresent())
                        .isPresent();
    }

    /// Changed constraints alone do not make a task outdated if its node meets them (swarmkit, `IsTaskDirty`).
    private boolean hasOutdatedSpec(Task task) {
        if (task.origin().revision().equals(service.revision())) {
            return false;
        }
        boolean differs = view.revisions()
                .find(task.origin().revision())
                .filter(revision -> (sameSpecs.computeIfAbsent(
                                        revision.id(),
                                        _ -> withoutPlacement(revision.spec()).equals(withoutPlacement(current.spec())))
                                || differsOnlyByDigest(task, revision))
                        && revision.hostPorts().equals(current.hostPorts())
                        && revision.extensions().equals(current.extensions()))
                .isEmpty();
        if (differs) {
            return true;
        }
        Optional<Node> node = task.nodeId().flatMap(at -> view.nodes().find(at));
        constraints = constraints.or(() -> Optional.of(Constraint.of(current.spec())));
        return node.isEmpty() || !Constraint.allMatch(constraints.orElseThrow(), node.get());
    }

    /// Whether the service has only got the digest of the image that this task runs by its tag.
    private boolean differsOnlyByDigest(Task task, Revision revision) {
        String digest = task.status().imageDigest();
        return !digest.isEmpty()
                && ImageNames.full(current.imageName())
                        .equals(ImageNames.full(ImageNames.withDefaultTag(revision.imageName())) + "@" + digest)
                && withoutImage(revision.spec()).equals(withoutImage(current.spec()));
    }

    private static JsonNode withoutImage(TaskSpec spec) {
        JsonNode tree = Codec.JSON.tree(withoutPlacement(spec));
        if (tree.path("ContainerSpec") instanceof ObjectNode container) {
            container.remove("Image");
        }
        return tree;
    }

    private boolean isOnOtherNetworks(Task task) {
        if (task.status().state() == TaskState.NEW
                || task.status().isFailedPull()
                || (networks.isEmpty() && task.networksAttachments().isEmpty())) {
            return false;
        }
        if (task.networksAttachments().stream().anyMatch(Task.Attachment::forRoutes)
                && !service.spec().ingressPorts().isEmpty()) {
            return true;
        }
        List<Id<Network>> attached = task.networksAttachments().stream()
                .map(Task.Attachment::network)
                .toList();
        // A task may stay in the ingress network even if its service no longer publishes a port.
        return !attached.containsAll(networks)
                || attached.stream().anyMatch(id -> !networks.contains(id) && !Attachments.isIngress(id, view));
    }

    private static TaskSpec withoutPlacement(TaskSpec spec) {
        return new TaskSpec(
                spec.containerSpec(),
                spec.resources(),
                spec.restartPolicy(),
                Optional.empty(),
                spec.networks(),
                spec.logDriver(),
                spec.forceUpdate(),
                spec.runtime());
    }
}
