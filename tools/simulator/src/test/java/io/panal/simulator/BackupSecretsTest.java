package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Cluster;
import io.panal.api.model.Secret;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that no command removes the password of backups by accident.
class BackupSecretsTest {
    private static final String FILE = """
            services: {db: {image: 'db:%d', volumes: ['data:/data']}}
            volumes: {data: {labels: {io.panal.backup.to: s3}}}
            secrets: {s3: {file: backups.env}}
            """;
    private static final String OTHER_FILE = "services: {web: {image: 'web:%d'}}\n";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private int releases;

    @TempDir
    private Path directory;

    private void writeSecret(String password, String key) throws IOException {
        Files.writeString(
                directory.resolve("backups.env"),
                "RESTIC_REPOSITORY=s3:h/b\nRESTIC_PASSWORD=%s\nAWS_ACCESS_KEY_ID=%s\n".formatted(password, key));
    }

    private void deploy(String text, String options) throws IOException {
        Path file = Files.writeString(directory.resolve("compose.yaml"), text.formatted(++releases));
        client.expect(0, "stack deploy %s-f %s shop".formatted(options, file));
    }

    private void deployAndBackUp() throws IOException {
        writeSecret("first", "a");
        deploy(FILE, "");
        client.expect(0, "volume backup shop_data");
    }

    private List<String> secrets() {
        return swarm.view().secrets().all().stream()
                .map(secret -> secret.spec().name())
                .toList();
    }

    @Test
    void stackRmKeepsThePasswordAndTheNextDeploymentUsesIt() throws IOException {
        writeSecret("first", "a");
        deploy(FILE, "");

        assertThat(client.expect(0, "stack rm shop"))
                .contains("Keeping secret shop_s3", "panal secret rm --force shop_s3");

        deploy(FILE, "");
        client.expect(0, "volume backup shop_data");
        assertThat(secrets()).containsExactly("shop_s3");
    }

    @Test
    void thePasswordOutlastsItsVolumeUntilItsRemovalIsForced() throws IOException {
        deployAndBackUp();
        assertThat(client.expect(1, "secret rm --force shop_s3")).contains("in use by");
        client.expect(0, "stack rm shop");
        swarm.world().advance(Duration.ofSeconds(30));
        client.expect(0, "volume rm shop_data");
        swarm.world().advance(Duration.ofMinutes(2));
        assertThat(swarm.view().volumes().all()).isEmpty();

        // The docker client's stack rm sends the same request.
        assertThat(client.expect(1, "secret rm shop_s3")).contains("panal secret rm --force shop_s3");
        client.expect(0, "stack rm shop");
        assertThat(secrets()).containsExactly("shop_s3");

        client.expect(0, "secret rm --force shop_s3");
        assertThat(secrets()).isEmpty();
    }

    @Test
    void aPruningDeploymentKeepsThePasswordAndHasNothingLeftToDo() throws IOException {
        deployAndBackUp();

        deploy(OTHER_FILE, "--prune --leave-data shop_data ");
        deploy(OTHER_FILE, "--prune ");

        assertThat(secrets()).containsExactly("shop_s3");
        client.expect(0, "stack diff --prune -f %s shop".formatted(directory.resolve("compose.yaml")));
    }

    @Test
    void aChangedPasswordLeavesThePreviousOneAlsoAcrossARollback() throws IOException {
        deployAndBackUp();
        writeSecret("second", "a");
        deploy(FILE, "");
        client.expect(0, "volume backup shop_data");
        client.expect(0, "stack rollback shop");
        assertThat(secrets()).hasSize(2);

        for (int count = 0; count < 3; count++) {
            deploy(FILE, "--prune ");
        }

        assertThat(secrets()).hasSize(2).contains("shop_s3");
    }

    @Test
    void aChangedKeyReplacesThePreviousOneOnceItHasMadeABackup() throws IOException {
        deployAndBackUp();
        writeSecret("first", "b");
        for (int count = 0; count < 3; count++) {
            deploy(FILE, "");
        }
        assertThat(secrets()).contains("shop_s3");

        client.expect(0, "volume backup shop_data");
        deploy(FILE, "");

        assertThat(secrets()).hasSize(1).doesNotContain("shop_s3");
    }

    @Test
    void aSecretThatNeverMadeABackupGoesOnceNothingNamesIt() throws IOException {
        writeSecret("mistyped", "a");
        deploy(FILE, "");
        writeSecret("first", "a");

        for (int count = 0; count < 3; count++) {
            deploy(FILE, "");
        }

        assertThat(secrets()).hasSize(1).doesNotContain("shop_s3");
    }

    @Test
    void theSecretOfTheSwarmsOwnBackupsStaysAlsoAfterItsScheduleHasEnded() {
        var user = new VolumeUser(swarm);
        user.createRepository();
        user.submit(labelSwarm(Map.of("io.panal.backup.to", "s3")));
        client.expect(1, "secret rm s3");

        Secret secret = swarm.view().secretNamed("s3").orElseThrow();
        assertThat(user.submit(new Command.UpdateSecret(
                        secret.id(), secret.meta().version().index(), Map.of(), Optional.empty(), true)))
                .isInstanceOf(Response.Done.class);
        user.submit(labelSwarm(Map.of()));

        client.expect(1, "secret rm s3");
    }

    private Command labelSwarm(Map<String, String> labels) {
        Cluster cluster = swarm.view().cluster().orElseThrow();
        var keys = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        return new Command.UpdateCluster(
                cluster.meta().version().index(), cluster.spec().withLabels(labels), keys, Optional.empty());
    }
}
