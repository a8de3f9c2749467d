package io.panal.web.lesson;

import io.panal.web.lesson.MachineShell.ScriptResult;
import io.panal.web.lesson.Script.Part;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the parts of a lesson's script in a session's machines, in order, and stops at the first failure.
final class ScriptRunner {
    /// Matches a placeholder such as `{{TOKEN = manager1: docker swarm join-token -q worker}}`, which is replaced
    /// by the command's output in that machine. The page uses the same syntax in lesson texts.
    private static final Pattern COMMAND_PLACEHOLDER =
            Pattern.compile("\\{\\{\\s*\\w+\\s*=\\s*([A-Za-z0-9-]+)\\s*:\\s*(.+?)\\s*}}");

    /// Runs commands and injects faults in the playground session's machines.
    private final MachineShell shell;

    ScriptRunner(MachineShell shell) {
        this.shell = shell;
    }

    /// Runs a script until the end or the first non-zero exit status.
    ///
    /// @return the status of the last executed part, and the output of all parts
    ScriptResult run(Script script) throws IOException {
        StringBuilder output = new StringBuilder();
        for (Part part : script.parts()) {
            switch (part) {
                case Part.Fault fault -> shell.injectOrRepairFault(fault.machine(), fault.kind(), fault.isRepair());
                case Part.Commands commands -> {
                    ScriptResult result =
                            shell.run(resolveMachine(commands.machine()), expandPlaceholders(commands.text()));
                    output.append(result.output());
                    if (result.status() != 0) {
                        return new ScriptResult(result.status(), output.toString());
                    }
                }
            }
        }
        return new ScriptResult(0, output.toString());
    }

    /// Returns the machine's name, or the session's first machine if the name is empty.
    String resolveMachine(String name) throws IOException {
        return resolveMachine(name, 0);
    }

    /// Returns the machine's name or, if the name is empty, the session's machine at a zero-based index.
    ///
    /// @throws InvalidCourseException if the session has too few machines
    String resolveMachine(String name, int index) throws IOException {
        if (!name.isEmpty()) {
            return name;
        }
        List<String> machines = shell.machines();
        if (machines.size() <= index) {
            throw new InvalidCourseException("the session has no machine %d".formatted(index + 1));
        }
        return machines.get(index);
    }

    /// Replaces each `{{NAME = machine: command}}` in a script with the command's output in that machine.
    private String expandPlaceholders(String text) throws IOException {
        Matcher placeholder = COMMAND_PLACEHOLDER.matcher(text);
        StringBuilder expanded = new StringBuilder();
        while (placeholder.find()) {
            ScriptResult result = shell.run(placeholder.group(1), placeholder.group(2));
            if (result.status() != 0) {
                throw new InvalidCourseException(
                        "%s: %s".formatted(placeholder.group(2), result.output().strip()));
            }
            placeholder.appendReplacement(
                    expanded, Matcher.quoteReplacement(result.output().strip()));
        }
        return placeholder.appendTail(expanded).toString();
    }
}
