package io.panal.program.lab;

import io.panal.kernel.time.Stopwatch;
import java.io.PrintStream;
import java.util.Locale;

/// Prints each step of the lab, with the command that a user would type and the time taken.
final class Console {
    private static final String BOLD = "\u001b[1m";
    private static final String DIM = "\u001b[2m";
    private static final String PLAIN = "\u001b[0m";

    private final PrintStream out;
    private final boolean terminal;
    private final boolean quiet;
    private final Stopwatch begin = Stopwatch.start();
    private Stopwatch step = begin;

    Console(PrintStream out, boolean terminal, boolean quiet) {
        this.out = out;
        this.terminal = terminal;
        this.quiet = quiet;
    }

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

    void endStep(String outcome) {
        printIndented("%s (%s)".formatted(outcome, seconds(step)));
    }

    String formatTotalTime() {
        return seconds(begin);
    }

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
