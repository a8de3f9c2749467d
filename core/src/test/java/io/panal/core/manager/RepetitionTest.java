package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandRetries;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Config;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RepetitionTest {
    private static final Id<Config> ID = new Id<>("cfgid");

    private final FakeCluster cluster = FakeCluster.of(1);

    private static Command.CreateConfig create(String id) {
        return new Command.CreateConfig(new Id<>(id), new Config.ConfigSpec("cfg", Map.of(), "QQ==", Optional.empty()));
    }

    private Response again(Command command) {
        assertThat(CommandRetries.isHarmless(command)).isTrue();
        Response last = cluster.ask(command);
        return CommandRetries.settled(command, last, cluster.view);
    }

    @Test
    void whatTheFirstAttemptHasMadeIsMadeOnce() {
        Response first = cluster.ask(create("cfgid"));
        assertThat(first).isInstanceOf(Response.Done.class);
        assertThat(again(create("cfgid")))
                .isInstanceOfSatisfying(
                        Response.Done.class, done -> assertThat(done.id()).isEqualTo("cfgid"));
        assertThat(cluster.view.configs().all()).hasSize(1);
    }

    @Test
    void aRetriedServiceCreationSucceedsButAnotherWithTheSameNameFails() {
        ServiceSpec spec = FakeCluster.replicated("web", 1, "nginx");
        Id<Service> id = cluster.create(spec);

        assertThat(again(new Command.CreateService(id, spec, ""))).isInstanceOfSatisfying(Response.Done.class, done -> assertThat(done.id()).isEqualTo(id.value()));
        assertThat(again(new Command.CreateService(new Id<>("other"), spec, ""))).isInstanceOf(Response.NameTaken.class);
    }

    /// The first answer was lost, and a user removed the object before the second attempt arrived.
    @Test
    void whatWasMadeAndRemovedIsNotMadeAgain() {
        cluster.ask(create("cfgid"));
        cluster.ask(new Command.RemoveConfig(ID));
        cluster.view = Snapshot.read(Snapshot.write(cluster.view));

        assertThat(cluster.ask(create("cfgid"))).isInstanceOf(Response.Conflict.class);
        assertThat(again(create("cfgid"))).isEqualTo(new Response.Done("cfgid", cluster.view.version(), List.of()));
        assertThat(cluster.view.configs().all()).isEmpty();
        assertThat(cluster.ask(create("other"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void aNameThatSomebodyElseHasTakenIsTaken() {
        cluster.ask(create("other"));
        assertThat(again(create("cfgid"))).isInstanceOf(Response.Conflict.class);
    }

    @Test
    void whatTheFirstAttemptHasRemovedIsRemoved() {
        cluster.ask(create("cfgid"));
        cluster.ask(new Command.RemoveConfig(ID));
        assertThat(again(new Command.RemoveConfig(ID)))
                .isEqualTo(new Response.Done("cfgid", cluster.view.version(), List.of()));
    }

    @Test
    void whatTheFirstAttemptHasChangedIsChangedUnlessAnotherHasChangedItSince() {
        cluster.ask(create("cfgid"));
        var change = new Command.UpdateConfig(ID, version(), Map.of("colour", "blue"));
        cluster.ask(change);
        long changed = version();
        assertThat(again(change)).isEqualTo(new Response.Done("cfgid", changed, List.of()));

        cluster.ask(new Command.UpdateConfig(ID, changed, Map.of("colour", "red")));
        // "Out of sequence" would say that the colour was never blue.
        assertThat(again(change)).isEqualTo(CommandRetries.UNKNOWN);
    }

    private long version() {
        return cluster.view.configs().find(ID).orElseThrow().meta().version().index();
    }
}
