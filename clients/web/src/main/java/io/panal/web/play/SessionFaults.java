package io.panal.web.play;

import io.panal.http.HttpRefusal;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Breaks and repairs the machines of a session, and records which faults they have.
public final class SessionFaults {

    private final PlaySession session;
    private final Machines machines;

    SessionFaults(PlaySession session, Machines machines) {
        this.session = session;
        this.machines = machines;
    }

    /// Injects a fault into the named machine, and stores the fault in the session's record.
    ///
    /// @throws HttpRefusal 400 for an invalid fault; 404 for an unknown machine
    public void injectFault(String name, FaultSetting requested) throws IOException {
        MachineName machine = session.machine(name);
        FaultSetting fault = requested.validate();
        switch (fault.kind()) {
            case "kill" -> machines.kill(machine, (_, _) -> {});
            case "stop" -> machines.stop(machine, (_, _) -> {});
            default -> machines.injectFault(machine, fault.toRunningFault().orElseThrow());
        }
        boolean isDown = fault.toRunningFault().isEmpty();
        var faults = new ArrayList<FaultSetting>(
                isDown ? List.of() : session.record().faultsOf(name));
        faults.removeIf(existing -> existing.kind().equals(fault.kind()));
        faults.add(fault);
        session.updateRecord(now -> now.withFaults(name, faults));
    }

    /// Undoes an injected fault, and restarts a killed or stopped machine.
    ///
    /// @throws HttpRefusal 404 if the machine has no fault of this kind
    public void repairFault(String name, String kind) throws IOException {
        MachineName machine = session.machine(name);
        FaultSetting fault = session.record().faultsOf(name).stream()
                .filter(candidate -> candidate.kind().equals(kind))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, "%s has no fault \"%s\"".formatted(name, kind)));
        if (fault.toRunningFault().isPresent()) {
            machines.clearFault(machine, fault.toRunningFault().orElseThrow());
        }
        var remaining = new ArrayList<>(session.record().faultsOf(name));
        remaining.remove(fault);
        session.updateRecord(now -> now.withFaults(name, remaining));
        // The power is back at once, but the machine needs some time to start.
        if (fault.toRunningFault().isEmpty() && machines.state(machine) == MachineState.STOPPED) {
            machines.start(machine, (_, _) -> {});
        }
    }

    /// Starts a machine that is off, whatever has switched it off.
    public void switchOn(MachineName machine) throws IOException {
        if (machines.state(machine) == MachineState.STOPPED) {
            forget(machine);
            machines.start(machine, (_, _) -> {});
        }
    }

    /// Shuts a running machine down. Its faults are undone first, because a frozen machine cannot shut down.
    void switchOff(MachineName machine) throws IOException {
        if (machines.state(machine) == MachineState.RUNNING) {
            for (FaultSetting fault : session.record().faultsOf(machine.text())) {
                repairFault(machine.text(), fault.kind());
            }
            machines.stop(machine, (_, _) -> {});
        }
        forget(machine);
    }

    private void forget(MachineName machine) throws IOException {
        session.updateRecord(now -> now.withFaults(machine.text(), List.of()));
    }
}
