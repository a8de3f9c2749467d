package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.api.host.CreateExecution;
import io.panal.api.host.StartExecution;
import io.panal.containers.lifecycle.CommandExit;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.ExecPlan;
import io.panal.containers.lifecycle.Execution;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.TerminalSize;
import io.panal.http.Call;
import io.panal.http.Duplex;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/exec` routes, which run additional processes in containers. Keeps the last 1,000 exec instances
/// in memory, until the daemon exits.
public final class ExecCalls {
    private static final Logger LOG = System.getLogger(ExecCalls.class.getName());
    /// The number of exec instances in memory above which finished instances are evicted.
    private static final int EXEC_INSTANCES_MAX = 1000;
    /// The longest time that a terminal resize waits for the exec process to start.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private final Containers containers;
    /// Looks up the container in which an exec runs.
    private final ContainerServices host;
    /// Publishes exec events for `docker events`.
    private final ContainerEventPublisher watch;
    /// The source of exec IDs.
    private final SecureRandom random = new SecureRandom();
    private final Map<String, ExecInstance> execsById = new LinkedHashMap<>();

    /// Creates the exec handlers for this host's containers.
    public ExecCalls(ContainerServices host) {
        this.containers = host.containers();
        this.host = host;
        this.watch = host.watch();
    }

    /// A process that a client has created with `docker exec`.
    ///
    /// @param started the process; empty before the start
    /// @param failure the exit code, if the process could not be started
    private record ExecInstance(
            String id,
            String container,
            ExecPlan plan,
            String detachKeys,
            Optional<Execution> started,
            Optional<Integer> failure) {
        boolean isRunning() {
            return started.isPresent() && started.get().exitCode().isEmpty();
        }

        boolean isEnded() {
            return started.isPresent() && started.get().exitCode().isPresent();
        }

        /// Returns a copy that records the started process.
        ExecInstance startedAs(Execution execution) {
            return new ExecInstance(id, container, plan, detachKeys, Optional.of(execution), Optional.empty());
        }

        boolean isStartAttempted() {
            return started.isPresent() || failure.isPresent();
        }

        /// Returns a copy that records a failed start with the given exit code.
        ExecInstance failedWith(int code) {
            return new ExecInstance(id, container, plan, detachKeys, Optional.empty(), Optional.of(code));
        }
    }

    /// Registers the handlers that create, start, resize and inspect exec instances.
    public void routes(Router router) {
        router.on("POST", "/containers/{name}/exec", this::create)
                .on("POST", "/exec/{id}/start", this::start)
                .on("POST", "/exec/{id}/resize", this::resize)
                .on("GET", "/exec/{id}/json", this::inspect);
    }

    /// Returns the IDs of the exec instances that are running in a container.
    synchronized List<String> runningExecIds(String container) {
        return execsById.values().stream()
                .filter(exec -> exec.container().equals(container) && exec.isRunning())
                .map(ExecInstance::id)
                .toList();
    }

    /// Adds or replaces an exec instance, and evicts the oldest finished instance when over the limit.
    private synchronized void store(ExecInstance exec) {
        execsById.put(exec.id(), exec);
        notifyAll();
        if (execsById.size() > EXEC_INSTANCES_MAX) {
            // An instance that nobody has started goes only if a client keeps creating such instances.
            boolean isFlooded = execsById.values().stream()
                            .filter(old -> !old.isStartAttempted())
                            .count()
                    > EXEC_INSTANCES_MAX / 2;
            // Running processes are kept, because clients will ask for their exit code.
            execsById.values().stream()
                    .filter(old ->
                            isFlooded ? !old.isStartAttempted() : (old.failure().isPresent() || old.isEnded()))
                    .findFirst()
                    .map(ExecInstance::id)
                    .ifPresent(execsById::remove);
        }
    }

    /// Returns the exec instance with this ID, or fails with 404.
    private synchronized ExecInstance require(String id) throws HttpRefusal {
        ExecInstance exec = execsById.get(id);
        if (exec == null) {
            throw new HttpRefusal(404, "No such exec instance: " + id);
        }
        return exec;
    }

    /// Returns the container with this name or ID, if the container can run another process.
    ///
    /// @throws HttpRefusal with status 409 if the container is restarting, stopped or paused
    private Container requireRunningContainer(String name) throws IOException {
        Container container = containers.awaitBriefPauseEnd(host.requireSettled(name));
        if (container.restarts().pending()) {
            throw new HttpRefusal(
                    409, "Container %s is restarting, wait until the container is running".formatted(container.id()));
        }
        if (!(container.state() instanceof ContainerState.Running running)) {
            throw new HttpRefusal(409, "container %s is not running".formatted(container.id()));
        }
        if (running.paused()) {
            throw new HttpRefusal(409, "Container %s is paused, unpause the container before exec".formatted(name));
        }
        return container;
    }

    /// Registers a new exec instance without starting the process, and responds with the exec ID.
    private void create(Call call) throws IOException {
        CreateExecution body = JsonBodies.read(call, CreateExecution.class);
        if (body.cmd().isEmpty()) {
            throw new HttpRefusal(400, "No exec command specified");
        }
        Container container = requireRunningContainer(call.name("name"));
        try {
            byte[] _ = DetachKeys.parse(body.detachKeys());
        } catch (HttpRefusal _) {
            throw new HttpRefusal(500, "Invalid escape keys (%s) provided".formatted(body.detachKeys()));
        }
        if (!body.user().isEmpty()) {
            containers.requireUser(container.id(), body.user());
        }
        var plan = new ExecPlan(
                body.cmd(),
                body.env(),
                nonEmpty(body.user()),
                nonEmpty(body.workingDir()),
                body.tty(),
                body.attachStdin(),
                body.privileged(),
                TerminalSize.of(body.consoleSize()));
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        String id = HexFormat.of().formatHex(bytes);
        var exec = new ExecInstance(id, container.id(), plan, body.detachKeys(), Optional.empty(), Optional.empty());
        store(exec);
        publishEvent(exec, "exec_create: " + commandLine(plan), Map.of());
        ObjectNode node = JsonBodies.object();
        node.put("Id", id);
        JsonBodies.respondJson(call, 201, node);
    }

    /// Formats a command for exec events: the program, a space, and the arguments. Docker keeps the space even
    /// without arguments.
    private static String commandLine(ExecPlan plan) {
        List<String> words = plan.arguments();
        return words.getFirst() + " " + String.join(" ", words.subList(1, words.size()));
    }

    private static Optional<String> nonEmpty(String value) {
        return Optional.of(value).filter(text -> !text.isEmpty());
    }

    /// Starts an exec instance, and relays the standard streams unless the request sets `Detach`.
    private void start(Call call) throws IOException {
        StartExecution body = JsonBodies.read(call, StartExecution.class);
        ExecInstance exec = require(call.name("id"));
        Container _ = requireRunningContainer(exec.container());
        if (exec.isStartAttempted()) {
            boolean runs = exec.isRunning();
            throw new HttpRefusal(
                    409, "exec command %s %s".formatted(exec.id(), runs ? "is already running" : "has already run"));
        }
        if (body.detach()) {
            Execution execution = startProcess(exec, body);
            Thread.ofVirtual().name("exec " + exec.id()).start(() -> discardOutput(execution));
            JsonBodies.respondEmpty(call, 200);
            return;
        }
        // The start request decides how the output is sent, whatever terminal the process has.
        boolean terminal = body.tty();
        byte[] keys =
                exec.plan().terminal() ? DetachKeys.parse(body.detachKeys().orElse(exec.detachKeys())) : new byte[0];
        String media = LogFrames.mediaType(terminal, call.version().isAtLeast(42));
        // The process starts even if its client leaves at once.
        call.exchange().setDisconnectListener(() -> {});
        try (Duplex duplex = call.exchange().upgrade(media)) {
            var frames = new LogFrames(duplex.output(), terminal);
            Execution execution;
            try {
                execution = startProcess(exec, body);
            } catch (IOException failure) {
                // The response has already begun. Like dockerd, write the error into the stream; the exit code
                // signals the failure.
                String line = failure.getMessage() + "\r\n";
                frames.send(LogStream.STDOUT, line.getBytes(StandardCharsets.UTF_8));
                return;
            }
            call.exchange().setDisconnectListener(Thread.currentThread()::interrupt);
            relayStreams(execution, new DetachKeys(duplex.input(), keys), frames);
        }
    }

    private void publishEvent(ExecInstance exec, String action, Map<String, String> extraAttributes) {
        Map<String, String> attributes = new TreeMap<>(extraAttributes);
        attributes.put("execID", exec.id());
        containers
                .find(exec.container())
                .ifPresent(container -> watch.publishLater(container, action, attributes, Instant.now()));
    }

    /// Waits until the process exits, and publishes the `exec_die` event with the exit code.
    private void publishExitWhenDone(ExecInstance exec, Execution execution) {
        Interrupts.runOrReturn(
                () -> publishEvent(exec, "exec_die", Map.of("exitCode", String.valueOf(execution.await()))));
    }

    /// Launches an exec instance's process in the container, and records the success or failure.
    private Execution startProcess(ExecInstance exec, StartExecution request) throws IOException {
        ExecPlan plan = TerminalSize.of(request.consoleSize())
                .map(exec.plan()::withTerminalSize)
                .orElse(exec.plan());
        try {
            publishEvent(exec, "exec_start: " + commandLine(exec.plan()), Map.of());
            Execution execution = containers.exec(exec.container(), plan);
            store(exec.startedAs(execution));
            Thread.ofVirtual().name("exec-end " + exec.id()).start(() -> publishExitWhenDone(exec, execution));
            return execution;
        } catch (ContainersException failure) {
            store(exec.failedWith(CommandExit.of(failure, CommandExit.CANNOT_RUN)));
            throw failure;
        } catch (IOException failure) {
            store(exec.failedWith(CommandExit.CANNOT_RUN));
            throw new HttpRefusal(500, "cannot prepare the command, check the daemon's exec-root: " + failure);
        }
    }

    /// Drains the output of a detached exec process.
    private static void discardOutput(Execution execution) {
        try {
            execution.forward((_, _) -> {});
        } catch (IOException nobodyListens) {
            Thread.currentThread().interrupt();
        }
    }

    /// Relays stdin and output between a client and a process, until the process exits or the client detaches or
    /// disconnects.
    private static void relayStreams(Execution execution, DetachKeys from, LogFrames frames) throws IOException {
        Thread handler = Thread.currentThread();
        // The input thread is never interrupted: input that a client sent before disconnecting must still arrive.
        Thread.ofVirtual().name("exec input").start(() -> {
            if (copyInputUntilDetach(from, execution.input().orElseGet(OutputStream::nullOutputStream))) {
                handler.interrupt();
            }
        });
        try {
            execution.forward(frames::send);
            execution.await();
        } catch (InterruptedException _) {
            throw Interrupts.failure("the client has left");
        }
    }

    /// Copies a client's input to the process until the input ends or the client detaches. The process keeps
    /// running.
    ///
    /// @return true if the client has detached, in which case stdin stays open
    private static boolean copyInputUntilDetach(DetachKeys from, OutputStream into) {
        try {
            try {
                StreamCopies.copy(from, into);
            } finally {
                if (!from.isDetached()) {
                    into.close();
                }
            }
        } catch (IOException ended) {
            // The process has ended or the client has disconnected; both end the exchange elsewhere.
            LOG.log(Level.DEBUG, () -> "input ended reason=" + ended.getMessage());
        }
        return from.isDetached();
    }

    /// Sets the terminal size of an exec process, after waiting for the process to start.
    private void resize(Call call) throws IOException, InterruptedException {
        int height = parseTerminalDimension(call, "height");
        int width = parseTerminalDimension(call, "width");
        Container _ = requireRunningContainer(require(call.name("id")).container());
        Execution execution = awaitStartAttempt(call.name("id"))
                .started()
                .orElseThrow(() -> new HttpRefusal(400, "exec process is not started"));
        if (execution.exitCode().isPresent()) {
            throw new HttpRefusal(500, "cannot resize a stopped container: unknown");
        }
        execution.resize(width, height);
        JsonBodies.respondEmpty(call, 200);
    }

    /// Waits until an exec process has started or failed to start, so that a terminal resize does not come too
    /// early.
    ///
    /// A client requests the resize as soon as the headers of the start response arrive, which may be before the
    /// process exists.
    private synchronized ExecInstance awaitStartAttempt(String id) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(START_TIMEOUT);
        while (!require(id).isStartAttempted()) {
            if (deadline.isOver()) {
                throw new HttpRefusal(500, "timeout waiting for exec session ready");
            }
            wait(Math.max(1, deadline.remaining().toMillis()));
        }
        return require(id);
    }

    /// Parses a terminal's width or height from the query, as an unsigned 32-bit number.
    ///
    /// @param dimension the word `width` or `height`, whose first letter is the query parameter
    static int parseTerminalDimension(Call call, String dimension) throws HttpRefusal {
        String text = call.query().text(dimension.substring(0, 1));
        if (text.matches("0*[0-9]{1,10}") && Long.parseLong(text) < 1L << 32) {
            return Integer.parseUnsignedInt(text);
        }
        String reason = text.matches("-?[0-9]+") ? "value out of range" : "invalid syntax";
        throw new HttpRefusal(400, "invalid resize %s \"%s\": %s".formatted(dimension, text, reason));
    }

    /// Responds with an exec instance's command, state and exit code.
    private void inspect(Call call) throws IOException {
        ExecInstance exec = require(call.name("id"));
        List<String> arguments = new ArrayList<>(exec.plan().arguments());
        ObjectNode node = JsonBodies.object();
        node.put("ID", exec.id());
        node.put("Running", exec.isRunning());
        int code = exec.failure()
                .orElseGet(() -> exec.started()
                        .map(execution -> execution.exitCode().orElse(0))
                        .orElse(0));
        boolean over = exec.failure().isPresent() || exec.isEnded();
        if (over) {
            node.put("ExitCode", code);
        } else {
            node.putNull("ExitCode");
        }
        ObjectNode process = node.putObject("ProcessConfig");
        process.put("tty", exec.plan().terminal());
        process.put("entrypoint", arguments.removeFirst());
        process.set("arguments", Codec.JSON.tree(arguments));
        process.put("privileged", exec.plan().privileged());
        exec.plan().user().ifPresent(user -> process.put("user", user));
        node.put("OpenStdin", exec.plan().stdin());
        node.put("OpenStderr", true);
        node.put("OpenStdout", true);
        node.put("CanRemove", false);
        node.put("ContainerID", exec.container());
        node.put("DetachKeys", exec.detachKeys());
        node.put("Pid", exec.started().map(Execution::pid).orElse(0));
        JsonBodies.respondJson(call, 200, node);
    }
}
