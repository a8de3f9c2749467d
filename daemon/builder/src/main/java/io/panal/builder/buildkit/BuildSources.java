package io.panal.builder.buildkit;

import io.panal.api.text.Booleans;
import io.panal.api.text.IgnoreFile;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.Builder;
import io.panal.builder.dockerfile.RemoteContexts;
import io.panal.buildkit.ops.Definition;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Fetches a build's input from the client: the Dockerfile, `.dockerignore` and the contexts.
final class BuildSources {
    private static final String DOCKERIGNORE = ".dockerignore";
    /// The URL prefix of a context that the client streams from stdin, as in `docker build -`. Source: buildx's
    /// `build/opt.go`.
    private static final String UPLOAD_URL_PREFIX = "http://buildkit-session";

    /// Marks a `--build-context` value as a directory on the client.
    private static final String LOCAL_PREFIX = "local:";
    /// Marks a `--build-context` value as an image reference.
    private static final String IMAGE_PREFIX = "docker-image://";
    /// Marks a `--build-context` value as the result of another build of the same client.
    private static final String INPUT_PREFIX = "input:";

    /// Looks up the client sessions that provide the build's files.
    private final Sessions sessions;
    private final BuildProgress progress;
    /// The build's directory for temporary archives.
    private final Path directory;
    /// The client's build options, which name the Dockerfile and the contexts.
    private final FrontendOptions options;
    /// Provides the client's credentials for fetching remote contexts.
    private final Build.SecretProvider secrets;

    /// Looks up client sessions by ID.
    interface Sessions {
        /// Returns the session with this ID, waiting for the client to connect. An empty ID selects the
        /// build's own session.
        BuildSession find(String id) throws InterruptedException;
    }

    /// Creates the input fetcher for one build.
    ///
    /// @param sessions the session lookup; an empty ID means the build's own session
    /// @param directory the directory for temporary archives
    BuildSources(
            Sessions sessions,
            BuildProgress progress,
            Path directory,
            FrontendOptions options,
            Build.SecretProvider secrets) {
        this.sessions = sessions;
        this.progress = progress;
        this.directory = directory;
        this.options = options;
        this.secrets = secrets;
    }

    /// Fetches the main build context and returns the Dockerfile.
    ///
    /// @param body the context, if sent as the request body
    /// @param context the destination for the context's files
    BuildSteps.Source fetch(Optional<Path> body, ContextStore.Context context, ContextStore store)
            throws IOException, InterruptedException {
        String remote = options.text("context");
        boolean isLocal = body.isEmpty() && remote.isEmpty();
        if (!isLocal) {
            boolean _ = progress.runAsTask("[internal] load remote build context", _ -> {
                if (body.isPresent()) {
                    RemoteContexts.convert(body.get(), options.dockerfileName(), context.archive());
                } else {
                    fetchRemoteContext(remote, context.archive());
                }
                return true;
            });
            if (options.text("dockerfilekey").isEmpty()) {
                return new BuildSteps.Source(
                        options.dockerfileName(), Builder.readDockerfile(context.archive(), options.dockerfileName()));
            }
        }
        SmallFiles files = fetchDockerfile();
        String text = files.text(options.dockerfileName())
                .orElseThrow(() -> new BuildException("failed to read dockerfile: open %s: no such file or directory"
                        .formatted(options.dockerfileName())));
        if (text.isBlank()) {
            throw new BuildException("the Dockerfile (%s) cannot be empty".formatted(options.dockerfileName()));
        }
        if (isLocal) {
            String name = options.directory("context");
            BuildSession.FileSelection requested =
                    new BuildSession.FileSelection(name, List.of(), fetchIgnorePatterns(name, files));
            boolean _ = progress.runAsTask("[internal] load build context", task -> {
                TransferProgress transferred = new TransferProgress(task, "transferring context:");
                sessionForDirectory(name).fetchContext(requested, context, store, transferred::onProgress);
                transferred.complete();
                return true;
            });
        }
        return new BuildSteps.Source(options.dockerfileName(), text);
    }

    /// Returns the session that provides the named directory. Several builds of one client may share a session.
    private BuildSession sessionForDirectory(String name) throws InterruptedException {
        String id = options.text("local-sessionid:" + name);
        // The part before the colon only distinguishes builds.
        return sessions.find(id.substring(id.indexOf(':') + 1));
    }

    /// Fetches a build context from a URL or from the client's stdin into a tar archive.
    private void fetchRemoteContext(String address, Path archive) throws IOException, InterruptedException {
        if (!address.startsWith(UPLOAD_URL_PREFIX)) {
            boolean keepsHistory = Booleans.isTrue(options.text("build-arg:BUILDKIT_CONTEXT_KEEP_GIT_DIR"));
            RemoteContexts.fetch(
                    new RemoteContexts.Request(address, options.dockerfileName(), keepsHistory), secrets, archive);
            return;
        }
        Path sent = directory.resolve("uploaded");
        try (OutputStream out = Files.newOutputStream(sent)) {
            sessions.find("").fetchUpload(address.substring(UPLOAD_URL_PREFIX.length()), out);
        }
        RemoteContexts.convert(sent, options.dockerfileName(), archive);
        Files.delete(sent);
    }

