package io.panal.web.play;

import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import io.panal.web.play.SwarmObserver.NodeRole;
import io.panal.web.play.SwarmObserver.Observation;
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

/// The state of a session's machines: what the kernel knows, and their faults.
final class MachineStates {
    private static final Logger LOG = System.getLogger(MachineStates.class.getName());

    private final Machines machines;
    private final Supplier<SessionRecord> record;
    private final Map<String, CpuUsageMeter> meters = new ConcurrentHashMap<>();

    /// @param record the session's current record
    MachineStates(Machines machines, Supplier<SessionRecord> record) {
        this.machines = machines;
        this.record = record;
    }

    /// The machines whose engines can answer.
    List<MachineName> running() throws IOException {
        var running = new ArrayList<MachineName>();
        for (MachineName name : machines.names()) {
            if (state(name).equals("running")) {
                running.add(name);
            }
        }
        return running;
    }

    /// The state as a [MachineView] field.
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

    boolean hasFault(MachineName name, String kind) {
        return record.get().faultsOf(name.text()).stream()
                .anyMatch(fault -> fault.kind().equals(kind));
    }

    /// @param observation the engines' last answers
    List<MachineView> views(Observation observation) throws IOException {
        var views = new ArrayList<MachineView>();
        for (MachineName name : machines.names()) {
            NodeRole observed = observation.roles().getOrDefault(name.text(), NodeRole.NONE);
            String state = state(name);
            boolean isRunning = state.equals("running");
            views.add(new MachineView(
                    name.text(),
                    address(name),
                    state,
                    observed.role(),
                    observed.leader() && isRunning,
                    isRunning ? observation.ports().getOrDefault(name.text(), List.of()) : List.of(),
                    record.get().faultsOf(name.text()),
                    state.equals("failed") ? "its creation was not finished: delete it and create it again" : ""));
        }
        return views;
    }

    /// Empty if the machine has none.
    private String address(MachineName name) {
        try {
            return machines.require(name).address().toString();
        } catch (IOException notYet) {
            LOG.log(Level.DEBUG, () -> "no record machine=%s reason=%s".formatted(name, notYet.getMessage()));
            return "";
        }
    }

    /// The resources that running machines use, by name.
    Map<String, Load> loads() throws IOException {
        var loads = new TreeMap<String, Load>();
        for (MachineName name : machines.names()) {
            try {
                loads.put(
                        name.text(),
                        meters.computeIfAbsent(name.text(), _ -> new CpuUsageMeter()).sample(machines.usage(name)));
            } catch (IOException stopped) {
                meters.remove(name.text());
            }
        }
        return loads;
    }
}
