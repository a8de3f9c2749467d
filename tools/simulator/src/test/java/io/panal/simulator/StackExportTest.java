package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.stack.EditedComposeFile;
import io.panal.client.stack.StackEditing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `stack export` writes a compose file that reproduces the running stack exactly, or fails.
class StackExportTest {
    private static final String SHOP = """
            services:
              web:
                image: web
                ports: ["80", "8080:80", "127.0.0.1:81:81", {target: 82, mode: host, name: admin}]
                environment: {PRICE: "$$5 $${NAME}", LINES: "a\\nb"}
                networks: {back: {aliases: [www], use_service_name_alias: false}, default: {}}
                volumes: ["data:/data", "other:/other"]
                tmpfs: ["/run:exec,size=1m,mode=1770"]
                security_opt: [no-new-privileges, seccomp=unconfined]
                mem_limit: 64m
                memswap_limit: 96m
                depends_on: [agent]
              agent: {image: web, network_mode: host, deploy: {mode: global}}
            networks:
              back:
                labels: {zone: inner}
                driver_opts: {com.docker.network.driver.mtu: 1300}
                ipam: {config: [{subnet: 10.9.0.0/24, ip_range: 10.9.0.128/25, gateway: 10.9.0.7}]}
            volumes: {data: {}, other: {name: data}}
            """;

    private final StackClient client = client(1);
    private final Path file;

    StackExportTest(@TempDir Path directory) {
        file = directory.resolve("compose.yaml");
    }

    private static StackClient client(int seed) {
        SimulatedSwarm swarm = SimulatedSwarm.of(new World(seed), 1, 1);
        return new StackClient(swarm, swarm.machines().getFirst());
    }

    private String export(String compose) {
        assertThat(client.deploy(compose, "-d")).as(client::takeOutput).isZero();
        return client.expect(0, "stack export shop").replaceAll("(?m)^Warning: .*\n", "");
    }

    private String diff(int status, String compose) throws IOException {
        return client.expect(status, "stack diff shop -f " + Files.writeString(file, compose));
    }

    @Test
    void aDiffHasNoPasswordUnlessItIsAskedFor() throws IOException {
        String compose = """
                services:
                  web:
                    image: web
                    environment: {KEY: WORD}
                    command: [serve, WORD]
                    entrypoint: [run, WORD]
                    healthcheck: {test: check WORD}
                    labels: {token: WORD}
                    logging: {options: {tag: WORD}}
                    deploy: {labels: {token: WORD}}
                    configs: [settings]
                configs: {settings: {content: WORD}}
                """;
        assertThat(client.deploy(compose.replace("WORD", "marked-old"), "-d"))
                .as(client::takeOutput)
                .isZero();

        assertThat(diff(1, compose.replace("WORD", "marked-new")))
                .contains("+ environment: KEY=(hidden)")
                .doesNotContain("marked");
        assertThat(client.expect(0, "stack deploy --dry-run shop -f " + file)).doesNotContain("marked");
        assertThat(client.expect(1, "stack diff --show-values shop -f " + file))
                .contains("- environment: KEY=marked-old", "+ marked-new");
    }

    @Test
    void anExportHasNoDiffAndReproducesTheStackOnAnotherSwarm() throws IOException {
        String exported = export(SHOP);

        assertThat(exported)
                .contains("web:latest@sha256:", "30000:80", "PRICE=$$5 $${NAME}", "name: host", "10.9.0.0/24", "1300")
                .doesNotContain("vxlanid");
        assertThat(diff(0, exported)).isEmpty();
        StackClient other = client(2);
        other.expect(0, "network create -d overlay --subnet 10.200.0.0/24 first");
        assertThat(other.deploy(exported, "-d")).as(other::takeOutput).isZero();
        assertThat(other.expect(0, "stack export shop")).isEqualTo(exported);
    }

    @ParameterizedTest
    @CsvSource({
        "10.9.0., 10.8.0., Subnet",
        "10.9.0.7, 10.9.0.8, Gateway",
        "128/25, 192/26, IPRange",
        "30000:, 30001:, ports"
    })
    void theDiffNoticesOtherAddresses(String written, String edited, String word) throws IOException {
        assertThat(diff(1, export(SHOP).replace(written, edited))).contains(word);
    }

    @Test
    void secretsAreNamedInTheirPresentVersionsAlsoByLabels() throws IOException {
        Path secret = file.resolveSibling("secret");
        String compose = """
                services: {db: {image: web, secrets: [password], volumes: ["data:/data"]}}
                volumes: {data: {labels: {io.panal.backup.to: repository}}}
                secrets: {password: {file: %1$s}, repository: {file: %1$s}}
                """.formatted(secret);
        for (String version : new String[] {"one", "two", "three"}) {
            Files.writeString(secret, "RESTIC_REPOSITORY=s3:https://example.com/a\nRESTIC_PASSWORD=" + version);
            String exported = export(compose);

            assertThat(exported).contains("shop_password", "shop_repository").doesNotContain("RESTIC");
            assertThat(diff(0, exported)).isEmpty();
        }
    }

    @Test
    void aServiceOutsideAStackKeepsItsNameForOthersAndItsVolume() {
        client.expect(0, "service create -d --name db --mount src={{.Service.Name}}-data,dst=/data web");
        client.takeChanges();

        assertThat(client.expect(0, "stack export db")).contains("as db_db", "\n  db:\n", "name: db-data");
        assertThat(client.takeChanges()).isEmpty();
        export(SHOP);
        assertThat(client.expect(0, "stack export --service db shop")).contains("as shop_db", "\n  web:\n");
        assertThat(client.expect(1, "stack export shop_web")).contains("a part of stack shop");
        assertThat(client.expect(1, "stack export none")).contains("no stack or service none");
    }

    @Test
    void aSettingThatComposeCannotExpressFailsTheExport() {
        client.expect(0, "service create -d --name job --mode replicated-job --replicas 3 --max-concurrent 2 web");

        assertThat(client.expect(1, "stack export job"))
                .contains("MaxConcurrent: 2")
                .doesNotContain("services:");
        assertThat(client.expect(1, "stack export --force job")).contains("MaxConcurrent: 2", "services:");
    }

    @Test
    void theDashboardsFileHasNoDigestsAndChangesNothingEither() {
        export(SHOP);

        int status = client.run((_, session) -> {
            var editing = new StackEditing(session);
            var written =
                    new EditedComposeFile("shop", editing.generateSource("shop").text(), "");
            StackEditing.Review review = editing.review(new StackEditing.Change(written, true, false, List.of()));
            assertThat(written.text()).contains("image: web\n", "10.9.0.0/24");
            assertThat(review.problems()).isEmpty();
            assertThat(review.difference()).isEmpty();
            return 0;
        });

        assertThat(status).as(client::takeOutput).isZero();
    }

    @Test
    void dependenciesModesAndSubnetsAreExportedInIdiomaticForm() {
        String exported = export("""
                services:
                  job: {image: web, configs: [{source: page, mode: 0400}]}
                  api: {image: web, depends_on: {job: {condition: service_completed_successfully, restart: true}}}
                  web: {image: web, depends_on: [api]}
                configs: {page: {content: a}}
                """);

        assertThat(exported)
                .contains("depends_on:\n      - api\n", "restart: true", "mode: 0400", "subnet:")
                .doesNotContain("io.panal.depends-on", "gateway");
    }
}
