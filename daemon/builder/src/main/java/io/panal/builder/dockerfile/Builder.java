package io.panal.builder.dockerfile;

import io.panal.containers.store.Accounts;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.FileNames;
import io.panal.images.manifest.Platform;
import io.panal.kernel.memory.MemoryOwner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/// Builds an image from a Dockerfile. Stages run concurrently, and a stage waits only for the stages whose files
/// are needed.
public final class Builder {
    /// Preloads the classes that are used under a container's root directory, where the JVM cannot load classes.
    static final List<Class<?>> PRELOADED_CLASSES = List.of(
            BuildGuard.class,
            ImagePaths.class,
            ImageFiles.class,
            CopiedFiles.class,
            CopiedFiles.Source.class,
            CopiedFiles.LayerWriter.class,
            Permissions.class,
            Globs.Exclusions.class,
            AddedArchives.class,
            FileSet.IndexedEntry.class,
            FileSet.Slice.class,
            // An instance, so that the class also loads those that it needs.
            Accounts.none().getClass(),
            BuildException.class);

    /// The maximum size of a Dockerfile or `.dockerignore`.
    public static final int LARGEST_TEXT_BYTES = 1 << 20;

    /// The user's request: Dockerfile, contexts, options and secrets.
    private final Build build;
    /// The host services for the build: containers, base images, command runner and temporary directory.
    private final Build.Environment environment;
    private final Build.ProgressListener listener;
    /// The Dockerfile's stages, and the subset that the target needs.
    private final BuildPlan plan;
    /// Stores and looks up the images that result from build steps.
    private final StepImages images;
    /// Limits the number of steps that run at the same time.
    private final Semaphore stepPermits =
            new Semaphore(Math.max(2, Runtime.getRuntime().availableProcessors()));
    /// The future result of each required stage, by stage index.
    private final Map<Integer, FutureTask<Stage.Result>> stages = new TreeMap<>();
    /// The first failure of any stage, which is reported as the failure of the build.
    private final AtomicReference<Optional<Exception>> failure = new AtomicReference<>(Optional.empty());

    private Builder(Build build, Build.Environment environment, Build.ProgressListener listener, BuildPlan plan) {
        this.build = build;
        this.environment = environment;
        this.listener = listener;
        this.plan = plan;
        this.images = new StepImages(environment);
    }

    /// Parses, lints and builds a Dockerfile.
    ///
    /// @return the image of the target stage, by default the last stage
    /// @throws IOException with a message for users
    public static StoredImage run(Build build, Build.Environment environment, Build.ProgressListener listener)
            throws IOException, InterruptedException {

        environment
                .scope()
                .requireWithin(
                        BuildLimit.PATTERN_CHARACTERS,
                        String.join(" ", build.ignored()).length());
        try (FileSet context = FileSet.open(build.context())) {
            Dockerfile.ParseResult read = Dockerfile.read(build.dockerfile());
            environment
                    .scope()
                    .requireWithin(BuildLimit.STEPS, read.instructions().size());
            BuildPlan plan = BuildPlan.of(read.instructions(), build.options());
            Checks.of(read, plan).withArguments(build.options().arguments()).report(listener);
            context.exclude(Globs.Exclusions.of(build.ignored()));
            return new Builder(build, environment, listener, plan).run(context);
        } catch (BuildException failed) {
            throw failed.attachExcerpt(build.dockerfile(), "Dockerfile");
        } catch (CancellationException _) {
            throw new BuildException("context canceled");
        }
    }

    /// Returns the sorted names of the `--build-arg` values that no `ARG` of the Dockerfile declares.
    public static List<String> unusedArguments(Build build) throws BuildException {
        Set<String> known = new HashSet<>(
                BuildPlatform.predefinedArguments(BuildPlatform.NATIVE, "").keySet());
        known.addAll(BuildVariables.PROXIES);
        known.add("SOURCE_DATE_EPOCH");
        for (Instruction instruction : Dockerfile.parse(build.dockerfile())) {
            if (instruction.keyword().equals("ARG")) {
                for (BuildVariables.Argument argument : BuildVariables.parseArguments(instruction, Map.of())) {
                    known.add(argument.name());
                }
            }
        }
        return build.options().arguments().keySet().stream()
                .filter(name -> !known.contains(name))
                .sorted()
                .toList();
    }

