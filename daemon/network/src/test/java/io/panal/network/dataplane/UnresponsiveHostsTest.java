package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Verifies when [UnresponsiveHosts] marks a peer host as unresponsive after missed ping replies.
class UnresponsiveHostsTest {
    private static final InetAddress FIRST = InetAddress.ofLiteral("192.168.66.101");
    private static final InetAddress SECOND = InetAddress.ofLiteral("192.168.66.102");
    private static final Set<InetAddress> BOTH = Set.of(FIRST, SECOND);

    private final UnresponsiveHosts unresponsive = new UnresponsiveHosts();

    @Test
    void aHostIsUnresponsiveAfterThreeMissingRepliesUntilTheNextReply() {
        unresponsive.recordRound(BOTH, BOTH);
        assertThat(unresponsive.hasSuspects()).isFalse();
        unresponsive.recordRound(BOTH, Set.of(SECOND));
        assertThat(unresponsive.hasSuspects()).isTrue();
        unresponsive.recordRound(BOTH, Set.of(SECOND));
        assertThat(unresponsive.hosts()).isEmpty();
        unresponsive.recordRound(BOTH, Set.of(SECOND));
        assertThat(unresponsive.hosts()).containsExactly(FIRST);
        assertThat(unresponsive.hasSuspects()).isFalse();
        unresponsive.recordRound(BOTH, BOTH);
        assertThat(unresponsive.hosts()).isEmpty();
    }

    @Test
    void aHostThatNeverRepliedIsNotUnresponsive() {
        for (int round = 0; round < 10; round++) {
            unresponsive.recordRound(BOTH, Set.of(SECOND));
        }
        assertThat(unresponsive.hosts()).isEmpty();
    }

    @Test
    void forgetsHostsThatAreNoLongerMonitored() {
        unresponsive.recordRound(BOTH, BOTH);
        unresponsive.recordRound(Set.of(SECOND), Set.of());
        unresponsive.recordRound(BOTH, Set.of());
        unresponsive.recordRound(BOTH, Set.of());
        assertThat(unresponsive.hosts()).containsExactly(SECOND);
    }

    @Test
    void aForgottenHostMustReplyBeforeItCanBecomeUnresponsive() {
        unresponsive.recordRound(BOTH, BOTH);
        unresponsive.forget(FIRST);
        for (int round = 0; round < 3; round++) {
            unresponsive.recordRound(BOTH, Set.of());
        }
        assertThat(unresponsive.hosts()).containsExactly(SECOND);
    }

    @Test
    void ignoresRepliesOfOtherHosts() {
        unresponsive.recordRound(Set.of(FIRST), BOTH);
        for (int round = 0; round < 3; round++) {
            unresponsive.recordRound(Set.of(FIRST), Set.of(SECOND));
        }
        assertThat(unresponsive.hosts()).containsExactly(FIRST);
    }
}
