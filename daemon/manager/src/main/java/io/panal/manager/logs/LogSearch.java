package io.panal.manager.logs;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.text.Printable;
import io.panal.containers.logs.KeptQuery;
import io.panal.containers.logs.KeptTask;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.LogPlan;
import io.panal.core.agent.LogRetention;
import io.panal.core.store.View;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds and reads the retained logs of removed tasks across nodes, for a manager. Nodes may be dead, slow or
/// compromised.
public record LogSearch(LogHolders holders, Link link) {
    private static final System.Logger LOG = System.getLogger(LogSearch.class.getName());
    /// Limits the nodes that are queried for retained logs at the same time.
    private static final int CONCURRENT_NODES_MAX = 100;
    /// The longest wait for a node to report which logs the node retains.
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(2);
    /// The time without data after which reading a node's logs is abandoned.
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(20);
    /// Drops the log lines that must not reach the client.
    private static final LogReceiver DISCARDING_RECEIVER = (_, _, _) -> {};

    /// The transport by which a manager queries a node's `KeptLogs`.
    public interface Link {
        /// Sends a query for retained logs to a node, and streams the response to the receiver.
        void query(Id<Node> node, KeptQuery query, LogReceiver receiver) throws IOException, InterruptedException;
    }

    /// A node from which to read retained logs.
    ///
    /// @param ids the IDs of the services or tasks to read
    /// @param isExpected whether the output is incomplete without this node
    public record Holder(Id<Node> node, List<String> ids, boolean isExpected) {}

    /// Returns the nodes that retain logs of a service's removed tasks, surveying the nodes first if needed. Omits
    /// a down node that was drained or has left, because that node is off on purpose.
    public List<Holder> findHolders(Id<Service> service, View view) throws InterruptedException {
        if (holders.predatesSnapshot(service)) {
            try (var _ = HeldLock.lockInterruptibly(holders.surveyLock)) {
                survey(liveNodes(view).filter(holders::needsSurvey).toList(), List.of(), holders::recordSurvey);
            }
        }
        List<Holder> found = new ArrayList<>();
        holders.holdersOf(service)
                .forEach((id, isSeen) -> view.nodes()
                        .find(id)
                        .filter(node -> !node.isDown()
                                || (isSeen
                                        && node.spec().availability() != Node.Availability.DRAIN
                                        && !node.status().hasReason(Node.Reason.LEFT)))
                        .ifPresent(_ -> found.add(new Holder(id, List.of(service.value()), isSeen))));
        return found;
    }

    /// Queries all live nodes for retained logs of removed services with this name or ID, and returns the nodes
    /// with logs that the user may see.
    public List<Holder> findHoldersOfRemoved(String name, View view, Optional<User> user) throws InterruptedException {
        List<Holder> found = new ArrayList<>();
        survey(liveNodes(view).toList(), List.of(name), (node, examples) -> {
            List<String> ids = examples.stream()
                    .filter(task -> task.isVisible(user, view)
                            && view.services().find(task.service()).isEmpty())
                    .map(task -> task.service().value())
                    .toList();
            if (!ids.isEmpty()) {
                found.add(new Holder(node, ids, true));
            }
        });
        return found;
    }

    private static Stream<Id<Node>> liveNodes(View view) {
        return view.nodes().all().stream().filter(node -> !node.isDown()).map(Node::id);
    }