    /// Reads the Dockerfile from a build context, and validates the syntax before the build starts.
    ///
    /// @param context an uncompressed tar archive or a directory of [ContextFile]s
    /// @throws IOException with a message for users, if the Dockerfile is missing, empty or invalid
    public static String readDockerfile(Path context, String name) throws IOException {
        try (FileSet files = FileSet.open(context)) {
            String text = readText(
                            files, name.equals("Dockerfile") && files.find(name).isEmpty() ? "dockerfile" : name)
                    .orElseThrow(() -> new BuildException("Cannot locate specified Dockerfile: " + name));
            if (text.isEmpty()) {
                throw new BuildException("the Dockerfile (%s) cannot be empty".formatted(name));
            }
            try {
                var _ = Dockerfile.parse(text);
            } catch (BuildException wrong) {
                throw wrong.attachExcerpt(text, name);
            }
            return text;
        }
    }

    /// Returns the patterns of files to exclude from an uploaded build context. The patterns come from the
    /// Dockerfile-specific `NAME.dockerignore`, if present.
    ///
    /// Otherwise the client has already applied `.dockerignore`, except that clients always send the Dockerfile
    /// and `.dockerignore` itself. The result then names whichever of these two files `.dockerignore` excludes.
    ///
    /// @param name the name of the Dockerfile in the context
    public static List<String> readIgnorePatterns(Path context, String name) throws IOException {
        try (FileSet files = FileSet.open(context)) {
            Optional<String> specific = readText(files, name + ".dockerignore");
            if (specific.isPresent()) {
                return specific.get().lines().toList();
            }
            var defaultExclusions = Globs.Exclusions.of(
                    readText(files, ".dockerignore").orElse("").lines().toList());
            return List.of(FileNames.clean(name), ".dockerignore").stream()
                    .filter(defaultExclusions::excludes)
                    .toList();
        }
    }

    /// Reads a UTF-8 file of at most 1 MiB from the build context; empty if the file is missing.
    private static Optional<String> readText(FileSet files, String name) throws IOException {
        Optional<FileSet.IndexedEntry> file = files.find(name);
        if (file.isPresent() && MemoryOwner.current().isUser()) {
            // The parsed lines take many times the file's size, which the user's memory account does not cover.
            BuildLimit.TEXT_BYTES.require(files.size(file.get()));
        }
        if (file.isPresent() && files.size(file.get()) > LARGEST_TEXT_BYTES) {
            throw new BuildException(
                    "%s is too large: %d bytes, and the limit is 1 MiB".formatted(name, files.size(file.get())));
        }
        return file.isEmpty()
                ? Optional.empty()
                : Optional.of(new String(files.content(file.get()).readAllBytes(), StandardCharsets.UTF_8));
    }

    /// Runs all required stages concurrently, and returns the image of the target stage.
    private StoredImage run(FileSet context) throws IOException, InterruptedException {
        int total = countSteps();
        int number = 1;
        for (Instruction globalArgument : plan.before()) {
            Build.Heading heading =
                    new Build.Heading("", number++, total, globalArgument.text(), new Build.StagePosition(0, 0));
            listener.onStepStarted(heading).onCompleted(false);
        }
        try (MountedFiles mounted = new MountedFiles(images, environment.scratch(), context);
                ExecutorService scope = newStageExecutor()) {
            MemoryOwner owner = MemoryOwner.current();
            for (int index : plan.needed()) {
                BuildPlan.StagePlan part = plan.stages().get(index);
                Stage stage = new Stage(this, part, new Stage.StepNumbers(number, total), context, mounted);
                stages.put(index, new FutureTask<>(() -> owner.call(() -> run(stage, scope))));
                number += 1 + part.steps().size();
            }
            synchronized (stages) {
                stages.values().forEach(scope::execute);
            }
            try {
                for (int index : plan.needed()) {
                    if (index != plan.target()) {
                        awaitStage(index).image().ifPresent(listener::onStageBuilt);
                    }
                }
                return awaitStage(plan.target())
                        .image()
                        .orElseThrow(() -> new BuildException("No image was generated. Is your Dockerfile empty?"));
            } finally {
                // All stages have ended, unless one has failed or the build was cancelled.
                cancelStages(scope);
            }
        }
    }

