package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.core.manager.control.MixedReleases;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies that, during a rolling upgrade, a request for a new feature is rejected until all nodes run a Panal
/// release that supports the feature.
class MixedReleasesTest {
    private record Wish(String name, @Since("0.3.0") String schedule) {}

    private static Change node(String name, String release) {
        var description = new Node.Description(
                name,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(1, 1, List.of()),
                new Node.Engine(release, Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
        return new Change.Put(Node.create(new Id<>(name), Node.Role.WORKER, "").markReady(description, ""));
    }

    private static View swarm(String... releases) {
        List<Change> nodes = IntStream.range(0, releases.length)
                .mapToObj(i -> node("node-" + (i + 1), releases[i]))
                .toList();
        return View.EMPTY.after(new Batch(Instant.EPOCH, nodes));
    }

    @Test
    void aFieldThatAnOlderNodeWouldIgnoreIsRejectedUntilTheUpgrade() {
        assertThat(MixedReleases.checkSupported(new Wish("job", "daily"), swarm("0.3.0", "0.2.9")))
                .contains(new Response.Unsupported(
                        "this needs Panal 0.3.0 on all nodes, and node-2 runs 0.2.9: upgrade it first"));
        assertThat(MixedReleases.checkSupported(new Wish("job", "daily"), swarm("0.3.0", "0.4.0")))
                .isEmpty();
        assertThat(MixedReleases.checkSupported(new Wish("job", ""), swarm("0.1.0")))
                .isEmpty();
    }
}
