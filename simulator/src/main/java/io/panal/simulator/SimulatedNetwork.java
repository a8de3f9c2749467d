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
    static final int ALL = 1000;

    private static final long SHORTEST_MILLIS = 1;
    private static final long USUAL_MILLIS = 4;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

    private final World world;
    private final List<List<SimulatedMachine>> islands = new ArrayList<>();
    /// Directions that lose messages, with the share that they lose, per mille.
    private final Map<Direction, Integer> losses = new HashMap<>();

    private long longestMillis = USUAL_MILLIS;
    private int lossPerMille;
    private int doublePerMille;

    private record Direction(SimulatedMachine from, SimulatedMachine to) {}

    SimulatedNetwork(World world) {
        this.world = world;
    }

    /// Machines that are on no island can reach each other.
    void partition(List<List<SimulatedMachine>> parts) {
        islands.clear();
        parts.forEach(part -> islands.add(List.copyOf(part)));
    }

    /// Loses messages in one direction only, until [#heal].
    void drop(SimulatedMachine from, SimulatedMachine to, int perMille) {
        losses.put(new Direction(from, to), perMille);
    }

    void heal() {
        islands.clear();
        losses.clear();
        degrade(USUAL_MILLIS, 0);
    }

    void degrade(long longest, int loss) {
        longestMillis = longest;
        lossPerMille = loss;
        doublePerMille = loss;
    }

    /// Sends a question and its answer. Either may be lost, late or duplicated.
    ///
    /// @param asked gets the question and a callback for the answer
    /// @param failed runs with true if the other host refused the connection, so nobody has read the question
    <A> void call(
            SimulatedMachine from,
            SimulatedMachine to,
            Consumer<Consumer<A>> asked,
            Consumer<A> answered,
            Consumer<Boolean> failed) {
        int life = from.incarnation();
        AtomicBoolean isOver = new AtomicBoolean();
        Consumer<Runnable> once = deed -> {
            if (from.isRunningIncarnation(life) && isOver.compareAndSet(false, true)) {
                deed.run();
            }
        };
        world.schedule(CALL_LIMIT, () -> once.accept(() -> failed.accept(false)));
        if (!delivers(from, to) || !from.trusts(to)) {
            return;
        }
        int times = world.happens(doublePerMille) ? 2 : 1;
        for (int time = 0; time < times; time++) {
            world.schedule(randomDelay().multipliedBy(to.slowness()), () -> deliverRequest(from, to, asked, answered, failed, once));
        }
    }

    private <A> void deliverRequest(
            SimulatedMachine from,
            SimulatedMachine to,
            Consumer<Consumer<A>> asked,
            Consumer<A> answered,
            Consumer<Boolean> failed,
            Consumer<Runnable> once) {
        if (!to.isUp()) {
            // The kernel refuses the connection, if the host has power.
            if (isHostReachable(to, from)) {
                world.schedule(randomDelay(), () -> once.accept(() -> failed.accept(true)));
            }
            return;
        }
        asked.accept(response -> {
            if (delivers(to, from)) {
                world.schedule(randomDelay().multipliedBy(from.slowness()), () -> once.accept(() -> answered.accept(response)));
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
        return partitionIndexOf(one) == partitionIndexOf(other) && loss(one, other) < ALL && loss(other, one) < ALL;
    }

    private int loss(SimulatedMachine from, SimulatedMachine to) {
        return losses.getOrDefault(new Direction(from, to), 0);
    }

    private int partitionIndexOf(SimulatedMachine machine) {
        for (int i = 0; i < islands.size(); i++) {
            if (islands.get(i).contains(machine)) {
                return i;
            }
        }
        return -1;
    }

    Duration randomDelay() {
        return world.randomDuration(SHORTEST_MILLIS, longestMillis);
    }

    /// Whether a message sent now is lost.
    boolean losesMessage() {
        return world.happens(lossPerMille);
    }
}
