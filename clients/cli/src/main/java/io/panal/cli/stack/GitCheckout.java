package io.panal.cli.stack;

import io.panal.api.model.ReleaseSource;
import io.panal.cli.project.SopsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the commit of the git working tree that contains a project, with the user's `git` program.
///
/// @param directory the project's directory
/// @param environment the user's environment variables
record GitCheckout(Path directory, Map<String, String> environment) {
    /// The time after which `git` is stopped, so that a huge or hanging repository does not hold up a deployment.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// Limits the output of `git` that is kept.
    private static final int OUTPUT_BYTES_MAX = 4096;

    /// Returns the commit, its subject and whether there are uncommitted changes. Returns [ReleaseSource#NONE]
    /// outside a repository, and if `git` is not installed.
    ///
    /// @throws IOException if `git` cannot read the repository
    ReleaseSource read() throws IOException {
        Optional<Path> git = SopsFiles.findProgram("git", environment.getOrDefault("PATH", ""));
        if (git.isEmpty() || !isInRepository()) {
            return ReleaseSource.NONE;
        }
        boolean isDirty =
                !run(git.get(), "status --porcelain --untracked-files=normal").isEmpty();
        // Before the first commit, HEAD is missing and the output is empty.
        String[] head = run(
                        git.get(),
                        "log -1 --ignore-missing --no-show-signature --encoding=UTF-8 --format=%H%n%s HEAD --")
                .split("\n", 2);
        return new ReleaseSource(head[0], head.length > 1 ? head[1] : "", isDirty, "");
    }

    private boolean isInRepository() throws IOException {
        for (Path at = directory.toRealPath(); at != null; at = at.getParent()) {
            if (Files.exists(at.resolve(".git"))) {
                return true;
            }
        }
        return false;
    }

    /// Runs `git` without changing the repository, and returns the beginning of the output.
    private String run(Path git, String arguments) throws IOException {
        List<String> words =
                new ArrayList<>(List.of(git.toString(), "--no-optional-locks", "-c", "core.fsmonitor=false"));
        words.addAll(List.of(arguments.split(" ", -1)));
        Path output = Files.createTempFile("panal-git", "");
        var command = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().clear();
        command.environment().putAll(environment);
        try (InputStream in = Files.newInputStream(output)) {
            Process process = command.start();
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException("git has failed or is too slow: try `git status` in " + directory);
            }
            return new String(in.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while git ran");
        } finally {
            Files.delete(output);
        }
    }
}
