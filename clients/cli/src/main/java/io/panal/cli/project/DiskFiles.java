package io.panal.cli.project;

import io.panal.compose.reading.FileSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a compose project's files from this host, and stdin for the path `-`.
public final class DiskFiles implements FileSource {
    private static final String STDIN_PATH = "-";

    /// The stdin stream, which is read for the path `-`.
    private final InputStream in;
    /// Caches the contents of pipes by path, because a project is read several times and a pipe only once.
    private final Map<String, Result> pipes = new HashMap<>();

    /// The content of stdin, kept for repeated reads; null until first read.
    private @Nullable Result cachedStdin;

    /// Creates a file source for the local disk.
    ///
    /// @param in the stdin stream, which is read at most once
    public DiskFiles(InputStream in) {
        this.in = in;
    }

    @Override
    public Result read(String path, int atMostBytes) {
        if (!path.equals(STDIN_PATH)) {
            Result found = pipes.get(path);
            return found == null ? readFile(path, atMostBytes) : found;
        }
        Result known = cachedStdin;
        if (known == null) {
            known = readStdin(atMostBytes);
            cachedStdin = known;
        }
        return known;
    }

    private Result readStdin(int atMostBytes) {
        try {
            byte[] bytes = in.readNBytes(atMostBytes + 1);
            return bytes.length > atMostBytes ? new Result.TooLong(bytes.length) : new Result.Content(bytes);
        } catch (IOException failed) {
            return new Result.Unreadable(String.valueOf(failed.getMessage()));
        }
    }

    private Result readFile(String name, int atMostBytes) {
        try {
            Path path = Path.of(name);
            if (java.nio.file.Files.isDirectory(path)) {
                return new Result.Unreadable("is a directory");
            }
            // Pipes and files in /proc have no size, so limit the reading too.
            long size = java.nio.file.Files.size(path);
            if (size > atMostBytes) {
                return new Result.TooLong(size);
            }
            try (InputStream file = java.nio.file.Files.newInputStream(path)) {
                byte[] bytes = file.readNBytes(atMostBytes + 1);
                if (bytes.length <= atMostBytes && !java.nio.file.Files.isRegularFile(path)) {
                    pipes.put(name, new Result.Content(bytes));
                }
                return bytes.length > atMostBytes ? new Result.TooLong(bytes.length) : new Result.Content(bytes);
            }
        } catch (NoSuchFileException | InvalidPathException _) {
            return new Result.Missing();
        } catch (AccessDeniedException _) {
            return new Result.Unreadable("permission denied");
        } catch (IOException failed) {
            return new Result.Unreadable(String.valueOf(failed.getMessage()));
        }
    }
}
