package io.panal.simulator;

import io.panal.api.model.Node;
import io.panal.core.member.MembershipAction.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Runs a randomized test of promotions and demotions from a seed, with partitions, full disks, damaged logs,
/// wrong clocks, and a crash after any step of a node. [RaftGroup] checks each erased log.
public final class RoleChaos {
    /// The time after the last fault in which all records of each node's role must agree.
    private static final Duration AGREEMENT_TIMEOUT = Duration.ofSeconds(30);
    /// The probability, in thousandths, that a daemon crashes after a step of a promotion or demotion.
    private static final int CRASHES_PER_MILLE = 120;
    /// The offsets from which an injected clock error is chosen.
    private static final List<Integer> CLOCK_SKEW_DAYS = List.of(-100, 70, 100);

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The seeded generator that chooses the test's role changes and faults.
    private final SplittableRandom random;
    /// The simulated cluster under test.
    private final SimulatedSwarm swarm;
    /// The timestamped descriptions of all role changes and faults so far, for failure messages.
    private final List<String> eventLog = new ArrayList<>();

    private RoleChaos(long seed) {
        world = new World(seed);
        random = new SplittableRandom(seed ^ 0x5EED);
        int managers = 1 + random.nextInt(5);
        swarm = SimulatedSwarm.withRaft(world, managers, 5 - managers);
    }

    /// Runs random role changes and faults on five nodes, and checks that the swarm then agrees on each node's
    /// role and keeps the quorum.
    ///
    /// @param steps the number of random steps
    /// @return the descriptions of all events, in order
    /// @throws InvariantViolation with the last events, if a check fails
    public static List<String> run(long seed, int steps) {
        var chaos = new RoleChaos(seed);
        try {
            chaos.runRandomSteps(steps);
            chaos.healAndAwaitAgreement();
            chaos.checkRoleChangesKeepQuorum();
            chaos.healAndAwaitAgreement();
            return chaos.eventLog;
        } catch (RuntimeException failure) {
            var violation = new InvariantViolation("%s\nafter %s"
                    .formatted(
                            failure,
                            chaos.eventLog.subList(Math.max(0, chaos.eventLog.size() - 20), chaos.eventLog.size())));
            violation.initCause(failure);
            throw violation;
        }
    }

    /// Promotes or demotes a node, or injects a fault, in each step, while daemons crash at random.
    private void runRandomSteps(int steps) {
        for (SimulatedMember member : swarm.members()) {
            member.issueCertificate(world.now());
            member.afterEachStep(step -> {
                if (world.happens(CRASHES_PER_MILLE)) {
                    recordEvent("crash after " + step, member.machine());
                    swarm.stopDaemon(member.machine());
                    world.schedule(world.randomDuration(100, 3_000), () -> startIfDown(member.machine()));
                }
            });
        }
        for (int step = 0; step < steps; step++) {
            if (random.nextBoolean()) {
                toggleRandomRole();
            } else {
                injectFault(pickRandom(swarm.members()));
            }
            world.advance(Duration.ofMillis(random.nextLong(random.nextBoolean() ? 300 : 6_000)));
        }
    }

    /// Promotes a random node if a worker, or demotes the node if a manager.
    private void toggleRandomRole() {
        SimulatedMachine machine = pickRandom(swarm.machines());
        Node.Role role = swarm.view().nodes().require(machine.id()).isManager() ? Node.Role.WORKER : Node.Role.MANAGER;
        swarm.log()
                .leader()
                .ifPresent(leader -> leader.submit(
                        swarm.roleChange(machine, role),
                        response -> recordEvent(response.getClass().getSimpleName() + " " + role, machine)));
    }

