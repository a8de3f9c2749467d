package io.panal.program.lab;

import io.panal.kernel.time.Stopwatch;
import java.io.PrintStream;
import java.util.Locale;

/// Prints each step of the lab, with the command that a user would type and the time taken.
final class Console {
    private static final String BOLD = "\u001b[1m";
    private static final String DIM = "\u001b[2m";
    /// The ANSI escape sequence that resets the text style.
    private static final String PLAIN = "\u001b[0m";

    private final PrintStream out;
    /// Enables ANSI styles if the output is a terminal.
    private final boolean terminal;
    /// Suppresses all output if true, as with `--quiet`.
    private final boolean quiet;
    /// Measures the total run time of the lab command.
    private final Stopwatch begin = Stopwatch.start();
    /// Measures the duration of the current lab step.
    private Stopwatch step = begin;

    Console(PrintStream out, boolean terminal, boolean quiet) {
        this.out = out;
        this.terminal = terminal;
        this.quiet = quiet;
    }

    /// Prints the heading of a lab step, and restarts the step's timer.
    void beginStep(String title) {
        step = Stopwatch.start();
        println("");
        println(terminal ? BOLD + title + PLAIN : title);
    }

    /// Prints a command that a user would type, behind a shell prompt.
    void printCommand(String line) {
        println(terminal ? "  " + DIM + "$ " + PLAIN + line : "  $ " + line);
    }

    void printIndented(String text) {
        text.lines().forEach(line -> println("    " + line));
    }

    /// Prints a lab step's outcome and duration.
    void endStep(String outcome) {
        printIndented("%s (%s)".formatted(outcome, seconds(step)));
    }

    /// Returns the lab command's run time so far, such as `12.3 s`.
    String formatTotalTime() {
        return seconds(begin);
    }

    /// Formats the elapsed time, such as `12.3 s`.
    private static String seconds(Stopwatch since) {
        return String.format(Locale.ROOT, "%.1f s", since.elapsed().toMillis() / 1000.0);
    }

    synchronized void println(String line) {
        if (!quiet) {
            out.println(line);
            out.flush();
        }
    }
}
