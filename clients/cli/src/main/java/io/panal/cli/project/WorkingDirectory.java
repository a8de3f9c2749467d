package io.panal.cli.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/// Finds the working directory as compose does, and the directories to which symbolic links lead.
public final class WorkingDirectory {
    private WorkingDirectory() {}

    /// Returns the path by which the user has reached the working directory. Like Go's `os.Getwd`, this is `$PWD`
    /// if that is absolute and names the working directory; Java knows only the path without links.
    public static String of(Map<String, String> environment) {
        Path physical = Path.of("").toAbsolutePath();
        try {
            Path logical = Path.of(environment.getOrDefault("PWD", "")).normalize();
            return (logical.isAbsolute() && Files.isSameFile(logical, physical) ? logical : physical).toString();
        } catch (IOException | InvalidPathException _) {
            return physical.toString();
        }
    }

    /// Returns an absolute path without symbolic links. Its last parts need not exist.
    public static String resolveLinks(String path) {
        Path whole = Path.of(path);
        for (Path existing = whole; existing != null; existing = existing.getParent()) {
            if (Files.exists(existing)) {
                try {
                    return existing.toRealPath()
                            .resolve(existing.relativize(whole))
                            .toString();
                } catch (IOException _) {
                    return path;
                }
            }
        }
        return path;
    }
}
