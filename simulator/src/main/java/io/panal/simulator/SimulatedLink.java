package io.panal.simulator;

import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Upward;
import io.panal.core.codec.Codec;
import java.time.Duration;
import java.time.Instant;

/// An agent's connection to the leader. Messages arrive in order, and the connection may break at any time.
final class SimulatedLink {
    private final World world;
    private final SimulatedNetwork network;
    private final SimulatedAgent agent;
    private final SimulatedManagerRole manager;
    private final int agentLife;
    private final int managerLife;
    private final LastOrders told = new LastOrders();
    private final LastOrders heard = new LastOrders();
    private String session = "";
    private Instant lastUp = Instant.EPOCH;
    private Instant lastDown = Instant.EPOCH;
    private boolean isOpen = true;
    private boolean isDoomed;

    SimulatedLink(World world, SimulatedNetwork network, SimulatedAgent agent, SimulatedManagerRole manager) {
        this.world = world;
        this.network = network;
        this.agent = agent;
        this.manager = manager;
        this.agentLife = agent.machine().incarnation();
        this.managerLife = manager.machine().incarnation();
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

    void assignSession(String given) {
        session = given;
    }

    void sendToManager(Upward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastUp);
        lastUp = arrival;
        deliverAt(arrival, () -> manager.onMessage(this, Codec.BINARY.read(bytes, Upward.class)));
    }

    void sendToAgent(Downward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastDown);
        lastDown = arrival;
        deliverAt(arrival, () -> agent.onMessage(this, Codec.BINARY.read(bytes, Downward.class)));
    }

    void sendOrders(Assignments assignments) {
        sendToAgent(told.encode(session, assignments));
    }

    LastOrders receivedOrders() {
        return heard;
    }

    private Instant nextArrivalTime(Instant after) {
        Instant soonest = world.now().plus(network.randomDelay());
        return soonest.isAfter(after) ? soonest : after;
    }

    private void deliverAt(Instant arrival, Runnable heard) {
        if (isOpen && network.losesMessage()) {
            cut();
        }
        world.schedule(Duration.between(world.now(), arrival), () -> {
            if (isOpen && !isDoomed && isIntact()) {
                heard.run();
            } else {
                cut();
            }
        });
    }

    private boolean isIntact() {
        return network.reaches(agent.machine(), manager.machine()) && isAgentAlive() && isManagerAlive();
    }

    private boolean isAgentAlive() {
        return agent.machine().isRunningIncarnation(agentLife);
    }

    private boolean isManagerAlive() {
        return manager.machine().isRunningIncarnation(managerLife);
    }

    /// One side closes the connection; the other learns of it soon.
    void close() {
        if (isOpen) {
            isOpen = false;
            world.schedule(network.randomDelay(), this::notifyClosed);
        }
    }

    /// The connection is interrupted; each side notices this after its own timeout.
    void cut() {
        if (isOpen && !isDoomed) {
            isDoomed = true;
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
