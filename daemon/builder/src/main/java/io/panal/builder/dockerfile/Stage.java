package io.panal.builder.dockerfile;

import io.panal.api.text.Printable;
import io.panal.api.text.StackImageNames;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.TarEntry;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;

/// Builds one stage of a Dockerfile. Not thread-safe. Start at [#run].
///
/// Instructions that change no files are accumulated. An image is created only for a step that changes files, and
/// at the end.
final class Stage {
    /// The classic builder's progress line for a cache hit.
    private static final String USING_CACHE = " ---> Using cache";

    /// The cache key of a stage's final image, which only adds trailing metadata instructions such as `CMD`.
    private static final List<String> FINAL_CACHE_KEY = List.of("end");

    /// The running build to which this stage belongs.
    private final Builder builder;
    private final BuildPlan.StagePlan stagePlan;
    /// The number of this stage's first step and the build's total steps, for progress output.
    private final StepNumbers numbers;
    /// The files of the main build context.
    private final FileSet context;
    /// The `ARG` variables that are visible in this stage.
    private final BuildVariables scope;
    /// Applies instructions that change only the image configuration, such as `ENV`.
    private final Metadata metadata = new Metadata();
    /// Prepares the command line and mounts of each `RUN`.
    private final StageCommands commands;
    /// The image on which the next step builds; empty directly after `FROM scratch`.
    private Optional<StoredImage> image = Optional.empty();
    /// The image configuration with all instructions so far applied.
    private ImageDraft draft = ImageDraft.scratch();
    /// The Dockerfile instructions that have changed only the image configuration since the last intermediate
    /// image. These instructions become part of the next step's cache key.
    private List<String> pendingSettings = new ArrayList<>();
    /// The 1-based number of the next step within the whole build, for progress output.
    private int nextStepNumber;
    /// The number of file-changing steps started in this stage, including `FROM`: the 2 in the title's `2/5`.
    private int fileStepNumber;
    /// The progress listener of the running step; empty before the first step.
    private Optional<Build.Step> currentStep = Optional.empty();
    /// Records whether the current step's result came from the build cache.
    private boolean isCached;
    /// Records whether the current step changed only the image configuration.
    private boolean isMetadataStep;

    /// The build steps that change only image metadata, and have not been reported as completed yet. Whether these
    /// steps were cache hits is known only once the next image is produced.
    private final List<Build.Step> pendingSteps = new ArrayList<>();

    /// The numbering of a stage's steps in progress output.
    ///
    /// @param first the number of the stage's first step in the whole build
    /// @param total the number of steps in the whole build
    record StepNumbers(int first, int total) {}

    /// The image and configuration that a finished stage produced.
    ///
    /// @param settings the instructions that are applied to `draft`, but not yet to the image
    record Result(Optional<StoredImage> image, ImageDraft draft, List<String> settings) {}

    Stage(Builder builder, BuildPlan.StagePlan stagePlan, StepNumbers numbers, FileSet context, MountedFiles mounted) {
        this.builder = builder;
        this.stagePlan = stagePlan;
        this.numbers = numbers;
        this.nextStepNumber = numbers.first();
        this.context = context;
        this.scope = new BuildVariables(
                builder.build().options().arguments(), builder.plan().arguments(), history());
        this.commands = new StageCommands(builder, stagePlan.index(), mounted);
    }

    /// Executes all instructions of this Dockerfile stage, and returns the resulting image and configuration.
    Result run() throws IOException, InterruptedException {
        runStep(stagePlan.from(), this::executeFrom);
        for (Instruction instruction : stagePlan.steps()) {
            runStep(instruction, () -> execute(instruction));
        }
        if (stagePlan.index() == builder.plan().target()) {
            Map<String, String> labels = builder.build().options().labels();
            if (!labels.isEmpty()) {
                StringBuilder line = new StringBuilder("LABEL");
                labels.forEach((name, value) -> line.append(" %s=%s".formatted(name, value)));
                runStep(Dockerfile.parseInstruction(line.toString().replace('\n', ' ')), () -> {
                    labels.forEach(draft::setLabel);
                    recordMetadataStep(line.toString());
                });
            }
            // As with BuildKit, the image is for the requested platform even if its last stage is not.
            BuildPlatform.parse(builder.build().options().platform()).ifPresent(this::setPlatform);
        }
        if (stagePlan.index() == builder.plan().target() || history() == BuildHistory.CLASSIC) {
            finish();
        }
        completePendingSteps(false);
        return new Result(image, draft, List.copyOf(pendingSettings));
    }

