package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs docs/guides/disaster-recovery.md verbatim, and tests that PostgreSQL's backups are isolated per volume,
/// verified, and restored completely.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoveryIT {
    private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w+)\n(?:# on (?:the new )?(\\w+)\n)?(.*?)```");
    private static final String MANAGER = "manager1";
    private static final String WORKER = "worker1";

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;
    private Process s3;
    private Path repositoryFile;

    @BeforeAll
    void prepare() throws IOException {
        place.create(MANAGER, WORKER);
        registry = ImageRegistry.start(place, "library/" + ImageRegistry.postgres());
        s3 = new ProcessBuilder(
                        "../setup/s3-server", place.storage().resolve("s3").toString(), place.host())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        repositoryFile = Path.of(s3.inputReader().readLine());
        runOnManager("swarm", "init", "--advertise-addr", place.address(MANAGER));
        place.panal(
                        WORKER,
                        "swarm",
                        "join",
                        "--token",
                        runOnManager("swarm", "join-token", "-q", "worker"),
                        place.address(MANAGER) + ":2377")
                .requireSuccess();
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(s3).ifPresent(Process::destroy);
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        place.close();
    }

    private String runOnManager(String... words) {
        return place.panal(MANAGER, words).requireSuccess();
    }

    private String sql(String text) {
        return Eventually.awaitMatch(
                        text,
                        () -> place.docker(
                                MANAGER,
                                "exec",
                                "shop_db.1",
                                "psql",
                                "-h",
                                "127.0.0.1",
                                "-U",
                                "postgres",
                                "-qAtc",
                                text),
                        ProcessResult::isSuccess)
                .requireSuccess();
    }

    /// Runs the guide's code blocks under a heading, with the PostgreSQL version of this host's Debian.
    ///
    /// @return the output of the last shell block
    private String runGuideSection(String heading) throws IOException {
        String section = Files.readString(Guide.page("guides/disaster-recovery.md"))
                .split("\n## " + heading + "\n", 2)[1]
                .split("\n## ", 2)[0];
        place.runInside(MANAGER, "cat >/root/backups.env <<'END'\n%s\nEND".formatted(Files.readString(repositoryFile)))
                .requireSuccess();
        String output = "";
        for (MatchResult block : BLOCK.matcher(section).results().toList()) {
            if (block.group(1).equals("yaml")) {
                place.runInside(MANAGER, "cat >/root/compose.yaml <<'END'\n%sEND".formatted(block.group(3)))
                        .requireSuccess();
            } else if (block.group(1).equals("sh")) {
                String token = Pattern.compile("SWMTKN\\S+")
                        .matcher(output)
                        .results()
                        .map(MatchResult::group)
                        .findFirst()
                        .orElse("");
                output = place.runInside(
                                block.group(2),
                                "set -e; cd /root\n"
                                        + block.group(3)
                                                .replace("MANAGER_ADDRESS", place.address(MANAGER))
                                                .replace("TOKEN", token)
                                                .replace("postgres:15", ImageRegistry.postgres()))
                        .requireSuccess();
                System.err.println(output);
            }
        }
        return output;
    }

    /// Runs a script that uses plain restic with the password of the volume's repository.
    private ProcessResult restic(String volume, String script) {
        String variables = runOnManager("volume", "repository", repositoryFile.toString(), volume);
        return Commands.run(
                Map.of(),
                List.of(
                        "bash",
                        "-c",
                        "%s\nrestic() { command restic --no-cache --insecure-tls \"$@\"; }\n%s"
                                .formatted(variables, script)));
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void theSwarmAndItsDatabaseReturnFromTheirBackups() throws IOException {
        theGuideRestoresTheSwarmAfterAllServersAreLost();
        aVolumesPasswordOpensNoOtherRepositoryAndAForgedSnapshotIsNotRestored();
        theCopyThatARestoreHasSetAsideIsAdoptedWithItsCompanion();
        aFailedBackupVerificationIsReported();
        aVolumeWhoseDiskIsNotMountedStartsNothing();
        noClientSeesAPartiallyLoadedDump();
        aShrunkenBackupIsRestoredOnlyOnExplicitRequest();
        aDumpThatDiesHalfwayThroughItsPipelineLeavesNoSnapshot();
    }

    private void theGuideRestoresTheSwarmAfterAllServersAreLost() throws IOException {
        runGuideSection("Before");
        assertThat(runOnManager("volume", "ls", "--format", "{{.Name}} {{.Proven}}"))
                .contains("shop_db", "shop_wal")
                .doesNotContain("Never");
        assertThat(place.docker(WORKER, "ps", "-aq").requireSuccess())
                .as("the trial is removed")
                .hasLineCount(1);
        // This machine keeps the network of the repository's server.
        place.create("bystander");
        place.machine("rm", "-f", "-y", MANAGER, WORKER).requireSuccess();
        registry.close();
        place.create(MANAGER, WORKER);
        place.machine("stop", "bystander").requireSuccess();

        assertThat(runGuideSection("After")).contains("honey", "together with shop_wal");
    }

    private void aVolumesPasswordOpensNoOtherRepositoryAndAForgedSnapshotIsNotRestored() {
        assertThat(restic("shop_db", "restic snapshots").requireSuccess()).contains("volume=shop_db");
        for (String other : List.of("state", "volumes/shop_wal")) {
            assertThat(restic("shop_db", "restic -r ${RESTIC_REPOSITORY%/volumes/*}/" + other + " snapshots")
                            .output())
                    .contains("wrong password");
        }
        restic("shop_db", "echo forged | restic backup --stdin --tag volume=shop_db,method=pause")
                .requireSuccess();
        sql("insert into orders values ('wax')");

        ProcessResult restore = place.panal(MANAGER, "volume", "restore", "shop_db");

        assertThat(restore.err()).contains("of which the swarm has no record");
        assertThat(restore.status()).isZero();
        assertThat(sql("select * from orders")).isEqualTo("honey");
    }

    private void theCopyThatARestoreHasSetAsideIsAdoptedWithItsCompanion() {
        String copy = Pattern.compile("shop_db\\.replaced\\S+")
                .matcher(runOnManager("volume", "copies", "shop_db"))
                .results()
                .findFirst()
                .orElseThrow()
                .group();

        assertThat(runOnManager("volume", "adopt", "shop_db", WORKER, copy)).contains("shop_wal");

        assertThat(sql("select * from orders")).isEqualTo("honey\nwax");
    }

    private void aFailedBackupVerificationIsReported() {
        ProcessResult check = place.panal(
                MANAGER,
                "volume",
                "verify",
                "--command",
                "psql -h 127.0.0.1 -U postgres -c 'select * from absent'",
                "shop_db");

        assertThat(check.err()).contains("the check failed", "absent");
        Eventually.untilAsserted(
                () -> assertThat(place.panal(MANAGER, "doctor").output()).contains("has failed its check"));
    }

    private void aVolumeWhoseDiskIsNotMountedStartsNothing() {
        String data = place.docker(WORKER, "volume", "inspect", "-f", "{{.Mountpoint}}", "shop_db")
                .requireSuccess();
        runOnManager("service", "scale", "shop_db=0");
        Eventually.awaitEqual(
                "the task", "", () -> place.docker(WORKER, "ps", "-q").requireSuccess());
        place.runInside(WORKER, "mv %1$s %1$s.disk && mkdir %1$s".formatted(data))
                .requireSuccess();
        runOnManager("service", "scale", "-d", "shop_db=1");

        Eventually.untilAsserted(
                () -> assertThat(place.panal(MANAGER, "doctor").output()).contains("has become empty"));

        place.runInside(WORKER, "rmdir %1$s && mv %1$s.disk %1$s".formatted(data))
                .requireSuccess();
        assertThat(sql("select * from orders")).isEqualTo("honey\nwax");
    }

    private void noClientSeesAPartiallyLoadedDump() {
        String labels =
                "volume-label=io.panal.backup.to=backups,volume-label=io.panal.backup.dump=pg_dump -U postgres postgres,volume-label=io.panal.backup.load=psql -h 127.0.0.1 -U postgres -1 -v ON_ERROR_STOP=1";
        runOnManager("stack", "rm", "shop");
        runOnManager(
                "service",
                "create",
                "-d",
                "--name",
                "shop_db",
                "-e",
                "POSTGRES_HOST_AUTH_METHOD=trust",
                "--mount",
                "src=dumped,dst=/var/lib/postgresql," + labels,
                "shop-db");
        sql("create table orders as select generate_series(1, 100000)");
        runOnManager("volume", "backup", "dumped");
        sql("insert into orders values (0)");
        CompletableFuture<ProcessResult> restore =
                CompletableFuture.supplyAsync(() -> place.panal(MANAGER, "volume", "restore", "dumped"));
        Set<String> seen = new TreeSet<>();
        do {
            seen.add(sql("create table if not exists orders (id int); select count(*) from orders"));
        } while (!restore.isDone());

        restore.join().requireSuccess();
        assertThat(sql("select count(*) from orders")).isEqualTo("100000");
        assertThat(seen).isSubsetOf("100001", "100000");
    }

    private void aShrunkenBackupIsRestoredOnlyOnExplicitRequest() {
        String good = place.panal(MANAGER, "volume", "backup", "-q", "dumped").requireSuccess();
        sql("delete from orders");
        runOnManager("volume", "backup", "dumped");

        ProcessResult unasked = place.panal(MANAGER, "volume", "restore", "dumped");

        assertThat(unasked.isSuccess()).isFalse();
        assertThat(unasked.output()).contains("has shrunk");
        runOnManager("volume", "restore", "dumped", good);
        assertThat(sql("select count(*) from orders")).isEqualTo("100000");
    }

    private void aDumpThatDiesHalfwayThroughItsPipelineLeavesNoSnapshot() {
        String dump = "pg_dump -U postgres postgres | (head -c 99999; psql -U postgres -c 'select cut()'; cat) | gzip";
        sql("insert into orders select generate_series(1, 2000000)");
        sql("create function cut() returns bigint language sql as $$ select count(pg_terminate_backend(pid))"
                + " from pg_stat_activity where application_name = 'pg_dump' $$");
        runOnManager(
                "service",
                "update",
                "--mount-add",
                "src=dumped,dst=/var/lib/postgresql,volume-label=io.panal.backup.to=backups,volume-label=io.panal.backup.dump="
                        + dump,
                "shop_db");
        sql("select 1");
        String before = runOnManager("volume", "snapshots", "dumped");

        ProcessResult backup = place.panal(MANAGER, "volume", "backup", "dumped");

        assertThat(backup.err()).contains("the dump command ended with status 1", "pg_dump");
        assertThat(runOnManager("volume", "snapshots", "dumped")).isEqualTo(before);
    }
}
