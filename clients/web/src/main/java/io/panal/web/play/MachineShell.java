package io.panal.web.play;

import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineName;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/// Runs commands as root in the machines of a playground session, without a terminal.
public record MachineShell(EntryCommands commands) {
    /// The chunk size for writing a command's stdin.
    private static final int COPY_BUFFER_BYTES = 64 << 10;
    /// The size at which a command's stdout and stderr are each truncated.
    private static final int CAPTURED_OUTPUT_BYTES_MAX = 1 << 20;
    /// The environment variables of non-interactive commands in a playground machine.
    private static final List<String> ENVIRONMENT = List.of("HOME=/root", "TERM=dumb");

    /// Builds the host command that enters a machine; see `Machines.execPrefix`.
    @FunctionalInterface
    public interface EntryCommands {
        /// Returns the host command prefix that runs a program in the machine. The caller appends the program
        /// and arguments.
        ///
        /// @param terminal whether the program gets a terminal
        /// @param environment the program's environment variables, as `NAME=value`
        List<String> entry(MachineName name, boolean terminal, List<String> environment) throws IOException;
    }

    /// Runs a command line with `/bin/sh` in a machine, and returns the exit status and output.
    public CommandResult run(MachineName name, String line) throws IOException {
        return run(name, List.of("/bin/sh", "-c", line), InputStream.nullInputStream());
    }

    /// Runs a program in a machine and waits for the exit. Captures the first MiB of stdout and of stderr.
    ///
    /// @param input the program's stdin, which the caller closes
    public CommandResult run(MachineName name, List<String> command, InputStream input) throws IOException {
        Process process = start(name, command);
        try (var scope = Executors.newVirtualThreadPerTaskExecutor();
                // Kill the process before closing the executor, whose readers block until the process exits.
                Closeable _ = () -> killProcessTree(process)) {
            var output = scope.submit(() -> readTruncated(process.getInputStream()));
            var errors = scope.submit(() -> readTruncated(process.getErrorStream()));
            copyToStdin(process, input);
            return new CommandResult(process.waitFor(), output.get(), errors.get());
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while a program ran in " + name);
        } catch (ExecutionException unreadable) {
            throw new IOException(
                    "the output of a program in %s cannot be read".formatted(name), unreadable.getCause());
        }
    }

    /// Kills an abandoned process and all descendants. The command that enters the machine cannot forward SIGKILL.
    private static void killProcessTree(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /// Starts a program in a machine. The caller reads and writes the returned process's pipes.
    ///
    /// @throws HttpRefusal 400 if an argument contains a NUL character
    Process start(MachineName name, List<String> command) throws IOException {
        if (command.stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
            throw new HttpRefusal(400, "a command must not contain null characters");
        }
        var line = new ArrayList<>(commands.entry(name, false, ENVIRONMENT));
        line.addAll(command);
        return new ProcessBuilder(line).start();
    }

    /// Copies `input` to the process, and closes stdin. Ignores a broken pipe, but propagates read errors.
    private static void copyToStdin(Process process, InputStream input) throws IOException {
        byte[] piece = new byte[COPY_BUFFER_BYTES];
        boolean isReading = false;
        try (OutputStream target = process.getOutputStream()) {
            for (int count = 0; count >= 0; isReading = false) {
                target.write(piece, 0, count);
                isReading = true;
                count = input.read(piece);
            }
        } catch (IOException broken) {
            // A program may end before it has read all input; its exit status shows whether that is an error.
            if (isReading) {
                throw broken;
            }
        }
    }

    /// Drains a stream, and returns the first MiB as text.
    private static String readTruncated(InputStream stream) throws IOException {
        String kept = new String(stream.readNBytes(CAPTURED_OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
        stream.transferTo(OutputStream.nullOutputStream());
        return kept;
    }
}
