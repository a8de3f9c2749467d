package io.panal.builder.dockerfile;

import io.panal.core.text.Printable;
import java.io.IOException;
import java.util.List;

/// The reason why a build has failed, for users. It hides the logins of URLs.
public final class BuildException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final String SEPARATOR_LINE = "-".repeat(20);
    /// Number of lines to show before and after the failed ones.
    private static final int CONTEXT_LINES = 2;

    /// The exit code of the failed command; 0 if no command has failed.
    private final int code;

    private int firstLine;
    private int lastLine;
    private String excerpt = "";

    public BuildException(String message) {
        this(message, 0);
    }

    public BuildException(String message, int code) {
        super(Printable.withoutLogins(message));
        this.code = code;
    }

    public int code() {
        return code;
    }

    /// Sets the place in the Dockerfile, unless a more exact one is known.
    BuildException at(Instruction.Location place) {
        if (firstLine == 0) {
            firstLine = place.first();
            lastLine = place.last();
        }
        return this;
    }

    /// First line of the failed instruction; the first of the Dockerfile is 1, and zero means that no instruction
    /// has failed.
    public int firstLine() {
        return firstLine;
    }

    /// Last line of the failed instruction.
    public int lastLine() {
        return lastLine;
    }

    /// Sets the excerpt of the Dockerfile.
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

    /// The lines of the Dockerfile around the failed instruction; empty if none has failed.
    public String excerpt() {
        return excerpt;
    }
}
