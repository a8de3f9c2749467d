package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.StreamPump.Source;
import io.panal.containers.logs.Forwarders;
import io.panal.containers.logs.LogFile;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReader;
import io.panal.containers.logs.LogReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.LogPlan;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Writes one container's stdout and stderr to the log file and to the attached clients, across all runs.
final class ContainerOutput {
    /// The longest wait for each output pipe's EOF after the process has exited.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private static final System.Logger LOG = System.getLogger(ContainerOutput.class.getName());

    /// The container's ID, for log messages.
    private final String id;
    /// Reads the container's stdout and stderr pipes.
    private final StreamPump pump;
    /// The container's log driver and rotation settings.
    private final LogPlan plan;
    /// Sends log lines to drivers such as syslog or Fluentd.
    private final Forwarders forwarders;
    /// The container's `ID-json.log` file.
    private final LogFile log;
    /// The unsent output of each client of `docker attach`.
    private final List<OutputBuffer> clientBuffers = new CopyOnWriteArrayList<>();
    /// Indicates that the last write to the log failed. Only the pump's thread accesses this field.
    private boolean isLosingLines;

    /// The open stdout and stderr pipes; empty while no process runs.
    private final List<Source> sources = new CopyOnWriteArrayList<>();

    ContainerOutput(StreamPump pump, Path directory, ContainerPlan plan, Forwarders forwarders) {
        this.forwarders = forwarders;
        this.id = plan.id();
        this.pump = pump;
        var path = directory.resolve(plan.id() + "-json.log");
        this.plan = plan.host().log();
        this.log = new LogFile(path, this.plan, pump.lines());
    }

    /// Opens the log, starts log forwarding, and begins to read the process's output pipes, which must exist.
    void open(ProcessStreams streams) throws IOException {
        log.begin();
        forwarders.begin(plan, log);
        var opened = new ArrayList<Source>();
        opened.add(pump.read(Path.of(streams.output()), sink(LogStream.STDOUT)));
        if (!streams.error().isEmpty()) {
            opened.add(pump.read(Path.of(streams.error()), sink(LogStream.STDERR)));
        }
        sources.addAll(opened);
    }

    /// Returns the callback that copies one output pipe's bytes to the attached clients and the log file.
    private StreamPump.Sink sink(LogStream stream) {
        return new StreamPump.Sink() {
            @Override
            public boolean outlivesDaemon() {
                return true;
            }

            @Override
            public boolean onBytes(byte[] bytes, int length) throws IOException {
                boolean more = true;
                for (var tap : clientBuffers) {
                    more &= tap.offer(stream, bytes, length);
                }
                appendToLog(stream, bytes, length);
                return more;
            }

            @Override
            public void onEnd() {
                // Clients stay attached until the process ends: it may close its outputs and still read its input.
            }
        };
    }

    /// Appends output to the log file. If the disk is full, lines are lost, one warning is logged, and the
    /// container keeps running.
    private void appendToLog(LogStream stream, byte[] bytes, int length) {
        try {
            log.append(stream, bytes, length);
            isLosingLines = false;
        } catch (IOException full) {
            if (!isLosingLines) {
                LOG.log(Level.WARNING, () -> "cannot write log, lines are lost id=%s reason=%s".formatted(id, full));
            }
            isLosingLines = true;
        }
    }

    /// Returns whether this daemon is reading the container's output pipes.
    boolean isOpen() {
        return !sources.isEmpty();
    }

    /// Drains the output pipes, closes the log and detaches all clients. Call this after the process has exited.
    void finish() {
        clientBuffers.forEach(OutputBuffer::drain);
        sources.forEach(Source::poll);
        try {
            for (var source : sources) {
                if (!source.endLatch().await(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    source.finish();
                    source.endLatch().await();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        sources.clear();
        try {
            log.close();
        } catch (IOException full) {
            LOG.log(Level.WARNING, () -> "cannot write the end of a log id=%s reason=%s".formatted(id, full));
        }
        detachAllClients();
    }

    /// Signals the end of the output to all attached clients, and unregisters the clients.
    private void detachAllClients() {
        // A client that attaches in this moment stays for the next run.
        var present = List.copyOf(clientBuffers);
        clientBuffers.removeAll(present);
        present.forEach(OutputBuffer::end);
    }

    /// Attaches a client, which receives the output from now on, until the process ends or [#detach].
    OutputBuffer attach() {
        var tap = new OutputBuffer(() -> sources.forEach(Source::resume));
        clientBuffers.add(tap);
        return tap;
    }

    /// Unregisters an attached client, and drops the client's unsent output.
    void detach(OutputBuffer tap) {
        clientBuffers.remove(tap);
        tap.discard();
    }

    /// Closes the log of a stopped container, and detaches all clients. The log may then be deleted.
    void close() throws IOException {
        detachAllClients();
        log.close();
        log.stopCompressing();
    }

    /// Sends the log driver the lines that the previous daemon has not forwarded.
    void resumeForwarding() {
        forwarders.resume(plan, log);
    }

    /// Streams the log lines that match `query` to the receiver, for `docker logs`.
    void read(LogQuery query, LogReceiver receiver) throws IOException {
        new LogReader(log, query, receiver).read();
    }
}
