package io.panal.core.manager.dispatcher;

import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Grants the leases of fenced tasks, and ends in the state each task whose lease has certainly ended on its host.
///
/// A grant is sent when the batch of the turn that took its request is committed, so a quorum has followed this
/// leader after the request was sent. Therefore a new leader may count each lease from its own beginning.
public final class LeaseGrants {
    /// One entry of the log serves all requests of this time.
    private static final Duration GRANT_INTERVAL = Duration.ofMillis(500);

    private static final Duration SILENCE = Fences.LEASE.plus(Fences.MARGIN);

    private final NavigableMap<Id<Node>, ManagerEvent.LeasesRequested> requests = new TreeMap<>();
    private final NavigableMap<Id<Task>, Instant> ends = new TreeMap<>();
    private final List<ManagerEffect> unconfirmed = new ArrayList<>();
    private Instant grantAt = Instant.EPOCH;
    private Instant checkAt = Instant.EPOCH;

    /// Keeps only what a node says about its tasks, because it may be hostile.
    public void requested(ManagerEvent.LeasesRequested event, View view) {
        NavigableMap<Id<Task>, LeaseRequest.Holder> holders = new TreeMap<>();
        for (LeaseRequest.Holder holder : event.request().holders()) {
            view.tasks()
                    .find(holder.task())
                    .filter(task -> task.isAssigned()
                            && !task.isEnded()
                            && task.nodeId().equals(Optional.of(event.node())))
                    .ifPresent(task -> holders.put(task.id(), holder));
        }
        if (!holders.isEmpty()) {
            var vetted = new LeaseRequest(event.request().sentAt(), List.copyOf(holders.values()));
            requests.put(event.node(), new ManagerEvent.LeasesRequested(event.node(), event.session(), vetted));
        }
    }

    void leapt(Duration by) {
        ends.replaceAll((_, end) -> end.plus(by));
    }

    /// When a turn is needed.
    public Optional<Instant> wakeAt(View view) {
        if (view.tasksFenced().isEmpty()) {
            return requests.isEmpty() ? Optional.empty() : Optional.of(grantAt);
        }
        return Optional.of(requests.isEmpty() || checkAt.isBefore(grantAt) ? checkAt : grantAt);
    }

    void reconcile(Turn turn) {
        unconfirmed.clear();
        if (!requests.isEmpty() && !grantAt.isAfter(turn.now())) {
            requests.values().stream()
                    .filter(event -> turn.view().nodes().find(event.node()).isPresent())
                    .forEach(event -> grant(event, turn));
            requests.clear();
            grantAt = turn.now().plus(GRANT_INTERVAL);
        }
        if (!checkAt.isAfter(turn.now())) {
            silence(turn);
        }
    }

    private void grant(ManagerEvent.LeasesRequested event, Turn turn) {
        View view = turn.view();
        List<Id<Task>> renewed = new ArrayList<>();
        List<LeaseRequest.Holder> released = new ArrayList<>();
        for (LeaseRequest.Holder holder : event.request().holders()) {
            Optional<Task> task = view.tasks().find(holder.task()).filter(found -> !found.isEnded());
            Optional<Task.Fence> fence = task.flatMap(Task::fence);
            if (fence.isEmpty()) {
                task.ifPresent(_ -> released.add(holder));
                continue;
            }
            renewed.add(holder.task());
            ends.put(holder.task(), turn.now().plus(SILENCE));
            if (!fence.get().isEnforced() && fence.get().number() == holder.fence() && !turn.isFull()) {
                turn.put(task.orElseThrow().withFence(fence.map(Task.Fence::enforced)));
            }
        }
        unconfirmed.add(new ManagerEffect.Grant(
                event.session(), new LeaseGrant(event.request().sentAt(), renewed, released)));
    }

    private void silence(Turn turn) {
        View view = turn.view();
        ends.keySet()
                .removeIf(id -> turn.draft()
                        .base()
                        .tasks()
                        .find(id)
                        .filter(task -> !task.isEnded())
                        .isEmpty());
        checkAt = turn.now().plus(Fences.RENEWAL_INTERVAL);
        for (Task task : view.tasksFenced()) {
            if (!task.isLeased()) {
                continue;
            }
            Instant end = ends.computeIfAbsent(task.id(), _ -> turn.now().plus(SILENCE));
            if (end.isAfter(turn.now()) || turn.isFull()) {
                checkAt = end.isBefore(checkAt) ? end : checkAt;
                continue;
            }
            lapse(task, view, turn);
        }
    }

    /// Ends a task whose lease has certainly ended.
    public static void lapse(Task task, View view, Turn turn) {
        TaskStatus lapsed = Fences.lapsed(turn.now());
        TaskStatus last =
                task.status().containerStatus().map(lapsed::inContainer).orElse(lapsed);
        turn.put(task.seen(Inbox.failedIfFinal(last, task, view)));
        // The steps of its volumes follow changes of the node.
        task.nodeId().flatMap(view.nodes()::find).ifPresent(turn::put);
    }

    /// Whether the turn must propose its batch even if that is empty.
    public boolean needsCommit() {
        return !unconfirmed.isEmpty();
    }

    /// The grants to send, now that the last turn's batch is committed.
    public List<ManagerEffect> confirmed() {
        return List.copyOf(unconfirmed);
    }
}
