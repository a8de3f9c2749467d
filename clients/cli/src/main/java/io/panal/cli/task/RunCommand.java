package io.panal.cli.task;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.EngineDuplex;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.ExitAction;
import io.panal.client.session.StandardStreams;
import io.panal.client.view.ResultView;
import io.panal.client.view.TaskView;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.ProcessSignals;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Implements `panal run`, which runs a command in a new container with the settings of a service or job.
public final class RunCommand {
    /// The exit status if the container could not run, as in Docker.
    private static final int NOT_RUN = 125;

    private static final Duration POLL_INTERVAL_MIN = Duration.ofMillis(10);
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(250);
    /// The time after which a task that no node takes counts as failed.
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(20);
    /// The time for which the result is awaited after the output has ended.
    private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(30);

    private static final CommandUsage USAGE = CommandUsage.of(
            "panal run",
            "[OPTIONS] SERVICE|JOB [COMMAND] [ARG...]",
            "Run a command in a new container with the image, variables, secrets, volumes and networks of a service or job",
            """
            -d, --detach   Leave it running in the background, and print the name of its job
            --entrypoint string   Replace the entry point
            --env list   Set a variable, as NAME=VALUE; NAME alone takes your shell's value
            """ + StackNames.OPTIONS + """
            -i, --interactive   Pass STDIN to the command
            --rm   Accepted as in `docker compose run`; the container is always removed
            -t, --tty   Allocate a pseudo-TTY
            -u, --user string   Username or UID (format: "<name|uid>[:<group|gid>]")
            -w, --workdir string   Working directory inside the container
            """,
            new CommandUsage.Arity(1, Integer.MAX_VALUE, true));

    private final Arguments arguments;
    private final Session session;
    /// The ID of the one-off job.
    private final String job;

    private RunCommand(Arguments arguments, Session session, String job) {
        this.arguments = arguments;
        this.session = session;
        this.job = job;
    }

