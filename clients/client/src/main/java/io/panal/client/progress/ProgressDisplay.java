package io.panal.client.progress;

import io.panal.client.session.StandardStreams;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;

/// Prints named progress lines that are updated in place on a terminal. Without a terminal, each update is printed
/// as a new line, and updates with a progress bar are omitted.
///
/// Uses the control sequences of docker's `jsonmessage`.
public final class ProgressDisplay {
    /// The width of a progress bar, in terminal columns.
    private static final int BAR_WIDTH = 50;
    /// The terminal width, in columns, up to which progress bars are omitted.
    private static final int NARROW_TERMINAL_WIDTH = 110;

    private final PrintStream out;
    /// Indicates that the output is a terminal, on which lines can be redrawn.
    private final boolean terminal;
    /// Suppresses all output if true.
    private final boolean quiet;
    /// The zero-based row of each progress line that can still be redrawn, by the line's name.
    private final Map<String, Integer> rowsByName = new LinkedHashMap<>();
    /// The cached terminal width in columns; 0 until first needed.
    private int width;

    /// Creates a progress display that prints to `out`.
    ///
    /// @param terminal whether `out` is a terminal, on which lines can be redrawn
    /// @param quiet whether to suppress all output
    public ProgressDisplay(PrintStream out, boolean terminal, boolean quiet) {
        this.out = out;
        this.terminal = terminal;
        this.quiet = quiet;
    }

    /// Sets the text of the progress line `name`, and adds the line if new.
    public void updateLine(String name, String text) {
        renderLine(name, text, "");
    }

    /// Sets the text of the progress line `name`, followed by a progress bar for `current` of `total`.
    public void updateBar(String name, String text, long current, long total) {
        updateBar(name, text, current, total, "");
    }

    /// Sets the text of the progress line `name`, followed by a progress bar and the numbers `current/total`.
    ///
    /// @param unit the unit printed after the numbers; empty omits the numbers
    public void updateBar(String name, String text, long current, long total, String unit) {
        String numbers = unit.isEmpty() ? "" : " " + current + "/" + total + " " + unit;
        renderLine(name, text, current <= 0 && total <= 0 ? "" : formatBar(current, total) + numbers + " ");
    }

    /// Returns a bar such as `[==> ]`; an empty string on a narrow terminal.
    private String formatBar(long current, long total) {
        if (width() <= NARROW_TERMINAL_WIDTH) {
            return "";
        }
        int filled = Math.min(BAR_WIDTH, (int) ((double) current / total * 100) / 2);
        return "[" + "=".repeat(filled) + ">" + " ".repeat(BAR_WIDTH - filled) + "]";
    }

    /// Returns the terminal's width in columns; 200 without a terminal.
    private int width() {
        if (width == 0) {
            width = terminal && StandardStreams.isTerminal(0) ? StandardStreams.width() : 200;
        }
        return width;
    }

    /// Redraws the named line in place on a terminal. Without a terminal, prints a new line, unless the update has
    /// a bar.
    private synchronized void renderLine(String name, String text, String bar) {
        if (quiet) {
            return;
        }
        if (!terminal) {
            // Bars are useful only where lines can change.
            if (bar.isEmpty()) {
                out.print(name + ": " + text + "\n");
                out.flush();
            }
            return;
        }
        Integer known = rowsByName.get(name);
        int line = known == null ? rowsByName.size() : known;
        var control = new StringBuilder();
        if (known == null) {
            rowsByName.put(name, line);
            control.append('\n');
        }
        int up = rowsByName.size() - line;
        control.append("\u001b[").append(up).append('A');
        control.append("\u001b[2K\r")
                .append(name)
                .append(": ")
                .append(text)
                .append(' ')
                .append(bar)
                .append('\r');
        control.append("\u001b[").append(up).append('B');
        out.print(control);
        out.flush();
    }

    /// Prints a permanent line, after which the earlier progress lines are no longer updated.
    ///
    /// @param name the line's prefix; empty for none
    public synchronized void printMessage(String name, String text) {
        if (quiet) {
            return;
        }
        rowsByName.clear();
        out.print((name.isEmpty() ? "" : name + ": ") + text + "\n");
        out.flush();
    }
}
