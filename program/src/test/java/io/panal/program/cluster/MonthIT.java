package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests a team's everyday work between stacks, with the keys of deployers, on three managers with PostgreSQL.
///
/// Each test has a project of its own, in the directory of that name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonthIT {
    private static final String FILE = """
            name: %1$s
            x-quick: &quick {update_config: {monitor: 1ms}}
            services:
              web:
                build: .
                command: [sh, -c, 'echo "$$(cat /code) $$WHERE $$FLAG $$(cat /run/secrets/key)" >/tmp/index.html; exec httpd -f -p 8080 -h /tmp']
                environment: {WHERE: "${WHERE}", DB: db}
                secrets: [key]
                stop_grace_period: 0s
                deploy:
                  <<: *quick
                  labels: {io.panal.https: "%1$s.${WHERE}.test:8080"}
            %2$s
            jobs:
              seed: {image: busybox, command: [sh, -c, 'echo seeded; exit 3'], triggers: {manual: true}}
            secrets: {key: {file: key.txt}}
            """;
    private static final String DATABASE = """
              db:
                image: %s
                environment: {POSTGRES_HOST_AUTH_METHOD: trust, PGUSER: postgres}
                volumes: ["db:/var/lib/postgresql/data"]
                healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 2m}
                deploy: *quick
            volumes: {db: }""";

    private ThreeManagers swarm;
    private MachineFixture place;
    private Path home;

    @BeforeAll
    void createSwarm() throws Exception {
        swarm = ThreeManagers.create(ImageRegistry.postgres(), "library/busybox");
        place = swarm.place();
        home = Files.createDirectory(place.storage().resolve("laptop"));
        attempt("", "default", """
                panal -H unix://%1$s user add boss --admin | docker context import root -
                panal --context root user add ana --deploy 'ship-*,keep-*,enter-*,notes-*,past-*,lost-*' --build --names '*.staging.test,*.production.test' | docker context import ana -
                panal --context root user add previews --deploy 'notes-pr-*' --build --names '*.pr.test' --copy-from notes-staging | docker context import previews -
                panal --context root user add guest --deploy 'notes-guest-*' --build --names '*.guest.test' | docker context import guest -
                """.formatted(place.socket("one"))).requireSuccess();
    }

    @AfterAll
    void removeSwarm() {
        Optional.ofNullable(swarm).ifPresent(ThreeManagers::close);
    }

    @Test
    void aPromotionRunsTheTestedImageWithProductionsOwnFiles() throws IOException {
        createProject("ship", "");
        assertThat(attempt("ship", "ana", "panal stack deploy -e stagign").err())
                .contains("stagign");
        assertThat(run("ship", "panal stack ls")).doesNotContain("stagign");

        assertThat(run("ship", """
                echo unfinished >code
                panal stack promote -e production --from staging
                """)).doesNotContain("Building");

        awaitPage("ship.production.test", "v1 production  first");
        assertThat(run("ship", "panal stack history -e production")).contains("ship-staging", "succeeded");
        run("ship", "panal stack deploy -e staging; panal stack promote -e production --from staging");
        awaitPage("ship.production.test", "unfinished production  first");
        run("ship", "panal stack promote -e production --from staging --release 1");
        awaitPage("ship.production.test", "v1 production  first");
        run("ship", "panal env set -e production FLAG=on; panal stack rollback -e production");
        awaitPage("ship.production.test", "v1 production  first");
    }

    @Test
    void storedSettingsShipNoCodeAndSurviveDeployments() throws IOException {
        createProject("keep", "");

        run("keep", """
                echo unfinished >code
                printf second | panal secret set -e staging key
                panal env set -e staging 'FLAG=a $b ñ'
                """);

        awaitPage("keep.staging.test", "v1 staging a $b ñ second");
        assertThat(run("keep", "panal env ls -e staging")).contains("FLAG").doesNotContain("$b");
        run("keep", "rm key.txt; panal stack deploy -e staging --no-build");
        awaitPage("keep.staging.test", "v1 staging a $b ñ second");
        run("keep", "panal stack deploy -e staging");
        awaitPage("keep.staging.test", "unfinished staging a $b ñ second");
        run("keep", "panal env unset -e staging FLAG");
        awaitPage("keep.staging.test", "unfinished staging  second");
        run("keep", "panal stack rm --volumes keep-staging");
        awaitNothingOf("keep-staging");
    }

    @Test
    void aOneOffContainerHasTheReleasesSettingsAndEndsWithItsClient() throws IOException {
        createProject("enter", DATABASE.formatted(ImageRegistry.postgres()));

        ProcessResult ran = attempt("enter", "ana", """
                echo typed | panal run -e staging -i web sh -c 'cat - /code /run/secrets/key; echo " $WHERE"; nc db 5432 </dev/null && echo oops >&2; exit 7'
                """);
        assertThat(ran.out()).isEqualTo("typed\nv1\nfirst staging\n");
        assertThat(ran.err()).contains("oops");
        assertThat(ran.status()).isEqualTo(7);

        ProcessResult job = attempt("enter", "ana", "panal run -e staging seed");
        assertThat(job.out()).isEqualTo("seeded\n");
        assertThat(job.status()).isEqualTo(3);
        assertThat(run("enter", "panal stack history -e staging").lines())
                .as("a heading and one release")
                .hasSize(2);
        assertThat(attempt("enter", "ana", "panal run -e staging db touch /var/lib/postgresql/data/second-writer")
                        .err())
                .contains("Read-only file system");

        assertThat(run("enter", """
                panal run -e staging web sh -c 'echo began; exec httpd -f -p 8080 -h /etc' >held & client=$!
                until grep -q began held; do kill -0 $client; sleep 0.1; done
                echo v2 >code; panal stack deploy -e staging -q >/dev/null
                for request in $(seq 20); do %s; done | sort -u
                kill -0 $client; kill -KILL $client
                """.formatted(curl("enter.staging.test")))).isEqualTo("v2 staging  first");
        Eventually.untilAsserted(() -> assertThat(run("", "panal service ls --format '{{.Name}}' | grep ^enter")
                        .lines())
                .containsExactlyInAnyOrder("enter-staging_web", "enter-staging_db", "enter-staging_seed"));

        run("enter", """
                mkdir -p up/deep; head -c 5M /dev/urandom >'up/deep/año 1.bin'
                panal cp -e staging up web:/tmp
                panal cp -e staging web:/tmp/up down
                panal cp -e staging web:/code here.txt
                diff -r up down; cmp code here.txt
                panal cp -e staging key.txt web:/dev/shm/kept; head -c 100M /dev/zero >up/large
                """);
        assertThat(attempt("enter", "ana", "panal cp -e staging up/large web:/dev/shm/kept")
                        .err())
                .containsIgnoringCase("no space left");
        assertThat(run("enter", "panal exec enter-staging_web.1 sh -c 'ls -A /dev/shm; cat /dev/shm/kept'"))
                .isEqualTo("kept\nfirst");
        assertForwarding();
        assertThat(attempt("", "root", "panal audit --stack enter-staging").requireSuccess())
                .containsPattern("ana .*run")
                .containsPattern("ana .*forward");
    }

    private void assertForwarding() throws IOException {
        String port = run("enter", """
                setsid panal forward -e staging db 0:5432 >forward.log 2>&1 & echo $! >forward.pid
                until grep -oPm1 '127.0.0.1:\\K[0-9]+' forward.log; do kill -0 $!; sleep 0.1; done
                """);
        try (var first = new Postgres("127.0.0.1", Integer.parseInt(port));
                var second = new Postgres("127.0.0.1", Integer.parseInt(port))) {
            assertThat(first.query("select generate_series(1, 200000)")).hasSize(200_000);
            assertThat(second.query("select 6 * 7")).containsExactly("42");
        } finally {
            run("enter", "kill $(cat forward.pid); cat forward.log");
        }
    }

    @Test
    void aPreviewHasItsOwnCopyOfTheDataAndLeavesNothingBehind() throws IOException {
        createProject("notes", DATABASE.formatted(ImageRegistry.postgres()));
        run("notes", """
                printf stored | panal secret set -e staging key
                panal run -e staging db psql -h db -c "create table notes as select 'kept' as text"
                echo branch >code
                """);

        assertThat(attempt("notes", "previews", "panal stack deploy --preview pr-7 --from staging --expires 3d")
                        .requireSuccess())
                .contains("https://notes-pr-7.pr.test");

        awaitPage("notes-pr-7.pr.test", "branch staging  stored");
        run("", "panal --context root service update -d --label-add io.panal.scale.idle=2s notes-pr-7_web");
        Eventually.awaitEqual(
                "its tasks while nobody visits",
                "",
                () -> run("", "panal --context root service ps -q notes-pr-7_web"));
        assertThat(run("", curl("notes-pr-7.pr.test"))).isEqualTo("branch staging  stored");
        assertThat(attempt(
                                "notes",
                                "previews",
                                "panal run notes-pr-7_db psql -h db -Atc 'delete from notes returning text'")
                        .requireSuccess())
                .startsWith("kept");
        assertThat(run("notes", "panal run -e staging db psql -h db -Atc 'table notes'"))
                .isEqualTo("kept");
        for (String command : List.of(
                "stack deploy -e staging",
                "stack rm --volumes notes-staging",
                "run -e staging web true",
                "env set -e staging A=b",
                "forward -e staging db 0:5432",
                "cp -e staging web:/code stolen",
                "route maintenance -e staging on",
                "stack promote -e production --from staging")) {
            assertThat(attempt("notes", "previews", "timeout 60 panal " + command)
                            .status())
                    .as(command)
                    .isIn(1, 125);
        }
        awaitPage("notes.staging.test", "v1 staging  stored");
        assertThat(attempt("notes", "guest", "panal route top notes.staging.test")
                        .err())
                .contains("there is no route");

        String deployGuest = "panal stack deploy --preview guest-1 --from staging";
        ProcessResult guest = attempt("notes", "guest", deployGuest);
        guest.requireSuccess();
        assertThat(guest.err()).contains("gets no data");
        awaitPage("notes-guest-1.guest.test", "branch staging  first");
        // The first deployment can take longer than the shortest lifetime.
        attempt("notes", "guest", deployGuest + " --expires 1m --detach").requireSuccess();

        attempt("notes", "previews", "panal stack rm --volumes notes-pr-7").requireSuccess();
        awaitNothingOf("notes-pr-7");
        awaitNothingOf("notes-guest-1");
    }

    @Test
    void requestsAreRecordedAndMaintenanceShowsItsMessage() throws IOException {
        createProject("past", "");
        run("past", "for request in $(seq 30); do %1$s; %1$sgone; done".formatted(curl("past.staging.test")));

        Eventually.untilAsserted(() -> assertThat(run("past", "panal route top past.staging.test --since 7d"))
                .containsPattern("\\(404\\) +30 "));
        assertThat(run("past", "panal route logs past.staging.test --since 1h --until 0s"))
                .contains("/gone", "404");
        assertThat(run("past", "panal route logs past.staging.test --slower 1m"))
                .doesNotContain("/gone");
        Eventually.untilAsserted(() -> assertThat(run("past", "panal stack stats -e staging --since 7d"))
                .contains("past-staging_web"));

        run("past", "panal route maintenance -e staging on --message 'Back at <b>5</b>, señor'");
        assertThat(run("", curl("past.staging.test") + " -i"))
                .contains(" 503", "señor")
                .containsIgnoringCase("retry-after");
        run("past", "panal stack deploy -e staging");
        assertThat(run("", curl("past.staging.test"))).contains("señor");
        run("past", "panal route maintenance -e staging off");
        assertThat(run("", curl("past.staging.test"))).isEqualTo("v1 staging  first");
    }

    @Test
    void aRunEndsWithAnErrorWhenItsManagerIsLost() throws IOException {
        createProject("lost", "");
        var ran = CompletableFuture.supplyAsync(
                () -> attempt("lost", "ana", "panal run -e staging web sh -c 'echo began; sleep 900' >held"));
        Eventually.untilAsserted(
                () -> assertThat(home.resolve("lost/held")).content().contains("began"));

        place.machine("kill", "one").requireSuccess();
        try {
            assertThat(ran.join().status()).isNotZero();
            assertThat(ran.join().err()).isNotBlank();
        } finally {
            place.machine("start", "one").requireSuccess();
            swarm.awaitHealthy("one");
        }
        awaitNothingOf("web-run-");
    }

    /// Writes a project's files, and deploys its staging.
    private void createProject(String name, String services) throws IOException {
        Path directory = Files.createDirectory(home.resolve(name));
        Files.writeString(directory.resolve("compose.yaml"), FILE.formatted(name, services));
        run(name, """
                printf 'FROM busybox\\nCOPY code /' >Dockerfile
                echo v1 >code; printf first >key.txt
                for place in staging production; do echo WHERE=$place >.env.$place; done
                panal stack deploy -e staging
                """);
        awaitPage(name + ".staging.test", "v1 staging  first");
    }

    private void awaitNothingOf(String stack) {
        Eventually.untilAsserted(() -> assertThat(attempt(
                                "",
                                "root",
                                "for kind in service network secret config volume; do docker $kind ls; done")
                        .requireSuccess())
                .doesNotContain(stack));
    }

    private String curl(String host) {
        return "curl -skm 30 --resolve %1$s:443:%2$s https://%1$s/".formatted(host, place.address("two"));
    }

    private void awaitPage(String host, String expected) {
        Eventually.awaitEqual(
                host, expected, () -> Commands.run("sh", "-c", curl(host)).out().strip());
    }

    private String run(String project, String script) {
        return attempt(project, "ana", script).requireSuccess();
    }

    private ProcessResult attempt(String project, String user, String script) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "DOCKER_CONFIG", home.resolve(".docker").toString(), "DOCKER_CONTEXT", user, "LC_ALL", "C.UTF-8"));
        environment.put("PATH", place.launcher().getParent() + ":" + System.getenv("PATH"));
        ProcessResult ran =
                Commands.run(environment, List.of("bash", "-ec", "cd " + home.resolve(project) + "\n" + script));
        System.out.printf("%s$ %s%n%s", user, script.strip(), ran.output());
        return ran;
    }
}
