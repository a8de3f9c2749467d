package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.cli.service.LogPrefixes;
import io.panal.cli.service.ServiceLogs;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackPaths;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import io.panal.kernel.system.CommandThreads;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;

/// Implements `stack logs`, which prints the output of all services of a stack, ordered by time.
final class StackLogs implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack logs",
            "[OPTIONS] [STACK]",
            "Fetch the logs of all services in the stack",
            StackNames.OPTION + ServiceLogs.OPTIONS,
            CommandUsage.Arity.OPTIONAL);

    private StackLogs() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackLogs());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolve(arguments, session);
        List<ServiceView> services = ServiceView.listOf(
                session.engine().list(StackPaths.listInStack(Operation.SERVICE_LIST, stack, Map.of())));
        if (services.isEmpty()) {
            throw CommandFailure.because("nothing found in stack: " + stack);
        }
        List<ParallelRequests.EngineCall<InputStream>> openings = new ArrayList<>();
        long replicas = 1;
        for (ServiceView service : services) {
            if (service.spec().containerSpec().hasTty()) {
                session.err()
                        .println(service.name() + " writes to a terminal: `panal service logs --raw " + service.name()
                                + "` shows it");
                continue;
            }
            replicas = Math.max(replicas, service.replicas());
            RequestPath query = ServiceLogs.addLogParameters(
                            RequestPath.of(Operation.SERVICE_LOGS, service.id()), arguments)
                    .with("details", 1)
                    .with("timestamps", 1);
            openings.add(engine -> engine.stream(query));
        }
        List<InputStream> streams = session.requests().runAll(openings);
        var lines = new LogPrefixes(session, arguments, Long.toString(replicas).length());
        if (!arguments.isOn("raw")) {
            lines.prefetch(TaskView.listOf(
                    session.engine().list(StackPaths.listInStack(Operation.TASK_LIST, stack, Map.of()))));
        }
        var printer = new Printer(
                session, lines, arguments.isOn("raw"), arguments.isOn("timestamps"), arguments.isOn("details"));
        try {
            if (arguments.isOn("follow")) {
                follow(streams, printer);
            } else {
                merge(streams, printer);
            }
        } finally {
            for (InputStream stream : streams) {
                stream.close();
            }
        }
        return 0;
    }

    /// Formats and prints timestamped log lines from several streams, one line at a time.
    private record Printer(
            Session session, LogPrefixes lines, boolean isRaw, boolean hasTimestamps, boolean hasDetails) {
        /// Prints one log line to stdout or stderr, with the prefix and timestamp that the options request.
        synchronized void print(FrameReader.Frame frame) throws CommandFailure, IOException {
            String line = frame.line();
            String timed = hasTimestamps ? line : line.substring(line.indexOf(' ') + 1);

            String text = isRaw ? withoutDetails(timed) : lines.format(timed);
            new FrameReader.Frame(frame.isError(), text).print(session);
        }

        /// Removes the `key=value` attributes from a raw log line, unless `--details` is set.
        private String withoutDetails(String timed) {
            int details = hasTimestamps ? timed.indexOf(' ') + 1 : 0;
            int text = timed.indexOf(' ', details) + 1;
            return hasDetails ? timed : timed.substring(0, details) + timed.substring(text);
        }
    }

    /// A log stream and the stream's next unprinted line, for merging by time.
    ///
    /// @param time the line's timestamp without the trailing `Z`, so that timestamps sort as strings
    private record Head(InputStream rest, FrameReader.Frame frame, String time) {
        /// Reads the next line of a log stream for merging; empty at the end of the stream.
        static Optional<Head> of(InputStream stream) throws CommandFailure, IOException {
            Optional<FrameReader.Frame> frame = FrameReader.next(stream);
            if (frame.isEmpty()) {
                return Optional.empty();
            }
            String line = frame.get().line();
            return Optional.of(new Head(stream, frame.get(), line.substring(0, Math.max(0, line.indexOf(' ') - 1))));
        }
    }

    /// Prints the lines of several time-ordered streams in overall timestamp order.
    private static void merge(List<InputStream> streams, Printer printer) throws CommandFailure, IOException {
        List<Head> heads = new ArrayList<>();
        for (InputStream stream : streams) {
            Head.of(stream).ifPresent(heads::add);
        }
        while (!heads.isEmpty()) {
            int oldest = 0;
            for (int i = 1; i < heads.size(); i++) {
                if (heads.get(i).time().compareTo(heads.get(oldest).time()) < 0) {
                    oldest = i;
                }
            }
            Head head = heads.remove(oldest);
            printer.print(head.frame());
            Head.of(head.rest()).ifPresent(heads::add);
        }
    }

    /// Prints the lines of all streams in arrival order, until the last stream ends.
    private static void follow(List<InputStream> streams, Printer printer) throws CommandFailure, IOException {
        try (var threads = CommandThreads.perTask()) {
            var copies = new ExecutorCompletionService<Boolean>(threads);
            for (InputStream stream : streams) {
                copies.submit(() -> copy(stream, printer));
            }
            for (int i = 0; i < streams.size(); i++) {
                Future<Boolean> ended = copies.take();
                ended.get();
            }
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case CommandFailure failure -> throw failure;
                case IOException failure -> throw failure;
                case null, default -> throw new IllegalStateException(failed.getCause());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Prints each line of a log stream on arrival, until the stream ends. Always returns true.
    private static boolean copy(InputStream stream, Printer printer) throws CommandFailure, IOException {
        for (var frame = FrameReader.next(stream); frame.isPresent(); frame = FrameReader.next(stream)) {
            printer.print(frame.get());
            printer.session().out().flush();
        }
        return true;
    }
}
