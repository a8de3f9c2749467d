package io.panal.node.engine.cluster;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.request.Operation;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.LogPlan;
import io.panal.core.engine.Lookup;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.ClientGoneException;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.manager.logs.LogHolders;
import io.panal.manager.logs.LogSearch;
import io.panal.manager.logs.LogSearch.Holder;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.engine.formats.LogOptions;
import io.panal.node.swarm.Swarm;
import io.panal.node.swarm.TaskLogs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Handles `/services/{id}/logs` and `/tasks/{id}/logs`, merging the logs of many tasks into a single stream.
public final class ServiceLogCalls {
    private static final Logger LOG = System.getLogger(ServiceLogCalls.class.getName());
    /// Docker's error prefix for service logs that some nodes could not deliver.
    private static final String INCOMPLETE_LOGS_MESSAGE =
            "Error grabbing logs: rpc error: code = Unknown desc = warning: incomplete log stream. some logs could not be retrieved for the following reasons: ";
    private static final String NODE_UNAVAILABLE_MESSAGE = "node %s is not available";
    /// The time between checks for new tasks while following a service's logs.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Swarm swarm;
    /// Reads a task's log from the task's node.
    private final TaskLogs logs;

    /// The logs that a request selects.
    ///
    /// @param holders the nodes that retain logs of removed tasks
    /// @param tasks the function that selects the existing tasks from a cluster state
    private record LogSources(View view, List<Holder> holders, Function<View, Collection<Task>> tasks) {}

    /// Creates the log endpoints, which find tasks in the swarm's state and read through `logs`.
    public ServiceLogCalls(Swarm swarm, TaskLogs logs) {
        this.swarm = swarm;
        this.logs = logs;
    }

    /// Registers the log endpoints for services, tasks and removed services. Also serves task inspection, so that
    /// removed tasks with retained logs can be found.
    public void routes(Router router, ClusterCalls cluster) {
        router.on("GET", "/services/{id}/logs", this::streamServiceLogs)
                .on("GET", "/tasks/{id}/logs", this::streamTaskLogs);
        router.on("GET", Operation.SERVICE_REMOVED_LOGS.pattern(), this::streamRemovedServiceLogs);
        router.on("GET", Operation.TASK_INSPECT.pattern(), call -> {
            Optional<LogHolders.ServedTask> kept = findRemovedTask(call);
            if (kept.isPresent()) {
                call.exchange()
                        .respondJson(200, kept.get().task().json(kept.get().node()));
            } else {
                cluster.respond(call);
            }
        });
    }

    /// Finds the requested task among the removed tasks with retained logs, if visible to the caller.
    private Optional<LogHolders.ServedTask> findRemovedTask(Call call) {
        View view = swarm.localView().orElse(View.EMPTY);
        return logs.keptLogSearch()
                .flatMap(search -> search.holders().findServedTask(call.name("id"), view))
                .filter(removedTask ->
                        removedTask.task().isVisible(Caller.current().nonAdminUser(), view));
    }

    /// Returns the search for retained logs of removed tasks, or fails with 503 on a non-manager.
    private LogSearch requireLogSearch() throws HttpRefusal {
        return logs.keptLogSearch()
                .orElseThrow(() -> new HttpRefusal(503, "this node is no longer a manager: ask another"));
    }

    private void streamRemovedServiceLogs(Call call) throws IOException, InterruptedException {
        View view = requireManagerView();
        List<Holder> holders = requireLogSearch()
                .findHoldersOfRemoved(call.name("name"), view, Caller.current().nonAdminUser());
        if (holders.isEmpty()) {
            throw new HttpRefusal(404, "no node that responds keeps logs of a removed service " + call.name("name"));
        }
        stream(call, false, new LogSources(view, holders, _ -> List.of()));
    }

    private void streamServiceLogs(Call call) throws IOException, InterruptedException {
        View view = requireManagerView();
        Service service = Lookup.service(view, call.name("id"));
        boolean terminal = service.spec()
                .taskTemplate()
                .containerSpec()
                .filter(spec -> spec.tty())
                .isPresent();
        stream(
                call,
                terminal,
                new LogSources(
                        view, requireLogSearch().findHolders(service.id(), view), now -> now.tasksOf(service.id())));
    }

    private void streamTaskLogs(Call call) throws IOException, InterruptedException {
        View view = requireManagerView();
        Optional<LogHolders.ServedTask> kept = findRemovedTask(call);
        if (kept.isPresent()) {
            stream(call, false, new LogSources(view, List.of(kept.get().holder()), _ -> List.of()));
            return;
        }
        Task task = Lookup.task(view, call.name("id"));
        boolean terminal = view.containerOf(task).filter(spec -> spec.tty()).isPresent();
        stream(
                call,
                terminal,
                new LogSources(
                        view,
                        List.of(),
                        now -> now.tasks().find(task.id()).stream().toList()));
    }

    /// Returns the current cluster state, or fails with 503 if this node is not a manager.
    private View requireManagerView() throws IOException {
        SwarmStanding standing = swarm.standing();
        if (standing.refusal().isPresent()) {
            throw new HttpRefusal(503, standing.refusal().get());
        }
        return swarm.view();
    }

