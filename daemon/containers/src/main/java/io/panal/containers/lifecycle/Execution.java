package io.panal.containers.lifecycle;

import io.panal.containerd.process.Status;
import io.panal.containerd.tasks.CloseIORequest;
import io.panal.containerd.tasks.DeleteProcessRequest;
import io.panal.containerd.tasks.ExecProcessRequest;
import io.panal.containerd.tasks.GetRequest;
import io.panal.containerd.tasks.KillRequest;
import io.panal.containerd.tasks.ResizePtyRequest;
import io.panal.containerd.tasks.StartRequest;
import io.panal.containers.lifecycle.StreamPump.Source;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.specification.AppArmor;
import io.panal.containers.store.Containerd;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// An exec process in a running container, with the process's streams. A restarted daemon does not recover exec
/// processes.
public final class Execution {
    /// The longest wait for an output pipe's EOF after the exec process has exited.
    private static final int DRAIN_MILLIS = 2000;

    private final Containerd containerd;
    /// Transfers data through the exec process's stdin, stdout and stderr pipes.
    private final StreamPump pump;
    /// The ID of the container in which the exec process runs.
    private final String container;
    /// The exec ID: 64 hexadecimal digits.
    private final String id;
    /// The paths of the exec process's stdin, stdout and stderr pipes.
    private final ProcessStreams streams;
    /// The stdout and stderr pipes that are being read.
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    /// The exec process's output that the client has not read yet.
    private final OutputBuffer output = new OutputBuffer(() -> sources().forEach(Source::resume));
    /// Opens when containerd has responded to the start request.
    private final CountDownLatch startResponded = new CountDownLatch(1);
    /// Opens when the exec process has exited, or has failed to start.
    private final CountDownLatch ended = new CountDownLatch(1);
    /// The exec process's stdin; empty if not requested.
    private volatile Optional<InputPipe> input = Optional.empty();
    /// The exit code; empty while the process runs.
    private volatile OptionalInt code = OptionalInt.empty();
    /// The exec process's PID on the host; 0 before the start.
    private volatile int pid;

    Execution(Containerd containerd, StreamPump pump, String container, String id, ProcessStreams streams) {
        this.containerd = containerd;
        this.pump = pump;
        this.container = container;
        this.id = id;
        this.streams = streams;
    }

    /// Returns the stdout and stderr pipes that are being read.
    private List<Source> sources() {
        return sources;
    }

    /// Creates the pipes, and starts the exec process through containerd.
    ///
    /// @param process the OCI process specification in JSON
    void start(byte[] process, boolean terminal) throws IOException {
        streams.createPipes();
        var open = new AtomicInteger(streams.error().isEmpty() ? 1 : 2);
        sources.add(pump.read(Path.of(streams.output()), sink(LogStream.STDOUT, open)));
        if (!streams.error().isEmpty()) {
            sources.add(pump.read(Path.of(streams.error()), sink(LogStream.STDERR, open)));
        }
        if (!streams.input().isEmpty()) {
            input = Optional.of(new InputPipe(pump, Path.of(streams.input()), this::closeInput));
        }
        AppArmor.reloadIfMissing();
        var exec = ExecProcessRequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .setStdin(streams.input())
                .setStdout(streams.output())
                .setStderr(streams.error())
                .setTerminal(terminal)
                .setSpec(ContainerRecords.toProtobufAny(ContainerRecords.PROCESS_TYPE, process))
                .build();
        var _ = Containerd.call(() -> containerd.tasks().exec(exec));
        var start = StartRequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .build();
        try {
            pid = Containerd.call(() -> containerd.tasks().start(start)).getPid();
        } finally {
            startResponded.countDown();
        }
    }

    /// Returns the callback that buffers one output pipe's bytes for the client.
    ///
    /// @param open the number of pipes still open; the output ends at zero
    private StreamPump.Sink sink(LogStream stream, AtomicInteger open) {
        return new StreamPump.Sink() {
            @Override
            public boolean onBytes(byte[] bytes, int length) {
                return output.offer(stream, bytes, length);
            }

            @Override
            public void onEnd() {
                if (open.decrementAndGet() == 0) {
                    output.end();
                }
            }
        };
    }

