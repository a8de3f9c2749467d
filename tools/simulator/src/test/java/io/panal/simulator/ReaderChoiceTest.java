package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.stack.EditedComposeFile;
import io.panal.client.stack.StackEditing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `stack deploy` never silently changes a value because Panal parses a compose or env file differently
/// from Docker.
class ReaderChoiceTest {
    private static final String VARIABLES = "DB_PASSWORD=pa$word\nNAME=\"shop\"\n";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final Path directory;

    ReaderChoiceTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        write("compose.yaml", "services: {web: {image: web, env_file: web.env}}");
        write("web.env", VARIABLES);
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private String deploy(int status, String options) {
        return client.expect(status, "stack deploy -d shop -f " + directory.resolve("compose.yaml") + " " + options);
    }

    private String serviceEnvironment() {
        return client.expect(0, "service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Env}} shop_web");
    }

    @Test
    void aStackWithDockersValuesKeepsThemUntilTheUserChooses() {
        deploy(0, "--read-as docker");
        client.takeChanges();

        assertThat(deploy(0, "")).contains("DB_PASSWORD", "NAME", "keeps them").doesNotContain("word");
        assertThat(client.takeChanges()).isEmpty();
        assertThat(serviceEnvironment()).contains("DB_PASSWORD=pa$word NAME=\"shop\"");
        deploy(0, "--read-as compose");
        assertThat(serviceEnvironment()).contains("DB_PASSWORD=pa NAME=shop");
    }

    @Test
    void aNewStackNeedsAChoiceOnce() {
        assertThat(deploy(1, "")).contains("DB_PASSWORD", "--read-as docker").doesNotContain("word");
        assertThat(client.takeChanges()).isEmpty();

        deploy(0, "--read-as compose");

        assertThat(deploy(0, "")).doesNotContain("--read-as");
    }

    @Test
    void aNewStackReadsDotEnvWithAWarning() throws IOException {
        write("compose.yaml", "services: {web: {image: web, environment: [A=$A]}}");
        write(".env", "A=1");

        assertThat(deploy(0, "")).containsSubsequence("does not read `.env`", "Creating");
        assertThat(serviceEnvironment()).contains("A=1");
    }

    @Test
    void theFirstAmbiguousPasswordOfARunningStackNeedsAChoice() throws IOException {
        write("web.env", "DB_PASSWORD=plain");
        deploy(0, "");
        write("web.env", VARIABLES);

        assertThat(deploy(1, "")).contains("DB_PASSWORD", "nothing was changed");
        assertThat(serviceEnvironment()).contains("DB_PASSWORD=plain");
    }

    @Test
    void aPasswordStaysIfOnlyAPartOfDotEnvWasExportedForDocker() throws IOException {
        write("compose.yaml", "services: {web: {image: web, environment: [A=$A, 'PASSWORD=${B:-old}']}}");
        write("exported.env", "A=1");
        write(".env", "A=1\nB=new");
        deploy(0, "--read-as docker --env-file " + directory.resolve("exported.env"));

        assertThat(deploy(1, "")).contains("PASSWORD", "runs with such a value");
        assertThat(serviceEnvironment()).contains("PASSWORD=old");
    }

    @Test
    void aPortThatDockerDroppedIsNotOpenedWithoutAChoice() throws IOException {
        write("compose.yaml", "services: {web: {image: web, ports: ['53:53/udp']}}");
        write("later.yaml", "services: {web: {ports: ['53:53']}}");
        String later = "-f " + directory.resolve("later.yaml");
        deploy(0, later + " --read-as docker");

        assertThat(deploy(1, later)).contains("services.web.ports", "nothing was changed");
    }

    @Test
    void valuesStayIfDotEnvWasExportedForDocker() throws IOException {
        deploy(0, "--read-as docker");
        write("compose.yaml", "services: {web: {image: $IMAGE, env_file: web.env}}");
        write(".env", "IMAGE=web");

        deploy(0, "");

        assertThat(serviceEnvironment()).contains("pa$word");
    }

    @ParameterizedTest
    @CsvSource({"DB_PASSWORD=new$word", "DB_PASSWORD=a${b"})
    void aNewPasswordIsNotGuessed(String line) throws IOException {
        deploy(0, "--read-as docker");
        write("web.env", line);

        assertThat(deploy(1, "")).contains("--read-as docker");
        assertThat(serviceEnvironment()).contains("pa$word");
    }

