package io.panal.web.server;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineName;
import io.panal.web.lesson.MachineShell;
import io.panal.web.play.FaultSetting;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionView.MachineView;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// A session's machines, as a lesson uses them.
public record LessonMachines(PlaySession session) implements MachineShell {
    private static final String SCRIPT_TIMEOUT_SECONDS = "300";
    /// Combines both output streams in their order, as a terminal does.
    private static final String MERGED_OUTPUT_WRAPPER = "exec 2>&1; eval \"$1\"";

    @Override
    public List<String> machines() throws IOException {
        return session.view().machines().stream().map(MachineView::name).toList();
    }

    @Override
    public ScriptResult run(String machine, String script) throws IOException {
        MachineName name = session.machine(machine);
        List<String> command =
                List.of("timeout", "--kill-after=5", SCRIPT_TIMEOUT_SECONDS, "/bin/bash", "-c", MERGED_OUTPUT_WRAPPER, "lesson", script);
        CommandResult execution = session.shell().run(name, command, InputStream.nullInputStream());
        return new ScriptResult(execution.status(), execution.output());
    }

    @Override
    public void injectOrRepairFault(String machine, String kind, boolean isRepair) throws IOException {
        if (isRepair) {
            session.repairFault(machine, kind);
        } else {
            session.injectFault(machine, new FaultSetting(kind, 0));
        }
    }
}
