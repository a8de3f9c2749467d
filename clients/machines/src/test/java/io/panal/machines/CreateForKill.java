package io.panal.machines;

import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// The main class of a process that creates a machine and pauses at a chosen step, where the test kills the
/// process.
public final class CreateForKill {
    private CreateForKill() {}

    public static void main(String[] arguments) throws Exception {
        var site = new MachineSite(Path.of(arguments[0]), List.of("/bin/sleep", "1000", "--"), List.of(), Map.of());
        Machines.at(site)
                .create(
                        MachinePlan.ofDefaults(MachineName.of(arguments[1]), MachineSubnet.parse(arguments[2])),
                        (_, step) -> {
                            System.out.println(step);
                            while (step.startsWith(arguments[3])) {
                                LockSupport.park();
                            }
                        });
    }
}
