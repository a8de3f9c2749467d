package io.panal.simulator;

import java.util.List;

/// A fault that affects a single simulated machine, and lasts until the swarm is healed and the machine runs
/// again.
enum HostFault {
    /// Drops all packets to and from the machine.
    ISOLATED,
    /// Drops all packets to the machine, while outgoing packets arrive.
    DEAF,
    /// Drops all packets from the machine, while incoming packets arrive.
    MUTE,
    /// Drops all packets between the machine and the leader, while other machines stay reachable.
    CUT_FROM_LEADER,
    /// Drops a random share of the packets to and from the machine.
    LOSES_PACKETS,
    /// Stops the machine's daemon, while the containers keep running.
    DAEMON_KILLED,
    /// Stops the whole machine, including the containers.
    POWER_LOST;

    /// The share of packets that [#LOSES_PACKETS] drops, in thousandths.
    private static final int PACKET_LOSS_PER_MILLE = 400;

    /// Injects this fault into a machine of the simulated cluster.
    void apply(SimulatedSwarm swarm, SimulatedMachine machine) {
        List<SimulatedMachine> one = List.of(machine);
        List<SimulatedMachine> others = swarm.machines().stream()
                .filter(other -> !other.equals(machine))
                .toList();
        switch (this) {
            case ISOLATED -> dropBothWays(swarm, one, others, SimulatedNetwork.TOTAL_LOSS);
            case DEAF -> swarm.drop(others, one, SimulatedNetwork.TOTAL_LOSS);
            case MUTE -> swarm.drop(one, others, SimulatedNetwork.TOTAL_LOSS);
            case CUT_FROM_LEADER ->
                dropBothWays(
                        swarm,
                        one,
                        swarm.machine("leader").filter(others::contains).stream()
                                .toList(),
                        SimulatedNetwork.TOTAL_LOSS);
            case LOSES_PACKETS -> dropBothWays(swarm, one, others, PACKET_LOSS_PER_MILLE);
            case DAEMON_KILLED -> swarm.stopDaemon(machine);
            case POWER_LOST -> swarm.crash(machine);
        }
    }

    /// Drops `perMille` thousandths of the packets between two groups of machines, in both directions.
    private static void dropBothWays(
            SimulatedSwarm swarm, List<SimulatedMachine> firstGroup, List<SimulatedMachine> secondGroup, int perMille) {
        swarm.drop(firstGroup, secondGroup, perMille);
        swarm.drop(secondGroup, firstGroup, perMille);
    }
}
