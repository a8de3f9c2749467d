package io.panal.manager.runtime;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.link.NodeSession;
import io.panal.core.Actor;
import io.panal.core.agent.Downward;
import io.panal.core.sharing.ImageDistribution;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.core.sharing.SharingEffect;
import io.panal.core.sharing.SharingEvent;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs the leader's actor that coordinates image sharing, and connects that actor to the nodes' sessions.
final class SharingRuntime implements AutoCloseable {
    /// Supplies the cluster state that accompanies each image sharing event.
    private final ClusterState state;
    /// Looks up a node's open connection by session ID.
    private final Function<String, Optional<NodeSession>> sessions;
    /// The event loop that coordinates the distribution of images between nodes.
    private final ActorLoop<SharingEvent, SharingEffect> loop;
    /// Cancels the subscription to changes of the cluster state.
    private final Runnable unwatch;

    /// Starts the image sharing actor.
    ///
    /// @param sessions the lookup of an open session by ID
    SharingRuntime(
            ClusterState state, Function<String, Optional<NodeSession>> sessions, Consumer<String> onFatalError) {
        this.state = state;
        this.sessions = sessions;
        this.loop = new ActorLoop<>(
                        "sharing",
                        new GuardedSharing(),
                        () -> new SharingEvent.Woken(state.view()),
                        this::perform,
                        onFatalError)
                .start();
        this.unwatch = state.watch((before, _, after) -> {
            if (!registryNode(before).equals(registryNode(after))) {
                loop.post(new SharingEvent.Woken(after));
            }
        });
    }

    /// Protects the leader's image distribution actor from faulty nodes. If a node's message causes an exception,
    /// only that node's session is closed.
    private final class GuardedSharing implements Actor<SharingEvent, SharingEffect> {
        /// The state machine that coordinates the distribution of images between nodes.
        private final ImageDistribution sharing = new ImageDistribution();

        @Override
        public List<SharingEffect> on(SharingEvent event, Instant now) {
            try {
                return sharing.on(event, now);
            } catch (RuntimeException failure) {
                if (!(event instanceof SharingEvent.MessageReceived message)) {
                    throw failure;
                }
                sessions.apply(message.session()).ifPresent(node -> node.close("the leader has failed: " + failure));
                return sharing.on(
                        new SharingEvent.SessionClosed(message.node(), message.session(), message.view()), now);
            }
        }

        @Override
        public Optional<Instant> wakeAt() {
            return sharing.wakeAt();
        }
    }

    /// Returns the node that is configured to host the swarm's image registry, if any.
    private static Optional<Id<Node>> registryNode(View view) {
        return view.cluster().flatMap(cluster -> cluster.spec().registryNode());
    }

    /// Adds a node's image sharing message to the actor's mailbox.
    ///
    /// @param bytes the message's size in memory
    /// @return false if the actor is so far behind that the message was dropped
    boolean offerMessage(Id<Node> node, String session, NodeImageMessage message, int bytes)
            throws InterruptedException {
        return loop.offer(
                new SharingEvent.MessageReceived(node, session, message, state.view()),
                bytes,
                ManagerRuntime.MAILBOX_TIMEOUT);
    }

    /// Notifies the image sharing actor that a node has disconnected.
    void onSessionClosed(Id<Node> node, String session) {
        loop.post(new SharingEvent.SessionClosed(node, session, state.view()));
    }

    /// Sends an image sharing message to a node, unless the node's session has closed.
    private void perform(SharingEffect effect) {
        sessions.apply(effect.session())
                .ifPresent(node -> node.send(Codec.BINARY.write(new Downward.OfImages(effect.message()))));
    }

    @Override
    public void close() {
        unwatch.run();
        loop.close();
    }
}
