package io.panal.manager.logs;

import io.panal.containers.logs.KeptTask;
import io.panal.core.agent.LogRetention;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// Tracks on a manager which nodes retain the logs of removed tasks, so that a log request need not query all
/// nodes.
///
/// Nothing is persisted: the manager observes task deletions, and surveys each node once for the tasks deleted
/// before the last Raft snapshot.
public final class LogHolders {
    private static final int SERVED_TASKS_MAX = 2 * LogRetention.LOGS_MAX;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

    /// A removed task whose log lines were sent to a client, with the node that retains the log.
    public record ServedTask(KeptTask task, Id<Node> node) {
        /// Returns the location from which to read only this task's retained log.
        public LogSearch.Holder holder() {
            return new LogSearch.Holder(node, List.of(task.id().value()), true);
        }
    }

    /// The nodes that retain logs, by service. The flag is true if this manager has seen the task, and false if
    /// only the node reports the task.
    private final Map<Id<Service>, Map<Id<Node>, Boolean>> holders = new HashMap<>();
    private final Set<Id<Node>> surveyedNodes = new HashSet<>();
    private final Map<Id<Node>, Deadline> retryDeadlines = new HashMap<>();
    private final SequencedMap<String, ServedTask> servedTasks = new LinkedHashMap<>();
    private final Set<Id<Service>> servicesFromSnapshot = new HashSet<>();

    /// The lock that lets concurrent log requests share one survey of the nodes.
    final ReentrantLock surveyLock = new ReentrantLock();

    /// Records the nodes of the tasks that a committed batch deletes, and drops the entries of deleted services.
    ///
    /// @param before the cluster state before the batch
    public synchronized void onBatchApplied(View before, Batch batch) {
        for (Change change : batch.changes()) {
            if (change instanceof Change.Delete(String kind, String id) && kind.equals(Kind.TASK.name())) {
                before.tasks()
                        .find(new Id<>(id))
                        .filter(task -> task.status().containerStatus().isPresent()
                                && before.services().find(task.serviceId()).isPresent())
                        .ifPresent(task -> task.nodeId()
                                .ifPresent(node -> nodes(task.serviceId()).put(node, true)));
            }
        }
        for (Change change : batch.changes()) {
            if (change instanceof Change.Delete(String kind, String id) && kind.equals(Kind.SERVICE.name())) {
                holders.remove(new Id<Service>(id));
                servicesFromSnapshot.remove(new Id<Service>(id));
            }
        }
    }

    /// Marks all nodes as not yet surveyed, after this manager has loaded a Raft snapshot.
    ///
    /// A snapshot lacks the tasks that were deleted earlier, so each node must be queried again.
    public synchronized void onSnapshotRestored(View view) {
        surveyedNodes.clear();
        servicesFromSnapshot.clear();
        view.services().all().forEach(service -> servicesFromSnapshot.add(service.id()));
        holders.keySet().retainAll(servicesFromSnapshot);
    }

    private Map<Id<Node>, Boolean> nodes(Id<Service> service) {
        return holders.computeIfAbsent(service, _ -> new HashMap<>());
    }

    /// Returns the nodes that retain a service's logs, each with a flag for whether this manager has seen the
    /// task.
    synchronized Map<Id<Node>, Boolean> holdersOf(Id<Service> service) {
        return Map.copyOf(holders.getOrDefault(service, Map.of()));
    }

    synchronized boolean predatesSnapshot(Id<Service> service) {
        return servicesFromSnapshot.contains(service);
    }

    synchronized boolean needsSurvey(Id<Node> node) {
        Deadline retry = retryDeadlines.get(node);
        return !surveyedNodes.contains(node) && (retry == null || retry.isOver());
    }

    synchronized void recordSurvey(Id<Node> node, List<KeptTask> examples) {
        surveyedNodes.add(node);
        examples.stream()
                .map(KeptTask::service)
                .filter(servicesFromSnapshot::contains)
                .forEach(service -> nodes(service).putIfAbsent(node, false));
    }

    synchronized void recordSurveyTimeout(Id<Node> node) {
        retryDeadlines.put(node, Deadline.after(RETRY_DELAY));
    }

    synchronized void recordServedTask(ServedTask task) {
        servedTasks.putLast(task.task().id().value(), task);
        if (servedTasks.size() > SERVED_TASKS_MAX) {
            servedTasks.pollFirstEntry();
        }
    }

    /// Returns a removed task whose lines were recently sent to a client. Docker's client inspects the task of
    /// each log line, and fails if the task is missing.
    public synchronized Optional<ServedTask> findServedTask(String task, View view) {
        return Optional.ofNullable(servedTasks.get(task))
                .filter(found -> view.tasks().find(found.task().id()).isEmpty());
    }
}
