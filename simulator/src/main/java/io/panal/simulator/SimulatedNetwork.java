package io.panal.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The network between the machines: who reaches whom, and how long it takes.
final class SimulatedNetwork {
    /// The loss of a direction that is cut, per mille.
    static final int TOTAL_LOSS = 1000;

    private static final long DELAY_MILLIS_MIN = 1;
    private static final long DEFAULT_DELAY_MILLIS_MAX = 4;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    private final World world;
    private final List<List<SimulatedMachine>> partitions = new ArrayList<>();
    /// Directions that lose messages, with the share that they lose, per mille.
    private final Map<Direction, Integer> losses = new HashMap<>();

    private long delayMillisMax = DEFAULT_DELAY_MILLIS_MAX;
    private int lossPerMille;
    private int duplicatePerMille;

    private record Direction(SimulatedMachine from, SimulatedMachine to) {}

    SimulatedNetwork(World world) {
        this.world = world;
    }

    /// Machines that are on no island can reach each other.
    void partition(List<List<SimulatedMachine>> parts) {
        partitions.clear();
        parts.forEach(part -> partitions.add(List.copyOf(part)));
    }

    /// Loses messages in one direction only, until [#heal].
    void drop(SimulatedMachine from, SimulatedMachine to, int perMille) {
        losses.put(new Direction(from, to), perMille);
    }

    void heal() {
        partitions.clear();
        losses.clear();
        degrade(DEFAULT_DELAY_MILLIS_MAX, 0);
    }

    void degrade(long latencyMillisMax, int faultsPerMille) {
        delayMillisMax = latencyMillisMax;
        lossPerMille = faultsPerMille;
        duplicatePerMille = faultsPerMille;
    }

    /// Sends a question and its answer. Either may be lost, late or duplicated.
    ///
    /// @param handler gets the question and a callback for the answer
    /// @param onFailure runs with true if the other host refused the connection, so nobody has read the question
    <A> void call(
            SimulatedMachine from,
            SimulatedMachine to,
            Consumer<Consumer<A>> handler,
            Consumer<A> onResponse,
            Consumer<Boolean> onFailure) {
        int incarnation = from.incarnation();
        AtomicBoolean isOver = new AtomicBoolean();
        Consumer<Runnable> once = action -> {
            if (from.isRunningIncarnation(incarnation) && isOver.compareAndSet(false, true)) {
                action.run();
            }
        };
        world.schedule(CALL_TIMEOUT, () -> once.accept(() -> onFailure.accept(false)));
        if (!delivers(from, to) || !from.trusts(to)) {
            return;
        }
        int times = world.happens(duplicatePerMille) ? 2 : 1;
        for (int time = 0; time < times; time++) {
            world.schedule(randomDelay().multipliedBy(to.slowness()), () -> deliverRequest(from, to, handler, onResponse, onFailure, once));
        }
    }

    private <A> void deliverRequest(
            SimulatedMachine from,
            SimulatedMachine to,
            Consumer<Consumer<A>> handler,
            Consumer<A> onResponse,
            Consumer<Boolean> onFailure,
            Consumer<Runnable> once) {
        if (!to.isUp()) {
            // The kernel refuses the connection, if the host has power.
            if (isHostReachable(to, from)) {
                world.schedule(randomDelay(), () -> once.accept(() -> onFailure.accept(true)));
            }
            return;
        }
        handler.accept(response -> {
            if (delivers(to, from)) {
                world.schedule(randomDelay().multipliedBy(from.slowness()), () -> once.accept(() -> onResponse.accept(response)));
            }
        });
    }

    boolean reaches(SimulatedMachine one, SimulatedMachine other) {
        return one.isUp() && other.isUp() && one.trusts(other) && (one.equals(other) || isConnected(one, other));
    }

    /// Whether the other host's kernel can be reached in both directions, whatever runs there.
    boolean isHostReachable(SimulatedMachine one, SimulatedMachine other) {
        return one.hasPower() && other.hasPower() && isConnected(one, other);
    }

    /// Whether a message that is sent now arrives.
    boolean delivers(SimulatedMachine from, SimulatedMachine to) {
        int loss = loss(from, to);
        return from.hasPower()
                && to.hasPower()
                && partitionIndexOf(from) == partitionIndexOf(to)
                && !losesMessage()
                && (loss == 0 || !world.happens(loss));
    }

    private boolean isConnected(SimulatedMachine one, SimulatedMachine other) {
        return partitionIndexOf(one) == partitionIndexOf(other) && loss(one, other) < TOTAL_LOSS && loss(other, one) < TOTAL_LOSS;
    }

    private int loss(SimulatedMachine from, SimulatedMachine to) {
        return losses.getOrDefault(new Direction(from, to), 0);
    }

    private int partitionIndexOf(SimulatedMachine machine) {
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).contains(machine)) {
                return i;
            }
        }
        return -1;
    }

    Duration randomDelay() {
        return world.randomDuration(DELAY_MILLIS_MIN, delayMillisMax);
    }

    /// Whether a message sent now is lost.
    boolean losesMessage() {
        return world.happens(lossPerMille);
    }
}
