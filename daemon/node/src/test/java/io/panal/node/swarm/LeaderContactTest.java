package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.NetworkOrders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderContactTest {
    private static final List<String> MANAGERS = List.of("10.0.0.2:2377");
    private static final MembershipFile.Details JOINED = new MembershipFile.Details(
            "c", "n", false, "", "10.0.0.1:2377", "10.0.0.1", MANAGERS, Optional.empty(), Optional.empty());

    @Test
    void aRestartedNodeOfALargeSwarmKnowsHowFarToBackOff(@TempDir Path folder) throws Exception {
        var file = new MembershipFile(folder.resolve("seat"));
        var contact = new LeaderContact(JOINED, () -> {});

        contact.onOrdersReceived(MANAGERS.getFirst(), ordersWith(Duration.ofSeconds(61)));
        file.save(contact.snapshot().applyTo(JOINED));

        var restarted = new LeaderContact(file.load().orElseThrow(), () -> {});
        assertThat(restarted.snapshot().backoffMax()).hasValue(Duration.ofSeconds(61));
    }

    private static Assignments ordersWith(Duration backoffMax) {
        return new Assignments(
                1,
                List.of(),
                List.of(),
                NetworkOrders.NONE,
                MANAGERS,
                Duration.ofSeconds(5),
                Node.Role.WORKER,
                Assignments.Trust.UNCHANGED,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.of(backoffMax));
    }
}
