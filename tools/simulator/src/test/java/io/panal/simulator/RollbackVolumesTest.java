package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a rollback never starts a service without the service's data, and warns when the rollback disables a
/// standby or backups.
class RollbackVolumesTest {
    private static final String FILE = """
            services:
              db:
                image: db
                volumes: ["%1$s:/data"]
                deploy: {update_config: {failure_action: rollback, monitor: 60s}}
            volumes: {%1$s: {labels: {%2$s}}}
            """;
    private static final String PROTECTED =
            "io.panal.volume.standby: 60s, io.panal.backup.to: s3, io.panal.backup.schedule: '0 3 * * *'";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final VolumeUser user = new VolumeUser(swarm);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    private void deploy(String volume, String labels, int seconds) {
        assertThat(client.deploy(
                        FILE.formatted(volume, labels), "--detach", "--leave-data=shop_old", "--leave-data=shop_new"))
                .as(client::takeOutput)
                .isZero();
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    private Service service() {
        return swarm.view().serviceNamed("shop_db").orElseThrow();
    }

    private String failUpdate() {
        swarm.kill(user.liveTasks("shop_db").getFirst());
        swarm.world().advance(Duration.ofSeconds(3));
        return service().updateStatus().orElseThrow().message();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stack rollback shop", "service rollback shop_db"})
    void aRollbackToARemovedVolumeChangesNothing(String command) {
        deploy("old", "", 90);
        deploy("new", "", 90);
        Service before = service();
        List<Task> tasks = user.liveTasks("shop_db");
        swarm.volumeInvariants().acceptDataLoss("shop_old");
        swarm.agentOn(user.ownerOf("shop_old")).hang(Duration.ofSeconds(5));
        swarm.await(swarm.managers().getFirst(), new Command.ChangeVolume("shop_old", new VolumeRequest.Remove()));

        assertThat(client.expect(1, command + " --leave-data=shop_new")).contains("volume shop_old is being removed");
        swarm.world().advance(Duration.ofSeconds(30));
        assertThat(client.expect(1, command + " --leave-data=shop_new"))
                .contains("volume shop_old was removed", "panal volume restore");

        assertThat(service()).isEqualTo(before);
        assertThat(user.liveTasks("shop_db")).isEqualTo(tasks);
        deploy("old", "", 10);
        assertThat(user.placements("shop_db"))
                .containsExactly(user.ownerOf("shop_old").name());
    }

    @Test
    void aFailedUpdatePausesIfThePreviousVolumeWasRemoved() {
        deploy("old", "", 90);
        deploy("new", "", 15);
        swarm.volumeInvariants().acceptDataLoss("shop_old");
        client.expect(0, "volume rm shop_old");

        assertThat(failUpdate()).contains("update paused", "not rolled back, because volume shop_old was removed");
        assertThat(service().spec().mounts().getFirst().source()).isEqualTo("shop_new");
    }

    @Test
    void aVolumeStaysWhileATaskOfThePreviousSpecServesFromIt() {
        deploy("old", "", 90);
        swarm.agentOn(user.ownerOf("shop_old")).hang(Duration.ofSeconds(8));
        client.deploy(
                FILE.formatted("new", "").replace("image: db", "image: db:2"), "--detach", "--leave-data=shop_old");

        assertThat(client.expect(1, "volume rm shop_old")).contains("that its update has not replaced");
    }

    @ParameterizedTest
    @CsvSource({"stack rollback shop, old", "service rollback shop_db, old", "stack rollback shop, new"})
    void aRollbackSaysThatItEndsAStandbyAndBackups(String command, String volume) {
        user.createRepository();
        deploy("old", "", 90);
        deploy(volume, PROTECTED, 90);

        assertThat(client.expect(0, command + " --leave-data=shop_new"))
                .contains("ends the standby of", "backups of volume shop_" + volume);
    }

    @Test
    void anAutomaticRollbackAlsoWarnsOfEndingAStandbyAndBackups() {
        user.createRepository();
        deploy("old", "", 90);
        deploy("new", PROTECTED, 15);

        assertThat(failUpdate()).contains("update rolled back", "ends the standby", "ends the scheduled backups");
    }

    @Test
    void aRemovedVolumeThatIsBroughtBackBelongsToItsStack() {
        deploy("old", "", 90);
        deploy("new", "", 90);
        client.expect(0, "volume rm shop_old");

        var adoption =
                new VolumeRequest.Adopt("adoption", user.ownerOf("shop_new").id(), Map.of("shop_old", "a-copy"));
        user.submit(new Command.ChangeVolume("shop_old", adoption));

        assertThat(user.volume("shop_old").labels()).containsEntry("com.docker.stack.namespace", "shop");
    }
}
