package io.panal.client.session;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Provides terminal functions for stdin, stdout and stderr: TTY detection, terminal width and hidden input.
public final class StandardStreams {
    /// The number of columns to assume if the terminal's size is unknown.
    private static final int DEFAULT_WIDTH = 80;

    private StandardStreams() {}

    /// Returns whether a standard stream of this process is a terminal.
    ///
    /// @param stream the file descriptor: 0 for stdin, 1 for stdout, 2 for stderr
    public static boolean isTerminal(int stream) {
        try {
            String target =
                    Files.readSymbolicLink(Path.of("/proc/self/fd/" + stream)).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException _) {
            // Only Linux has /proc.
            return !Files.exists(Path.of("/proc/self"))
                    && Optional.ofNullable(System.console())
                            .filter(Console::isTerminal)
                            .isPresent();
        }
    }

    /// Returns the width in columns of the terminal at stdin; 80 without a terminal.
    public static int width() {
        return size().map(WindowSize::columns).orElse(DEFAULT_WIDTH);
    }

    /// The size of a terminal, in characters.
    public record WindowSize(int columns, int rows) {}

    /// Returns the size of the terminal at stdin; empty without a terminal, or if the size is unknown.
    public static Optional<WindowSize> size() {
        if (!isTerminal(0)) {
            return Optional.empty();
        }
        try {
            String[] numbers = runStty("size").split(" ", 2);
            int columns = numbers.length < 2 ? 0 : Integer.parseInt(numbers[1]);
            return columns > 0 ? Optional.of(new WindowSize(columns, Integer.parseInt(numbers[0]))) : Optional.empty();
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /// Makes the terminal at stdin pass on every key at once and without echo, including Ctrl-C.
    ///
    /// @return the action that restores the terminal, which also runs if a signal ends the process
    public static Closeable enterRawMode() throws IOException {
        String settings = runStty("-g");
        Closeable restoration = ExitAction.register(() -> runStty(settings));
        runStty("raw", "-echo", "-iexten");
        return restoration;
    }

    /// Runs `stty` on the terminal at stdin, and returns the output.
    private static String runStty(String... arguments) throws IOException {
        var builder = new ProcessBuilder("stty").redirectInput(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        try (InputStream output = builder.start().getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
    }

    /// Reads one line, such as a password, and strips the surrounding whitespace. On a terminal, prints the prompt
    /// and disables the echo.
    public static String readSecret(InputStream in, PrintStream err, String prompt) throws IOException {
        boolean hidden = isTerminal(0);
        if (hidden) {
            err.print(prompt);
            runStty("-echo");
        }
        try {
            var line = new ByteArrayOutputStream();
            int next = in.read();
            while (next >= 0 && next != '\n') {
                line.write(next);
                next = in.read();
            }
            return line.toString(StandardCharsets.UTF_8).strip();
        } finally {
            if (hidden) {
                runStty("echo");
                err.println();
            }
        }
    }

    /// Runs a program with this process's stdin, stdout and stderr, and waits for the program to exit.
    ///
    /// @return the program's exit code
    /// @throws CommandFailure with exit code 130 if the thread is interrupted
    public static int runInForeground(List<String> command) throws CommandFailure, IOException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.withExitCode(130, "interrupted");
        }
    }
}