    /// The action of a build step, without the progress reporting.
    private interface StepAction {
        /// Executes the step's instruction. An exception marks the step as failed.
        void run() throws IOException, InterruptedException;
    }

    /// Runs one instruction's action, and reports the start and outcome. Attaches the Dockerfile lines to a build
    /// failure.
    private void runStep(Instruction instruction, StepAction action) throws IOException, InterruptedException {
        boolean makesFiles = instruction.keyword().equals("FROM") || BuildPlan.StagePlan.makesFiles(instruction);
        fileStepNumber += makesFiles ? 1 : 0;
        Build.Step step = builder.listener()
                .onStepStarted(new Build.Heading(
                        stagePlan.name(),
                        nextStepNumber++,
                        numbers.total(),
                        instruction.text(),
                        new Build.StagePosition(makesFiles ? fileStepNumber : 0, stagePlan.fileStepCount())));
        currentStep = Optional.of(step);
        isCached = false;
        isMetadataStep = false;
        try {
            action.run();
            if (isMetadataStep && !makesFiles) {
                pendingSteps.add(step);
            } else {
                completePendingSteps(false);
                step.onCompleted(isCached);
            }
        } catch (BuildException failed) {
            step.onFailed(String.valueOf(failed.getMessage()));
            throw failed.at(instruction.place());
        } catch (InvalidPathException invalid) {
            String message = "invalid file name: " + invalid.getReason();
            step.onFailed(message);
            throw new BuildException(message).at(instruction.place());
        } catch (IOException failed) {
            step.onFailed(String.valueOf(failed.getMessage()));
            throw failed;
        } catch (InterruptedException | CancellationException stopped) {
            step.onFailed("canceled");
            throw stopped;
        }
    }

    /// Marks the pending metadata-only instructions, such as `ENV`, as completed in the build's progress output.
    ///
    /// @param cached whether the image built after these instructions came from the build cache
    private void completePendingSteps(boolean cached) {
        for (Build.Step step : pendingSteps) {
            if (cached) {
                step.note(USING_CACHE);
            }
            step.onCompleted(cached);
        }
        pendingSteps.clear();
    }

    /// Sends a status line for the current step, which only the classic builder prints.
    private void reportStatus(String line) {
        currentStep.ifPresent(step -> step.note(line));
    }

    /// Resolves the stage's base image or base stage, and runs the base's `ONBUILD` triggers.
    private void executeFrom() throws IOException, InterruptedException {
        Optional<Build.Context> replaced = builder.findNamedContext(stagePlan.base());
        Optional<BuildPlan.StagePlan> stage =
                replaced.isPresent() ? Optional.empty() : builder.plan().baseStage(stagePlan);
        if (stage.isPresent()) {
            Result made = builder.awaitStage(stage.get().index());
            image = made.image();
            draft = made.draft().copy();
            pendingSettings = new ArrayList<>(made.settings());
        } else if (replaced.isPresent() && replaced.get() instanceof Build.Context.Files) {
            stagePlan.platform().ifPresent(this::setPlatform);
            executeCopy(Dockerfile.parseInstruction("COPY --from=%s / /".formatted(stagePlan.base())));
        } else if (!stagePlan.base().equals("scratch")) {
            String name = replaced.isPresent() && replaced.get() instanceof Build.Context.Image(String other)
                    ? other
                    : stagePlan.base();
            image = Optional.of(builder.environment().bases().image(name, stagePlan.platform()));
            draft = ImageDraft.of(builder.environment().containers().images(), image.orElseThrow());
        } else {
            stagePlan.platform().ifPresent(this::setPlatform);
        }
        reportStatus(" ---> " + image.map(Builder::shortId).orElse(""));
        stagePlan.from().budget().spend(draft.document());
        if (image.isPresent() && !builder.environment().scope().stack().isEmpty()) {
            // Even a Dockerfile with only FROM yields an image of the stack, and not the shared base image.
            pendingSettings.add("stack");
        }
        List<String> triggers = draft.takeTriggers();
        if (!triggers.isEmpty()) {
            // This text distinguishes the next step from the same step on the image with its triggers.
            pendingSettings.add("triggers taken");
            reportStatus("# Executing %d build trigger%s".formatted(triggers.size(), triggers.size() == 1 ? "" : "s"));
        }
        for (String trigger : triggers) {
            execute(Dockerfile.parseInstruction(trigger, stagePlan.from().budget()));
        }
    }

