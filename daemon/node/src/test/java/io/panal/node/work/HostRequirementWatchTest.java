package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import io.panal.core.agent.HostChecklist;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that a hanging check of a host requirement, such as a bind source on NFS, blocks no other check.
class HostRequirementWatchTest {
    @Test
    @Timeout(60)
    void aHungPathCountsAsMissingKeepsOneThreadAndBlocksNoOtherCheck() throws InterruptedException {
        HostRequirement hung = new HostRequirement.BindSource("/nfs");
        HostRequirement present = new HostRequirement.BindSource("/srv");
        var checklist = new HostChecklist(List.of(hung, present), List.of());
        var server = new Semaphore(0);
        Predicate<HostRequirement> check = requirement -> {
            if (requirement.equals(hung)) {
                server.acquireUninterruptibly();
                server.release();
            }
            return true;
        };
        try (var watch = new HostRequirementWatch(check, Duration.ZERO)) {
            for (int round = 0; round < 3; round++) {
                assertThat(awaitConfirmation(watch, checklist, present).missing())
                        .containsExactly(hung.key());
            }
            assertThat(server.getQueueLength()).isLessThanOrEqualTo(1);

            server.release();
            assertThat(awaitConfirmation(watch, checklist, hung).lacks(hung)).isFalse();
        }
    }

    private static HostCheckResults awaitConfirmation(
            HostRequirementWatch watch, HostChecklist checklist, HostRequirement requirement)
            throws InterruptedException {
        HostCheckResults results = watch.checkAll(checklist);
        while (!results.confirmed().contains(requirement.key())) {
            results = watch.checkAll(checklist);
        }
        return results;
    }
}