    /// Makes containerd send EOF to the exec process's stdin.
    private void closeInput() throws IOException {
        var request = CloseIORequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .setStdin(true)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.tasks().closeIO(request));
    }

    /// Returns the exec ID: 64 hexadecimal digits.
    public String id() {
        return id;
    }

    /// Returns the process's PID on the host.
    public int pid() {
        return pid;
    }

    /// Returns the process's stdin, if the plan has requested stdin. Closing the stream sends EOF.
    public Optional<OutputStream> input() {
        return input.map(pipe -> pipe);
    }

    /// Sends the process's output to a receiver until the process ends. May be called once.
    public void forward(OutputReceiver receiver) throws IOException {
        output.forward(receiver);
    }

    /// Blocks until the process exits.
    ///
    /// @return the exit code; 128 plus the signal number if a signal ended the process
    public int await() throws InterruptedException {
        ended.await();
        return code.orElse(Lifecycle.UNKNOWN_EXIT_CODE);
    }

    /// Blocks until the process exits or the timeout expires.
    ///
    /// @return the exit code, as from [#await]; empty if the process still runs
    OptionalInt await(Duration timeout) throws InterruptedException {
        return ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS)
                ? OptionalInt.of(code.orElse(Lifecycle.UNKNOWN_EXIT_CODE))
                : OptionalInt.empty();
    }

    /// Returns the exit code; empty while the process runs.
    public OptionalInt exitCode() {
        return code;
    }

    /// Sets the size of the process's terminal.
    public void resize(int columns, int rows) throws ContainersException {
        var request = ResizePtyRequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .setWidth(columns)
                .setHeight(rows)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.tasks().resizePty(request));
    }

    /// Sends a signal to the process. Does nothing after the exit.
    public void kill(int signal) throws ContainersException {
        var request = KillRequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .setSignal(signal)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.tasks().kill(request));
    }

    /// Records the process's exit code, drains the remaining output, and deletes the process in containerd.
    void onExited(int exitCode) throws IOException {
        code = OptionalInt.of(exitCode);
        input.ifPresent(InputPipe::onProcessExited);
        ended.countDown();
        // The shim drops what it cannot pass on within two seconds of the deletion, so the pump must read on.
        output.drain();
        awaitStartResponse();
        var request = DeleteProcessRequest.newBuilder()
                .setContainerId(container)
                .setExecId(id)
                .build();
        try {
            Containerd.callIgnoringMissing(() -> containerd.tasks().deleteProcess(request));
        } finally {
            release();
        }
    }

    /// Queries containerd for the exit code, if the output has ended but no exit event has arrived.
    ///
    /// @return empty if the process still runs, or containerd does not respond
    OptionalInt pollExitCode() {
        if (!output.isEnded()) {
            return OptionalInt.empty();
        }
        var request =
                GetRequest.newBuilder().setContainerId(container).setExecId(id).build();
        try {
            var process = Containerd.call(() -> containerd.tasks().get(request)).getProcess();
            return process.getStatus() == Status.STOPPED
                    ? OptionalInt.of(process.getExitStatus())
                    : OptionalInt.empty();
        } catch (ContainersException refused) {
            return refused.reason() == ContainersException.Reason.MISSING
                    ? OptionalInt.of(Lifecycle.UNKNOWN_EXIT_CODE)
                    : OptionalInt.empty();
        }
    }

    /// Waits for containerd's response to the start request. A short process may exit earlier, and deleting the
    /// process then would prevent the response.
    private void awaitStartResponse() {
        Interrupts.runOrReturn(startResponded::await);
    }

    /// Closes the pipes of a process that has ended or was never started.
    void release() throws IOException {
        input.ifPresent(InputPipe::onProcessExited);
        ended.countDown();
        output.drain();
        sources.forEach(Source::poll);
        try {
            for (var source : sources) {
                // A child of the process may keep its outputs open, so this wait is limited.
                if (!source.endLatch().await(DRAIN_MILLIS, TimeUnit.MILLISECONDS)) {
                    source.finish();
                    boolean _ = source.endLatch().await(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        output.end();
        streams.remove();
    }
}
