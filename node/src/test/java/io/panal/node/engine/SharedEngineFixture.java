package io.panal.node.engine;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/// Base class for tests that share one engine, on a host outside a swarm.
@RequiresRoot
abstract class SharedEngineFixture {
    static EngineHost host;

    @BeforeAll
    static void open() throws Exception {
        host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
    }

    @AfterAll
    static void close() throws IOException {
        host.close();
    }
}
