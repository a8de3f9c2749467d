package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import io.panal.web.play.SessionView.Load;
import io.panal.web.play.SessionView.MachineView;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Reports the state and resource usage of a session's machines, from the kernel's state and the injected faults.
final class MachineStates {
    private static final Logger LOG = System.getLogger(MachineStates.class.getName());

    /// The machines of one playground session.
    private final Machines machines;
    /// Supplies the playground session's current stored data, which lists the injected faults.
    private final Supplier<SessionRecord> record;
    /// The CPU usage meter of each running machine, by machine name.
    private final Map<String, CpuUsageMeter> meters = new ConcurrentHashMap<>();

    /// Creates the reporter for one session's machines.
    ///
    /// @param record a supplier of the session's current record, which lists the injected faults
    MachineStates(Machines machines, Supplier<SessionRecord> record) {
        this.machines = machines;
        this.record = record;
    }

    /// Returns the machines that are running and not paused, so that the daemons can respond.
    List<MachineName> running() throws IOException {
        var running = new ArrayList<MachineName>();
        for (MachineName name : machines.names()) {
            if (state(name).equals("running")) {
                running.add(name);
            }
        }
        return running;
    }

    /// Returns the machine's state for a [MachineView]: `running`, `paused`, `stopped`, `making` or `failed`.
    private String state(MachineName name) throws IOException {
        if (hasFault(name, "pause")) {
            return "paused";
        }
        try {
            return switch (machines.state(name)) {
                case MachineState.RUNNING -> "running";
                case MachineState.STOPPED -> "stopped";
                case MachineState.STARTING, MachineState.STOPPING -> "making";
                case MachineState.ERROR, MachineState.TIMEOUT -> "failed";
            };
        } catch (MachineFailure removedMeanwhile) {
            return "failed";
        }
    }

    /// Returns whether a fault of this kind, such as `pause`, is currently injected into the machine.
    boolean hasFault(MachineName name, String kind) {
        return record.get().faultsOf(name.text()).stream()
                .anyMatch(fault -> fault.kind().equals(kind));
    }

    /// Returns the API representation of every machine.
    ///
    /// @param swarms the roles and ports from the last poll of the daemons
    List<MachineView> views(SessionSwarms swarms) throws IOException {
        var views = new ArrayList<MachineView>();
        for (MachineName name : machines.names()) {
            String state = state(name);
            boolean isRunning = state.equals("running");
            views.add(new MachineView(
                    name.text(),
                    address(name),
                    state,
                    swarms.roleOf(name),
                    swarms.isLeader(name) && isRunning,
                    isRunning ? swarms.portsOf(name) : List.of(),
                    record.get().faultsOf(name.text()),
                    state.equals("failed") ? RefusalText.MACHINE_UNFINISHED.format() : ""));
        }
        return views;
    }

    /// Returns the machine's IP address; an empty string if none is recorded yet.
    private String address(MachineName name) {
        try {
            return machines.require(name).address().toString();
        } catch (IOException notYet) {
            LOG.log(Level.DEBUG, () -> "no record machine=%s reason=%s".formatted(name, notYet.getMessage()));
            return "";
        }
    }

    /// Measures the CPU and memory usage of the running machines, by machine name.
    Map<String, Load> loads() throws IOException {
        var loads = new TreeMap<String, Load>();
        for (MachineName name : machines.names()) {
            try {
                loads.put(
                        name.text(),
                        meters.computeIfAbsent(name.text(), _ -> new CpuUsageMeter())
                                .sample(machines.usage(name)));
            } catch (IOException stopped) {
                meters.remove(name.text());
            }
        }
        return loads;
    }
}
