package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests deploying stacks with files that the real sops has encrypted. `setup/test-program` installs sops, which
/// Debian lacks.
@RequiresPrograms("curl")
class SopsTest {
    private static final Path PROGRAMS = Path.of("target/sops/bin").toAbsolutePath();
    private static final String SECRET = "{services: {web: {image: web, secrets: [key]}}, secrets: {key: {file: key}}}";
    private static final String ENV_FILE = "services: {web: {image: web, env_file: key}}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final Path directory;
    private final String recipient;

    SopsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        Path identity = directory.resolve("identity");
        run(PROGRAMS + "/age-keygen -o " + identity);
        recipient = run(PROGRAMS + "/age-keygen -y " + identity).strip();
        client.environment().put("PATH", PROGRAMS.toString());
        client.environment().put("SOPS_AGE_KEY_FILE", identity.toString());
    }

    @BeforeAll
    static void install() throws Exception {
        run("../../setup/test-program sops target/sops");
    }

    private static String run(String command) throws Exception {
        Process process =
                new ProcessBuilder(command.split(" ")).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed;
    }

    private Path encrypt(String name, String type, String plain) throws Exception {
        Path file = Files.writeString(directory.resolve(name), plain, StandardCharsets.ISO_8859_1);
        run("%s/sops -e -i --age %s --input-type %s --output-type %3$s %s".formatted(PROGRAMS, recipient, type, file));
        return file;
    }

    private String stack(int status, String command, String compose) throws IOException {
        Path file = Files.writeString(directory.resolve("compose.yaml"), compose);
        return client.expect(status, "stack %s -f %s shop".formatted(command, file));
    }

    private List<String> secrets() {
        return swarm.view().secrets().all().stream()
                .map(secret ->
                        new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.ISO_8859_1))
                .toList();
    }

    @Test
    void aSecretIsDecryptedExactlyAndOnlyChangedPlaintextCreatesANewVersion() throws Exception {
        byte[] bytes = new byte[500_000];
        new Random(1).nextBytes(bytes);
        String plain = new String(bytes, StandardCharsets.ISO_8859_1);
        encrypt("key", "binary", plain);
        stack(0, "deploy", SECRET);

        assertThat(secrets().equals(List.of(plain))).isTrue();
        encrypt("key", "binary", plain);
        assertThat(stack(0, "diff", SECRET)).isEmpty();
        encrypt("key", "binary", "another");
        assertThat(stack(1, "diff", SECRET)).contains("a new version").doesNotContain("another");
    }

    @Test
    void variablesArriveAndNeitherNewNorPreviousValuesArePrinted() throws Exception {
        String compose = """
                services:
                  web: {image: web, env_file: key, command: "serve $TOKEN", user: "u:$PIN", configs: [page]}
                configs: {page: {content: "token $TOKEN"}}
                """;
        encrypt(".env", "binary", "TOKEN='hush-a hush-b'\nPIN=Z7\n");
        Path key = encrypt("key", "dotenv", "PASSWORD='hush#$\"1'\nGONE=hush-2\nDATABASE=shop\n");
        Files.writeString(key, Files.readString(key).replace("\n", "\r\n"));

        assertThat(stack(0, "deploy", compose))
                .contains("Creating service shop_web")
                .doesNotContain("hush");
        assertThat(client.expect(0, "service inspect shop_web"))
                .contains("PASSWORD=hush#$\\\"1", "\"hush-b\"", "u:Z7")
                .doesNotContain("sops_");
        String config = stack(0, "config", compose);
        assertThat(config).contains("PASSWORD:", "serve").doesNotContain("hush", "Z7");
        assertThat(stack(1, "deploy", config)).contains("encrypted with sops");
        encrypt(".env", "dotenv", "TOKEN=hush-3\nPIN=Z8\n");
        encrypt("key", "dotenv", "PASSWORD=hush-4\n");
        assertThat(stack(1, "diff", compose))
                .contains("- environment: GONE=(hidden)", "+ environment: PASSWORD=(hidden)", "~ config")
                .doesNotContain("hush", "Z7", "Z8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            A=hush      | stop_grace_period: $A        | 1 | (hidden)
            A=hush      | logging: {driver: $A}        | 1 | (hidden)
            A=hush      | security_opt: ["label=$A"]   | 0 | (hidden)
            A=pass$hush | user: $A                     | 0 | single quotes
            A='x'hush   | user: $A                     | 1 | not valid after decryption
            """)
    void messagesRevealNoDecryptedValue(String line, String key, int status, String message) throws Exception {
        encrypt(".env", "dotenv", line);

        assertThat(stack(status, "deploy -d", "services: {web: {image: web, %s}}".formatted(key)))
                .contains(message)
                .doesNotContain("hush");
    }

    @Test
    void aDecryptionFailureChangesNothing() throws Exception {
        Path key = encrypt("key", "dotenv", "A=1\nB=2\n");
        String whole = Files.readString(key);

        Files.writeString(key, whole.substring(whole.indexOf("B=ENC")));
        assertThat(stack(1, "deploy", ENV_FILE)).contains("MAC mismatch").doesNotContainPattern("[0-9A-F]{64}");
        Files.writeString(key, whole.substring(0, whole.indexOf("sops_")));
        assertThat(stack(1, "deploy", ENV_FILE)).contains("sops ended with status");
        Files.writeString(key, whole);
        client.environment().remove("SOPS_AGE_KEY_FILE");
        assertThat(stack(1, "deploy", SECRET)).contains("SOPS_AGE_KEY_FILE", "x-sops: keep");
        client.environment().remove("PATH");
        assertThat(stack(1, "deploy", SECRET)).contains("not on your PATH");
        assertThat(stack(1, "deploy", ENV_FILE)).contains("not on your PATH");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void configsAndComposeFilesAreRefused() throws Exception {
        String encrypted = Files.readString(encrypt("key", "yaml", "services: {web: {image: web}}"));

        assertThat(stack(1, "deploy", SECRET.replace("secrets", "configs"))).contains("make it a secret");
        assertThat(stack(1, "deploy", encrypted)).contains("keep it plain");
        assertThat(stack(1, "deploy", "include: [key]")).contains("keep it plain");
    }

    @ParameterizedTest
    @CsvSource({"yaml, a: hush", "json, {\"a\": \"hush\"}", "ini, a=hush"})
    void aParsedFormatIsASecretWithAWarningAndNoEnvironmentFile(String type, String plain) throws Exception {
        encrypt("key", type, plain);

        assertThat(stack(0, "deploy -d", SECRET)).contains("sops has parsed it as " + type);
        assertThat(secrets().getFirst()).contains("hush");
        assertThat(stack(1, "deploy", ENV_FILE)).contains("its format is " + type);
    }

    @Test
    void aContainerThatDecryptsByItselfGetsTheCiphertext() throws Exception {
        String encrypted = Files.readString(encrypt("key", "dotenv", "A=1\n"));
        String compose = """
                services:
                  web:
                    image: web
                    secrets: [key]
                    configs: [key]
                    env_file: [{path: key, x-sops: keep}]
                    volumes: [{type: bind, source: ./key, target: /copy, read_only: true, x-sops: keep}]
                secrets: {key: {file: key, x-sops: keep}}
                configs: {key: {file: key, x-sops: keep}}
                """;

        assertThat(stack(0, "deploy -d", compose)).doesNotContain("sops");
        assertThat(secrets()).containsOnly(encrypted);
        assertThat(client.expect(0, "service inspect shop_web")).contains("A=ENC[");
        assertThat(stack(0, "diff", compose.replace("true, x-sops: keep", "true")))
                .contains("a mount does not decrypt");
    }
}
