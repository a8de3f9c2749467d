package io.panal.builder.dockerfile;

import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.FileNames;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// What the needed stages of a Dockerfile may read, as far as its text shows. The triggers of a base image may
/// read more.
///
/// @param paths the patterns of the files, by the name of their image, stage or context. The empty name is the
///     main context, and the empty pattern is everything
/// @param images the names in `FROM` and `--from` that are no stage
public record BuildInputs(Map<String, Set<String>> paths, Set<String> images) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");
    /// Matches an expansion whose result does not follow from the variable's value alone.
    private static final Pattern COMPLEX_EXPANSION = Pattern.compile("\\$\\{\\w+[^\\w}]");

    private static final String EVERYTHING = "";

    /// Reads the inputs of a build.
    ///
    /// @param name the Dockerfile's name, for errors
    /// @throws BuildException if the Dockerfile is invalid, or lacks the target
    public static BuildInputs of(String dockerfile, String name, Build.Options options) throws BuildException {
        var inputs = new BuildInputs(new TreeMap<>(), new TreeSet<>());
        try {
            BuildPlan plan = BuildPlan.of(Dockerfile.parse(dockerfile), options);
            for (int index : plan.needed()) {
                inputs.addStage(plan, plan.stages().get(index), options.arguments());
            }
        } catch (BuildException wrong) {
            throw wrong.attachExcerpt(dockerfile, name);
        }
        return inputs;
    }

    /// Returns whether an image has `ONBUILD` instructions.
    public static boolean hasTriggers(StoredImage image, ImageStore store) throws IOException {
        return !ImageDraft.of(store, image).takeTriggers().isEmpty();
    }

    private void addStage(BuildPlan plan, BuildPlan.StagePlan stage, Map<String, String> arguments)
            throws BuildException {
        add(stage.base(), EVERYTHING, plan.baseStage(stage).isPresent());
        // Only the value of a plain ARG is certain: an image's variables are unknown.
        var variables = new BuildVariables(arguments, plan.arguments(), BuildHistory.BUILDKIT);
        for (Instruction step : stage.steps()) {
            switch (step.keyword()) {
                case "ARG", "ENV" -> {
                    if (step.keyword().equals("ARG") && !step.rest().contains("$")) {
                        variables.declare(step, Map.of());
                    } else {
                        variables.hide(new HashSet<>(List.of(step.rest().split("\\W+"))));
                    }
                }
                case "ONBUILD" ->
                    addStep(Dockerfile.parseInstruction(step.rest(), step.budget()), Map.of(), plan, stage);
                default -> addStep(step, variables.variables(Map.of()), plan, stage);
            }
        }
    }

    private void addStep(Instruction step, Map<String, String> known, BuildPlan plan, BuildPlan.StagePlan stage)
            throws BuildException {
        if (step.keyword().equals("RUN")) {
            for (String flag : step.flags().getOrDefault("mount", List.of())) {
                RunMounts.MountSpec mount = RunMounts.parse(flag);
                String from = mount.field("from");
                if (!from.isEmpty()
                        || mount.type().equals("bind")
                        || mount.type().contains("$")) {
                    String source = mount.field("source");
                    add(from, source.contains("$") ? EVERYTHING : source, isStage(from, plan, stage));
                }
            }
        } else if (step.keyword().equals("COPY") || step.keyword().equals("ADD")) {
            for (String source : findSources(step, known)) {
                add(step.flag("from"), source, isStage(step.flag("from"), plan, stage));
            }
        }
    }

    private static boolean isStage(String from, BuildPlan plan, BuildPlan.StagePlan stage) throws BuildException {
        return !from.isEmpty() && plan.sourceStage(from, stage.index()).isPresent();
    }

    /// Returns the sources of a `COPY` or `ADD`; everything if they depend on a variable that is not known.
    private static List<String> findSources(Instruction step, Map<String, String> known) throws BuildException {
        if (COMPLEX_EXPANSION.matcher(step.rest()).find()) {
            return List.of(EVERYTHING);
        }
        List<String> sources = expandSources(step, known, "one");
        return sources.equals(expandSources(step, known, "other")) ? sources : List.of(EVERYTHING);
    }

    private static List<String> expandSources(Instruction step, Map<String, String> known, String unknown)
            throws BuildException {
        Map<String, String> variables = new HashMap<>(known);
        for (MatchResult variable : VARIABLE.matcher(step.rest()).results().toList()) {
            variables.putIfAbsent(variable.group(1), unknown);
        }
        List<String> words = step.words(variables);
        return words.subList(0, Math.max(0, words.size() - 1));
    }

    private void add(String from, String pattern, boolean isStage) {
        paths.computeIfAbsent(from, _ -> new TreeSet<>()).add(FileNames.clean(pattern));
        if (!from.isEmpty() && !isStage) {
            images.add(from);
        }
    }
}