    /// Sets the image's platform. The variant is kept if the request names the same architecture without a
    /// variant.
    private void setPlatform(Platform requested) {
        Platform imagePlatform = draft.platform();
        if (!requested.equals(imagePlatform)
                && !requested.equals(new Platform(imagePlatform.os(), imagePlatform.architecture(), ""))) {
            draft.setPlatform(requested);
            pendingSettings.add("platform " + requested);
        }
    }

    /// Executes a Dockerfile instruction other than `FROM`, updating the stage's image or configuration.
    private void execute(Instruction instruction) throws IOException, InterruptedException {
        BuildScope owner = builder.environment().scope();
        if (owner.guard().isPresent()) {
            owner.guard().get().countStep();
        }
        owner.requireWithin(
                BuildLimit.SOURCES,
                instruction.documents().size()
                        + (long) instruction
                                .flags()
                                .getOrDefault("mount", List.of())
                                .size());
        switch (instruction.keyword()) {
            case "RUN" -> executeRun(instruction);
            case "COPY", "ADD" -> executeCopy(instruction);
            case "ARG" -> {
                scope.declare(instruction, draft.environment());
                recordMetadataStep(instruction.text());
            }
            case "WORKDIR" -> ensureWorkingDirectory(metadata.apply(instruction, draft, variables()));
            case "ENV" -> {
                Set<String> names = Metadata.names(instruction, variables());
                String text = metadata.apply(instruction, draft, variables());
                scope.hide(names);
                recordMetadataStep(text);
            }
            default -> recordMetadataStep(metadata.apply(instruction, draft, variables()));
        }
    }

    /// Returns whether this build follows the classic builder or BuildKit.
    private BuildHistory history() {
        return builder.build().options().history();
    }

    /// Adds a step to the image's history.
    ///
    /// @param createdBy the text that `docker history` shows
    /// @param empty whether the step changed no files
    private void addHistoryEntry(String createdBy, boolean empty) throws BuildException {
        draft.addHistoryEntry(
                stagePlan.from().budget().spend(createdBy), history().comment(), empty, now());
    }

    /// Returns the current `ENV` and `ARG` values by name, for variable expansion.
    private Map<String, String> variables() {
        return scope.variables(draft.environment());
    }

    /// Returns the timestamp for new history entries and directories: `SOURCE_DATE_EPOCH` if set, or else the
    /// current time.
    private Instant now() throws BuildException {
        String epoch = builder.build().options().arguments().getOrDefault("SOURCE_DATE_EPOCH", "");
        if (!epoch.matches("[0-9]{0,12}")) {
            throw new BuildException("invalid SOURCE_DATE_EPOCH: " + epoch);
        }
        return epoch.isEmpty() ? Instant.now() : Instant.ofEpochSecond(Long.parseLong(epoch));
    }

    /// Records a step that changes no files.
    private void recordMetadataStep(String text) throws IOException {
        addHistoryEntry(history().formatSetting(text), true);
        pendingSettings.add(text);
        isMetadataStep = true;
    }

    /// Completes the stage's image, by applying any trailing metadata instructions such as `ENV` or `CMD`.
    private void finish() throws IOException, InterruptedException {
        if (!pendingSettings.isEmpty()) {
            reuseOrCreateImage(FINAL_CACHE_KEY, name -> builder.images().createWithConfiguration(image, draft, name));
        }
    }

    /// Creates the `WORKDIR` directory in a new layer if missing, owned by the image's user.
    private void ensureWorkingDirectory(String text) throws IOException, InterruptedException {
        String directory = draft.configString("WorkingDir");
        if (builder.images().hasDirectory(image, directory)) {
            recordMetadataStep(text);
            return;
        }
        addHistoryEntry(history().formatSetting(text), false);
        String user = draft.configString("User");
        Instant made = now();
        reuseOrCreateImage(
                List.of(text),
                name -> builder.images().createWithLayer(image, draft, name, layer -> {
                    ImagePaths places = new ImagePaths();
                    layer.add(TarEntry.directory(
                            places.resolveDirectory(directory).substring(1), 0755, places.resolveOwner(user), made));
                }));
    }

    /// Creates the image of a step after a cache miss.
    private interface ImageFactory {
        /// Runs the step, and stores the result as an image with this name.
        StoredImage create(String name) throws IOException, InterruptedException;
    }