    /// Rejects a `tail` value that is neither a non-negative number nor `all`. Container logs differ: there, any
    /// word means all.
    static void validateTail(String tail) throws HttpRefusal {
        if (tail.matches("-[0-9]{1,18}")) {
            throw new HttpRefusal(400, "negative tail values not supported");
        }
        if (!tail.isEmpty() && !tail.equals("all") && !tail.matches("[0-9]{1,18}")) {
            throw new HttpRefusal(400, "tail value must be a positive integer or \"all\"");
        }
    }

    /// Sends the selected task logs to the client.
    ///
    /// @param terminal whether the tasks have a TTY, so that the output is not multiplexed
    private void stream(Call call, boolean terminal, LogSources requested) throws IOException, InterruptedException {
        validateTail(call.query().text("tail"));
        LogOptions options = LogOptions.of(call.query());
        String media = LogFrames.mediaType(terminal, call.version().isAtLeast(42));
        try (OutputStream out = call.exchange().streamMessages(200, media)) {
            readAllLogs(new LogFrames(out, terminal), options, requested);
        }
    }

    /// Reads the selected logs concurrently, and in follow mode keeps polling for new tasks.
    private void readAllLogs(LogFrames frames, LogOptions options, LogSources requested)
            throws IOException, InterruptedException {
        MemoryOwner owner = MemoryOwner.current();
        Set<Id<Task>> started = new HashSet<>();
        // By node, so that each unreachable node is reported once.
        Map<String, String> missing = new ConcurrentSkipListMap<>();
        Queue<WholeLines> ofRemovedTasks = new ConcurrentLinkedQueue<>();
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            View view = requested.view();
            var output = new LogSearch.Output(
                    Caller.current().nonAdminUser(),
                    origin -> {
                        var lines = new WholeLines(frames.logReceiver(options, origin), owner);
                        ofRemovedTasks.add(lines);
                        return lines;
                    },
                    node -> missing.put(node.value(), NODE_UNAVAILABLE_MESSAGE.formatted(node)));
            requireLogSearch().read(requested.holders(), options.query(), view, output, readers);
            do {
                for (Task task : requested.tasks().apply(view)) {
                    if (task.nodeId().isPresent() && hasContainer(task) && started.add(task.id())) {
                        readers.execute(() -> owner.bind().run(() -> readTaskLog(task, frames, options, missing)));
                    }
                }
                if (options.query().follow()) {
                    Thread.sleep(POLL_INTERVAL);
                    view = swarm.view();
                }
            } while (options.query().follow());
            readers.shutdown();
            while (!readers.awaitTermination(1, TimeUnit.MINUTES)) {
                LOG.log(Level.DEBUG, "logs are still being read");
            }
            for (WholeLines lines : ofRemovedTasks) {
                lines.close();
            }
            if (!missing.isEmpty()) {
                frames.fail(INCOMPLETE_LOGS_MESSAGE + String.join(", ", missing.values()));
            }
        } finally {
            readers.shutdownNow();
            ofRemovedTasks.forEach(WholeLines::discard);
        }
    }

    private static void sendToStderr(LogFrames frames, byte[] line) {
        try {
            frames.send(LogStream.STDERR, line);
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "the log's reader has left reason=" + gone);
        }
    }

    private static boolean hasContainer(Task task) {
        return task.status().containerStatus().isPresent();
    }

    /// Streams a task's log to the client. A read failure is reported at the end of the output, or immediately in
    /// follow mode.
    ///
    /// @param missing the map that receives the error message, by node ID
    private void readTaskLog(Task task, LogFrames frames, LogOptions options, Map<String, String> missing) {
        Map<String, String> attributes = LogPlan.origin(task.nodeId().orElseThrow(), task.serviceId(), task.id());
        try (var memory = MemoryAccount.claim("the log readers");
                var lines = new WholeLines(frames.logReceiver(options, attributes), MemoryOwner.current())) {
            if (MemoryOwner.current().isUser()) {
                memory.awaitSize(TaskLogs.READER_BYTES, TaskLogs.MEMORY_TIMEOUT);
            }
            logs.read(task, options.query(), lines);
            frames.flush();
        } catch (ClientGoneException | InterruptedIOException | ClosedByInterruptException gone) {
            LOG.log(Level.DEBUG, () -> "the log's reader has left reason=" + gone);
        } catch (IOException | RuntimeException failure) {
            LOG.log(Level.INFO, () -> "task log not read task=%s reason=%s".formatted(task.id(), failure.getMessage()));
            String node = String.valueOf(task.nodeId().orElseThrow());
            String reason = failure instanceof MemoryExhaustedException
                    ? String.valueOf(failure.getMessage())
                    : NODE_UNAVAILABLE_MESSAGE.formatted(node);
            if (missing.put(node, reason) == null && options.query().follow()) {
                var line = StandardCharsets.UTF_8.encode(reason + "\n");
                sendToStderr(frames, options.formatLine(Instant.now(), LogPlan.details(attributes), line));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
