package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Upward;
import java.time.Duration;
import java.time.Instant;

/// Simulates an agent's connection to the leader. Messages arrive in order, and the connection may break at any
/// time.
final class SimulatedLink {
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// Determines this connection's delays and message losses.
    private final SimulatedNetwork network;
    /// The agent that has opened this connection.
    private final SimulatedAgent agent;
    /// The manager at the accepting end of this connection.
    private final SimulatedManagerRole manager;
    /// The start count of the agent's daemon when the connection opened, for detecting a restart.
    private final int agentIncarnation;
    /// The start count of the manager's daemon when the connection opened, for detecting a restart.
    private final int managerIncarnation;
    /// The desired state last sent to the agent, as the base for encoding deltas.
    private final LastOrders sentOrders = new LastOrders();
    /// The desired state that the agent last received, as the base for decoding deltas.
    private final LastOrders receivedOrders = new LastOrders();
    /// The session ID that the leader has assigned to this connection; empty until then.
    private String session = "";
    /// The delivery time of the latest message to the manager, used to keep messages in order.
    private Instant lastArrivalAtManager = Instant.EPOCH;
    /// The delivery time of the latest message to the agent, used to keep messages in order.
    private Instant lastArrivalAtAgent = Instant.EPOCH;
    /// Stays true until the connection is closed, or a silent break has timed out.
    private boolean isOpen = true;
    /// Records whether the connection has broken silently, so that messages are dropped.
    private boolean isCut;

    SimulatedLink(World world, SimulatedNetwork network, SimulatedAgent agent, SimulatedManagerRole manager) {
        this.world = world;
        this.network = network;
        this.agent = agent;
        this.manager = manager;
        this.agentIncarnation = agent.machine().incarnation();
        this.managerIncarnation = manager.machine().incarnation();
    }

    /// Returns the agent that has opened this connection.
    SimulatedAgent agent() {
        return agent;
    }

    /// Returns the manager at the accepting end of this connection.
    SimulatedManagerRole manager() {
        return manager;
    }

    /// Returns the session ID that the leader has assigned to this connection; empty until then.
    String session() {
        return session;
    }

    void assignSession(String sessionId) {
        session = sessionId;
    }

    /// Serializes an agent's message, and delivers the message in order after a network delay.
    void sendToManager(Upward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastArrivalAtManager);
        lastArrivalAtManager = arrival;
        deliverAt(arrival, () -> manager.onMessage(this, Codec.BINARY.read(bytes, Upward.class)));
    }

    /// Serializes a manager's message, and delivers the message in order after a network delay.
    void sendToAgent(Downward message) {
        byte[] bytes = Codec.BINARY.write(message);
        Instant arrival = nextArrivalTime(lastArrivalAtAgent);
        lastArrivalAtAgent = arrival;
        deliverAt(arrival, () -> agent.onMessage(this, Codec.BINARY.read(bytes, Downward.class)));
    }

    /// Sends the node's desired state to the agent, in full or as a delta.
    void sendOrders(Assignments assignments) {
        sendToAgent(sentOrders.encode(session, assignments));
    }

    /// Returns the desired state that the agent last received, as the base for decoding deltas.
    LastOrders receivedOrders() {
        return receivedOrders;
    }

    /// Returns a message's delivery time after a random network delay, and no earlier than `after`.
    private Instant nextArrivalTime(Instant after) {
        Instant soonest = world.now().plus(network.randomDelay());
        return soonest.isAfter(after) ? soonest : after;
    }

    /// Schedules a message's delivery. Breaks the connection instead if the message is lost or either side has
    /// failed.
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

    /// Returns whether the network still connects both daemons, and neither has exited since the connection
    /// opened.
    private boolean isIntact() {
        return network.reaches(agent.machine(), manager.machine()) && isAgentAlive() && isManagerAlive();
    }

    /// Returns whether the daemon process that opened this connection still runs.
    private boolean isAgentAlive() {
        return agent.machine().isRunningIncarnation(agentIncarnation);
    }

    /// Returns whether the daemon process that accepted this connection still runs.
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

    /// Notifies the agent and the manager, if still running, that the connection has closed.
    private void notifyClosed() {
        if (isAgentAlive()) {
            agent.onLinkClosed(this);
        }
        if (isManagerAlive()) {
            manager.onLinkClosed(this);
        }
    }
}
