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

/// Runs programs in a session's machines, as root.
public record MachineShell(EntryCommands commands) {
    private static final int COPY_BUFFER_BYTES = 64 << 10;
    private static final int CAPTURED_OUTPUT_BYTES_MAX = 1 << 20;
    private static final List<String> ENVIRONMENT = List.of("HOME=/root", "TERM=dumb");

    /// How to enter a machine, see `Machines.execPrefix`.
    @FunctionalInterface
    public interface EntryCommands {
        List<String> entry(MachineName name, boolean terminal, List<String> environment) throws IOException;
    }

    /// Runs a line in a shell.
    public CommandResult run(MachineName name, String line) throws IOException {
        return run(name, List.of("/bin/sh", "-c", line), InputStream.nullInputStream());
    }

    /// Runs a program and waits for its end; keeps the first megabyte of its output and of its errors.
    ///
    /// @param input the input for the program; the caller closes it
    public CommandResult run(MachineName name, List<String> command, InputStream input) throws IOException {
        Process process = start(name, command);
        try (var scope = Executors.newVirtualThreadPerTaskExecutor();
                // Close this first, because the readers of its output wait for its end.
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

    /// Kills a program and everything that it started, when nobody waits for it any more. The command that enters
    /// the machine cannot pass on SIGKILL.
    private static void killProcessTree(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /// Starts a program with the caller's streams.
    Process start(MachineName name, List<String> command) throws IOException {
        if (command.stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
            throw new HttpRefusal(400, "a command must not contain null characters");
        }
        var line = new ArrayList<>(commands.entry(name, false, ENVIRONMENT));
        line.addAll(command);
        return new ProcessBuilder(line).start();
    }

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

    private static String readTruncated(InputStream stream) throws IOException {
        String kept = new String(stream.readNBytes(CAPTURED_OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
        stream.transferTo(OutputStream.nullOutputStream());
        return kept;
    }
}
