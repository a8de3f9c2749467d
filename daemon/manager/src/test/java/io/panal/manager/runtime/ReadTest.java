package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that reads on a manager are linearizable: a read returns all previously acknowledged writes, or fails.
@RequiresRoot
class ReadTest {
    @TempDir
    private Path directory;

    private Managers managers;

    @BeforeEach
    void setUp() {
        managers = new Managers(directory);
    }

    @AfterEach
    void close() {
        managers.close();
    }

    @Test
    void aLeaderWithoutQuorumServesNoReads() throws Exception {
        Managers.Member leader = managers.initialize();
        Managers.Member second = managers.join(leader);
        Managers.Member third = managers.join(leader);
        assertThat(leader.manager().catchUp(Managers.TIMEOUT)).isTrue();
        assertThat(third.manager().catchUp(Managers.TIMEOUT)).isTrue();

        assertThat(third.manager().viewOfBusyLeader()).isEmpty();

        second.manager().close();
        third.manager().close();

        assertThat(Managers.isLeader(leader.manager())).isTrue();
        assertThat(leader.manager().catchUp(Duration.ofMillis(500))).isFalse();
    }
}