    /// Advances the stage to the step's image, taken from the cache or newly created.
    ///
    /// @param keys the alternative cache keys of the step, cheapest to compute first
    private void reuseOrCreateImage(List<String> keys, ImageFactory factory) throws IOException, InterruptedException {
        List<String> names = keys.stream()
                .map(key -> builder.images().cacheName(image, pendingSettings, key))
                .toList();
        Optional<StoredImage> stepImage = findCached(names);
        completePendingSteps(stepImage.isPresent());
        if (stepImage.isEmpty()) {
            BuildScope owner = builder.environment().scope();
            if (!owner.stack().isEmpty()) {
                draft.setLabel(StackImageNames.STACK_LABEL, owner.stack());
            }
            builder.stepPermits().acquire();
            try {
                stepImage = Optional.of(factory.create(ImageStore.BUILD_RESULT + owner.prefix() + UUID.randomUUID()));
            } finally {
                builder.stepPermits().release();
            }
        } else {
            isCached = true;
            if (!keys.equals(FINAL_CACHE_KEY)) {
                reportStatus(USING_CACHE);
            }
        }
        for (String name : names) {
            if (!stepImage.get().names().contains(name)) {
                builder.images().tag(stepImage.get(), name);
            }
        }
        builder.images().count(stepImage.get());
        image = stepImage;
        draft = ImageDraft.of(builder.environment().containers().images(), image.orElseThrow());
        pendingSettings = new ArrayList<>();
        reportStatus(" ---> " + Builder.shortId(stepImage.get()));
    }

    /// Returns the first cached step image among these names; empty on a miss or with `--no-cache`.
    private Optional<StoredImage> findCached(List<String> names) throws IOException {
        Build.Options options = builder.build().options();
        if (options.cached() && !options.noCacheStages().contains(stagePlan.name())) {
            for (String name : names) {
                Optional<StoredImage> known = builder.images().find(name);
                if (known.isPresent()) {
                    return known;
                }
            }
        }
        return Optional.empty();
    }

    private void executeRun(Instruction instruction) throws IOException, InterruptedException {
        StoredImage base = image.orElseThrow(() -> new BuildException("RUN needs files: nothing is in the image yet"));
        try (StageCommands.PreparedCommand prepared = commands.prepare(instruction, draft, scope)) {
            addHistoryEntry(history().formatRun(prepared.historyText()), false);
            reuseOrCreateImage(List.of(prepared.cacheKey()), name -> {
                Build.Command command = prepared.command(base.stableName());
                List<String> stubs = builder.images().findMissingMountPoints(base, command.mounts());
                return builder.environment().runner().run(command, currentStep.orElseThrow(), container -> {
                    builder.images().removeMountPoints(container, stubs);
                    return builder.images().createFromContainer(image, draft, name, container);
                });
            });
        } catch (BuildException failed) {
            if (failed.code() == 0 || !BuildPlatform.lacksEmulator(draft.platform())) {
                throw failed;
            }
            throw new BuildException(
                    ("%s; this stage is for %s, and this host has no emulator: install one (Debian: apt-get install "
                                    + "qemu-user-static), or run commands only in stages with FROM --platform=$BUILDPLATFORM")
                            .formatted(
                                    failed.getMessage(),
                                    Printable.line(draft.platform().toString())),
                    failed.code());
        }
    }

    private void executeCopy(Instruction instruction) throws IOException, InterruptedException {
        var variables = variables();
        try (StageCopies copies = new StageCopies(builder, stagePlan.index(), context, instruction, variables)) {
            Optional<String> quick = copies.quickKey();
            if (quick.isPresent()) {
                Optional<StoredImage> known =
                        findCached(List.of(builder.images().cacheName(image, pendingSettings, quick.get())));
                if (known.isPresent()) {
                    reuseOrCreateImage(List.of(quick.get()), _ -> known.get());
                    return;
                }
            }
            CopiedFiles all = copies.collectFiles(draft.configString("WorkingDir"));
            String what = copies.historyText(all);
            addHistoryEntry(history().formatCopy(instruction.text(), what), false);
            List<String> keys = new ArrayList<>(quick.stream().toList());
            keys.add(what);
            reuseOrCreateImage(keys, name -> {
                try (AddedArchives archives =
                        all.openArchives(builder.environment().scope())) {
                    return builder.images().createWithLayer(image, draft, name, layer -> all.write(layer, archives));
                }
            });
        }
    }
}
