package io.panal.simulator;

import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.model.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Promotions and demotions from a seed, with partitions, full disks, damaged logs, wrong clocks, and a crash
/// after any step of a node. [RaftGroup] checks each erased log.
public final class RoleChaos {
    private static final Duration AGREEMENT = Duration.ofSeconds(30);
    private static final int CRASHES_PER_MILLE = 120;
    private static final List<Integer> WRONG_DAYS = List.of(-100, 70, 100);

    private final World world;
    private final SplittableRandom chance;
    private final SimulatedSwarm swarm;
    private final List<String> story = new ArrayList<>();

    private RoleChaos(long seed) {
        world = new World(seed);
        chance = new SplittableRandom(seed ^ 0x5EED);
        int managers = 1 + chance.nextInt(5);
        swarm = SimulatedSwarm.withRaft(world, managers, 5 - managers);
    }

    /// @return the events in their order
    /// @throws InvariantViolation with the last events
    public static List<String> run(long seed, int steps) {
        var chaos = new RoleChaos(seed);
        try {
            chaos.runRandomSteps(steps);
            chaos.healAndAwaitAgreement();
            chaos.checkRoleChangesKeepQuorum();
            chaos.healAndAwaitAgreement();
            return chaos.story;
        } catch (RuntimeException broken) {
            var told = new InvariantViolation("%s\nafter %s"
                    .formatted(broken, chaos.story.subList(Math.max(0, chaos.story.size() - 20), chaos.story.size())));
            told.initCause(broken);
            throw told;
        }
    }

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
            if (chance.nextBoolean()) {
                toggleRandomRole();
            } else {
                injectFault(pickRandom(swarm.members()));
            }
            world.advance(Duration.ofMillis(chance.nextLong(chance.nextBoolean() ? 300 : 6_000)));
        }
    }

    private void toggleRandomRole() {
        SimulatedMachine machine = pickRandom(swarm.machines());
        Node.Role role = swarm.view().nodes().require(machine.id()).isManager() ? Node.Role.WORKER : Node.Role.MANAGER;
        swarm.log()
                .leader()
                .ifPresent(leader -> leader.submit(
                        swarm.roleChange(machine, role),
                        response -> recordEvent(response.getClass().getSimpleName() + " " + role, machine)));
    }

    private void injectFault(SimulatedMember member) {
        SimulatedMachine machine = member.machine();
        switch (chance.nextInt(12)) {
            case 0, 1 -> injectHostOrDiskFault(member);
            case 2 -> {
                recordEvent("cut off", machine);
                swarm.partition(List.of(List.of(machine, pickRandom(swarm.machines()))));
            }
            case 3 -> {
                machine.skewClock(Duration.ofDays(pickRandom(WRONG_DAYS)));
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
            case 6 -> swarm.network().degrade(chance.nextLong(5, 400), chance.nextInt(30));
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
        if (chance.nextInt(3) == 0) {
            recordEvent("full disk", member.machine());
            member.fillDisk(true);
        } else {
            HostFault fault = pickRandom(List.of(HostFault.values()));
            recordEvent(fault.name(), member.machine());
            fault.apply(swarm, member.machine());
        }
    }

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

    /// A node whose certificate comes from a wrong clock may ask for a token. Its user brings it at once.
    private void healAndAwaitAgreement() {
        swarm.members().forEach(member -> member.afterEachStep(_ -> {}));
        heal();
        for (int second = 0; second < AGREEMENT.toSeconds(); second++) {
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

    /// The first commands come before the leader has missed a heartbeat.
    private void checkRoleChangesKeepQuorum() {
        for (SimulatedMachine machine : new MajorityInvariant(swarm).minority(chance.nextInt(4))) {
            recordEvent("fail", machine);
            if (chance.nextBoolean()) {
                swarm.memberOn(machine).orElseThrow().fillDisk(true);
            } else {
                swarm.crash(machine);
            }
        }
        for (int command = 0; command < 4; command++) {
            toggleRandomRole();
            world.advance(Duration.ofMillis(chance.nextLong(3_000)));
        }
        world.advance(Duration.ofSeconds(10));
        if (!world.runUntil(() -> swarm.log().leader().isPresent(), AGREEMENT)
                || !swarm.catchUp(swarm.log().leader().orElseThrow())) {
            throw new InvariantViolation("no command costs the majority: the log is " + swarm.log());
        }
    }

    private <T> T pickRandom(List<T> all) {
        return all.get(chance.nextInt(all.size()));
    }

    private void recordEvent(String what, Object where) {
        story.add("%d ms %s: %s"
                .formatted(Duration.between(World.BEGINNING, world.now()).toMillis(), where, what));
    }
}
