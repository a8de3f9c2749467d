package io.panal.builder.dockerfile;

import io.panal.api.text.ExposedPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Applies instructions that change an image's configuration, but no files.
final class Metadata {
    /// Records whether this stage has a `CMD`. An `ENTRYPOINT` clears the base image's command, but not a `CMD` of
    /// this Dockerfile.
    private boolean hasCommand;

    /// Applies an instruction to the image configuration, and returns the text for `docker history`.
    String apply(Instruction instruction, ImageDraft draft, Map<String, String> variables) throws BuildException {
        return switch (instruction.keyword()) {
            case "ENV" -> {
                Map<String, String> pairs = parsePairs(instruction, variables);
                draft.setEnvironmentVariables(pairs);
                yield "ENV" + formatPairs(pairs);
            }
            case "LABEL" -> {
                Map<String, String> pairs = parsePairs(instruction, variables);
                pairs.forEach(draft::setLabel);
                yield "LABEL" + formatPairs(pairs);
            }
            case "CMD" -> {
                hasCommand = true;
                draft.setConfigList("Cmd", commandArguments(instruction, draft));
                yield "CMD " + formatQuotedList(commandArguments(instruction, draft));
            }
            case "ENTRYPOINT" -> {
                draft.setConfigList("Entrypoint", commandArguments(instruction, draft));
                if (!hasCommand) {
                    draft.setConfigList("Cmd", List.of());
                }
                yield "ENTRYPOINT " + formatQuotedList(commandArguments(instruction, draft));
            }
            case "SHELL" -> {
                List<String> shell = instruction
                        .jsonArguments()
                        .orElseThrow(() -> instruction.parseError("SHELL requires the arguments to be in JSON form"));
                draft.setConfigList("Shell", shell);
                yield "SHELL [%s]".formatted(String.join(" ", shell));
            }
            default -> applyOtherInstruction(instruction, draft, variables);
        };
    }

    /// Applies `WORKDIR`, `USER`, `EXPOSE` and similar instructions to the image configuration, and returns the
    /// text for `docker history`.
    private static String applyOtherInstruction(
            Instruction instruction, ImageDraft draft, Map<String, String> variables) throws BuildException {
        return switch (instruction.keyword()) {
            case "WORKDIR" -> {
                String directory = instruction.expand(instruction.rest(), variables);
                Path from =
                        Path.of(draft.configString("WorkingDir").isEmpty() ? "/" : draft.configString("WorkingDir"));
                draft.setConfigString(
                        "WorkingDir", from.resolve(directory).normalize().toString());
                yield "WORKDIR " + draft.configString("WorkingDir");
            }
            case "USER" -> {
                draft.setConfigString("User", instruction.expand(instruction.rest(), variables));
                yield "USER " + draft.configString("User");
            }
            case "STOPSIGNAL" -> {
                draft.setConfigString("StopSignal", instruction.expand(instruction.rest(), variables));
                yield "STOPSIGNAL " + draft.configString("StopSignal");
            }
            case "EXPOSE" -> {
                List<String> ports = instruction.split(variables);
                for (String port : ports) {
                    expose(port, draft, instruction.budget());
                }
                yield "EXPOSE " + String.join(" ", ports);
            }
            case "VOLUME" -> {
                List<String> volumes = instruction.words(variables);
                volumes.forEach(volume -> draft.addToConfigSet("Volumes", volume));
                yield "VOLUME [%s]".formatted(String.join(" ", volumes));
            }
            case "HEALTHCHECK" -> {
                draft.set("Healthcheck", Healthchecks.of(instruction));
                yield instruction.text();
            }
            case "ONBUILD" -> {
                draft.addTrigger(instruction.rest());
                yield instruction.text();
            }
            case "MAINTAINER" -> {
                draft.setAuthor(instruction.rest());
                yield instruction.text();
            }
            default -> throw instruction.parseError(instruction.keyword() + " is not a valid change command");
        };
    }

    /// Adds the port or port range of an `EXPOSE` argument to the image. Like Docker, accepts the `--publish`
    /// syntax and ignores the host part.
    private static void expose(String text, ImageDraft draft, TextBudget budget) throws BuildException {
        String port = text.substring(text.lastIndexOf(':') + 1);
        ExposedPorts.Range range =
                ExposedPorts.range(port).orElseThrow(() -> new BuildException("invalid containerPort: " + port));
        String protocol = ExposedPorts.protocol(port);
        if (!ExposedPorts.PROTOCOLS.contains(protocol)) {
            throw new BuildException("invalid proto: %s: use tcp, udp or sctp".formatted(protocol));
        }
        for (int portNumber = range.first(); portNumber <= range.last(); portNumber++) {
            draft.addToConfigSet("ExposedPorts", budget.spend(portNumber + "/" + protocol));
        }
    }

    /// Returns the names of the variables that an `ENV` sets.
    static Set<String> names(Instruction instruction, Map<String, String> variables) throws BuildException {
        return parsePairs(instruction, variables).keySet();
    }

    /// Parses the arguments of `ENV` or `LABEL`: `A=1 B=2`, or the legacy form `A the rest`.
    private static Map<String, String> parsePairs(Instruction instruction, Map<String, String> variables)
            throws BuildException {
        Map<String, String> pairs = new LinkedHashMap<>();
        String first = instruction.rest().split("\\s+", 2)[0];
        if (!first.contains("=")) {
            String[] old = instruction.rest().split("\\s+", 2);
            if (old.length < 2) {
                throw new BuildException(instruction.keyword() + " must have two arguments");
            }
            pairs.put(instruction.expand(old[0], variables), instruction.expand(old[1], variables));
            return pairs;
        }
        for (String word : instruction.split(variables)) {
            String[] parts = word.split("=", 2);
            if (parts.length < 2) {
                throw new BuildException(
                        "Syntax error - can't find = in \"%s\". Must be of the form: name=value".formatted(word));
            }
            if (parts[0].isEmpty()) {
                throw instruction.parseError(instruction.keyword() + " names can not be blank");
            }
            pairs.put(parts[0], parts[1]);
        }
        return pairs;
    }

    /// Formats `ENV` or `LABEL` values for `docker history`, each as `key=value` after a space.
    private static String formatPairs(Map<String, String> pairs) {
        StringBuilder text = new StringBuilder();
        pairs.forEach((key, value) -> text.append(" %s=%s".formatted(key, value)));
        return text.toString();
    }

    /// Formats a command line for `docker history`, as in `["echo" "hi"]`.
    private static String formatQuotedList(List<String> words) {
        return words.stream()
                .map(word -> "\"" + word.replace("\\", "\\\\").replace("\"", "\\\"") + "\"")
                .collect(Collectors.joining(" ", "[", "]"));
    }

    /// Returns the command line of a `RUN`, `CMD` or `ENTRYPOINT`. The shell form is prefixed with the image's
    /// shell.
    static List<String> commandArguments(Instruction instruction, ImageDraft draft) {
        if (instruction.jsonArguments().isPresent()) {
            return instruction.jsonArguments().get();
        }
        List<String> words = new ArrayList<>(draft.shell());
        words.add(instruction.rest());
        return words;
    }
}
