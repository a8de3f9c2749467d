package io.panal.machines.host;

import io.panal.machines.model.Fault;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.util.List;

/// Injects faults into a running local machine, and undoes the faults, with idempotent shell scripts.
public final class FaultScript {
    /// The machines' shared settings, which locate the storage and runc's state.
    private final MachineSite site;
    /// The running local machine into which faults are injected.
    private final Machine machine;

    /// Creates a fault injector for one machine.
    ///
    /// @param machine a running local machine
    public FaultScript(MachineSite site, Machine machine) {
        this.site = site;
        this.machine = machine;
    }

    /// Injects a fault: pauses the machine, disconnects or throttles the network, drops packets, or fills the
    /// disk.
    ///
    /// @throws MachineFailure if this machine, or this host's kernel, does not support the fault
    public void inject(Fault fault) throws IOException {
        run(
                switch (fault) {
                    case Fault.Paused _ -> "runc --root {RUNC} pause {NAME}\n";
                    case Fault.Unplugged _ -> "ip link set dev {CABLE} down\n";
                    // The kernel splits packets that are larger than the burst.
                    case Fault.Slow(int kilobits) -> """
                tc qdisc replace dev {CABLE} root tbf rate {RATE}kbit burst 16kb latency 300ms
                nsenter -t {PID} -n tc qdisc replace dev eth0 root tbf rate {RATE}kbit burst 16kb latency 300ms
                """.replace("{RATE}", Integer.toString(kilobits));
                    case Fault.Lossy(int percent) -> """
                nsenter -t {PID} -n nft -f - <<RULES
                table inet panal_fault
                delete table inet panal_fault
                table inet panal_fault {
                    chain arriving {
                        type filter hook prerouting priority -400; policy accept;
                        iifname "eth0" numgen random mod 100 < {PERCENT} drop
                    }
                    chain departing {
                        type filter hook postrouting priority 400; policy accept;
                        oifname "eth0" numgen random mod 100 < {PERCENT} drop
                    }
                }
                RULES
                """.replace("{PERCENT}", Integer.toString(percent));
                    case Fault.Full _ -> {
                        if (machine.plan().limits().diskBytes() == 0) {
                            throw new MachineFailure("machine \"%s\" has no disk of its own, so it cannot be filled"
                                    .formatted(machine.name()));
                        }
                        yield wrapInRuncExec("""
                        at=0
                        step=$(($(stat -f -c "%f * %S" /var/tmp)))
                        : >/var/tmp/.panal-full
                        while [ "$step" -ge 4096 ]; do
                            if fallocate -o "$at" -l "$step" /var/tmp/.panal-full 2>/dev/null; then
                                at=$((at + step))
                            else
                                step=$((step / 2))
                            fi
                        done
                        """);
                    }
                });
    }

    /// Undoes a fault that [#inject] has injected.
    ///
    /// @throws MachineFailure if the machine is not running
    public void clear(Fault fault) throws IOException {
        run(
                switch (fault) {
                    case Fault.Paused _ -> "runc --root {RUNC} resume {NAME}\n";
                    case Fault.Unplugged _ -> "ip link set dev {CABLE} up\n";
                    case Fault.Slow _ -> """
                tc qdisc delete dev {CABLE} root 2>/dev/null || :
                nsenter -t {PID} -n tc qdisc delete dev eth0 root 2>/dev/null || :
                """;
                    case Fault.Lossy _ -> """
                nsenter -t {PID} -n nft -f - <<RULES
                table inet panal_fault
                delete table inet panal_fault
                RULES
                """;
                    case Fault.Full _ -> wrapInRuncExec("rm -f /var/tmp/.panal-full\n");
                });
    }

    /// Wraps a shell script, so that the script runs inside the machine instead of on the host.
    private static String wrapInRuncExec(String script) {
        return "runc --root {RUNC} exec {NAME} /bin/sh -e <<'INSIDE'\n" + script + "INSIDE\n";
    }

    /// Fills the machine's name, PID and veth interface into a shell script, and runs the script on the host.
    private void run(String script) throws IOException {
        var host = new LocalHost(site, machine.name(), new MachineStorage(site.storage()).folder(machine.name()));
        var process = host.initPid()
                .orElseThrow(() -> new MachineFailure("machine \"%s\" does not run".formatted(machine.name())));
        HostCommand.script(
                "machine \"%s\" cannot be changed".formatted(machine.name()),
                List.of("/bin/sh", "-e"),
                script.replace("{RUNC}", HostCommand.shellQuote(StartScript.runcStateDirectory(site, machine.name())))
                        .replace("{NAME}", HostCommand.shellQuote(machine.name().text()))
                        .replace("{CABLE}", MachineBridge.hostVethName(machine.address()))
                        .replace("{PID}", Long.toString(process)));
    }
}
