package io.panal.machines.host;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/// Runs programs and shell scripts on the host, and waits for the exit.
public final class HostCommand {
    private HostCommand() {}

    /// Runs a program with `input` as stdin, and returns the exit status, stdout and stderr.
    public static CommandResult run(List<String> arguments, String input) throws IOException {
        return awaitResult(arguments, builder(arguments).start(), input);
    }

    /// Runs a program with a file as stdin, and returns the exit status, stdout and stderr.
    public static CommandResult run(List<String> arguments, Path input) throws IOException {
        return awaitResult(
                arguments, builder(arguments).redirectInput(input.toFile()).start(), "");
    }

    /// Prepares a child process whose `PATH` includes the system directories, such as `/usr/sbin`.
    private static ProcessBuilder builder(List<String> arguments) {
        var builder = new ProcessBuilder(new ArrayList<>(arguments));
        builder.command().set(0, resolveProgram(arguments.getFirst()));
        builder.environment().put("PATH", Programs.searchPath());
        return builder;
    }

    /// Writes `input` to a process's stdin, and waits for the exit status, stdout and stderr.
    private static CommandResult awaitResult(List<String> arguments, Process process, String input) throws IOException {
        try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
            var output = readers.submit(() -> readUtf8(process.getInputStream()));
            var errors = readers.submit(() -> readUtf8(process.getErrorStream()));
            writeStdin(process, input);
            return new CommandResult(process.waitFor(), output.get(), errors.get());
        } catch (InterruptedException interrupted) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            var failure = new InterruptedIOException("interrupted while waiting for " + arguments.getFirst());
            failure.initCause(interrupted);
            throw failure;
        } catch (ExecutionException unreadable) {
            throw new IOException("no output of " + arguments.getFirst(), unreadable.getCause());
        }
    }

    /// Returns a program's absolute path from the search path. Returns the bare name if the program is missing, so
    /// that the later error message names the program.
    public static String resolveProgram(String program) {
        return program.startsWith("/")
                ? program
                : Programs.find(program).map(Path::toString).orElse(program);
    }

    /// Runs a shell script by passing the script to the shell's stdin.
    ///
    /// @param failureMessage the beginning of the error message for the user, such as "the machine cannot be
    ///     started"
    /// @throws MachineFailure with the script's output if the exit status is not zero
    public static void script(String failureMessage, List<String> shell, String script) throws IOException {
        var result = run(shell, script);
        if (result.status() != 0) {
            var output = (result.errors() + result.output()).strip();
            throw new MachineFailure(failureMessage + ": " + (output.isEmpty() ? "status " + result.status() : output));
        }
    }

    /// Quotes a value as a single word for a POSIX shell.
    public static String shellQuote(Object text) {
        return "'" + text.toString().replace("'", "'\\''") + "'";
    }

    private static void writeStdin(Process process, String input) throws IOException {
        try (var stream = process.getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException unread) {
            // If a program ends without reading its input, its exit status says why; ignore the broken pipe.
            if (process.isAlive()) {
                throw unread;
            }
        }
    }

    private static String readUtf8(InputStream stream) throws IOException {
        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }
}
