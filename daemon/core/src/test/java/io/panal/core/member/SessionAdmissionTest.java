package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.core.agent.Upward;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies which host gets the node's session when two hosts, such as a machine and a clone, have the same node
/// identity.
class SessionAdmissionTest {
    private static final Upward.Hello ORIGINAL = hello("original", "10.0.0.2");
    private static final Upward.Hello CLONE = hello("clone", "10.0.0.3");
    private static final Node NODE = Node.create(new Id<>("node"), Node.Role.WORKER, "")
            .markReady(ORIGINAL.description(), ORIGINAL.address())
            .withReport(ORIGINAL.report());

    private final SessionAdmission admission = new SessionAdmission(new Id<>("leader"));

    private static Upward.Hello hello(String host, String address) {
        var description = new Node.Description(
                "name",
                new TaskSpec.Platform("", ""),
                new TaskSpec.Resources(0, 0, List.of()),
                new Node.Engine("", Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of(),
                List.of("127.0.0.1", address),
                Optional.empty());
        return new Upward.Hello(
                description, address, new Membership.Report(host, Optional.empty(), Optional.empty(), "", ""));
    }

    private String tryOpenSession(Node node, Upward.Hello hello, int second) {
        return admission
                .onSessionOpened(node, "session" + second, hello, Instant.ofEpochSecond(second))
                .map(taken -> taken.isAlive() ? "refused" : "waits")
                .orElse("admitted");
    }

    @Test
    void theSecondHostIsRejectedOnceTheFirstSendsAHeartbeat() {
        tryOpenSession(NODE, ORIGINAL, 0);
        assertThat(tryOpenSession(NODE, CLONE, 1)).isEqualTo("waits");
        admission.onHeartbeat(NODE.id(), "session0", Instant.ofEpochSecond(5));

        assertThat(tryOpenSession(NODE, CLONE, 6)).isEqualTo("refused");
        assertThat(tryOpenSession(NODE, hello("original", "10.0.0.9"), 7)).isEqualTo("admitted");
    }

    @Test
    void aRebootedHostWaitsOnlyUntilItsPreviousSessionEnds() {
        Upward.Hello rebooted = hello("rebooted", "10.0.0.2");
        tryOpenSession(NODE, ORIGINAL, 0);
        assertThat(List.of(tryOpenSession(NODE, rebooted, 1), tryOpenSession(NODE, rebooted, 60)))
                .containsOnly("waits");
        admission.onSessionClosed(NODE.id(), "session0");

        assertThat(tryOpenSession(NODE, rebooted, 61)).isEqualTo("admitted");
    }

    @Test
    void aHostWithOtherAddressesWaitsUntilTheNodeIsDown() {
        assertThat(tryOpenSession(NODE, CLONE, 0)).isEqualTo("waits");
        assertThat(tryOpenSession(NODE.withState(Node.State.DOWN, ""), CLONE, 20))
                .isEqualTo("admitted");
    }
}
