package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the default stack of a project's directory, hints for wrong names, and shell completion.
class EverydayCommandsTest {
    private static final String FILE = """
            services:
              web: {image: "web:${TAG:?}", deploy: {labels: {tier: front}}}
              db: {image: db, volumes: ["data:/data"]}
            volumes: {data: {}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 0);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @TempDir
    private Path directory;

    @BeforeEach
    void deployThreeReleases() throws IOException {
        writeProject(FILE);
        for (String tag : List.of("1", "2", "3")) {
            client.environment().put("TAG", tag);
            client.expect(0, "stack deploy");
        }
        client.environment().remove("TAG");
    }

    private void writeProject(String text) throws IOException {
        Path file = Files.createDirectories(directory.resolve("Shop")).resolve("compose.yaml");
        client.environment().put("COMPOSE_FILE", Files.writeString(file, text).toString());
    }

    @Test
    void theProjectNamesTheStackAlthoughAServiceLacksAVariable() {
        assertThat(client.expect(0, "stack ps")).contains("shop_web.1");
        assertThat(client.expect(0, "stack history --format {{.Release}}").lines())
                .containsExactly("3", "2", "1");
        client.expect(0, "stack rollback");
        assertThat(client.expect(0, "stack services")).contains("web:2");
        client.expect(0, "stack rollback 1");
        assertThat(client.expect(0, "stack services --filter label=tier=front"))
                .contains("web:1")
                .doesNotContain("shop_db");
    }

    @Test
    void aNameThatLacksAVariableSelectsNoStack() throws IOException {
        writeProject("name: shop${STAGE:?}\n" + FILE);
        client.takeChanges();

        assertThat(client.expect(1, "stack rollback")).contains("STAGE", "Name the stack");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void withoutAProjectTheErrorAsksForTheStack() {
        client.environment().remove("COMPOSE_FILE");

        assertThat(client.expect(1, "stack logs")).contains("there is no compose.yaml", "Name the stack");
    }

    @Test
    void aWrongNameGetsASuggestionAndChangesNothing() {
        client.takeChanges();
        for (String command : List.of(
                "logs web",
                "ps web",
                "why web",
                "inspect wbe",
                "rm web",
                "scale web=2",
                "update --force shop-web",
                "rollback web")) {
            assertThat(client.expect(1, "service " + command)).endsWith("Did you mean this?\n  shop_web\n");
        }
        for (String command : List.of("ps", "logs", "history", "rollback")) {
            assertThat(client.expect(1, "stack " + command + " shpo")).endsWith("Did you mean this?\n  shop\n");
        }
        assertThat(client.expect(1, "stack logs web")).contains("shop_web (a service");
        assertThat(client.expect(1, "service ps other")).isEqualTo("no such service: other\n");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void completionFollowsGlobalOptionsAndThePositionOfTheArgument() {
        assertThat(complete("--context default sta")).containsExactly("stack");
        assertThat(complete("--context=default -D service logs -f shop_w")).containsExactly("shop_web");
        assertThat(complete("--context missing service logs ")).isEmpty();
        assertThat(complete("--context ")).contains("default");
        assertThat(complete("exec -it ")).containsExactly("shop_db.1", "shop_web.1");
        assertThat(complete("--cont")).containsExactly("--context");
        assertThat(complete("volume backup ")).containsExactly("shop_data");
        assertThat(complete("volume move shop_data "))
                .containsExactly(
                        client.expect(0, "node ls --format {{.Hostname}}").strip());
        assertThat(complete("stack rollback --timeout 1m shop ")).containsExactly("3", "2", "1");
        assertThat(complete("stack rollback ")).containsExactly("shop", "3", "2", "1");
        assertThat(complete("audit --stack=s")).containsExactly("--stack=shop");
        assertThat(complete("stack deploy -f ")).isEmpty();
    }

    private List<String> complete(String line) {
        assertThat(client.panal(("__complete " + line).split(" ", -1))).isZero();
        return client.takeOutput().lines().toList();
    }
}
