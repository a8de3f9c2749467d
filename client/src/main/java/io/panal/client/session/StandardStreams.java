package io.panal.client.session;

import java.io.ByteArrayOutputStream;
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
        if (!isTerminal(0)) {
            return DEFAULT_WIDTH;
        }
        try {
            Process process = new ProcessBuilder("stty", "size")
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String response = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            int blank = response.indexOf(' ');
            int width = blank < 0 ? 0 : Integer.parseInt(response.substring(blank + 1));
            return width > 0 ? width : DEFAULT_WIDTH;
        } catch (IOException | NumberFormatException _) {
            return DEFAULT_WIDTH;
        }
    }

    /// Reads one line, such as a password, and strips the surrounding whitespace. On a terminal, prints the prompt
    /// and disables the echo.
    public static String readSecret(InputStream in, PrintStream err, String prompt) throws IOException {
        boolean hidden = isTerminal(0);
        if (hidden) {
            err.print(prompt);
            setEcho(false);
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
                setEcho(true);
                err.println();
            }
        }
    }

    /// Switches the terminal's echo of typed characters on or off, with `stty`.
    private static void setEcho(boolean on) throws IOException {
        try {
            new ProcessBuilder("stty", on ? "echo" : "-echo")
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start()
                    .waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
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