    /// Creates the executor for the stages. A deployer's stages run in order, so that one container at a time uses
    /// the quota, and on a platform thread, because Java does not preempt a virtual thread.
    private ExecutorService newStageExecutor() {
        return environment.scope().isConfined()
                ? Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name("build-stages").factory())
                : Executors.newVirtualThreadPerTaskExecutor();
    }

    /// Interrupts the running stages, and cancels the stages that have not started.
    private static void cancelStages(ExecutorService scope) {
        for (Runnable waiting : scope.shutdownNow()) {
            boolean _ = ((Future<?>) waiting).cancel(false);
        }
    }

    /// Returns the total number of steps for progress output, including global `ARG` instructions and a step for
    /// `--label`.
    private int countSteps() {
        int steps = plan.before().size() + (build.options().labels().isEmpty() ? 0 : 1);
        for (int index : plan.needed()) {
            steps += 1 + plan.stages().get(index).steps().size();
        }
        return steps;
    }

    /// Runs a stage. The first failure is recorded, and interrupts all other stages.
    private Stage.Result run(Stage stage, ExecutorService scope) throws IOException, InterruptedException {
        try {
            return stage.run();
        } catch (IOException | InterruptedException | RuntimeException failed) {
            if (failure.compareAndSet(Optional.empty(), Optional.of(failed))) {
                // A scope that is shut down would refuse the stages that have not started yet.
                synchronized (stages) {
                    cancelStages(scope);
                }
            }
            throw failed;
        }
    }

    /// Waits for a stage and returns the result. If the stage has failed, throws the first failure of the build.
    Stage.Result awaitStage(int index) throws IOException, InterruptedException {
        FutureTask<Stage.Result> stage = stages.get(index);
        if (stage == null) {
            throw new BuildException("only a trigger of the base image uses stage %s: use it in a step too"
                    .formatted(plan.stages().get(index).name()));
        }
        try {
            return stage.get();
        } catch (ExecutionException | CancellationException failed) {
            switch (failure.get().orElse(failed)) {
                case IOException known -> throw known;
                case InterruptedException stopped -> throw stopped;
                case RuntimeException bug -> throw bug;
                case Exception other -> throw new IllegalStateException(other);
            }
        }
    }

    /// Finds the files that `--from` refers to.
    ///
    /// @param index the index of the stage that contains `--from`
    Source resolveSource(String from, int index) throws IOException, InterruptedException {
        Optional<Platform> platform = BuildPlatform.parse(build.options().platform());
        Optional<Build.Context> named = findNamedContext(from);
        if (named.isPresent()) {
            return switch (named.get()) {
                case Build.Context.Files files -> new Source.Archive(files.archive());
                case Build.Context.Image image ->
                    new Source.Image(environment.bases().image(image.name(), platform));
            };
        }
        Optional<BuildPlan.StagePlan> stage = plan.sourceStage(from, index);
        if (stage.isEmpty()) {
            return new Source.Image(environment.bases().image(from, platform));
        }
        Stage.Result made = awaitStage(stage.get().index());
        return new Source.Image(
                made.image().orElseThrow(() -> new BuildException("stage %s has no files".formatted(from))));
    }

    /// The origin of the files that a `--from` selects instead of the main context.
    sealed interface Source {
        /// The tar archive of a named build context.
        record Archive(Path archive) implements Source {}

        /// The file system of an image or of an earlier stage.
        record Image(StoredImage image) implements Source {}
    }

    /// Returns the `--build-context` that overrides the image or stage with this name, if any.
    Optional<Build.Context> findNamedContext(String name) {
        String brief = name.toLowerCase(Locale.ROOT).replaceFirst("^docker\\.io/(library/)?", "");
        List<String> spellings = new ArrayList<>(List.of(name, brief, brief.replaceFirst(":latest$", "")));
        return spellings.stream()
                .filter(build.contexts()::containsKey)
                .findFirst()
                .map(build.contexts()::get);
    }

    /// Returns the user's request: Dockerfile, contexts, options and secrets.
    Build build() {
        return build;
    }

    /// Returns the host services for the build: containers, base images, command runner and temporary directory.
    Build.Environment environment() {
        return environment;
    }

    Build.ProgressListener listener() {
        return listener;
    }

    BuildPlan plan() {
        return plan;
    }

    /// Returns the store for the images that result from build steps.
    StepImages images() {
        return images;
    }

    /// Returns the semaphore that limits the concurrent steps across all stages.
    Semaphore stepPermits() {
        return stepPermits;
    }

    static String shortId(StoredImage image) {
        return image.configuration().id().replaceFirst("^sha256:", "").substring(0, 12);
    }
}