    @ParameterizedTest
    @CsvSource({"environment: {PIN: 0123}", "command: \"serve #1\"", "user: \"${A:-${B:-x}}\"", "user: \"${ID:-1}\""})
    void otherValuesThatDockerParsesDifferentlyRequireReadAs(String key) throws IOException {
        write("compose.yaml", "services: {web: {image: web, %s}}".formatted(key));
        write(".env", "ID=2");
        deploy(0, "--read-as docker");
        client.takeChanges();

        assertThat(deploy(1, "")).contains("services.web." + key.substring(0, key.indexOf(':')), "nothing was changed");
        assertThat(client.takeChanges()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"host", "bridge"})
    void aServiceDoesNotLeaveItsOverlayForAModeThatDockerIgnored(String mode) throws IOException {
        write("compose.yaml", "services: {web: {image: web, network_mode: %s}}".formatted(mode));
        assertThat(deploy(0, "--read-as docker")).contains("Creating network shop_default");

        assertThat(deploy(1, "")).contains("ignores `network_mode`", "nothing was changed");

        deploy(0, "--read-as compose");
        client.takeChanges();
        deploy(0, "");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void theDashboardsReviewNamesTheKeysThatDockerReadsDifferently() {
        var file =
                new EditedComposeFile("shop", "services: {web: {image: web, environment: {PIN: 0123, A: $A}}}", "A=1");

        int status = client.run((_, session) -> {
            StackEditing.Review review =
                    new StackEditing(session).review(new StackEditing.Change(file, false, false, List.of()));
            assertThat(review.warnings())
                    .extracting(EditedComposeFile.Note::text)
                    .singleElement()
                    .asString()
                    .startsWith("services.web.environment.PIN: `docker stack deploy` rewrites");
            return 0;
        });

        assertThat(status).as(client::takeOutput).isZero();
    }

    @ParameterizedTest
    @CsvSource({"depends_on: [vault]", "links: [vault]", "depends_on: [consul]"})
    void servicesThatWaitForEachOtherRunAsInDocker(String key) {
        String file = "services: {vault: {image: web, depends_on: [consul]}, consul: {image: web, %s}}";

        assertThat(client.deploy(file.formatted(key))).as(client::takeOutput).isZero();

        assertThat(client.takeOutput()).contains("wait for each other", "start at once");
        assertThat(client.expect(0, "service ls --format {{.Replicas}}").lines())
                .containsExactly("1/1", "1/1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            depends_on: {db: {condition: service_started}} | A="x"
            ports: [{name: http, target: 80}]              | A="x"
            pull_policy: always                            | A="x"
            networks: {default: {priority: 1}}             | A="x"
            user: app                                      | export A="x"
            """)
    void aFileThatDockerRefusesNeedsNoChoice(String key, String variable) throws IOException {
        write("compose.yaml", "services: {db: {image: web}, web: {image: web, env_file: web.env, %s}}".formatted(key));
        write("web.env", variable);

        assertThat(deploy(0, "")).doesNotContain("--read-as", "docker stack deploy");
        assertThat(serviceEnvironment()).contains("A=x");
    }

    @Test
    void aNetworkThatDockerRefusesNeedsNoChoice() throws IOException {
        write(
                "compose.yaml",
                "{services: {web: {image: web, env_file: web.env}}, networks: {default: {enable_ipv6: false}}}");

        assertThat(deploy(0, "")).doesNotContain("--read-as");
    }

    @Test
    void aNewStackWithErrorsIsAskedToChooseAtOnce() throws IOException {
        write("compose.yaml", "services: {web: {image: web, env_file: web.env, pid: 'service:db'}, db: {image: web}}");

        assertThat(deploy(1, "")).contains("DB_PASSWORD", "add `--read-as docker` if", "services.web.pid", "remove it");
    }

    @Test
    void theQuestionComesWithThePlansWarnings() throws IOException {
        write("compose.yaml", "services: {web: {image: web, env_file: web.env, volumes: ['/srv/db:/db']}}");

        assertThat(deploy(1, "")).contains("each node has its own /srv/db", "nothing was changed");
    }

    @Test
    void aQuestionAboutManyValuesStaysShort() throws IOException {
        write(
                "web.env",
                IntStream.range(0, 300).mapToObj("NAME_%d=\"x\"\n"::formatted).collect(Collectors.joining()));

        assertThat(deploy(1, "")).contains("and 297 more").hasSizeLessThan(1000);
    }
}
