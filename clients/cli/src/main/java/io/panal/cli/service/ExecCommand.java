package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.ContainerExec;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import io.panal.kernel.system.ProcessSignals;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `panal exec`, which runs a command in a task or a container, like `docker exec`.
public final class ExecCommand {
    /// The buffer size for copying stdin.
    private static final int BUFFER_BYTES = 32_768;

    private static final CommandUsage USAGE = CommandUsage.of(
            "panal exec",
            "[OPTIONS] TASK COMMAND [ARG...]",
            "Execute a command in a running task or container",
            """
            -d, --detach   Run the command in the background
            -e, --env list   Set environment variables
            -i, --interactive   Pass STDIN to the command
            -t, --tty   Allocate a pseudo-TTY
            -u, --user string   Username or UID (format: "<name|uid>[:<group|gid>]")
            -w, --workdir string   Working directory inside the container
            """,
            new CommandUsage.Arity(2, Integer.MAX_VALUE, true));

    private ExecCommand() {}

    /// Returns the definition of `panal exec` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, ExecCommand::run);
    }

    /// Runs the command in the container, and returns the command's exit code.
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject spec = buildSpec(arguments, session);
        if (arguments.isOn("detach")) {
            String id = session.engine()
                    .post(RequestPath.of(Operation.CONTAINER_EXEC, arguments.operand(0)), spec.map())
                    .id();
            session.engine().post(RequestPath.of(Operation.EXEC_START, id), Map.of("Detach", true));
            return 0;
        }
        boolean hasInput = arguments.isOn("interactive");
        boolean hasTerminal = arguments.isOn("tty");
        if (hasInput && hasTerminal && !StandardStreams.isTerminal(0)) {
            throw CommandFailure.because("the input device is not a TTY: leave out -t");
        }
        try (var process =
                ContainerExec.start(session.endpoint(), arguments.operand(0), spec.put("AttachStdin", hasInput))) {
            try (Closeable _ = (hasInput && hasTerminal) ? StandardStreams.enterRawMode() : () -> {}) {
                if (hasInput) {
                    Thread.ofPlatform().name("exec input").daemon().start(() -> copyInput(session.in(), process));
                }
                if (hasTerminal) {
                    ProcessSignals.on("WINCH", () -> resize(process, session));
                    FrameReader.copyPlain(process.output(), session);
                } else {
                    FrameReader.copyBinary(process.output(), session);
                }
            }
            return process.awaitExitCode();
        }
    }

    /// Returns the API's description of the process. `--env NAME` takes the value from the client's environment.
    private static JsonObject buildSpec(Arguments arguments, Session session) {
        List<String> variables = arguments.all("env").stream()
                .map(entry -> session.environment().containsKey(entry) ? entry + "=" + session.variable(entry) : entry)
                .toList();
        JsonObject spec = JsonObject.empty()
                .put("Cmd", arguments.operands().subList(1, arguments.operands().size()))
                .put("Env", variables)
                .put("User", arguments.text("user"))
                .put("WorkingDir", arguments.text("workdir"))
                .put("Tty", arguments.isOn("tty"));
        if (arguments.isOn("tty")) {
            StandardStreams.size()
                    .ifPresent(size -> spec.put("ConsoleSize", List.of((long) size.rows(), (long) size.columns())));
        }
        return spec;
    }

    /// Sends stdin to the process, and then closes the process's input.
    private static void copyInput(InputStream in, ContainerExec process) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (Closeable _ = process::closeInput) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                process.write(buffer, count);
            }
        } catch (IOException _) {
            // A process need not read all input. The reader of the output reports a lost connection.
            return;
        }
    }

    /// Sends the window's current size. Each signal has a thread, and the lock keeps the newest size last.
    private static synchronized void resize(ContainerExec process, Session session) {
        Optional<StandardStreams.WindowSize> size = StandardStreams.size();
        try {
            if (size.isPresent()) {
                process.resize(size.get().columns(), size.get().rows());
            }
        } catch (IOException failure) {
            session.err().print("could not resize the terminal: " + failure.getMessage() + "\r\n");
        }
    }
}
