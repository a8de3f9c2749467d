package io.panal.web.lesson;

import io.panal.web.lesson.MachineShell.ScriptResult;
import io.panal.web.lesson.Script.Part;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a script's parts in order, and stops at the first failure.
final class ScriptRunner {
    /// `{{TOKEN = manager1: docker swarm join-token -q worker}}` is replaced by the command's output in that
    /// machine. The page uses the same syntax in texts.
    private static final Pattern ANSWER = Pattern.compile("\\{\\{\\s*\\w+\\s*=\\s*([A-Za-z0-9-]+)\\s*:\\s*(.+?)\\s*}}");

    private final MachineShell shell;

    ScriptRunner(MachineShell shell) {
        this.shell = shell;
    }

    /// @return the last part's status, and the output of all parts
    ScriptResult run(Script script) throws IOException {
        StringBuilder output = new StringBuilder();
        for (Part part : script.parts()) {
            switch (part) {
                case Part.Fault fault -> shell.injectOrRepairFault(fault.machine(), fault.kind(), fault.isRepair());
                case Part.Commands commands -> {
                    ScriptResult ran = shell.run(resolveMachine(commands.machine()), expandPlaceholders(commands.text()));
                    output.append(ran.output());
                    if (ran.status() != 0) {
                        return new ScriptResult(ran.status(), output.toString());
                    }
                }
            }
        }
        return new ScriptResult(0, output.toString());
    }

    String resolveMachine(String named) throws IOException {
        return resolveMachine(named, 0);
    }

    /// @param named empty to use the number
    String resolveMachine(String named, int number) throws IOException {
        if (!named.isEmpty()) {
            return named;
        }
        List<String> machines = shell.machines();
        if (machines.size() <= number) {
            throw new InvalidCourseException("the session has no machine %d".formatted(number + 1));
        }
        return machines.get(number);
    }

    private String expandPlaceholders(String text) throws IOException {
        Matcher placeholder = ANSWER.matcher(text);
        StringBuilder answered = new StringBuilder();
        while (placeholder.find()) {
            ScriptResult ran = shell.run(placeholder.group(1), placeholder.group(2));
            if (ran.status() != 0) {
                throw new InvalidCourseException(
                        "%s: %s".formatted(placeholder.group(2), ran.output().strip()));
            }
            placeholder.appendReplacement(
                    answered, Matcher.quoteReplacement(ran.output().strip()));
        }
        return placeholder.appendTail(answered).toString();
    }
}
