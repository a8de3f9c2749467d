package io.panal.simulator;

import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Faults of a minority of followers never disturb the majority: its leader stays, in the same term, and answers.
final class MajorityInvariant {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    /// Longer than every timeout that a fault may have started.
    private static final Duration SETTLE_TIME = Duration.ofSeconds(15);

    private final SimulatedSwarm swarm;
    private final SimulatedManagerRole leader;
    private final long term;

    /// @param swarm has a leader and no fault
    MajorityInvariant(SimulatedSwarm swarm) {
        this.swarm = swarm;
        leader = swarm.log().leader().orElseThrow();
        term = leader.term();
    }

    /// As many followers as may fail together, beginning with the one at `first`.
    List<SimulatedMachine> minority(int first) {
        List<SimulatedMachine> followers = swarm.managers().stream()
                .filter(manager -> !manager.equals(leader)
                        && swarm.log().members().contains(manager.machine().id()))
                .map(SimulatedManagerRole::machine)
                .toList();
        List<SimulatedMachine> chosen = new ArrayList<>();
        for (int i = 0; i < followers.size() / 2; i++) {
            chosen.add(followers.get((first + i) % followers.size()));
        }
        return chosen;
    }

    /// Lets the present faults last, ends them, and waits for their consequences.
    ///
    /// @throws InvariantViolation if the leader changes or does not answer
    void checkDuringAndAfterFaults(Duration faultDuration) {
        swarm.world().advance(faultDuration);
        check();
        swarm.heal();
        swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
        swarm.world().advance(SETTLE_TIME);
        check();
    }

    private void check() {
        List<Response> responses = new ArrayList<>();
        swarm.read(leader, READ_TIMEOUT, responses::add);
        boolean _ = swarm.world().runUntil(() -> !responses.isEmpty(), READ_TIMEOUT);
        if (!swarm.log().leader().equals(Optional.of(leader))
                || leader.term() != term
                || responses.stream().noneMatch(Response.Done.class::isInstance)) {
            throw new InvariantViolation(
                    "a minority never disturbs the majority: %s led in term %d, responses %s; the log is %s"
                            .formatted(leader.machine(), term, responses, swarm.log()));
        }
    }
}
