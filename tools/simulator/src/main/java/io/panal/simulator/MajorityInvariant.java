package io.panal.simulator;

import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks that faults of a minority of followers never disturb the majority: the leader stays, in the same term,
/// and responds to reads.
final class MajorityInvariant {
    /// The time in which the leader must respond to a read despite faulty followers.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    /// The time for which the simulation continues after the faults, to expose delayed effects. Longer than every
    /// timeout that a fault may have started.
    private static final Duration SETTLE_TIME = Duration.ofSeconds(15);

    /// The simulated cluster under test.
    private final SimulatedSwarm swarm;
    /// The leader from before the faults, which must stay the leader.
    private final SimulatedManagerRole leader;
    /// The Raft term from before the faults, which must not change.
    private final long term;

    /// Records the current leader and term, which must not change.
    ///
    /// @param swarm a swarm that has a leader and no fault
    MajorityInvariant(SimulatedSwarm swarm) {
        this.swarm = swarm;
        leader = swarm.log().leader().orElseThrow();
        term = leader.term();
    }

    /// Returns as many followers as may fail together without a loss of quorum, beginning at index `first` and
    /// wrapping around.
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

    /// Lets the current faults last for a time, heals the swarm, and checks the leader both before healing and
    /// after a settling time.
    ///
    /// @throws InvariantViolation if the leader changes or does not respond
    void checkDuringAndAfterFaults(Duration faultDuration) {
        swarm.world().advance(faultDuration);
        check();
        swarm.heal();
        swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
        swarm.world().advance(SETTLE_TIME);
        check();
    }

    /// Throws [InvariantViolation] unless the original leader still leads in the same term, and responds to a
    /// read.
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
