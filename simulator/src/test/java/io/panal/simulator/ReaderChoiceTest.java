package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `stack deploy` changes no value in silence because it reads a file differently from Docker.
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

    private String running() {
        return client.expect(0, "service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Env}} shop_web");
    }

    @Test
    void aStackWithDockersValuesKeepsThemUntilTheUserChooses() {
        deploy(0, "--read-as docker");
        client.changes();

        assertThat(deploy(0, "")).contains("DB_PASSWORD", "NAME", "keeps them").doesNotContain("word");
        assertThat(client.changes()).isEmpty();
        assertThat(running()).contains("DB_PASSWORD=pa$word NAME=\"shop\"");
        deploy(0, "--read-as compose");
        assertThat(running()).contains("DB_PASSWORD=pa NAME=shop");
    }

    @Test
    void aNewStackIsWarnedOnce() {
        assertThat(deploy(0, "")).containsSubsequence("DB_PASSWORD", "--read-as docker", "Creating");
        assertThat(deploy(0, "")).doesNotContain("--read-as");
    }

    @Test
    void valuesStayIfDotEnvWasExportedForDocker() throws IOException {
        deploy(0, "--read-as docker");
        write("compose.yaml", "services: {web: {image: $IMAGE, env_file: web.env}}");
        write(".env", "IMAGE=web");

        deploy(0, "");

        assertThat(running()).contains("pa$word");
    }

    @ParameterizedTest
    @CsvSource({"DB_PASSWORD=new$word", "DB_PASSWORD=a${b"})
    void aNewPasswordIsNotGuessed(String line) throws IOException {
        deploy(0, "--read-as docker");
        write("web.env", line);

        assertThat(deploy(1, "")).contains("--read-as docker");
        assertThat(running()).contains("pa$word");
    }

    @ParameterizedTest
    @CsvSource({"environment: {PIN: 0123}", "command: \"serve #1\"", "user: \"${A:-${B:-x}}\"", "user: \"${ID:-1}\""})
    void otherValuesOfDockerNeedAChoice(String key) throws IOException {
        write("compose.yaml", "services: {web: {image: web, %s}}".formatted(key));
        write(".env", "ID=2");
        deploy(0, "--read-as docker");
        client.changes();

        assertThat(deploy(1, "")).contains("services.web." + key.substring(0, key.indexOf(':')), "nothing was changed");
        assertThat(client.changes()).isEmpty();
    }
}
