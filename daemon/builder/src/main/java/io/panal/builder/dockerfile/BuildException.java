package io.panal.builder.dockerfile;

import io.panal.api.text.Printable;
import java.io.IOException;
import java.util.List;

/// Reports a failed build with a message for users. Credentials in URLs are redacted.
public final class BuildException extends IOException {
    private static final long serialVersionUID = 1L;
    /// The line of dashes above and below the Dockerfile excerpt of an error.
    private static final String SEPARATOR_LINE = "-".repeat(20);
    /// The number of Dockerfile lines shown before and after the failed instruction.
    private static final int CONTEXT_LINES = 2;

    /// The exit code of the failed command; 0 if no command has failed.
    private final int code;

    /// The 1-based first Dockerfile line of the failed instruction; zero if unknown.
    private int firstLine;
    /// The 1-based last Dockerfile line of the failed instruction; zero if unknown.
    private int lastLine;
    /// The numbered Dockerfile lines around the failed instruction; empty until attached.
    private String excerpt = "";

    /// Creates a build failure that was not caused by a command's exit code.
    public BuildException(String message) {
        this(message, 0);
    }

    /// Creates a build failure with the exit code of the failed command.
    public BuildException(String message, int code) {
        super(Printable.withoutLogins(message));
        this.code = code;
    }

    /// Returns the exit code of the failed command; 0 if no command has failed.
    public int code() {
        return code;
    }

    /// Records the Dockerfile lines of the failure, unless a more exact location is already set, and returns this
    /// exception.
    BuildException at(Instruction.Location place) {
        if (firstLine == 0) {
            firstLine = place.first();
            lastLine = place.last();
        }
        return this;
    }

    /// Returns the 1-based first line of the failed instruction; zero if the failure belongs to no instruction.
    public int firstLine() {
        return firstLine;
    }

    /// Returns the 1-based last line of the failed instruction; zero if the failure belongs to no instruction.
    public int lastLine() {
        return lastLine;
    }

    /// Attaches the Dockerfile lines around the failed instruction, if the location is known, and returns this
    /// exception.
    BuildException attachExcerpt(String dockerfile, String name) {
        if (firstLine > 0 && excerpt.isEmpty()) {
            List<String> lines = Printable.withoutLogins(dockerfile).lines().toList();
            StringBuilder listing = new StringBuilder("%s:%d\n%s\n".formatted(name, firstLine, SEPARATOR_LINE));
            int end = Math.min(lines.size(), lastLine + CONTEXT_LINES);
            for (int i = Math.max(1, firstLine - CONTEXT_LINES); i <= end; i++) {
                String mark = i >= firstLine && i <= lastLine ? ">>>" : "   ";
                listing.append("%4d | %s %s\n".formatted(i, mark, lines.get(i - 1)));
            }
            excerpt = listing.append(SEPARATOR_LINE).toString();
        }
        return this;
    }

    /// Returns the numbered Dockerfile lines around the failed instruction; empty if no instruction has failed.
    public String excerpt() {
        return excerpt;
    }
}