    /// Discovers which nodes retain logs of removed tasks, and for which services. Queries the nodes in parallel
    /// for one sample task per service, and records the nodes that time out.
    private void survey(List<Id<Node>> nodes, List<String> names, BiConsumer<Id<Node>, List<KeptTask>> onResponse)
            throws InterruptedException {
        var query = new KeptQuery(names, List.of(), Optional.empty());
        for (int from = 0; from < nodes.size(); from += CONCURRENT_NODES_MAX) {
            List<Id<Node>> group = nodes.subList(from, Math.min(nodes.size(), from + CONCURRENT_NODES_MAX));
            try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<List<KeptTask>>> responses = scope.invokeAll(
                        group.stream()
                                .<Callable<List<KeptTask>>>map(node -> () -> fetchSampleTasks(node, query))
                                .toList(),
                        SURVEY_TIMEOUT.toMillis(),
                        TimeUnit.MILLISECONDS);
                for (int i = 0; i < group.size(); i++) {
                    if (responses.get(i).state() == Future.State.SUCCESS) {
                        onResponse.accept(group.get(i), responses.get(i).resultNow());
                    } else if (responses.get(i).isCancelled()) {
                        holders.recordSurveyTimeout(group.get(i));
                    }
                }
            }
        }
    }

    /// Finds out for which services a node still has logs of removed tasks. Returns one such task per service.
    private List<KeptTask> fetchSampleTasks(Id<Node> node, KeptQuery query) throws IOException, InterruptedException {
        List<KeptTask> tasks = new ArrayList<>();
        link.query(node, query, new TaskDemultiplexer(task -> {
            tasks.add(task);
            return DISCARDING_RECEIVER;
        }));
        return tasks;
    }

    /// The client that receives retained log lines.
    ///
    /// @param user the requesting user; empty for an administrator
    /// @param receivers the supplier of the receiver for the lines of one [LogPlan#origin]
    /// @param missing the callback for each expected node that fails or times out; not called if the client
    ///     follows the log
    public record Output(
            Optional<User> user, Function<Map<String, String>, LogReceiver> receivers, Consumer<Id<Node>> missing) {}

    /// Starts reading, in the background, the logs of tasks that the cluster state no longer lists. Waits up to a
    /// second, so that old lines come first.
    public void read(List<Holder> nodes, LogQuery lines, View view, Output output, Executor readers)
            throws InterruptedException {
        var done = new CountDownLatch(nodes.size());
        for (Holder holder : nodes) {
            readers.execute(() -> Interrupts.runOrReturn(() -> {
                read(holder, lines, view, output);
                done.countDown();
            }));
        }
        boolean _ = done.await(1, TimeUnit.SECONDS);
    }

    /// Streams the logs that one node keeps of removed tasks, limited to the tasks that the user may see. Reports
    /// a node that should have logs, but fails or stalls.
    private void read(Holder holder, LogQuery lines, View view, Output output) throws InterruptedException {
        List<Id<Task>> listed = view.tasksOn(holder.node()).stream()
                .filter(task -> holder.ids().contains(task.serviceId().value()) && isListed(task.id(), view))
                .map(Task::id)
                .toList();
        var query = new KeptQuery(holder.ids(), listed, Optional.of(lines));
        var receiver = new TaskDemultiplexer(task -> {
            if (!query.selects(task) || isListed(task.id(), view) || !task.isVisible(output.user(), view)) {
                return DISCARDING_RECEIVER;
            }
            holders.recordServedTask(new LogHolders.ServedTask(task, holder.node()));
            return output.receivers().apply(LogPlan.origin(holder.node(), task.service(), task.id()));
        });
        var reading = new FutureTask<>(() -> {
            link.query(holder.node(), query, receiver);
            receiver.isWritingToClient = true;
            output.receivers().apply(Map.of()).flushLines();
            return true;
        });
        Thread thread = Thread.ofVirtual().name("kept-log").start(reading);
        try {
            while (!thread.join(SILENCE_TIMEOUT)
                    && (receiver.isWritingToClient || receiver.hasProgressed.getAndSet(false))) {}
        } finally {
            reading.cancel(true);
        }
        if (reading.state() != Future.State.SUCCESS && holder.isExpected() && !lines.follow()) {
            String reason = reading.isCancelled()
                    ? "no response"
                    : Printable.line(reading.exceptionNow().toString(), 200);
            LOG.log(
                    System.Logger.Level.INFO,
                    () -> "kept logs not read node=%s reason=%s".formatted(holder.node(), reason));
            output.missing().accept(holder.node());
        }
    }

    /// Returns whether both a task and its service exist in the cluster state. The tasks of a removed service
    /// remain in the state while stopping.
    private static boolean isListed(Id<Task> task, View view) {
        return view.tasks()
                .find(task)
                .flatMap(found -> view.services().find(found.serviceId()))
                .isPresent();
    }

    /// Splits a node's combined log stream by task. The node names a task before sending that task's lines, and
    /// the lines go to the receiver for that task.
    private static final class TaskDemultiplexer implements LogReceiver {
        /// Indicates that the node has sent log data since the last timeout check.
        final AtomicBoolean hasProgressed = new AtomicBoolean();
        /// Indicates a write to the client in progress, so that a slow client is not mistaken for an
        /// unresponsive node.
        volatile boolean isWritingToClient;

        /// Supplies the destination for the log lines of each task that the node announces.
        private final Function<KeptTask, LogReceiver> receivers;
        /// The destination for the log lines of the most recently announced task.
        private LogReceiver current = DISCARDING_RECEIVER;
        /// The number of tasks that the node has announced in this log stream, counted to enforce a limit.
        private int tasks;

        TaskDemultiplexer(Function<KeptTask, LogReceiver> receivers) {
            this.receivers = receivers;
        }

        @Override
        public void onTask(KeptTask task) throws IOException {
            if (++tasks > 2 * LogRetention.LOGS_MAX) {
                throw new IOException("the node names more tasks than it may keep");
            }
            current = receivers.apply(task);
            hasProgressed.set(true);
        }

        @Override
        public void onAttributes(String details) throws IOException {
            current.onAttributes(details);
        }

        @Override
        public void onLine(LogStream stream, Instant time, ByteBuffer text) throws IOException {
            isWritingToClient = true;
            current.onLine(stream, time, text);
            hasProgressed.set(true);
            isWritingToClient = false;
        }
    }
}
