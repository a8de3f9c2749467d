package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests registry failures and backup restores for a site and a database on two nodes, deployed with the stock
/// Docker client.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StackRecoveryIT {
    private static final String STACK = """
            version: "3.8"
            services:
              web:
                image: busybox
                command: sh -c 'wget -O /dev/null $$DB_HOST/row && echo first >>/v/file && exec httpd -f -h /v'
                environment: {DB_HOST: db}
                stop_signal: KILL
                healthcheck: {test: "wget -O- $$DB_HOST/row | grep .", interval: 1s, retries: 30}
                volumes: ["uploads:/v"]
                ports: [{target: 80, published: 8080, mode: host}]
                deploy: {placement: {constraints: [node.hostname==two]}, restart_policy: {delay: 1s}, update_config: {monitor: 1s}}
              db:
                image: busybox
                command: sh -c 'test -e /v/row || echo new >/v/row; exec httpd -f -h /v'
                stop_signal: KILL
                healthcheck: {test: "wget -O- localhost/row", interval: 1s}
                volumes: ["db:/v"]
                secrets: [password]
                deploy: {placement: {constraints: [node.hostname==one]}, update_config: {monitor: 1s}}
            volumes:
              uploads: {labels: {io.panal.backup.to: backups}}
              db: {labels: {io.panal.backup.to: backups, io.panal.backup.dump: cat /v/row, io.panal.backup.load: cat >/v/row}}
            secrets:
              password: {external: true}
            """;

    private ApplicationSwarm swarm;
    private MachineFixture place;

    @BeforeAll
    void deploy() throws IOException {
        swarm = ApplicationSwarm.create("library/busybox");
        place = swarm.place();
        swarm.createSecret("password", "first");
        swarm.createSecret("backups", "'RESTIC_REPOSITORY=/var/lib/panal/repository\\nRESTIC_PASSWORD=x\\n'");
        Path file = Files.writeString(place.storage().resolve("site.yaml"), STACK);
        docker("stack deploy -c " + file + " site").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(swarm.nodesOf("site_web")).hasSize(1));
    }

    @AfterAll
    void tearDown() {
        swarm.close();
    }

    private ProcessResult docker(String words) {
        return place.docker("one", words.split(" "));
    }

    private String execInTask(String service, String script) {
        return place.docker("one", "exec", service + ".1", "sh", "-c", script).requireSuccess();
    }

    /// Runs the last `docker service update` command that the text suggests.
    private void applyRemedy(String text) {
        List<String> commands = Pattern.compile("`docker (service update[^`]+)`")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
        docker(commands.getLast()).requireSuccess();
    }

    @Test
    void aRegistryThatRefusesOrHangsStopsNoTask() throws IOException {
        String serving = execInTask("site_web", "hostname");
        String image = swarm.registry().image("next:2");

        try (var silent = new ServerSocket(0, 50, InetAddress.getByName(place.host()))) {
            String hanging = "%s:%d/next".formatted(place.host(), silent.getLocalPort());
            assertThat(docker(
                                    "service update --no-resolve-image --update-failure-action rollback --rollback-monitor 1s --image "
                                            + hanging + " site_web")
                            .output())
                    .contains("No such image", "rollback");
        }
        assertThat(docker("service update --image " + image + " site_web").output())
                .contains("update paused", "No such image");
        assertThat(execInTask("site_web", "hostname")).isEqualTo(serving);
        Eventually.untilAsserted(() -> assertThat(swarm.panal("service why site_web"))
                .contains("two cannot pull its image")
                .doesNotContain("crash loop"));

        docker("pull busybox").requireSuccess();
        docker("tag busybox " + image).requireSuccess();
        docker("push " + image).requireSuccess();
        applyRemedy(swarm.panal("service why site_web"));
        assertThat(execInTask("site_web", "hostname")).isNotEqualTo(serving);
        assertThat(swarm.panal("service why site_web")).doesNotContain("Problem");
    }

    @Test
    void anUnreadableSnapshotIsNamedAndNoOlderOneIsRestoredInItsPlace() {
        String snapshots = "cd /var/lib/panal/repository/volumes/site_uploads/snapshots; ";
        swarm.panal("volume backup site_uploads");
        swarm.panal("volume backup site_uploads");
        List<String> ids = place.runInside("two", snapshots + "ls -t | cut -c -8")
                .requireSuccess()
                .lines()
                .toList();
        place.runInside("two", snapshots + "truncate -s 100 %s*".formatted(ids.getFirst()))
                .requireSuccess();

        ProcessResult list = place.panal("one", "volume", "snapshots", "site_uploads");
        ProcessResult recorded = place.panal("one", "volume", "restore", "site_uploads");
        ProcessResult latest = place.panal("one", "volume", "restore", "site_uploads", "latest");
        ProcessResult named =
                place.panal("one", "volume", "restore", "--as", "older", "--node", "two", "site_uploads", ids.get(1));
        place.runInside("two", snapshots + "rm %s*".formatted(ids.getFirst())).requireSuccess();

        assertThat(List.of(list, recorded, latest, named))
                .allSatisfy(result -> assertThat(result.err()).contains(ids.getFirst(), "cannot be read"))
                .map(ProcessResult::isSuccess)
                .containsExactly(false, false, false, true);
        assertThat(list.output()).contains(ids.get(1));
    }

    @Test
    void volumesOfTwoNodesAreVerifiedAndRestoredTogether() {
        execInTask("site_db", "echo saved >/v/row");
        swarm.panal("stack backup site");
        String repository = "/proc/%d/root/var/lib/panal/repository/volumes/";
        Commands.run(
                        "cp",
                        "-a",
                        repository.formatted(place.initPid("one")) + "site_db",
                        repository.formatted(place.initPid("two")))
                .requireSuccess();
        execInTask("site_db", "echo later >/v/row");
        execInTask("site_web", "echo later >/v/file");

        String refusal = place.panal("one", "volume", "verify", "site_uploads").output();
        assertThat(refusal).contains("the check failed", "the constraints of site_db");
        applyRemedy(refusal);
        String check = "wget -O- db/row | grep saved && ! wget -O- %s:8080/file".formatted(place.address("two"));
        assertThat(place.panal("one", "volume", "verify", "--command", check, "site_uploads")
                        .output())
                .contains("is proven")
                .doesNotContain("Warning");
        assertThat(swarm.panal("stack verify site")).contains("site_db is proven", "site_uploads is proven");

        place.runInside("two", "cd /var/lib/panal/repository/volumes/site_uploads; mv data away")
                .requireSuccess();
        assertThat(place.panal("one", "stack", "restore", "site").output())
                .contains("the restore failed")
                .doesNotContain("has changed");
        assertThat(execInTask("site_db", "cat /v/row")).isEqualTo("later");
        place.runInside("two", "cd /var/lib/panal/repository/volumes/site_uploads; mv -T away data")
                .requireSuccess();

        swarm.createSecret("next", "second");
        docker("service update -d --secret-rm password --secret-add source=next,target=password site_db")
                .requireSuccess();
        ProcessResult restore = place.panal("one", "stack", "restore", "site");
        restore.requireSuccess();
        assertThat(restore.err()).contains("secret password has changed since this snapshot of site_db");
        assertThat(execInTask("site_web", "cat /v/file; wget -qO- db/row"))
                .contains("first", "saved")
                .doesNotContain("later");
    }
}
