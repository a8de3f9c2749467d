package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.core.engine.SwarmStanding;
import io.panal.kernel.disk.DurableFile;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.host.EventFeed;
import io.panal.node.sharing.SharedImages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a [SwarmNode] restores swarm membership from disk when the daemon starts.
@Timeout(60)
class RestoreTest {
    @TempDir
    Path folder;

    private final AtomicInteger forgotten = new AtomicInteger();

    private SwarmNode node() throws IOException {
        LocalNetworks networks = LocalNetworks.withoutDataplane(folder.resolve("networks"));
        return new SwarmNode(new SwarmNode.Host(
                folder.resolve("data"),
                folder.resolve("run"),
                "0",
                () -> NodeOptions.NONE,
                (here, outcomes) -> {
                    throw new IllegalStateException("no work here");
                },
                (kind, request, stream) -> {},
                SwarmAttachments.withoutDataplane(networks),
                SharedImages.none(),
                NodeListeners.NONE,
                new EventFeed(),
                List::of,
                forgotten::incrementAndGet,
                reason -> {}));
    }

    @Test
    void requestsForTheSwarmWaitUntilTheNodeIsRestored() throws Exception {
        try (SwarmNode node = node()) {
            var request = new FutureTask<>(node::standing);
            Thread requestThread = Thread.ofPlatform().start(request);
            Instant deadline = Instant.now().plus(Duration.ofSeconds(20));
            while (requestThread.getState() != Thread.State.TIMED_WAITING
                    && Instant.now().isBefore(deadline)) {
                Thread.onSpinWait();
            }
            assertThat(request.isDone()).isFalse();

            node.restore();

            assertThat(request.get(20, TimeUnit.SECONDS)).isInstanceOf(SwarmStanding.Outside.class);
        }
    }

    @Test
    void anInterruptedLeaveIsCompletedAtTheNextStart() throws Exception {
        Path swarm = folder.resolve("data").resolve("swarm");
        new DurableFile(swarm.resolve("intent")).save(Codec.JSON.write(Map.of("Kind", "LEAVE")));
        new MembershipFile(swarm.resolve("seat"))
                .save(new MembershipFile.Details(
                        "c",
                        "n",
                        false,
                        "",
                        "10.0.0.1:2377",
                        "10.0.0.1",
                        List.of("10.0.0.2:2377"),
                        Optional.empty(),
                        Optional.empty()));
        for (int start = 0; start < 2; start++) {
            try (SwarmNode node = node()) {
                node.restore();
                assertThat(node.standing()).isInstanceOf(SwarmStanding.Outside.class);
            }
            assertThat(forgotten).hasValue(1);
        }
    }

    @Test
    void theMembershipIsShownBeforeItIsRestored() throws Exception {
        new MembershipFile(folder.resolve("data").resolve("swarm").resolve("seat"))
                .save(new MembershipFile.Details(
                        "c",
                        "n",
                        true,
                        "0.0.0.0:2377",
                        "10.0.0.1:2377",
                        "10.0.0.1",
                        List.of("10.0.0.1:2377"),
                        Optional.empty(),
                        Optional.empty()));
        try (SwarmNode node = node()) {
            assertThat(node.membership().state()).isEqualTo("active");
            assertThat(node.membership().control()).isTrue();
            assertThat(node.membership().nodeId()).isEqualTo("n");
        }
    }
}
