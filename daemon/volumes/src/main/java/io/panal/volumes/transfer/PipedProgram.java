package io.panal.volumes.transfer;

import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/// An external program, such as rsync, whose stdin and stdout are connected to a program on the other side of a
/// [TransferConnection].
///
/// The program is PID 1 of a PID namespace, and the kernel kills the program when the starting thread exits. So
/// neither the program nor its children outlive the daemon.
///
/// @param name the name for messages
/// @param harmless the exit statuses that count as success
record PipedProgram(String name, List<String> command, Set<Integer> harmless) {
    private static final System.Logger LOG = System.getLogger(PipedProgram.class.getName());
    /// The fixed search path for executables, which is the program's only environment variable.
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    /// The length of the start of stderr that is kept for an error message.
    private static final int STDERR_BYTES_MAX = 600;
    /// The command prefix that makes the kernel kill a child program when the starting thread exits.
    ///
    /// The prefix prints an empty line once this protection is active. The program gets input only after that
    /// line, and so cannot write anything while unprotected.
    static final List<String> DIE_WITH_PARENT_PREFIX = List.of(
            "setpriv",
            "--pdeathsig",
            "KILL",
            "unshare",
            "--pid",
            "--kill-child",
            "sh",
            "-c",
            "echo; exec \"$@\"",
            "sh");

    /// Returns whether an executable of this name exists in the standard system directories.
    static boolean isInstalled(String name) {
        return Stream.of(PATH.split(":", -1)).anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /// Runs the program until the programs on both sides have exited.
    ///
    /// @param onReceived the callback for the byte count of each chunk from the other side
    /// @throws IOException if the program fails
    void run(TransferConnection wire, PatchReceiver.Meter onReceived) throws IOException, InterruptedException {
        run(wire, onReceived, false);
    }

    /// Runs the program as [#run(TransferConnection, PatchReceiver.Meter)] does, but returns a failure and keeps the
    /// connection usable. A full disk still throws.
    ///
    /// @return the error message; empty after success
    Optional<String> tryRun(TransferConnection wire, PatchReceiver.Meter onReceived)
            throws IOException, InterruptedException {
        return run(wire, onReceived, true);
    }

    /// Runs the program with stdin and stdout relayed to the other node. Returns an error message; empty
    /// after success.
    ///
    /// @param mayFail whether a bad exit status is returned as a message, and not thrown
    private Optional<String> run(TransferConnection wire, PatchReceiver.Meter onReceived, boolean mayFail)
            throws IOException, InterruptedException {
        wire.out.flush();
        List<String> line = new ArrayList<>(DIE_WITH_PARENT_PREFIX);
        line.addAll(command);
        var builder = new ProcessBuilder(line);
        builder.environment().clear();
        builder.environment().put("PATH", PATH);
        Process process = builder.start();
        List<Thread> threads = new ArrayList<>();
        try {
            var stderrReader = new FutureTask<>(() -> readStderr(process.getErrorStream()));
            var output = new FutureTask<>(() -> forwardStdout(process.getInputStream(), wire));
            var refusal = new AtomicReference<CopyRefusedException>();
            var input = new FutureTask<>(() -> forwardToStdin(wire, process, bytes -> {
                try {
                    onReceived.add(bytes);
                } catch (CopyRefusedException full) {
                    // The program ends when its input does.
                    refusal.set(full);
                    throw full;
                }
            }));
            threads.add(startPipeThread(stderrReader));
            boolean hasStarted = process.getInputStream().read() >= 0;
            if (hasStarted) {
                threads.add(startPipeThread(output));
                threads.add(startPipeThread(input));
            }
            int status = process.waitFor();
            if (refusal.get() != null) {
                throw refusal.get();
            }
            String stderr = stderrReader.get();
            String failure = "%s failed with status %d: %s".formatted(name, status, stderr);
            if (!hasStarted
                    || (status != 0 && DiskSpace.isDiskFullMessage(stderr))
                    || (!mayFail && !harmless.contains(status))) {
                throw new IOException(failure);
            }
            output.get();
            wire.out.writeInt(0);
            wire.out.flush();
            input.get();
            return harmless.contains(status) ? Optional.empty() : Optional.of(failure);
        } catch (ExecutionException broken) {
            throw new IOException(String.valueOf(broken.getCause()), broken);
        } finally {
            kill(process);
            threads.forEach(Thread::interrupt);
        }
    }

    /// Starts a platform thread for I/O on a process's pipe, because such I/O would block the carrier of a virtual
    /// thread.
    private static Thread startPipeThread(Runnable work) {
        return Thread.ofPlatform().name("volume-copy-pipe").daemon().start(work);
    }

    /// Kills the program, and waits until all of the program's processes are gone. `unshare` waits for PID 1,
    /// which exits after all other processes of the namespace.
    private static void kill(Process process) throws IOException {
        SingleUseThread.run(() -> {
            while (process.isAlive()) {
                process.children().forEach(ProcessHandle::destroyForcibly);
                process.onExit()
                        .completeOnTimeout(process, 50, TimeUnit.MILLISECONDS)
                        .join();
            }
            return process;
        });
    }

    /// Drains a program's stderr, and returns the beginning as one printable line.
    private static String readStderr(InputStream errors) throws IOException {
        try (errors) {
            byte[] first = errors.readNBytes(STDERR_BYTES_MAX);
            errors.transferTo(OutputStream.nullOutputStream());
            return TransferConnection.printable(first);
        }
    }

    /// Sends a program's stdout to the other node in length-prefixed chunks. Returns true at the end of the
    /// stream.
    private static boolean forwardStdout(InputStream output, TransferConnection wire) throws IOException {
        byte[] piece = new byte[TransferConnection.FRAME_BYTES - 16];
        try (output) {
            for (int length = output.read(piece); length > 0; length = output.read(piece)) {
                wire.out.writeInt(length);
                wire.out.write(piece, 0, length);
                wire.out.flush();
            }
        }
        return true;
    }

    /// Writes the other node's chunks to a program's stdin up to the end marker, then closes stdin and returns
    /// true.
    private static boolean forwardToStdin(TransferConnection wire, Process process, PatchReceiver.Meter onReceived)
            throws IOException {
        byte[] piece = new byte[TransferConnection.FRAME_BYTES];
        OutputStream input = process.getOutputStream();
        try {
            for (int length = TransferConnection.readLength(wire.in, piece.length); length > 0; ) {
                wire.in.readFully(piece, 0, length);
                onReceived.add(length);
                int count = length;
                ignoreBrokenPipe(() -> {
                    input.write(piece, 0, count);
                    input.flush();
                });
                length = TransferConnection.readLength(wire.in, piece.length);
            }
        } finally {
            ignoreBrokenPipe(input::close);
        }
        return true;
    }

    /// An operation on a program's stdin, which fails if the program has exited.
    private interface StdinOperation {
        /// Writes to the program's stdin, or closes the stream.
        void run() throws IOException;
    }

    /// Runs an operation on stdin, and only logs a failure. A program that has stopped reading reports the reason
    /// by the exit status.
    private static void ignoreBrokenPipe(StdinOperation operation) {
        try {
            operation.run();
        } catch (IOException ended) {
            LOG.log(Level.DEBUG, () -> "program of a copy takes no more input reason=" + ended.getMessage());
        }
    }
}
