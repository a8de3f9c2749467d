package io.panal.manager.logs;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.containers.logs.KeptTask;
import io.panal.core.agent.LogRetention;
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
    /// The maximum number of removed tasks to cache, so that a client can still inspect a task after reading the
    /// task's logs.
    private static final int SERVED_TASKS_MAX = 2 * LogRetention.LOGS_MAX;
    /// The time before an unresponsive node is queried again for retained logs.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

    /// A removed task whose log lines were sent to a client, with the node that retains the log.
    public record ServedTask(KeptTask task, Id<Node> node) {
        /// Returns the location from which to read only this task's retained log.
        public LogSearch.Holder holder() {
            return new LogSearch.Holder(node, List.of(task.id().value()), true);
        }
    }

    /// The nodes that retain logs of removed tasks, by service. The flag is true if this manager has seen such a
    /// task, and false if the node's report is the only evidence.
    private final Map<Id<Service>, Map<Id<Node>, Boolean>> holders = new HashMap<>();
    /// The nodes that have already reported their retained logs of removed tasks, and need not be asked again.
    /// Cleared when a Raft snapshot is loaded.
    private final Set<Id<Node>> surveyedNodes = new HashSet<>();
    /// The earliest time at which each unresponsive node is queried again for retained logs.
    private final Map<Id<Node>, Deadline> retryDeadlines = new HashMap<>();
    /// The removed tasks whose logs were recently sent to a client, by task ID, oldest first.
    private final SequencedMap<String, ServedTask> servedTasks = new LinkedHashMap<>();
    /// The services for which this manager must ask the nodes where the logs of removed tasks are. These are the
    /// services of the last loaded Raft snapshot.
    private final Set<Id<Service>> servicesFromSnapshot = new HashSet<>();

    /// Lets only one log request at a time query the nodes for retained logs, so that concurrent requests share
    /// the result.
    final ReentrantLock surveyLock = new ReentrantLock();

    /// Updates the index of which nodes retain the logs of removed tasks, after a Raft commit. Adds the nodes of
    /// deleted tasks, and drops deleted services.
    ///
    /// @param before the cluster state before the commit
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

    /// Marks all nodes to be queried again for the logs of removed tasks, after this manager has loaded a Raft
    /// snapshot.
    ///
    /// A snapshot lacks the tasks that were deleted earlier.
    public synchronized void onSnapshotRestored(View view) {
        surveyedNodes.clear();
        servicesFromSnapshot.clear();
        view.services().all().forEach(service -> servicesFromSnapshot.add(service.id()));
        holders.keySet().retainAll(servicesFromSnapshot);
    }

    /// Returns the mutable map of the nodes that retain logs of a service's removed tasks. A node's value is true
    /// if this manager has seen such a task on the node, and false if only the node has reported the logs.
    private Map<Id<Node>, Boolean> nodes(Id<Service> service) {
        return holders.computeIfAbsent(service, _ -> new HashMap<>());
    }

    /// Returns the nodes that retain a service's logs, each with a flag for whether this manager has seen the
    /// task.
    synchronized Map<Id<Node>, Boolean> holdersOf(Id<Service> service) {
        return Map.copyOf(holders.getOrDefault(service, Map.of()));
    }

    /// Returns whether this manager's list of the nodes with a service's old logs may be incomplete. True if the
    /// service came from the last loaded Raft snapshot, because earlier task removals were never seen.
    synchronized boolean predatesSnapshot(Id<Service> service) {
        return servicesFromSnapshot.contains(service);
    }

    /// Returns whether a node must still be queried for retained logs, and any retry delay has passed.
    synchronized boolean needsSurvey(Id<Node> node) {
        Deadline retry = retryDeadlines.get(node);
        return !surveyedNodes.contains(node) && (retry == null || retry.isOver());
    }

    /// Records a node's report of the services for which the node retains logs of removed tasks.
    ///
    /// @param examples one removed task for each such service
    synchronized void recordSurvey(Id<Node> node, List<KeptTask> examples) {
        surveyedNodes.add(node);
        examples.stream()
                .map(KeptTask::service)
                .filter(servicesFromSnapshot::contains)
                .forEach(service -> nodes(service).putIfAbsent(node, false));
    }

    /// Postpones the next query for a node's retained logs by 30 seconds, after a timeout.
    synchronized void recordSurveyTimeout(Id<Node> node) {
        retryDeadlines.put(node, Deadline.after(RETRY_DELAY));
    }

    /// Caches a removed task whose log is sent to a client, so that the client can inspect the task.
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
