package io.panal.builder.dockerfile;

import io.panal.api.text.Booleans;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Lints a Dockerfile for probable mistakes.
///
/// Source: Docker's build checks. The rule names and messages match Docker 28.5.
record Checks(List<Violation> found, String directive) {
    /// The Dockerfile instructions that cause a lint warning when repeated within a stage.
    private static final Set<String> ONCE_PER_STAGE = Set.of("CMD", "ENTRYPOINT", "HEALTHCHECK");

    /// A violation of a lint rule, with the message and the Dockerfile line.
    private record Violation(String rule, String text, int line) {}

    /// Runs all lint rules on a parsed Dockerfile, and collects the violations.
    static Checks of(Dockerfile.ParseResult read, BuildPlan plan) {
        List<Violation> found = new ArrayList<>();
        for (int line : read.emptyContinuationLines()) {
            found.add(new Violation("NoEmptyContinuation", "Empty continuation line", line));
        }
        checkCasing(read.instructions(), found);
        Set<String> names = new HashSet<>();
        for (BuildPlan.StagePlan part : plan.stages()) {
            int line = part.from().line();
            if (part.isNamed() && !names.add(part.name())) {
                found.add(new Violation(
                        "DuplicateStageName",
                        "Duplicate stage name \"%s\", stage names should be unique".formatted(part.name()),
                        line));
            }
            if (part.isNamed() && Set.of("scratch", "context").contains(part.name())) {
                found.add(new Violation(
                        "ReservedStageName",
                        "Stage name should not use the same name as reserved stage \"%s\"".formatted(part.name()),
                        line));
            }
            checkStage(part, plan.baseStage(part).isPresent(), found);
        }
        return new Checks(List.copyOf(found), read.directives().check());
    }

    /// Adds a lint violation for each keyword whose case differs from the majority of the Dockerfile's keywords.
    private static void checkCasing(List<Instruction> instructions, List<Violation> found) {
        long lowercaseCount = instructions.stream().filter(Checks::isLowercase).count();
        boolean mostlyLowercase = 2 * lowercaseCount > instructions.size();
        for (Instruction instruction : instructions) {
            String written = instruction.text().split("\\s+", 2)[0];
            String expected = mostlyLowercase ? instruction.keyword().toLowerCase(Locale.ROOT) : instruction.keyword();
            if (!written.equals(expected)) {
                found.add(new Violation(
                        "ConsistentInstructionCasing",
                        "Command '%s' should match the case of the command majority (%s)"
                                .formatted(written, mostlyLowercase ? "lowercase" : "uppercase"),
                        instruction.line()));
            }
        }
    }

    private static boolean isLowercase(Instruction instruction) {
        return instruction.text().startsWith(instruction.keyword().toLowerCase(Locale.ROOT));
    }

    /// Lints the instructions of one stage, and adds the violations to `found`.
    ///
    /// @param hasBaseStage whether `FROM` names an earlier stage instead of an image
    private static void checkStage(BuildPlan.StagePlan part, boolean hasBaseStage, List<Violation> found) {
        Set<String> seen = new HashSet<>();
        for (Instruction instruction : part.steps()) {
            String word = instruction.keyword();
            if (ONCE_PER_STAGE.contains(word) && !seen.add(word)) {
                found.add(new Violation(
                        "MultipleInstructionsDisallowed",
                        "Multiple %s instructions should not be used in the same stage because only the last one will be used"
                                .formatted(word),
                        instruction.line()));
            }
            if (Set.of("CMD", "ENTRYPOINT").contains(word)
                    && instruction.jsonArguments().isEmpty()) {
                found.add(new Violation(
                        "JSONArgsRecommended",
                        "JSON arguments recommended for %s to prevent unintended behavior related to OS signals"
                                .formatted(word),
                        instruction.line()));
            }
            if (word.equals("MAINTAINER")) {
                found.add(new Violation(
                        "MaintainerDeprecated",
                        "Maintainer instruction is deprecated in favor of using label",
                        instruction.line()));
            }
            boolean old = !instruction.rest().split("\\s+", 2)[0].contains("=");
            if (Set.of("ENV", "LABEL").contains(word) && old) {
                found.add(new Violation(
                        "LegacyKeyValueFormat",
                        "\"%s key=value\" should be used instead of legacy \"%s key value\" format"
                                .formatted(word, word),
                        instruction.line()));
            }
            if (word.equals("WORKDIR")
                    && seen.add(word)
                    && !hasBaseStage
                    && !instruction.rest().matches("[/$\"'].*")) {
                found.add(new Violation(
                        "WorkdirRelativePath",
                        "Relative workdir \"%s\" can have unexpected results if the base image changes"
                                .formatted(instruction.rest()),
                        instruction.line()));
            }
        }
    }

    /// Returns a copy in which the build argument `BUILDKIT_DOCKERFILE_CHECK`, if set, overrides the `# check=`
    /// directive.
    Checks withArguments(Map<String, String> arguments) {
        return new Checks(found, arguments.getOrDefault("BUILDKIT_DOCKERFILE_CHECK", directive));
    }

    /// Reports the violations as warnings, except for the rules in `# check=skip=...`.
    ///
    /// @throws BuildException if a violation is reported and the Dockerfile contains `# check=error=true`
    void report(Build.ProgressListener listener) throws BuildException {
        Set<String> skipped = new HashSet<>(List.of(directiveOption("skip").split("\\s*,\\s*")));
        Set<String> broken = new TreeSet<>();
        for (Violation violation : found) {
            if (!skipped.contains("all") && !skipped.contains(violation.rule())) {
                listener.warn(violation.rule(), violation.text(), violation.line());
                broken.add(violation.rule());
            }
        }
        if (!broken.isEmpty() && Booleans.isTrue(directiveOption("error"))) {
            throw new BuildException("lint violation found for rules: " + String.join(", ", broken));
        }
    }

    /// Returns an option of the `# check=` directive, such as `skip`; an empty string if absent.
    private String directiveOption(String name) {
        for (String pair : directive.split(";", -1)) {
            String[] parts = pair.strip().split("=", 2);
            if (parts.length == 2 && parts[0].equals(name)) {
                return parts[1].strip();
            }
        }
        return "";
    }
}