    /// Fetches the Dockerfile and any Dockerfile-specific `.dockerignore` from the client.
    private SmallFiles fetchDockerfile() throws IOException, InterruptedException {
        List<String> requested = List.of(options.dockerfileName(), options.dockerfileName() + DOCKERIGNORE);
        return progress.runAsTask(
                "[internal] load build definition from " + options.dockerfileName(),
                task -> fetchSmallFiles(
                        new BuildSession.FileSelection(options.directory("dockerfile"), requested, List.of()),
                        task,
                        "transferring dockerfile:"));
    }

    /// Fetches files such as the Dockerfile from the client into memory, and reports the progress under `label`.
    private SmallFiles fetchSmallFiles(BuildSession.FileSelection requested, BuildProgress.Task task, String label)
            throws IOException, InterruptedException {
        Path archive = directory.resolve("small.tar");
        try {
            copy(requested, archive, task, label);
            return SmallFiles.of(archive);
        } finally {
            Files.deleteIfExists(archive);
        }
    }

    /// Fetches the selected files from the client into a tar archive, and reports the progress under `label`.
    private void copy(BuildSession.FileSelection requested, Path archive, BuildProgress.Task task, String label)
            throws IOException, InterruptedException {
        TransferProgress transferred = new TransferProgress(task, label);
        sessionForDirectory(requested.directory()).fetchFiles(requested, archive, transferred::onProgress);
        transferred.complete();
    }

    /// Reports the transferred bytes, at most ten times a second.
    private static final class TransferProgress {
        private static final long REPORT_INTERVAL_NANOS = 100_000_000;

        /// The entry of the client's progress display that shows this transfer.
        private final BuildProgress.Task task;
        /// The text shown before the byte count, such as `transferring context:`.
        private final String label;
        /// The `System.nanoTime()` of the last progress report.
        private long lastReportNanos = System.nanoTime();
        /// The number of bytes transferred so far.
        private long bytes;

        TransferProgress(BuildProgress.Task task, String label) {
            this.task = task;
            this.label = label;
        }

        /// Records the total bytes transferred so far, and reports the total at most ten times a second.
        void onProgress(long current) {
            bytes = current;
            if (System.nanoTime() - lastReportNanos > REPORT_INTERVAL_NANOS) {
                lastReportNanos = System.nanoTime();
                task.reportProgress(label, current, 0, false);
            }
        }

        /// Reports the transfer as finished, with the final byte count.
        void complete() {
            task.reportProgress(label, bytes, 0, true);
        }
    }

    /// Returns the patterns of files to exclude from the named directory.
    ///
    /// @param definition the files fetched with the Dockerfile; a Dockerfile-specific `.dockerignore` there takes
    ///     precedence
    private List<String> fetchIgnorePatterns(String name, SmallFiles definition)
            throws IOException, InterruptedException {
        Optional<String> special = definition.text(options.dockerfileName() + DOCKERIGNORE);
        return special.isPresent() ? IgnoreFile.patterns(special.get()) : fetchIgnorePatterns(name);
    }

    /// Fetches the `.dockerignore` patterns of the client's named directory; empty if the file is missing.
    private List<String> fetchIgnorePatterns(String name) throws IOException, InterruptedException {
        SmallFiles ignoreFile = progress.runAsTask(
                "[internal] load " + DOCKERIGNORE,
                task -> fetchSmallFiles(
                        new BuildSession.FileSelection(name, List.of(DOCKERIGNORE), List.of()),
                        task,
                        "transferring context:"));
        return ignoreFile.text(DOCKERIGNORE).map(IgnoreFile::patterns).orElse(List.of());
    }

    /// Resolves each `--build-context` to an image or a fetched archive, keyed by context name.
    ///
    /// @param inputs the results of the client's other builds, by name
    Map<String, Build.Context> fetchNamedContexts(Map<String, Definition> inputs)
            throws IOException, InterruptedException {
        Map<String, Build.Context> contexts = new TreeMap<>();
        for (Map.Entry<String, String> named : options.group("context:").entrySet()) {
            String from = named.getValue();
            String name = named.getKey();
            if (from.startsWith(IMAGE_PREFIX)) {
                contexts.put(name, new Build.Context.Image(from.substring(IMAGE_PREFIX.length())));
            } else if (from.startsWith(INPUT_PREFIX)) {
                Definition input =
                        inputs.getOrDefault(from.substring(INPUT_PREFIX.length()), Definition.getDefaultInstance());
                contexts.put(name, new Build.Context.Image(LlbDefinitions.image(input)));
            } else if (from.startsWith(LOCAL_PREFIX)) {
                Path archive = directory.resolve("named-%d.tar".formatted(contexts.size()));
                String local = from.substring(LOCAL_PREFIX.length());
                BuildSession.FileSelection requested =
                        new BuildSession.FileSelection(local, List.of(), fetchIgnorePatterns(local));
                boolean _ = progress.runAsTask("[context %s] load from client".formatted(name), task -> {
                    copy(requested, archive, task, "transferring %s:".formatted(name));
                    return true;
                });
                contexts.put(name, new Build.Context.Files(archive));
            } else if (RemoteContexts.isRemote(from)) {
                Path archive = directory.resolve("named-%d.tar".formatted(contexts.size()));
                boolean _ = progress.runAsTask("[context %s] load remote build context".formatted(name), _ -> {
                    RemoteContexts.fetch(new RemoteContexts.Request(from, "context", false), secrets, archive);
                    return true;
                });
                contexts.put(name, new Build.Context.Files(archive));
            } else {
                throw UnsupportedFeatures.requiresBuildkit("the build context %s=%s".formatted(name, from));
            }
        }
        return contexts;
    }
}
