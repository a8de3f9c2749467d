package io.panal.builder.dockerfile;

import io.panal.images.manifest.Platform;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The stages of a Dockerfile, and the subset that the target image needs.
///
/// @param before the `ARG` instructions before the first stage
/// @param arguments the values of these global arguments and of the predefined arguments
/// @param target the index of the stage that becomes the image
/// @param needed the indexes of the stages to build, including the target
record BuildPlan(
        List<Instruction> before,
        Map<String, String> arguments,
        List<StagePlan> stages,
        int target,
        Set<Integer> needed) {
    /// One parsed stage of a Dockerfile.
    ///
    /// @param name the stage's name; `stage-0` and so on if unnamed
    /// @param base the base image or stage, after variable expansion
    /// @param platform the platform of the base image; empty if neither the user nor the Dockerfile sets a
    ///     platform
    /// @param steps the instructions after `FROM`
    record StagePlan(
            int index,
            String name,
            boolean isNamed,
            String base,
            Optional<Platform> platform,
            Instruction from,
            List<Instruction> steps) {
        /// Returns the number of steps that change files, including `FROM`.
        int fileStepCount() {
            return 1 + (int) steps.stream().filter(StagePlan::makesFiles).count();
        }

        /// Returns whether an instruction can change the image's files: `RUN`, `COPY`, `ADD` or `WORKDIR`.
        static boolean makesFiles(Instruction step) {
            return Set.of("RUN", "COPY", "ADD", "WORKDIR").contains(step.keyword());
        }
    }

    /// Splits a Dockerfile's instructions into stages, resolves the global `ARG` values, and finds the stages that
    /// the target needs.
    static BuildPlan of(List<Instruction> instructions, Build.Options options) throws BuildException {
        List<Instruction> before = new ArrayList<>();
        List<StagePlan> parts = new ArrayList<>();
        Optional<Platform> platform = BuildPlatform.parse(options.platform());
        Map<String, String> arguments =
                BuildPlatform.predefinedArguments(platform.orElse(BuildPlatform.NATIVE), options.target());
        for (Instruction instruction : instructions) {
            if (instruction.keyword().equals("FROM")) {
                parts.add(parseStage(parts.size(), instruction, arguments, platform));
            } else if (!parts.isEmpty()) {
                parts.getLast().steps().add(instruction);
            } else if (instruction.keyword().equals("ARG")) {
                before.add(instruction);
                for (BuildVariables.Argument argument : BuildVariables.parseArguments(instruction, arguments)) {
                    Optional.ofNullable(options.arguments().get(argument.name()))
                            .or(argument::value)
                            .ifPresent(value -> arguments.put(argument.name(), value));
                }
            } else {
                throw new BuildException("no build stage in current context").at(instruction.place());
            }
        }
        if (parts.isEmpty()) {
            throw new BuildException(
                    instructions.isEmpty() ? "file with no instructions" : "no build stage in current context");
        }
        int target = findTargetIndex(parts, options.target());
        return new BuildPlan(before, arguments, parts, target, findRequiredStages(parts, target, options.history()));
    }

    /// Parses a `FROM` instruction into a stage that has no steps yet.
    private static StagePlan parseStage(
            int index, Instruction from, Map<String, String> arguments, Optional<Platform> target)
            throws BuildException {
        List<String> words = new ArrayList<>(List.of(from.rest().split("\\s+")));
        boolean named = words.size() == 3 && words.get(1).equalsIgnoreCase("as");
        if (from.rest().isEmpty() || (words.size() != 1 && !named)) {
            throw from.parseError("FROM requires either one or three arguments");
        }
        String name = named ? words.getLast().toLowerCase(Locale.ROOT) : "stage-" + index;
        if (named && !name.matches("[a-z][a-z0-9-_.]*")) {
            throw from.parseError(
                    "invalid name for build stage: \"%s\", name can't start with a number or contain symbols"
                            .formatted(words.getLast()));
        }
        try {
            String base = from.expand(words.getFirst(), arguments);
            if (base.isEmpty()) {
                throw new BuildException("base name (%s) should not be blank".formatted(words.getFirst()));
            }
            Optional<Platform> declared = BuildPlatform.parse(from.expand(from.flag("platform"), arguments));
            return new StagePlan(index, name, named, base, declared.or(() -> target), from, new ArrayList<>());
        } catch (BuildException wrong) {
            throw wrong.at(from.place());
        }
    }

    /// Returns the index of the stage that `--target` selects by name or number; by default the last stage.
    private static int findTargetIndex(List<StagePlan> parts, String requested) throws BuildException {
        if (requested.isEmpty()) {
            return parts.size() - 1;
        }
        Optional<StagePlan> named = findByName(parts, requested, parts.size());
        if (named.isEmpty() && requested.matches("[0-9]{1,6}") && Integer.parseInt(requested) < parts.size()) {
            return Integer.parseInt(requested);
        }
        return named.orElseThrow(
                        () -> new BuildException("target stage \"%s\" could not be found".formatted(requested)))
                .index();
    }

    /// Finds the last stage with this name, ignoring case, among the stages with an index below `before`.
    private static Optional<StagePlan> findByName(List<StagePlan> parts, String name, int before) {
        return parts.subList(0, before).reversed().stream()
                .filter(part -> part.isNamed() && part.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /// Returns the earlier stage that a stage's `FROM` refers to; empty if the base is an image.
    Optional<StagePlan> baseStage(StagePlan part) {
        return findByName(stages, part.base(), part.index());
    }

    /// Returns the stage that a `--from` value refers to; empty if the value is not a stage.
    ///
    /// @param before the index of the stage that contains `--from`, which can only use earlier stages
    Optional<StagePlan> sourceStage(String from, int before) throws BuildException {
        return sourceStage(stages, from, before);
    }

    /// Finds the earlier Dockerfile stage that `--from` refers to, by name or number; empty if the value is not a
    /// stage. Only stages with an index below `before` qualify.
    private static Optional<StagePlan> sourceStage(List<StagePlan> parts, String from, int before)
            throws BuildException {
        Optional<StagePlan> named = findByName(parts, from, before);
        if (named.isPresent() || !from.matches("[0-9]{1,6}")) {
            return named;
        }
        if (Integer.parseInt(from) >= before) {
            throw new BuildException("invalid stage index " + from);
        }
        return Optional.of(parts.get(Integer.parseInt(from)));
    }

    /// Returns the indexes of the target stage and all transitive dependencies.
    ///
    /// The classic builder runs all stages up to the target, so even an unreferenced stage with tests is included
    /// there.
    private static Set<Integer> findRequiredStages(List<StagePlan> parts, int target, BuildHistory builder)
            throws BuildException {
        Set<Integer> needed = new TreeSet<>();
        Deque<Integer> open = new ArrayDeque<>(List.of(target));
        if (builder == BuildHistory.CLASSIC) {
            IntStream.range(0, target).forEach(open::add);
        }
        while (!open.isEmpty()) {
            StagePlan part = parts.get(open.pop());
            if (needed.add(part.index())) {
                findByName(parts, part.base(), part.index()).ifPresent(base -> open.push(base.index()));
                for (Instruction step : part.steps()) {
                    for (String from : sources(step)) {
                        try {
                            sourceStage(parts, from, part.index()).ifPresent(source -> open.push(source.index()));
                        } catch (BuildException wrong) {
                            throw wrong.at(step.place());
                        }
                    }
                }
            }
        }
        return needed;
    }

    /// Returns the names of the stages and images that a step copies or mounts files from.
    private static List<String> sources(Instruction step) throws BuildException {
        if (step.keyword().equals("RUN")) {
            return RunMounts.sources(step);
        }
        return step.flag("from").isEmpty() ? List.of() : List.of(step.flag("from"));
    }
}
