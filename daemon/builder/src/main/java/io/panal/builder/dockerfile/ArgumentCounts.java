package io.panal.builder.dockerfile;

import java.util.List;
import java.util.Set;

/// Checks the number of arguments of each instruction before the build starts.
final class ArgumentCounts {
    /// The Dockerfile instructions that require at least one argument.
    private static final Set<String> AT_LEAST_ONE =
            Set.of("ARG", "ENV", "LABEL", "EXPOSE", "VOLUME", "SHELL", "HEALTHCHECK", "ONBUILD");
    /// The Dockerfile instructions that require exactly one argument.
    private static final Set<String> EXACTLY_ONE = Set.of("WORKDIR", "USER", "STOPSIGNAL", "MAINTAINER");

    private ArgumentCounts() {}

    /// Validates the number and form of an instruction's arguments.
    ///
    /// @throws BuildException with a message for users, but without a line number
    static void check(Instruction instruction) throws BuildException {
        String word = instruction.keyword();
        boolean empty = instruction.rest().isEmpty();
        if (empty && AT_LEAST_ONE.contains(word)) {
            throw new BuildException(word + " requires at least one argument");
        }
        if (empty && EXACTLY_ONE.contains(word)) {
            throw new BuildException(word + " requires exactly one argument");
        }
        switch (word) {
            case "COPY", "ADD" -> checkCopyArguments(instruction);
            case "RUN" -> RunMounts.check(instruction);
            case "SHELL" -> {
                if (instruction.jsonArguments().isEmpty()) {
                    throw new BuildException("SHELL requires the arguments to be in JSON form");
                }
            }
            case "HEALTHCHECK" -> {
                var _ = Healthchecks.of(instruction);
            }
            case "ONBUILD" -> {
                Instruction trigger = Dockerfile.parseInstruction(
                        instruction.place(), instruction.rest(), instruction.documents(), instruction.budget());
                if (Set.of("FROM", "MAINTAINER").contains(trigger.keyword())) {
                    throw new BuildException("%s isn't allowed as an ONBUILD trigger".formatted(trigger.keyword()));
                }
                if (trigger.keyword().equals("ONBUILD")) {
                    throw new BuildException("Chaining ONBUILD via `ONBUILD ONBUILD` isn't allowed");
                }
                if (!instruction.documents().isEmpty()) {
                    throw new BuildException("here-documents are not supported in ONBUILD: an image stores one line");
                }
            }
            default -> {}
        }
    }

    /// Rejects a `COPY` or `ADD` without a valid destination, or with a variable in `--from`.
    private static void checkCopyArguments(Instruction instruction) throws BuildException {
        List<String> words =
                instruction.jsonArguments().orElse(List.of(instruction.rest().split("\\s+")));
        if (words.size() < 2) {
            throw new BuildException(
                    "%s requires at least two arguments, but only one was provided. Destination could not be determined"
                            .formatted(instruction.keyword()));
        }
        if (instruction.jsonArguments().isEmpty()
                && HereDocuments.parseMarker(words.getLast()).isPresent()) {
            throw new BuildException("%s cannot accept a heredoc as a destination".formatted(instruction.keyword()));
        }
        if (instruction.flag("from").contains("$")) {
            throw new BuildException(
                    "variable expansion is not supported for --from, define a new stage with FROM using ARG from global scope as a workaround");
        }
    }
}
