package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests that the default settings keep a usable backup and its password, and start no service on bad or old data.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BackupSafetyIT {
    private static final String REPOSITORY = "/var/lib/panal/repository";

    /// A database that ends at once on a damaged row.
    private static final String STACK = """
            services:
              db:
                image: busybox
                command: sh -c 'grep -s damaged /v/row && exit 1; exec sleep 9999'
                stop_signal: KILL
                volumes: ["db:/v"]
                deploy: {placement: {constraints: [%s]}, restart_policy: {delay: 1s}, update_config: {monitor: 1s}}
            volumes:
              db: {labels: {io.panal.backup.to: backups, io.panal.backup.keep: last=1, io.panal.backup.check: grep good /v/row}}
            secrets:
              backups: {file: backups.env}
            """;

    private ApplicationSwarm swarm;
    private MachineFixture place;
    private Path secretFile;

    @BeforeAll
    void create() throws IOException {
        swarm = ApplicationSwarm.create("library/busybox");
        place = swarm.place();
        secretFile = Files.writeString(
                place.storage().resolve("backups.env"),
                "RESTIC_REPOSITORY=%s\nRESTIC_PASSWORD=x\n".formatted(REPOSITORY));
    }

    @AfterAll
    void tearDown() {
        swarm.close();
    }

    private void deploy(String stack, String constraint) throws IOException {
        Path file = Files.writeString(place.storage().resolve("compose.yaml"), STACK.formatted(constraint));
        swarm.panal("stack deploy -f %s %s".formatted(file, stack));
    }

    private String execInTask(String stack, String script) {
        return Eventually.awaitMatch(
                        script,
                        () -> place.docker("one", "exec", stack + "_db.1", "sh", "-c", script),
                        ProcessResult::isSuccess)
                .requireSuccess();
    }

    /// Writes a row, makes a backup, and returns the snapshot's short ID.
    private String backUp(String stack, String row) {
        execInTask(stack, "echo %s >/v/row".formatted(row));
        return swarm.panal("volume backup -q %s_db".formatted(stack)).substring(0, 8);
    }

    /// Runs a command that must fail, and returns its output.
    private String refuse(String words) {
        ProcessResult result = place.panal("one", words.split(" "));
        assertThat(result.isSuccess()).as(result.output()).isFalse();
        return result.output();
    }

    private void copyRepository(String from, String to) {
        String root = "/proc/%d/root" + REPOSITORY;
        Commands.run("cp", "-aT", root.formatted(place.initPid(from)), root.formatted(place.initPid(to)))
                .requireSuccess();
    }

    private void kill(String machine) {
        place.machine("kill", machine).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(swarm.panal("node ls --format {{.Hostname}}/{{.Status}}"))
                .contains(machine + "/Down"));
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void aBackupStaysUsableThroughARemovalAndTwoRecoveries() throws IOException {
        theProvenSnapshotAndThePasswordOutlastTheStackAndNoFailedSnapshotIsRestoredUnnamed();
        afterARestoreOfTheStateAServiceWaitsForTheNodeWithItsNewerFiles();
        aRecoveryRefusesAFailedSnapshotBeforeItRemovesANode();
    }

    private void theProvenSnapshotAndThePasswordOutlastTheStackAndNoFailedSnapshotIsRestoredUnnamed()
            throws IOException {
        deploy("shop", "node.hostname==one");
        String proven = backUp("shop", "good");
        swarm.panal("volume verify shop_db");
        String failed = backUp("shop", "damaged");
        assertThat(refuse("volume verify shop_db")).contains("the check failed");

        for (String restore : List.of(
                "volume restore shop_db",
                "volume restore shop_db latest",
                "volume restore --as copy shop_db",
                "stack restore shop")) {
            assertThat(refuse(restore)).contains(failed + " of volume shop_db has failed its check", proven);
        }
        assertThat(swarm.panal("volume ls -q")).isEqualTo("shop_db");

        assertThat(swarm.panal("stack rm shop")).contains("Keeping secret shop_backups");
        assertThat(place.docker("one", "stack", "rm", "shop").output()).contains("panal secret rm --force");
        Eventually.untilAsserted(() ->
                assertThat(place.panal("one", "volume", "rm", "shop_db").err()).contains("not found"));
        assertThat(refuse("secret rm shop_backups")).contains("password of backups");

        deploy("shop", "node.hostname==one");
        assertThat(refuse("volume restore shop_db")).contains("has failed its check");
        String unchecked = backUp("shop", "empty");
        assertThat(swarm.panal("volume snapshots shop_db"))
                .containsPattern(proven + ".* proven ")
                .containsPattern(unchecked + ".* suspect ")
                .doesNotContain(failed);
        assertThat(refuse("volume restore shop_db")).contains("an earlier one has failed its check", proven);
        swarm.panal("volume restore shop_db " + proven);
        assertThat(execInTask("shop", "cat /v/row")).isEqualTo("good");
    }

    private void afterARestoreOfTheStateAServiceWaitsForTheNodeWithItsNewerFiles() throws IOException {
        deploy("bank", "node.hostname==two");
        swarm.panal("service update --constraint-rm node.hostname==two bank_db");
        backUp("bank", "good");
        swarm.panal("volume verify bank_db");
        swarm.panal("swarm backup --to bank_backups");
        copyRepository("two", "three");
        kill("two");
        swarm.panal("volume restore --node three bank_db");
        backUp("bank", "good and newer");
        execInTask("bank", "sync");
        copyRepository("three", "one");
        place.machine("kill", "three").requireSuccess();

        swarm.panal("swarm restore --force " + secretFile);
        place.machine("start", "two").requireSuccess();

        Eventually.untilAsserted(() -> assertThat(swarm.panal("service ps --no-trunc bank_db"))
                .contains("three may have newer files", "docker node rm"));
        assertThat(place.panal("one", "doctor").output()).contains("three may have newer files");
        assertThat(place.docker("two", "ps", "-q").requireSuccess()).isEmpty();
        copyRepository("one", "two");
        assertThat(refuse("swarm recover -f")).contains("on two are outdated: three has saved it since");

        place.machine("start", "three").requireSuccess();
        assertThat(execInTask("bank", "cat /v/row")).isEqualTo("good and newer");
    }

    private void aRecoveryRefusesAFailedSnapshotBeforeItRemovesANode() {
        swarm.panal("volume verify bank_db");
        String failed = backUp("bank", "damaged");
        refuse("volume verify bank_db");
        copyRepository("three", "one");
        copyRepository("three", "two");
        kill("three");

        String refusal = refuse("swarm recover -f");

        assertThat(refusal).contains(failed + " of volume bank_db has failed its check", "stays as it was");
        assertThat(swarm.panal("node ls")).contains("three");
        String proven = refusal.replaceFirst("(?s).*last proven one is (\\w+).*", "$1");
        swarm.panal("swarm recover -f bank_db=" + proven);
        assertThat(execInTask("bank", "cat /v/row")).isEqualTo("good");
    }
}
