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
        this.agentLife = agent.machine().life();
        this.managerLife = manager.machine().life();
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

    void named(String given) {
        session = given;
    }

    void up(Upward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = arrival(lastUp);
        lastUp = arrival;
        carry(arrival, () -> manager.said(this, Codec.BINARY.read(bytes, Upward.class)));
    }

    void down(Downward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = arrival(lastDown);
        lastDown = arrival;
        carry(arrival, () -> agent.told(this, Codec.BINARY.read(bytes, Downward.class)));
    }

    void order(Assignments assignments) {
        down(told.told(session, assignments));
    }

    LastOrders heard() {
        return heard;
    }

    private Instant arrival(Instant after) {
        Instant soonest = world.now().plus(network.delay());
        return soonest.isAfter(after) ? soonest : after;
    }

    private void carry(Instant arrival, Runnable heard) {
        if (isOpen && network.loses()) {
            cut();
        }
        world.after(Duration.between(world.now(), arrival), () -> {
            if (isOpen && !isDoomed && isWhole()) {
                heard.run();
            } else {
                cut();
            }
        });
    }

    private boolean isWhole() {
        return network.reaches(agent.machine(), manager.machine()) && isAgentThere() && isManagerThere();
    }

    private boolean isAgentThere() {
        return agent.machine().isInLife(agentLife);
    }

    private boolean isManagerThere() {
        return manager.machine().isInLife(managerLife);
    }

    /// One side closes the connection; the other learns of it soon.
    void close() {
        if (isOpen) {
            isOpen = false;
            world.after(network.delay(), this::tellBoth);
        }
    }

    /// The connection is interrupted; each side notices this after its own timeout.
    void cut() {
        if (isOpen && !isDoomed) {
            isDoomed = true;
            world.after(world.between(100, 8_000), () -> {
                isOpen = false;
                tellBoth();
            });
        }
    }

    private void tellBoth() {
        if (isAgentThere()) {
            agent.ended(this);
        }
        if (isManagerThere()) {
            manager.ended(this);
        }
    }
}
