package io.panal.node.engine;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/// The superclass of test classes whose tests share an [EngineHost] that is in no swarm. Starts the engine before
/// each test class, and stops the engine afterwards.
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
