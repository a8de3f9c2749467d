package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests `examples/apps/wordpress` under updates and failures, while a client repeatedly uploads a file through
/// the HTTPS route and reads the file back.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WordPressIT {
    private static final String LOGIN =
            "<param><value>0</value></param><param><value>admin</value></param><param><value>secret</value></param>";

    private ApplicationSwarm swarm;
    private CountingClient client;
    private String curl;

    @BeforeAll
    void deploy() throws IOException {
        swarm = ApplicationSwarm.create("library/wordpress:6", "library/mariadb:10.11");
        swarm.createSecret("blog_database", "secret");
        swarm.createSecret("blog_admin", "secret");
        deploy(1);
        curl = "curl -sSfk -m 60 --connect-to ::%s: ".formatted(swarm.place().address("one"));
        client = new CountingClient(this::upload, this::uploads);
    }

    /// Deploys a numbered version of the stack, configured so that WordPress does not contact the vendor's
    /// servers.
    private void deploy(int version, String... overrides) {
        String settings = "define('WP_HTTP_BLOCK_EXTERNAL', true); define('DISABLE_WP_CRON', true); // " + version;
        swarm.deploy("wordpress", "blog", Map.of("WORDPRESS_CONFIG_EXTRA", settings, "STANDBY", "10s"), overrides);
    }

    /// Uploads a numbered file and reads the file back. Each upload creates a row in the database and a file in
    /// the volume.
    private ProcessResult upload(int row) {
        String file =
                "<member><name>name</name><value>row%d.txt</value></member><member><name>type</name><value>text/plain</value></member><member><name>bits</name><value>%1$d</value></member>"
                        .formatted(row);
        return Commands.run("sh", "-c", xmlRpcCommand("wp.uploadFile", file) + " | grep -x " + row);
    }

    private List<String> uploads() {
        return Commands.run(
                        "sh",
                        "-c",
                        xmlRpcCommand("wp.getMediaLibrary", "<member><name>number</name><value>9999</value></member>"))
                .out()
                .lines()
                .toList();
    }

    /// Returns a shell command that calls an XML-RPC method, and prints the content of the files named in the
    /// response. It copies the response to stderr, because XML-RPC reports an error with the status 200.
    private String xmlRpcCommand(String method, String members) {
        String body =
                "<?xml version=\"1.0\"?><methodCall><methodName>%s</methodName><params>%s<param><value><struct>%s</struct></value></param></params></methodCall>"
                        .formatted(method, LOGIN, members);
        return "%s -d '%s' https://blog.test/xmlrpc.php | sed 'w /dev/stderr' | grep -o 'https://[^<]*txt' | sort -u | xargs %1$s -w '\\n'"
                .formatted(curl, body);
    }

    private String migrations() {
        return swarm.place()
                .docker(
                        "one",
                        "exec",
                        "blog_db.1",
                        "mariadb",
                        "-uwordpress",
                        "-psecret",
                        "wordpress",
                        "-Ne",
                        "select option_value from wp_options where option_name = 'migrations'")
                .requireSuccess();
    }

    @AfterAll
    void tearDown() throws InterruptedException {
        try (var _ = swarm;
                var _ = client) {
            System.out.println(swarm.place()
                    .panal("one", "stack", "ps", "--no-trunc", "blog")
                    .output());
        }
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void wordPressKeepsItsDataThroughUpdatesAndFailures() throws IOException {
        anUpdateMigratesOnceAndFailsNoRequest();
        aRestartOfEachDaemonFailsNoRequest();
        uploadsAndRowsLeaveADrainedNode();
        wordPressRecoversAfterAllNodesReboot();
        onlyABadReleaseIsRolledBackAlertedAndListed();
        theUploadsBackupIsVerifiedTogetherWithTheDatabase();
        wordPressSurvivesTheLossOfItsServer();
    }

    private void anUpdateMigratesOnceAndFailsNoRequest() {
        assertThat(client.failuresDuring("an update", () -> deploy(2))).isEmpty();
        assertThat(migrations()).isEqualTo("2");
        assertThat(Commands.run("sh", "-c", curl + "https://blog.test/").requireSuccess())
                .contains("Hello world!");
    }

    private void aRestartOfEachDaemonFailsNoRequest() {
        assertThat(client.failuresDuring("restarts", swarm::restartEachDaemon)).isEmpty();
    }

    /// Verifies that uploads and database rows move off a drained node without loss. Failed requests are
    /// tolerated, because WordPress responds with 500 while the only database moves.
    private void uploadsAndRowsLeaveADrainedNode() {
        for (String service : List.of("blog_web", "blog_db")) {
            String node = swarm.nodesOf(service).getFirst();
            client.failuresDuring("a drain of " + service, () -> {
                swarm.panal("node update --availability drain " + node);
                for (String checkedService : List.of("blog_web", "blog_db")) {
                    Eventually.untilAsserted(() ->
                            assertThat(swarm.nodesOf(checkedService)).hasSize(1).doesNotContain(node));
                }
                swarm.panal("node update --availability active " + node);
            });
        }
    }

    private void wordPressRecoversAfterAllNodesReboot() {
        client.failuresDuring("a reboot", swarm::rebootEverything);
        assertThat(migrations()).isEqualTo("2");
        swarm.awaitNoProblem();
    }

    private void onlyABadReleaseIsRolledBackAlertedAndListed() throws IOException {
        var alerts = new StringBuffer();
        HttpServer hook = HttpServer.create(new InetSocketAddress(swarm.place().host(), 0), 0);
        hook.createContext("/", exchange -> {
            alerts.append(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
        });
        hook.start();
        try {
            swarm.awaitNoProblem();
            swarm.panal("alert add --after=1s hook http://%s:%d/"
                    .formatted(swarm.place().host(), hook.getAddress().getPort()));
            deploy(3);
            assertThat(swarm.place().runInside("one", "panal doctor").output()).contains("ok     services");
            assertThat(alerts.toString()).doesNotContain("blog");

            assertThatThrownBy(() -> swarm.deploy("wordpress", "blog", Map.of("WORDPRESS_CONFIG_EXTRA", "no PHP")))
                    .hasMessageContaining("rolled back");

            Eventually.untilAsserted(() -> assertThat(alerts.toString()).contains("of stack blog was rolled back"));
            assertThat(swarm.panal("stack history blog"))
                    .containsPattern("rolled back +blog_web=wordpress:6.*pre_start.*\n.*succeeded");
            swarm.panal("stack rollback blog");
            swarm.awaitNoProblem();
            assertThat(Commands.run("sh", "-c", curl + "https://blog.test/").requireSuccess())
                    .contains("Hello world!");
        } finally {
            hook.stop(0);
        }
    }

    /// Verifies that `panal volume verify` checks the backup of the uploads together with the database. A
    /// directory repository is local to a node, so the test copies the database's repository to the verifying
    /// node.
    private void theUploadsBackupIsVerifiedTogetherWithTheDatabase() {
        client.failuresDuring("the first uploads", () -> {});
        swarm.createSecret("backups", "'RESTIC_REPOSITORY=/var/lib/panal/repository\\nRESTIC_PASSWORD=x\\n'");
        swarm.panal("stack backup --to backups blog");
        List<String> repositories = Stream.of("blog_db", "blog_web")
                .map(service -> swarm.place().initPid(swarm.nodesOf(service).getFirst()))
                .distinct()
                .map("/proc/%d/root/var/lib/panal/repository/volumes/"::formatted)
                .toList();
        if (repositories.size() > 1) {
            Commands.run("cp", "-a", repositories.getFirst() + "blog_db", repositories.getLast())
                    .requireSuccess();
        }
        String check = """
                php -r 'require "/var/www/html/wp-load.php"; $file = get_posts("post_type=attachment")[0];
                echo is_file(get_attached_file($file->ID)) ? "found" : "lost";' | grep 'found$'""";

        ProcessResult proof =
                swarm.place().panal("one", "volume", "verify", "--from", "backups", "--command", check, "blog_uploads");

        assertThat(proof.output()).contains("is proven").doesNotContain("Warning");
    }

    private void wordPressSurvivesTheLossOfItsServer() {
        swarm.panal("node promote two three");
        deploy(4, "standby.yaml");
        List<String> volumes = List.of("blog_db", "blog_uploads");
        for (String volume : volumes) {
            if (!swarm.panal("volume inspect -f {{.Hostname}} " + volume).equals("three")) {
                swarm.panal("volume move %s three".formatted(volume));
            }
        }
        client.awaitRows();
        List<String> copied = client.acknowledgedRows();
        volumes.forEach(volume -> swarm.place().awaitStandby("one", volume));

        swarm.place().machine("kill", "three").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(swarm.place()
                        .panal("one", "volume", "ls", "--format", "{{.Node}}")
                        .out())
                .hasLineCount(2)
                .doesNotContain("three"));
        client.awaitRows();

        assertThat(uploads()).containsAll(copied);
        assertThat(swarm.place().runInside("one", "panal doctor").output()).contains("has taken over from three");
        volumes.forEach(volume -> swarm.place().awaitStandby("one", volume));
    }
}
