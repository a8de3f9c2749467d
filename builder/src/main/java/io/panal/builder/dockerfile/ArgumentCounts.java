package io.panal.builder.dockerfile;

import java.util.List;
import java.util.Set;

/// Checks the number of arguments of each instruction before the build starts.
final class ArgumentCounts {
    private static final Set<String> AT_LEAST_ONE =
            Set.of("ARG", "ENV", "LABEL", "EXPOSE", "VOLUME", "SHELL", "HEALTHCHECK", "ONBUILD");
    private static final Set<String> EXACTLY_ONE = Set.of("WORKDIR", "USER", "STOPSIGNAL", "MAINTAINER");

    private ArgumentCounts() {}

    /// @throws BuildException with a message for users, but without a line number
    static void check(Instruction read) throws BuildException {
        String word = read.keyword();
        boolean empty = read.rest().isEmpty();
        if (empty && AT_LEAST_ONE.contains(word)) {
            throw new BuildException(word + " requires at least one argument");
        }
        if (empty && EXACTLY_ONE.contains(word)) {
            throw new BuildException(word + " requires exactly one argument");
        }
        switch (word) {
            case "COPY", "ADD" -> checkCopyArguments(read);
            case "RUN" -> RunMounts.check(read);
            case "SHELL" -> {
                if (read.jsonArguments().isEmpty()) {
                    throw new BuildException("SHELL requires the arguments to be in JSON form");
                }
            }
            case "HEALTHCHECK" -> {
                var _ = Healthchecks.of(read);
            }
            case "ONBUILD" -> {
                Instruction later = Dockerfile.parseInstruction(read.place(), read.rest(), read.documents(), read.budget());
                if (Set.of("FROM", "MAINTAINER").contains(later.keyword())) {
                    throw new BuildException("%s isn't allowed as an ONBUILD trigger".formatted(later.keyword()));
                }
                if (later.keyword().equals("ONBUILD")) {
                    throw new BuildException("Chaining ONBUILD via `ONBUILD ONBUILD` isn't allowed");
                }
                if (!read.documents().isEmpty()) {
                    throw new BuildException("here-documents are not supported in ONBUILD: an image stores one line");
                }
            }
            default -> {}
        }
    }

    private static void checkCopyArguments(Instruction read) throws BuildException {
        List<String> words = read.jsonArguments().orElse(List.of(read.rest().split("\\s+")));
        if (words.size() < 2) {
            throw new BuildException(
                    "%s requires at least two arguments, but only one was provided. Destination could not be determined"
                            .formatted(read.keyword()));
        }
        if (read.jsonArguments().isEmpty() && HereDocuments.parseMarker(words.getLast()).isPresent()) {
            throw new BuildException("%s cannot accept a heredoc as a destination".formatted(read.keyword()));
        }
        if (read.flag("from").contains("$")) {
            throw new BuildException(
                    "variable expansion is not supported for --from, define a new stage with FROM using ARG from global scope as a workaround");
        }
    }
}
