package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandRetries;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies that a command is idempotent when retried after a lost response, and that the retry gets the correct
/// response.
class RepetitionTest {
    private static final Id<Config> ID = new Id<>("cfgid");

    private final FakeCluster cluster = FakeCluster.of(1);

    private static Command.CreateConfig create(String id) {
        return new Command.CreateConfig(new Id<>(id), new Config.ConfigSpec("cfg", Map.of(), "QQ==", Optional.empty()));
    }

    private Response retry(Command command) {
        assertThat(CommandRetries.isIdempotent(command)).isTrue();
        Response last = cluster.submit(command);
        return CommandRetries.resolveOutcome(command, last, cluster.view);
    }

    @Test
    void aRetriedCreateIsIdempotent() {
        Response first = cluster.submit(create("cfgid"));
        assertThat(first).isInstanceOf(Response.Done.class);
        assertThat(retry(create("cfgid")))
                .isInstanceOfSatisfying(
                        Response.Done.class, done -> assertThat(done.id()).isEqualTo("cfgid"));
        assertThat(cluster.view.configs().all()).hasSize(1);
    }

    @Test
    void aRetriedServiceCreationSucceedsButAnotherWithTheSameNameFails() {
        ServiceSpec spec = FakeCluster.replicatedSpec("web", 1, "nginx");
        Id<Service> id = cluster.create(spec);

        assertThat(retry(new Command.CreateService(id, spec, "")))
                .isInstanceOfSatisfying(
                        Response.Done.class, done -> assertThat(done.id()).isEqualTo(id.value()));
        assertThat(retry(new Command.CreateService(new Id<>("other"), spec, "")))
                .isInstanceOf(Response.NameTaken.class);
    }

    /// Verifies that a retry does not recreate an object when the first response was lost and a user removed the
    /// object before the retry arrived.
    @Test
    void aRetriedCreateDoesNotRecreateARemovedObject() {
        cluster.submit(create("cfgid"));
        cluster.submit(new Command.RemoveConfig(ID));
        cluster.view = Snapshot.read(Snapshot.write(cluster.view));

        assertThat(cluster.submit(create("cfgid"))).isInstanceOf(Response.Conflict.class);
        assertThat(retry(create("cfgid"))).isEqualTo(new Response.Done("cfgid", cluster.view.version(), List.of()));
        assertThat(cluster.view.configs().all()).isEmpty();
        assertThat(cluster.submit(create("other"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void aRetriedCreateConflictsWithAnotherObjectOfTheSameName() {
        cluster.submit(create("other"));
        assertThat(retry(create("cfgid"))).isInstanceOf(Response.Conflict.class);
    }

    @Test
    void aRetriedRemovalSucceeds() {
        cluster.submit(create("cfgid"));
        cluster.submit(new Command.RemoveConfig(ID));
        assertThat(retry(new Command.RemoveConfig(ID)))
                .isEqualTo(new Response.Done("cfgid", cluster.view.version(), List.of()));
    }

    @Test
    void aRetriedUpdateSucceedsUnlessAnotherUpdateIntervened() {
        cluster.submit(create("cfgid"));
        var change = new Command.UpdateConfig(ID, version(), Map.of("colour", "blue"));
        cluster.submit(change);
        long changed = version();
        assertThat(retry(change)).isEqualTo(new Response.Done("cfgid", changed, List.of()));

        cluster.submit(new Command.UpdateConfig(ID, changed, Map.of("colour", "red")));
        // "Out of sequence" would say that the colour was never blue.
        assertThat(retry(change)).isEqualTo(CommandRetries.OUTCOME_UNKNOWN);
    }

    private long version() {
        return cluster.view.configs().find(ID).orElseThrow().meta().version().index();
    }
}
