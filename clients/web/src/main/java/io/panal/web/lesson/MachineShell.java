package io.panal.web.lesson;

import java.io.IOException;
import java.util.List;

/// Lets a lesson run scripts and inject faults in the machines of a playground session.
public interface MachineShell {
    /// Returns the names of the session's machines, in order. Scripts run in the first machine by default.
    List<String> machines() throws IOException;

    /// Runs a script with bash, as root in `/root`, and waits for the exit. The script is killed after five
    /// minutes.
    ///
    /// @throws IOException if the machine is not running
    ScriptResult run(String machine, String script) throws IOException;

    /// Injects or repairs a fault of a machine, and waits for completion.
    ///
    /// @param kind the fault's name in the playground API, such as `kill`
    /// @param isRepair whether to repair the fault instead of injecting the fault
    void injectOrRepairFault(String machine, String kind, boolean isRepair) throws IOException;

    /// The exit status and output of a script.
    ///
    /// @param output the combined stdout and stderr
    record ScriptResult(int status, String output) {}
}
