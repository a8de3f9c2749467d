package io.panal.compose.stack;

import io.panal.api.reason.EditorText;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A test fixture that plans stacks from the compose files in a directory. The directory appears as `/project` in
/// the plans.
///
/// @param changed the texts that override the content of files, by file name
record ProjectFolder(Path path, Map<String, String> changed, Map<String, String> environment)
        implements FileSource, ClientHost {
    private static final String PROJECT_PATH = "/project";

    /// Plans the stack of one compose file, and takes the stack's name from the file.
    Planning plan(String file) {
        return plan(new Request(
                PROJECT_PATH, List.of(file), List.of(), List.of(), Optional.empty(), new TreeMap<>(environment)));
    }

    Planning plan(String name, String... files) {
        return plan(new Request(
                PROJECT_PATH, List.of(files), List.of(), List.of(), Optional.of(name), new TreeMap<>(environment)));
    }

    private Planning plan(Request request) {
        return switch (Projects.read(request, this)) {
            case ReadResult.Refused refused -> new Planning.Refused(refused.problems());
            case ReadResult.Read read -> Stacks.plan(read.project(), this, this, read.environment());
        };
    }

    @Override
    public boolean exists(String hostPath) {
        return true;
    }

    @Override
    public Files readFiles(String hostPath, int atMostBytes) {
        return new Files.NotCopyable(EditorText.PAGE_HAS_NO_FILES.format());
    }

    @Override
    public Sharing findSharingNode(String hostPath) {
        return new Sharing.NotChecked();
    }

    @Override
    public Result read(String filePath, int atMostBytes) {
        String name =
                filePath.startsWith(PROJECT_PATH + "/") ? filePath.substring(PROJECT_PATH.length() + 1) : filePath;
        String text = changed.get(name);
        if (text != null) {
            return new Result.Content(text.getBytes(StandardCharsets.UTF_8));
        }
        Path file = path.resolve(name);
        try {
            return java.nio.file.Files.isRegularFile(file)
                    ? new Result.Content(java.nio.file.Files.readAllBytes(file))
                    : new Result.Missing();
        } catch (IOException failed) {
            return new Result.Unreadable(failed.toString());
        }
    }
}
