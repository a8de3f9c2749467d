package io.panal.simulator;

import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Upward;
import io.panal.core.codec.Codec;
import java.time.Duration;
import java.time.Instant;

/// Simulates an agent's connection to the leader. Messages arrive in order, and the connection may break at any
/// time.
final class SimulatedLink {
    private final World world;
    private final SimulatedNetwork network;
    private final SimulatedAgent agent;
    private final SimulatedManagerRole manager;
    private final int agentIncarnation;
    private final int managerIncarnation;
    private final LastOrders sentOrders = new LastOrders();
    private final LastOrders receivedOrders = new LastOrders();
    private String session = "";
    private Instant lastArrivalAtManager = Instant.EPOCH;
    private Instant lastArrivalAtAgent = Instant.EPOCH;
    private boolean isOpen = true;
    private boolean isCut;

    SimulatedLink(World world, SimulatedNetwork network, SimulatedAgent agent, SimulatedManagerRole manager) {
        this.world = world;
        this.network = network;
        this.agent = agent;
        this.manager = manager;
        this.agentIncarnation = agent.machine().incarnation();
        this.managerIncarnation = manager.machine().incarnation();
    }

    SimulatedAgent agent() {
        return agent;
    }

    SimulatedManagerRole manager() {
        return manager;
    }

    String session() {
        return session;
    }

    void assignSession(String sessionId) {
        session = sessionId;
    }

    void sendToManager(Upward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastArrivalAtManager);
        lastArrivalAtManager = arrival;
        deliverAt(arrival, () -> manager.onMessage(this, Codec.BINARY.read(bytes, Upward.class)));
    }

    void sendToAgent(Downward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastArrivalAtAgent);
        lastArrivalAtAgent = arrival;
        deliverAt(arrival, () -> agent.onMessage(this, Codec.BINARY.read(bytes, Downward.class)));
    }

    void sendOrders(Assignments assignments) {
        sendToAgent(sentOrders.encode(session, assignments));
    }

    LastOrders receivedOrders() {
        return receivedOrders;
    }

    private Instant nextArrivalTime(Instant after) {
        Instant soonest = world.now().plus(network.randomDelay());
        return soonest.isAfter(after) ? soonest : after;
    }

    private void deliverAt(Instant arrival, Runnable delivery) {
        if (isOpen && network.losesMessage()) {
            cut();
        }
        world.schedule(Duration.between(world.now(), arrival), () -> {
            if (isOpen && !isCut && isIntact()) {
                delivery.run();
            } else {
                cut();
            }
        });
    }

    private boolean isIntact() {
        return network.reaches(agent.machine(), manager.machine()) && isAgentAlive() && isManagerAlive();
    }

    private boolean isAgentAlive() {
        return agent.machine().isRunningIncarnation(agentIncarnation);
    }

    private boolean isManagerAlive() {
        return manager.machine().isRunningIncarnation(managerIncarnation);
    }

    /// Closes the connection cleanly. Both sides are notified after a network delay.
    void close() {
        if (isOpen) {
            isOpen = false;
            world.schedule(network.randomDelay(), this::notifyClosed);
        }
    }

    /// Breaks the connection silently. No more messages arrive, and both sides notice after a random timeout of up
    /// to 8 s.
    void cut() {
        if (isOpen && !isCut) {
            isCut = true;
            world.schedule(world.randomDuration(100, 8_000), () -> {
                isOpen = false;
                notifyClosed();
            });
        }
    }

    private void notifyClosed() {
        if (isAgentAlive()) {
            agent.onLinkClosed(this);
        }
        if (isManagerAlive()) {
            manager.onLinkClosed(this);
        }
    }
}
