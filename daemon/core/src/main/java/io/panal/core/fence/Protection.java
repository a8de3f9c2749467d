package io.panal.core.fence;

import io.panal.api.codec.Feature;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.core.store.View;
import io.panal.core.volume.SoleWrite;
import io.panal.core.volume.VolumeClaims;
import java.util.List;
import java.util.regex.Pattern;

/// How a task is kept from acting beside its successor. Labels ask for a lease. Without a label, the only writer
/// of a share is protected.
public enum Protection {
    /// The successor of a task on a lost node starts at once, as in Docker.
    NONE,
    /// The task runs on without a leader, and its successor waits until its node reports its end or is removed.
    HOLD,
    /// The task stops without a leader, and its successor starts when its lease is over.
    LEASE;

    /// The number of managers from which the quorum outlasts the loss of one.
    private static final int MANAGERS_MIN = 3;

    /// Matches a placement constraint that restricts a service to one node.
    private static final Pattern SINGLE_NODE_CONSTRAINT = Pattern.compile("\\s*node\\.(id|hostname)\\s*==.*");

    /// Returns the protection that an assigned task should have.
    public static Protection of(Task task, Service service, View view) {
        if (service.spec().isFenced()) {
            return view.managers().stream().allMatch(Fences::isSupportedBy) ? LEASE : NONE;
        }
        List<SoleWrite> writes = isDefault(service.spec()) ? SoleWrite.of(task, view) : List.of();
        if (writes.isEmpty()) {
            return NONE;
        }
        NodeStorage node =
                task.nodeId().flatMap(view.nodes()::find).map(Node::storage).orElse(NodeStorage.NONE);
        if (writes.stream().noneMatch(write -> write.isSharedOn(node))) {
            return NONE;
        }
        // A lease would stop such a task without a quorum, although no other node could take over.
        boolean isBoundToNode = isConstrainedToOneNode(view.revisionOf(task).spec())
                || !VolumeClaims.of(task, view).isEmpty()
                || writes.stream().anyMatch(write -> write.staysOn(node, service.spec()));
        return isBoundToNode || !allowsLeases(view) ? HOLD : LEASE;
    }

    /// Returns the protection that a task has.
    public static Protection current(Task task) {
        return task.fence().map(fence -> fence.needsLease() ? LEASE : HOLD).orElse(NONE);
    }

    /// Returns whether no label decides about the service's protection.
    public static boolean isDefault(ServiceSpec spec) {
        return !spec.isFenced() && !spec.labels().containsKey(Label.FENCE.key());
    }

    /// Returns whether a task must wait for a predecessor that has a fence without a confirmed lease.
    static boolean awaitsUnleased(Task waiting, ServiceSpec spec, View view) {
        return spec.isFenced()
                || (isDefault(spec) && !SoleWrite.of(waiting, view).isEmpty());
    }

    /// Returns whether a task that has no node yet may get a fence.
    public static boolean isPossible(Task pending, ServiceSpec spec, View view) {
        return spec.isFenced()
                || (isDefault(spec)
                        && SoleWrite.of(pending, view).stream().anyMatch(write -> write.isSharedAnywhere(view)));
    }

    /// Returns whether tasks get leases unasked: the quorum outlasts a manager, and no upgrade is under way, whose
    /// restarts of daemons could end the leases.
    public static boolean allowsLeases(View view) {
        return view.managers().stream()
                                .filter(node -> node.membership().hasVote())
                                .count()
                        >= MANAGERS_MIN
                && view.supports(Feature.STORAGE_REPORTS);
    }

    /// Returns whether a constraint names the only node on which the tasks may run.
    static boolean isConstrainedToOneNode(TaskSpec spec) {
        return spec.placement().stream()
                .flatMap(placement -> placement.constraints().stream())
                .anyMatch(SINGLE_NODE_CONSTRAINT.asMatchPredicate());
    }
}