    /// Injects a random fault into the member, the leader or the network, or ends all faults.
    private void injectFault(SimulatedMember member) {
        SimulatedMachine machine = member.machine();
        switch (random.nextInt(12)) {
            case 0, 1 -> injectHostOrDiskFault(member);
            case 2 -> {
                recordEvent("cut off", machine);
                swarm.partition(List.of(List.of(machine, pickRandom(swarm.machines()))));
            }
            case 3 -> {
                machine.skewClock(Duration.ofDays(pickRandom(CLOCK_SKEW_DAYS)));
                recordEvent("clock off by " + machine.skew(), machine);
            }
            case 4 -> {
                recordEvent("damage", machine);
                swarm.damageLog(machine);
            }
            case 5 ->
                swarm.log().leader().ifPresent(leader -> {
                    recordEvent("restart the leader", leader.machine());
                    swarm.restart(leader.machine());
                });
            case 6 -> swarm.network().degrade(random.nextLong(5, 400), random.nextInt(30));
            case 7 ->
                swarm.log()
                        .leader()
                        .ifPresent(leader -> leader.submit(
                                LockSettings.autolockCommand(
                                        swarm.view().cluster().orElseThrow(), Optional.of(world.freshName())),
                                _ -> {}));
            default -> heal();
        }
    }

    private void injectHostOrDiskFault(SimulatedMember member) {
        if (random.nextInt(3) == 0) {
            recordEvent("full disk", member.machine());
            member.fillDisk(true);
        } else {
            HostFault fault = pickRandom(List.of(HostFault.values()));
            recordEvent(fault.name(), member.machine());
            fault.apply(swarm, member.machine());
        }
    }

    /// Ends all network, disk and clock faults, and restarts stopped daemons.
    private void heal() {
        recordEvent("heal", "all");
        swarm.heal();
        for (SimulatedMember member : swarm.members()) {
            member.fillDisk(false);
            member.machine().skewClock(Duration.ZERO);
            startIfDown(member.machine());
        }
    }

    private void startIfDown(SimulatedMachine machine) {
        if (!machine.isUp()) {
            swarm.restart(machine);
        }
    }

    /// Ends all faults, and checks that all records of each node's role agree after 30 s.
    ///
    /// A node whose certificate was issued under a wrong clock may need a join token, which the simulated user
    /// supplies at once.
    private void healAndAwaitAgreement() {
        swarm.members().forEach(member -> member.afterEachStep(_ -> {}));
        heal();
        for (int second = 0; second < AGREEMENT_TIMEOUT.toSeconds(); second++) {
            world.advance(Duration.ofSeconds(1));
            for (SimulatedMember member : swarm.members()) {
                if (member.next() == Wait.TOKEN && swarm.log().leader().isPresent()) {
                    recordEvent("join again", member.machine());
                    member.issueCertificate(world.now());
                }
            }
        }
        if (!swarm.findRoleMismatches().isEmpty()) {
            throw new InvariantViolation("30 s after the last fault all six places agree: %s; the log is %s"
                    .formatted(swarm.findRoleMismatches(), swarm.log()));
        }
    }

    /// Fails a minority of the managers, changes roles at random, and checks that the quorum survives. The first
    /// commands arrive before the leader has missed a heartbeat.
    private void checkRoleChangesKeepQuorum() {
        for (SimulatedMachine machine : new MajorityInvariant(swarm).minority(random.nextInt(4))) {
            recordEvent("fail", machine);
            if (random.nextBoolean()) {
                swarm.memberOn(machine).orElseThrow().fillDisk(true);
            } else {
                swarm.crash(machine);
            }
        }
        for (int command = 0; command < 4; command++) {
            toggleRandomRole();
            world.advance(Duration.ofMillis(random.nextLong(3_000)));
        }
        world.advance(Duration.ofSeconds(10));
        if (!world.runUntil(() -> swarm.log().leader().isPresent(), AGREEMENT_TIMEOUT)
                || !swarm.catchUp(swarm.log().leader().orElseThrow())) {
            throw new InvariantViolation("no command costs the majority: the log is " + swarm.log());
        }
    }

    private <T> T pickRandom(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /// Appends a description with the virtual time and the affected machine to the test's event log.
    private void recordEvent(String description, Object machine) {
        eventLog.add("%d ms %s: %s"
                .formatted(Duration.between(World.BEGINNING, world.now()).toMillis(), machine, description));
    }
}
