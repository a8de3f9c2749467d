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

/// What a manager remembers of where logs are kept, so that it need not ask all nodes. None of it is stored: it
/// sees tasks go, and asks each node once about the time before its last snapshot.
public final class LogHolders {
    private static final int SERVED_TASKS_MAX = 2 * LogRetention.LOGS_MAX;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

    /// A removed task whose lines a client has got.
    public record ServedTask(KeptTask task, Id<Node> node) {
        public LogSearch.Holder holder() {
            return new LogSearch.Holder(node, List.of(task.id().value()), true);
        }
    }

    /// True if this manager has seen the task itself, and false if only the node says so.
    private final Map<Id<Service>, Map<Id<Node>, Boolean>> holders = new HashMap<>();
    private final Set<Id<Node>> surveyedNodes = new HashSet<>();
    private final Map<Id<Node>, Deadline> retryDeadlines = new HashMap<>();
    private final SequencedMap<String, ServedTask> servedTasks = new LinkedHashMap<>();
    private final Set<Id<Service>> servicesFromSnapshot = new HashSet<>();

    /// Requests share one survey.
    final ReentrantLock surveyLock = new ReentrantLock();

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

    /// A snapshot does not say which tasks have gone before it.
    public synchronized void onSnapshotRestored(View view) {
        surveyedNodes.clear();
        servicesFromSnapshot.clear();
        view.services().all().forEach(service -> servicesFromSnapshot.add(service.id()));
        holders.keySet().retainAll(servicesFromSnapshot);
    }

    private Map<Id<Node>, Boolean> nodes(Id<Service> service) {
        return holders.computeIfAbsent(service, _ -> new HashMap<>());
    }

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

    /// Docker's client inspects the task of each line, and fails if there is none.
    public synchronized Optional<ServedTask> findServedTask(String task, View view) {
        return Optional.ofNullable(servedTasks.get(task))
                .filter(found -> view.tasks().find(found.task().id()).isEmpty());
    }
}
