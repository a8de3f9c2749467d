package io.panal.web.server;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineName;
import io.panal.web.lesson.MachineShell;
import io.panal.web.play.FaultSetting;
import io.panal.web.play.LessonNames;
import io.panal.web.play.LessonProgress;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionView.MachineView;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Adapts a playground session to [MachineShell], so that a lesson can run scripts and inject faults in the
/// session's machines.
public record LessonMachines(PlaySession session) implements MachineShell {
    /// The time limit for a lesson's script, as an argument for `timeout`.
    private static final String SCRIPT_TIMEOUT_SECONDS = "300";
    /// The bash command that evaluates a script with stderr redirected to stdout, which keeps the output in order
    /// as in a terminal.
    private static final String MERGED_OUTPUT_WRAPPER = "exec 2>&1; eval \"$1\"";
    /// Matches a name that consists of a role and a number.
    private static final Pattern NAME_BY_ROLE = Pattern.compile("(manager|worker)([1-9]\\d?)");

    @Override
    public List<String> machines() throws IOException {
        return session.view().machines().stream().map(MachineView::name).toList();
    }

    @Override
    public ScriptResult run(String machine, String script) throws IOException {
        MachineName name = session.machine(resolve(machine));
        List<String> command = List.of(
                "timeout",
                "--kill-after=5",
                SCRIPT_TIMEOUT_SECONDS,
                "/bin/bash",
                "-c",
                MERGED_OUTPUT_WRAPPER,
                "lesson",
                rename(script));
        CommandResult execution = session.shell().run(name, command, InputStream.nullInputStream());
        return new ScriptResult(execution.status(), execution.output());
    }

    @Override
    public void injectOrRepairFault(String machine, String kind, boolean isRepair) throws IOException {
        if (isRepair) {
            session.faults().repairFault(resolve(machine), kind);
        } else {
            session.faults().injectFault(resolve(machine), new FaultSetting(kind, 0));
        }
    }

    /// Replaces the lesson's names of machines by those that were chosen for them.
    private String rename(String text) {
        return LessonNames.replace(
                text, session.record().lesson().map(LessonProgress::machines).orElse(Map.of()));
    }

    /// Returns the machine that a lesson means, as the page does. If none is called `manager2` and none was chosen
    /// when the step began, that is the second manager.
    private String resolve(String lessonName) throws IOException {
        String name = rename(lessonName);
        List<MachineView> machines = session.view().machines();
        Matcher byRole = NAME_BY_ROLE.matcher(name);
        if (!byRole.matches()
                || machines.stream().anyMatch(machine -> machine.name().equals(name))) {
            return name;
        }
        return machines.stream()
                .filter(machine -> machine.role().equals(byRole.group(1)))
                .skip(Integer.parseInt(byRole.group(2)) - 1L)
                .map(MachineView::name)
                .findFirst()
                .orElse(name);
    }
}
