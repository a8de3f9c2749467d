package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a project whose directory names its stack does not start a second time without its data.
class StackNamesTest {
    private static final String FILE =
            "services: {web: {image: web}, db: {image: db, volumes: ['data:/data']}}\nvolumes: {data: {}}\n";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @TempDir
    private Path top;

    private Path project(String directory, String file) throws IOException {
        Path path = Files.createDirectories(top.resolve(directory));
        Files.writeString(path.resolve("compose.yaml"), file);
        return path;
    }

    private Path link(Path target) throws IOException {
        Files.deleteIfExists(top.resolve("shop"));
        return Files.createSymbolicLink(top.resolve("shop"), target);
    }

    private String deploy(int status, Path directory, String more) {
        return client.expect(status, "stack deploy --project-directory %s %s".formatted(directory, more));
    }

    @Test
    void aLinkGivesItsOwnNameToEachRelease() throws IOException {
        deploy(0, link(project("releases/101", FILE)), "");
        client.takeChanges();

        client.expect(0, "stack deploy -f %s/compose.yaml".formatted(link(project("releases/102", FILE))));

        assertThat(client.takeChanges()).isEmpty();
        assertThat(swarm.view().servicesOfStack("shop")).hasSize(2);
    }

    @Test
    void theWorkingDirectoryHasTheNameByWhichTheShellHasReachedIt() throws IOException {
        Path file = project("elsewhere", FILE).resolve("compose.yaml");
        String config = "stack config --project-directory . -f " + file;

        client.environment().put("PWD", link(Path.of("").toAbsolutePath()).toString());
        assertThat(client.expect(0, config)).startsWith("name: shop\n");

        // A program that changes its directory leaves the variable as it was.
        client.environment().put("PWD", link(top).toString());
        assertThat(client.expect(0, config)).doesNotContain("shop");
    }

    @ParameterizedTest(name = "{0} to {1}, {2}")
    @CsvSource({
        "101, 101, stack ls",
        "101, 102, stack ls",
        "101, 102, stack rm 101",
        "blue, green, stack ls",
        "3fa9c1e, b7710d2, stack ls"
    })
    void aStackWithTheNameOfALinksTargetIsFound(String old, String next, String command) throws IOException {
        deploy(0, project("releases/" + old, FILE), "");
        client.expect(0, command);
        client.takeChanges();
        String grown = FILE.replace("web: {", "mail: {image: mail}, web: {");
        Path link = link(project("releases/" + next, grown));

        assertThat(deploy(1, link, "--dry-run")).contains("stack %s looks like this project".formatted(old));
        assertThat(deploy(1, link, "")).contains("`name: \"%s\"`".formatted(old));
        assertThat(client.takeChanges()).isEmpty();

        project("releases/" + next, "name: \"%s\"\n%s".formatted(old, grown));
        deploy(0, link, "");
        assertThat(swarm.view().volumes().all()).hasSize(1);
    }

    @Test
    void theNewestOfSeveralOldStacksIsProposed() throws IOException {
        deploy(0, project("releases/99", FILE), "99");
        deploy(0, project("releases/100", FILE), "100");

        assertThat(deploy(1, link(project("releases/101", FILE)), "")).contains("`name: \"100\"`", "also 99");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"stack ls", "stack rm shop"})
    void aRenamedOrCopiedDirectoryStartsASecondStackOnlyByName(String command) throws IOException {
        deploy(0, project("shop", FILE), "");
        client.expect(0, command);
        Path copy = project("store", FILE);

        assertThat(deploy(1, copy, "")).contains("`name: \"shop\"`", "`panal stack deploy store`");

        deploy(0, copy, "store");
        deploy(0, copy, "");
    }

    @Test
    void otherProjectsAndCopiesWithoutDataAreNotMistaken() throws IOException {
        deploy(0, project("shop", FILE), "");

        deploy(0, project("blog", FILE.replace("web: {", "blog: {")), "");
        deploy(0, project("wiki", FILE.replace("data:", "pages:")), "");
        deploy(0, project("one", "services: {web: {image: web}}"), "");
        deploy(0, project("two", "services: {web: {image: web}}"), "");
    }
}