    /// Returns the definition of `panal run` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, RunCommand::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.text("environment").contains("=")) {
            throw CommandFailure.because("-e chooses the environment, such as staging: set a variable with --env");
        }
        boolean isDetached = arguments.isOn("detach");
        if (!isDetached && arguments.isOn("interactive") && arguments.isOn("tty") && !StandardStreams.isTerminal(0)) {
            throw CommandFailure.because("the input device is not a TTY: leave out -t");
        }
        session.engine().connectEarly();
        ServiceTarget target = ServiceTarget.find(arguments.operand(0), arguments, session);
        ResultView created = session.engine()
                .post(RequestPath.of(Operation.SERVICE_RUN, target.service().id()), toRequest(arguments, session));
        created.warnings().forEach(warning -> session.err().println("Warning: " + warning));
        var command = new RunCommand(arguments, session, created.id());
        if (isDetached) {
            command.awaitStart();
            session.out().println(created.name());
            return 0;
        }
        DaemonAddress daemon = session.endpoint();
        String version = session.engine().version();
        try (ExitAction _ = ExitAction.register(() -> command.remove(daemon, version))) {
            return command.attach();
        }
    }

    private static Map<String, Object> toRequest(Arguments arguments, Session session) {
        return Map.of(
                "Args", arguments.operands().subList(1, arguments.operands().size()),
                "Entrypoint", arguments.has("entrypoint") ? List.of(arguments.text("entrypoint")) : List.of(),
                "Env",
                        arguments.all("env").stream()
                                .map(entry -> entry.contains("=") ? entry : entry + "=" + session.variable(entry))
                                .map(entry -> entry.replace("{{", "{{\"{{\"}}"))
                                .toList(),
                "User", arguments.text("user"),
                "Dir", arguments.text("workdir"),
                "Terminal", arguments.isOn("tty"),
                "Input", arguments.isOn("interactive"),
                "Detached", arguments.isOn("detach"));
    }

    /// Waits until a detached job runs or has succeeded, and removes one that cannot start.
    private void awaitStart() throws CommandFailure, IOException {
        try {
            TaskView task = awaitTask(found -> found.hasState(TaskState.RUNNING), Optional.empty());
            if (!task.hasState(TaskState.RUNNING) && !hasRun(task)) {
                throw describeFailure(task);
            }
        } catch (CommandFailure failed) {
            remove(session.endpoint(), session.engine().version());
            throw failed;
        }
    }

    /// Connects the standard streams to the container, which then starts, and returns its exit status.
    private int attach() throws CommandFailure, IOException {
        TaskView task = awaitTask(found -> !found.containerId().isEmpty(), Optional.empty());
        if (hasEnded(task)) {
            throw describeFailure(task);
        }
        String container = task.containerId();
        boolean hasInput = arguments.isOn("interactive");
        boolean hasTerminal = arguments.isOn("tty");
        RequestPath streams = RequestPath.of(Operation.CONTAINER_ATTACH, container)
                .with("stream", 1)
                .with("stdout", 1)
                .with("stderr", 1)
                .with("stdin", hasInput);
        RequestPath hold = RequestPath.of(Operation.CONTAINER_WAIT, container)
                .with("condition", "next-exit")
                .with("hold", 1);
        EngineClient engine = session.engine();
        try (EngineDuplex process = EngineDuplex.open(session.endpoint(), engine.version(), streams);
                InputStream _ = engine.stream(hold, "", InputStream.nullInputStream(), 0);
                Closeable _ = hasInput && hasTerminal ? StandardStreams.enterRawMode() : () -> {}) {
            if (hasInput) {
                Thread.ofPlatform().name("run input").daemon().start(() -> sendInput(process));
            }
            if (hasTerminal) {
                DaemonAddress daemon = session.endpoint();
                String version = engine.version();
                ProcessSignals.on("WINCH", () -> resize(container, daemon, version));
                Thread.ofPlatform().name("run size").daemon().start(() -> resize(container, daemon, version));
                FrameReader.copyPlain(process.output(), session);
            } else {
                FrameReader.copyBinary(process.output(), session);
            }
            session.out().flush();
            task = awaitTask(_ -> false, Optional.of(RESULT_TIMEOUT));
        }
        if (!hasRun(task)) {
            throw describeFailure(task);
        }
        return (int) task.exitCode();
    }

    private void sendInput(EngineDuplex process) {
        try {
            process.send(session.in());
        } catch (IOException _) {
            // A process need not read all input. The reader of the output reports a lost connection.
        }
    }

    /// Sends the window's size. The first attempts may come before the container has started.
    private static synchronized void resize(String container, DaemonAddress daemon, String version) {
        Optional<StandardStreams.WindowSize> size = StandardStreams.size();
        for (int attempt = 0; size.isPresent() && attempt < 100; attempt++) {
            try (var engine = new EngineClient(() -> new HttpConnection(daemon), version)) {
                engine.post(
                        RequestPath.of(Operation.CONTAINER_RESIZE, container)
                                .with("w", size.get().columns())
                                .with("h", size.get().rows()),
                        null);
                return;
            } catch (IOException _) {
                LockSupport.parkNanos(POLL_INTERVAL_MIN.multipliedBy(3).toNanos());
            }
        }
    }

    /// Polls the job's task until it fulfils a condition or has ended.
    private TaskView awaitTask(Predicate<TaskView> condition, Optional<Duration> timeout)
            throws CommandFailure, IOException {
        Duration began = session.monotonicTime();
        while (true) {
            Duration waited = session.monotonicTime().minus(began);
            boolean isOverdue =
                    timeout.filter(limit -> waited.compareTo(limit) > 0).isPresent();
            TaskView task = fetchTask(timeout.isPresent() && !isOverdue);
            if (hasEnded(task) || condition.test(task)) {
                return task;
            }
            if (isOverdue) {
                throw CommandFailure.withExitCode(
                        NOT_RUN,
                        "the connection to the container has ended without its exit status; its node stops it");
            }
            if (timeout.isEmpty() && task.nodeId().isEmpty() && waited.compareTo(PLACEMENT_TIMEOUT) > 0) {
                throw describeFailure(task);
            }
            try {
                session.pause(Duration.ofNanos(
                        Math.clamp(waited.toNanos() / 20, POLL_INTERVAL_MIN.toNanos(), POLL_INTERVAL_MAX.toNanos())));
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted");
            }
        }
    }

    /// Fetches the job's only task; one without fields if there is none yet.
    ///
    /// @param toleratesElection whether a swarm without a leader gives the same
    private TaskView fetchTask(boolean toleratesElection) throws CommandFailure, IOException {
        try {
            return TaskView.listOf(session.engine()
                            .list(RequestPath.of(Operation.TASK_LIST).filter("service", job)))
                    .stream()
                    .findFirst()
                    .orElse(TaskView.none());
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                throw CommandFailure.withExitCode(
                        NOT_RUN, "the container was stopped, because its job or its stack was removed");
            }
            if (toleratesElection && refused.kind() == RefusedException.Kind.UNAVAILABLE) {
                return TaskView.none();
            }
            throw refused;
        }
    }

    private static boolean hasEnded(TaskView task) {
        return Stream.of(TaskState.values()).anyMatch(state -> state.isTerminal() && task.hasState(state));
    }

    /// Returns whether a task's program has run and has exited by itself.
    private static boolean hasRun(TaskView task) {
        return task.hasState(TaskState.COMPLETE) || (task.hasState(TaskState.FAILED) && task.exitCode() != 0);
    }

    private static CommandFailure describeFailure(TaskView task) {
        String reason = task.error();
        return CommandFailure.withExitCode(
                NOT_RUN,
                "the container has not run to its end: "
                        + (reason.isEmpty() ? "its task is " + task.stateWord() : reason));
    }

    /// Removes the job, on a new connection because a signal may interrupt the session's.
    private void remove(DaemonAddress daemon, String version) {
        try (var engine = new EngineClient(() -> new HttpConnection(daemon), version)) {
            engine.delete(Operation.SERVICE_REMOVE, job);
        } catch (IOException _) {
            // The node stops the container of a client that has left, and the leader removes its job.
        }
    }
}
