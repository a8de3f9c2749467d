package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.identity.NodeRole;
import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that nodes can join managers that have only IPv6 addresses.
@RequiresRoot
class Ipv6Test {
    @TempDir
    private Path directory;

    @Test
    void managersAndWorkersJoinByIpv6() throws Exception {
        try (var managers = new Managers(directory, "::1")) {
            Managers.Member first = managers.initialize();
            Managers.Member second = managers.join(first);

            assertThat(first.address()).startsWith("[::1]:");
            assertThat(second.manager().catchUp(Managers.TIMEOUT)).isTrue();
            assertThat(managers.enroll(second, NodeRole.WORKER).name().role()).isEqualTo(NodeRole.WORKER);
        }
    }
}
