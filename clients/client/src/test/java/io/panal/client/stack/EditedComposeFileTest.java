package io.panal.client.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.StackVariables;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SecretView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that an untrusted compose file from the dashboard cannot read the server's files, exhaust memory, or leak
/// secrets.
class EditedComposeFileTest {
    private static final RunningStack EMPTY_STACK =
            new RunningStack("shop", List.of(), List.of(), List.of(), StackVariables.NONE);
    private static final String WITH_SECRET =
            "{services: {a: {image: x, secrets: [key], environment: [B]}}, secrets: {key: {environment: KEY}}}";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            services: {a: {image: x, env_file: MARKER}}                              | no other files
            services: {a: {image: x, label_file: MARKER}}                            | no other files
            services: {a: {extends: {file: MARKER, service: b}}}                     | no other files
            include: [MARKER]                                                        | no other files
            {services: {a: {image: x, configs: [c]}}, configs: {c: {file: MARKER}}}  | no other files
            {services: {a: {image: x, secrets: [c]}}, secrets: {c: {file: MARKER}}}  | no other files
            {services: {a: {image: x, secrets: [c]}}, secrets: {c: {environment: PATH}}} | PATH is not set
            services: {a: {image: x, volumes: ["../..MARKER:/m:ro"]}}                | the page has no files
            services: {a: {image: x, volumes: ["./data:/m"]}}                        | only `panal stack deploy`
            services: {a: {build: /}}                                                | builds no images
            """)
    void theServersFilesAndVariablesAreRefused(String text, String reason, @TempDir Path server) throws IOException {
        Path marker = Files.writeString(server.resolve("marker"), "services: {b: {image: marked}}");

        var planned =
                new EditedComposeFile("shop", "\n" + text.replace("MARKER", marker.toString()), "").plan(EMPTY_STACK);

        assertThat(planned.plan()).isEmpty();
        assertThat(planned.problems())
                .anyMatch(note -> note.line() == 2)
                .anyMatch(note -> note.text().contains(reason));
        assertThat(planned.problems().toString()).doesNotContain("marked");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            services: {a: {image: x, ports: [MANY]}}                                 | "1-65535:1-65535"
            services: {a: {image: x, ports: [MANY]}}                                 | {target: #, published: 1-65535}
            services: {a: {image: x, command: [MANY]}}                               | $LONG
            {x-a: &a TEXT, services: {a: {image: x, command: [MANY]}}}               | *a
            services: {a: {image: x, command: TEXT}, MANY}                           | s#: {extends: a}
            services: {MANY}                                                         | s#: {image: x, env_file: .env}
            services: {MANY}                                                         | s#: {image: x, environment: [LONG]}
            {services: {a: {image: x}}, configs: {MANY}}                             | c#: {environment: LONG}
            {x-a: &a [MANY], x-b: &b [*a,*a,*a,*a,*a,*a], x-c: [*b,*b,*b,*b,*b,*b]}  | {a: b}
            services: {MANY}                                                         | s#: {image: x}, t#: {image: x}
            """)
    void aFileThatWouldGrowBeyondTheServersMemoryIsRefused(String text, String item) {
        String many = IntStream.rangeClosed(1, 200)
                .mapToObj(number -> item.replace("#", String.valueOf(number)))
                .collect(Collectors.joining(", "));
        String word = "x".repeat(50_000);

        var planned = new EditedComposeFile("shop", text.replace("MANY", many).replace("TEXT", word), "LONG=" + word)
                .plan(EMPTY_STACK);

        assertThat(planned.problems()).anyMatch(note -> note.text().contains("too large for the page"));
    }

    @Test
    void variablesThatWouldGrowBeyondTheServersMemoryAreRefused() {
        String variables = "LONG=" + "x".repeat(50_000) + "\nA=$LONG".repeat(100);

        var planned = new EditedComposeFile("shop", "services: {a: {image: x}}", variables).plan(EMPTY_STACK);

        assertThat(planned.problems()).anyMatch(note -> note.text().contains("too large for the page"));
    }

    @Test
    void aRangeOfFiveThousandPortsIsAccepted() {
        var planned = new EditedComposeFile("shop", "services: {a: {image: x, ports: ['5000-9999:5000-9999']}}", "")
                .plan(EMPTY_STACK);

        assertThat(planned.plan()).isPresent();
    }

    @Test
    void aStoredVariableThatContainsASecretCausesAWarning() {
        var planned = new EditedComposeFile("shop", WITH_SECRET, "KEY=sesame\nB=db://me:${KEY}@db").plan(EMPTY_STACK);

        assertThat(planned.warnings().toString())
                .contains("`B` contains the secret `KEY`")
                .doesNotContain("sesame");
        assertThat(new EditedComposeFile("shop", WITH_SECRET, "KEY=sesame\nB=b")
                        .plan(EMPTY_STACK)
                        .warnings()
                        .toString())
                .doesNotContain("contains the secret");
    }

    @Test
    void variablesAreOnlyThoseOfThePage() {
        var planned = new EditedComposeFile(
                        "shop", "services: {a: {image: x, environment: [PATH, 'A=<$PATH$B>']}}", "B=b")
                .plan(EMPTY_STACK);

        assertThat(planned.plan().orElseThrow().services().toString())
                .contains("A=<b>")
                .doesNotContain(System.getenv("PATH"));
        assertThat(planned.warnings().toString()).contains("`PATH` is not set");
    }

    @Test
    void aSecretsVariableIsNotKeptAndNotNeededAgain() {
        String kept = new EditedComposeFile("shop", WITH_SECRET, "KEY=sesame\nB='a \"$b\" \\ #\nc'")
                .plan(EMPTY_STACK)
                .keptVariables();
        var secret = JsonObject.of(Map.of("ID", "1", "Spec", Map.of("Name", "shop_key")));

        StackPlan next = new EditedComposeFile("shop", WITH_SECRET, kept)
                .plan(new RunningStack(
                        "shop", List.of(), List.of(new SecretView(secret)), List.of(), StackVariables.NONE))
                .plan()
                .orElseThrow();

        assertThat(kept).doesNotContain("sesame");
        assertThat(next.secrets()).isEmpty();
        assertThat(next.services().toString()).contains("shop_key", "B=a \"$b\" \\ #\nc");
    }

    @Test
    void storedVariablesFillTheFileAndAreNotKeptWithIt() {
        var stored = new StackVariables(new TreeMap<>(Map.of(
                "PIN", new StackVariables.Variable("4711", List.of(), false),
                "MODE", new StackVariables.Variable("live", List.of(), false))));

        var planned = new EditedComposeFile("shop", WITH_SECRET, "KEY=sesame\nMODE=test\nB=db:${PIN}/${MODE}")
                .plan(new RunningStack("shop", List.of(), List.of(), List.of(), stored));

        assertThat(planned.plan().orElseThrow().services().toString()).contains("B=db:4711/live");
        assertThat(planned.keptVariables().lines()).containsExactlyInAnyOrder("MODE=test", "B=\"db:${PIN}/${MODE}\"");
        assertThat(planned.warnings().toString()).contains("`MODE` is stored").doesNotContain("4711");
    }

    @Test
    void theServerDecryptsNothing() {
        var file =
                new EditedComposeFile("shop", "services: {web: {image: web}}", "A=ENC[AES256_GCM,data:EA==,type:str]");

        assertThat(file.plan(EMPTY_STACK).problems().toString()).contains("only `panal stack deploy` decrypts");
    }
}
