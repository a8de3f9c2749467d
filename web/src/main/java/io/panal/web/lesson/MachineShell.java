package io.panal.web.lesson;

import java.io.IOException;
import java.util.List;

/// A session's machines, as a lesson uses them.
public interface MachineShell {
    /// Their names in order. Scripts run in the first one by default.
    List<String> machines() throws IOException;

    /// Runs a script with bash, as root in `/root`, and waits for its end. It is killed after five minutes.
    ///
    /// @throws IOException if the machine is not running
    ScriptResult run(String machine, String script) throws IOException;

    /// Causes or undoes a fault, and waits until this is done.
    ///
    /// @param kind the API's name for it
    void injectOrRepairFault(String machine, String kind, boolean isRepair) throws IOException;

    /// A script's result.
    ///
    /// @param output both output streams
    record ScriptResult(int status, String output) {}
}
