package io.panal.client.progress;

import io.panal.client.session.StandardStreams;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;

/// Lines that change in place on a terminal. Elsewhere each change of a line without a bar is printed as a new
/// line.
///
/// Uses the control sequences of docker's `jsonmessage`.
public final class ProgressDisplay {
    private static final int BAR_WIDTH = 50;
    private static final int NARROW_TERMINAL_WIDTH = 110;

    private final PrintStream out;
    private final boolean terminal;
    private final boolean quiet;
    private final Map<String, Integer> rowsByName = new LinkedHashMap<>();
    private int width;

    public ProgressDisplay(PrintStream out, boolean terminal, boolean quiet) {
        this.out = out;
        this.terminal = terminal;
        this.quiet = quiet;
    }

    /// Changes the line with this name.
    public void updateLine(String name, String text) {
        renderLine(name, text, "");
    }

    /// Changes the line with this name, and adds a bar.
    public void updateBar(String name, String text, long current, long total) {
        updateBar(name, text, current, total, "");
    }

    /// Changes the line with this name, and adds a bar with numbers.
    public void updateBar(String name, String text, long current, long total, String unit) {
        String numbers = unit.isEmpty() ? "" : " " + current + "/" + total + " " + unit;
        renderLine(name, text, current <= 0 && total <= 0 ? "" : formatBar(current, total) + numbers + " ");
    }

    private String formatBar(long current, long total) {
        if (width() <= NARROW_TERMINAL_WIDTH) {
            return "";
        }
        int filled = Math.min(BAR_WIDTH, (int) ((double) current / total * 100) / 2);
        return "[" + "=".repeat(filled) + ">" + " ".repeat(BAR_WIDTH - filled) + "]";
    }

    private int width() {
        if (width == 0) {
            width = terminal && StandardStreams.isTerminal(0) ? StandardStreams.width() : 200;
        }
        return width;
    }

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

    /// Prints a permanent line; the lines before it no longer change.
    public synchronized void printMessage(String name, String text) {
        if (quiet) {
            return;
        }
        rowsByName.clear();
        out.print((name.isEmpty() ? "" : name + ": ") + text + "\n");
        out.flush();
    }
}
