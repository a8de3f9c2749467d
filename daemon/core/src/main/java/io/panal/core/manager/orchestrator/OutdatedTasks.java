package io.panal.core.manager.orchestrator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.request.Constraint;
import io.panal.api.text.ImageNames;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Decides whether a task differs from the service's current spec, and therefore must be replaced.
public final class OutdatedTasks {
    /// The snapshot of the cluster state from which revisions and nodes are read.
    private final View view;
    /// The service whose tasks are compared with the current spec.
    private final Service service;
    /// The service's current task template, which up-to-date tasks must match.
    private final Revision current;
    /// Caches whether each earlier revision equals the current revision apart from placement. Many tasks share a
    /// revision.
    private final Map<Id<Revision>, Boolean> sameSpecs = new TreeMap<>();

    /// The networks to which an up-to-date task must be attached.
    private final List<Id<Network>> networks;
    /// The time of a dependency's last update (`depends_on` with `restart`). Tasks that started earlier are
    /// outdated.
    private final Optional<Instant> restartCutoff;

    /// The tasks that a rebalance moves to other nodes. These tasks count as outdated, so that the update logic
    /// replaces each task.
    private final Set<Id<Task>> rebalancedTasks;

    /// The current placement constraints, parsed lazily because most checks need no constraints.
    private Optional<List<Constraint>> constraints = Optional.empty();

    /// Creates a check against the service's current revision in `view`.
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

    /// Returns true if the task must be replaced because of a changed spec, changed networks, a rebalance or an
    /// updated dependency.
    public boolean isOutdated(Task task) {
        return hasOutdatedSpec(task)
                || isOnOtherNetworks(task)
                || (!rebalancedTasks.isEmpty() && rebalancedTasks.contains(task.id()))
                || restartCutoff
                        .filter(since -> task.pace()
                                .runningSince()
                                .filter(began -> began.isBefore(since))
                                .isPresent())
                        .isPresent();
    }

    /// Returns true if the task's spec differs from the current spec. A change of only the constraints does not
    /// count if the task's node meets the new constraints (swarmkit's `IsTaskDirty`).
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

    /// Returns true if the only spec change pins the image to the digest that the task is already running by tag.
    private boolean differsOnlyByDigest(Task task, Revision revision) {
        String digest = task.status().imageDigest();
        return !digest.isEmpty()
                && ImageNames.full(current.imageName())
                        .equals(ImageNames.full(ImageNames.withDefaultTag(revision.imageName())) + "@" + digest)
                && withoutImage(revision.spec()).equals(withoutImage(current.spec()));
    }

    /// Returns the spec as JSON without the image and the placement, for comparing the other fields.
    private static JsonNode withoutImage(TaskSpec spec) {
        JsonNode tree = Codec.JSON.tree(withoutPlacement(spec));
        if (tree.path("ContainerSpec") instanceof ObjectNode container) {
            container.remove("Image");
        }
        return tree;
    }

    /// Returns true if the task's network attachments no longer match the networks that the service needs.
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

    /// Returns a copy of the spec without placement rules, for comparing the other fields.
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
