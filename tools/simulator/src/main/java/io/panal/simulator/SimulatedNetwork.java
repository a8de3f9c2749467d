package io.panal.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Simulates the network between the machines, with latency, partitions, and lost or duplicated messages.
final class SimulatedNetwork {
    /// The loss rate, per mille, that drops every message.
    static final int TOTAL_LOSS = 1000;

    /// The minimum one-way latency of a message.
    private static final long DELAY_MILLIS_MIN = 1;
    /// The maximum one-way latency of a message in a healthy network.
    private static final long DEFAULT_DELAY_MILLIS_MAX = 4;
    /// The time after which a remote call without a response fails.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The groups of machines that are cut off from all other machines.
    private final List<List<SimulatedMachine>> partitions = new ArrayList<>();
    /// The message loss rate of each impaired direction, per mille.
    private final Map<Direction, Integer> losses = new HashMap<>();

    /// The current maximum one-way latency of a message.
    private long delayMillisMax = DEFAULT_DELAY_MILLIS_MAX;
    /// The network-wide probability that a message is lost, in thousandths.
    private int lossPerMille;
    /// The probability that a request arrives twice, in thousandths.
    private int duplicatePerMille;

    /// The one-way network path from a sender to a receiver.
    private record Direction(SimulatedMachine from, SimulatedMachine to) {}

    SimulatedNetwork(World world) {
        this.world = world;
    }

    /// Splits the network into groups that cannot reach each other, replacing any previous partition. The unlisted
    /// machines form an additional group.
    void partition(List<List<SimulatedMachine>> parts) {
        partitions.clear();
        parts.forEach(part -> partitions.add(List.copyOf(part)));
    }

    /// Drops a share of the messages in a single direction, until [#heal] is called.
    void drop(SimulatedMachine from, SimulatedMachine to, int perMille) {
        losses.put(new Direction(from, to), perMille);
    }

    /// Ends all partitions, message loss and extra latency.
    void heal() {
        partitions.clear();
        losses.clear();
        degrade(DEFAULT_DELAY_MILLIS_MAX, 0);
    }

    /// Sets the maximum latency of all messages, and the rate at which messages are lost or duplicated.
    void degrade(long latencyMillisMax, int faultsPerMille) {
        delayMillisMax = latencyMillisMax;
        lossPerMille = faultsPerMille;
        duplicatePerMille = faultsPerMille;
    }

    /// Simulates a remote call. The request and the response may each be lost, late or duplicated, but the caller
    /// gets at most one result.
    ///
    /// @param handler the code that runs on the receiver, with a callback for the response
    /// @param onFailure the callback that receives true if the connection was refused, so the request was never
    ///     read, and false after a timeout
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
            world.schedule(
                    randomDelay().multipliedBy(to.slowness()),
                    () -> deliverRequest(from, to, handler, onResponse, onFailure, once));
        }
    }

    /// Runs a remote call's handler and sends the response back, or refuses the connection if the receiver's
    /// daemon is down.
    ///
    /// @param once the filter that lets only the first result reach the caller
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
                world.schedule(
                        randomDelay().multipliedBy(from.slowness()),
                        () -> once.accept(() -> onResponse.accept(response)));
            }
        });
    }

    /// Returns whether two daemons can communicate: both are up, accept each other's certificates, and are not
    /// partitioned.
    boolean reaches(SimulatedMachine one, SimulatedMachine other) {
        return one.isUp() && other.isUp() && one.trusts(other) && (one.equals(other) || isConnected(one, other));
    }

    /// Returns whether packets pass between the kernels of two hosts in both directions, whether or not the
    /// daemons run.
    boolean isHostReachable(SimulatedMachine one, SimulatedMachine other) {
        return one.hasPower() && other.hasPower() && isConnected(one, other);
    }

    /// Decides whether a message that is sent now arrives, considering power, partitions and random loss.
    boolean delivers(SimulatedMachine from, SimulatedMachine to) {
        int loss = loss(from, to);
        return from.hasPower()
                && to.hasPower()
                && partitionIndexOf(from) == partitionIndexOf(to)
                && !losesMessage()
                && (loss == 0 || !world.happens(loss));
    }

    /// Returns whether two machines are in the same partition, and neither direction drops every message.
    private boolean isConnected(SimulatedMachine one, SimulatedMachine other) {
        return partitionIndexOf(one) == partitionIndexOf(other)
                && loss(one, other) < TOTAL_LOSS
                && loss(other, one) < TOTAL_LOSS;
    }

    /// Returns the injected message loss rate of one direction, in thousandths.
    private int loss(SimulatedMachine from, SimulatedMachine to) {
        return losses.getOrDefault(new Direction(from, to), 0);
    }

    /// Returns the index of the machine's network partition, or -1 for the group of unlisted machines.
    private int partitionIndexOf(SimulatedMachine machine) {
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).contains(machine)) {
                return i;
            }
        }
        return -1;
    }

    /// Returns a random one-way latency for a message.
    Duration randomDelay() {
        return world.randomDuration(DELAY_MILLIS_MIN, delayMillisMax);
    }

    /// Decides at random whether a message is lost, by the network-wide loss rate.
    boolean losesMessage() {
        return world.happens(lossPerMille);
    }
}
