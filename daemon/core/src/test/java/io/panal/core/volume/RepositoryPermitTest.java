package io.panal.core.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Volume;
import io.panal.api.volume.Repositories;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that a worker gets a permit for its own job in place of a server's key.
class RepositoryPermitTest {
    private static final String SETTINGS =
            "RESTIC_REPOSITORY=s3:s3.test/b\nRESTIC_PASSWORD=p\nAWS_SECRET_ACCESS_KEY=marked\n";

    private final Node manager = Node.create(new Id<>("manager"), Node.Role.MANAGER, "192.0.2.1");
    private final Node worker = Node.create(new Id<>("worker"), Node.Role.WORKER, "192.0.2.2");
    private final Secret secret = Secret.create(
            new Id<>("secret"),
            new Secret.SecretSpec(
                    "backups",
                    Map.of(),
                    Base64.getEncoder().encodeToString(SETTINGS.getBytes(UTF_8)),
                    Optional.empty(),
                    Optional.empty()));
    private final Volume idle = Volume.create(new Id<>("db"), "db", Map.of()).pinnedTo(worker);
    private final Volume busy = idle.withBackups(idle.backups()
            .withRun(new Volume.Run("run", secret.id(), Instant.EPOCH, "db", Optional.empty(), false, false)));
    private final View view = View.EMPTY.after(new Batch(
            Instant.EPOCH,
            List.of(new Change.Put(manager), new Change.Put(worker), new Change.Put(secret), new Change.Put(busy))));
    private final RepositoryPermit.Use use = new RepositoryPermit.Use(secret.id(), "db", "run", false);

    private String settingsFor(Node node) {
        return new String(Base64.getDecoder().decode(NodeRepositories.settingsFor(use, node.id(), view)), UTF_8);
    }

    @Test
    void onlyAManagerGetsTheKey() {
        assertThat(settingsFor(manager)).contains("marked").doesNotContain(Repositories.RELAY);
        assertThat(settingsFor(worker)).contains(Repositories.RELAY).doesNotContain("marked");
    }

    @Test
    void aPermitHoldsOnlyForItsNodeItsUseAndItsJob() {
        RepositoryPermit permit =
                RepositoryPermit.issue(use, worker.id(), view).orElseThrow().permit();

        assertThat(permit.redeem(worker.id(), view).map(Secret::id)).contains(secret.id());
        assertThat(permit.redeem(manager.id(), view)).isEmpty();
        assertThat(permit.redeem(worker.id(), view.after(new Batch(Instant.EPOCH, List.of(new Change.Put(idle))))))
                .isEmpty();
        for (var other : List.of(
                new RepositoryPermit.Use(secret.id(), "other", "run", false),
                new RepositoryPermit.Use(secret.id(), "db", "run", true))) {
            assertThat(new RepositoryPermit(other, permit.proof()).redeem(worker.id(), view))
                    .isEmpty();
        }
    }
}
