package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.agent.Upward;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Which of two hosts with one identity gets the session.
class SessionAdmissionTest {
    private static final Upward.Hello ORIGINAL = hello("original", "10.0.0.2");
    private static final Upward.Hello CLONE = hello("clone", "10.0.0.3");
    private static final Node NODE = Node.admitted(new Id<>("node"), Node.Role.WORKER, "")
            .registered(ORIGINAL.description(), ORIGINAL.address())
            .reported(ORIGINAL.report());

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

    private String open(Node node, Upward.Hello hello, int second) {
        return admission
                .opened(node, "session" + second, hello, Instant.ofEpochSecond(second))
                .map(taken -> taken.isAlive() ? "refused" : "waits")
                .orElse("admitted");
    }

    @Test
    void theSecondHostIsRefusedOnceTheFirstIsHeardAgain() {
        open(NODE, ORIGINAL, 0);
        assertThat(open(NODE, CLONE, 1)).isEqualTo("waits");
        admission.heartbeatReceived(NODE.id(), "session0", Instant.ofEpochSecond(5));

        assertThat(open(NODE, CLONE, 6)).isEqualTo("refused");
        assertThat(open(NODE, hello("original", "10.0.0.9"), 7)).isEqualTo("admitted");
    }

    @Test
    void aRebootedHostWaitsOnlyUntilItsFormerSessionEnds() {
        Upward.Hello rebooted = hello("rebooted", "10.0.0.2");
        open(NODE, ORIGINAL, 0);
        assertThat(List.of(open(NODE, rebooted, 1), open(NODE, rebooted, 60))).containsOnly("waits");
        admission.closed(NODE.id(), "session0");

        assertThat(open(NODE, rebooted, 61)).isEqualTo("admitted");
    }

    @Test
    void aHostWithOtherAddressesWaitsUntilTheNodeIsDown() {
        assertThat(open(NODE, CLONE, 0)).isEqualTo("waits");
        assertThat(open(NODE.heard(Node.State.DOWN, ""), CLONE, 20)).isEqualTo("admitted");
    }
}
