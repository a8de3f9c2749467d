package io.panal.compose.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.tree.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that no compose file can consume unbounded time or memory, and that large ordinary files are still
/// parsed.
@Timeout(20)
class LimitsTest {
    @Test
    void fiveHundredServicesInAMegabyteAreRead() {
        String variables = lines(35, i -> "      VARIABLE_%d: 'a value of some length, ${HOME}, %d'\n".formatted(i, i));
        String services =
                lines(500, i -> """
                      service-%d:
                        image: registry.example.com/team/service:1.%d
                        ports: ["%d:80"]
                        volumes: ["data-%d:/data", "./conf:/conf:ro"]
                        depends_on: [%s]
                        deploy: {replicas: 3, resources: {limits: {cpus: "0.5", memory: 64M}}}
                        environment:
                    %s\
                    """.formatted(i, i, 10_000 + i, i, i == 0 ? "" : "service-" + (i - 1), variables));
        String text = "services:\n" + services + "volumes:\n" + lines(500, i -> "  data-%d:\n".formatted(i));

        assertThat(text.length()).isGreaterThan(900_000);
        assertThat(read(Map.of("/compose.yml", text))).isInstanceOf(ReadResult.Read.class);
    }

    @Test
    void aliasesThatMultiplyAreRefused() {
        String text = "x-0: &a0 [x, x, x, x, x, x, x, x, x]\n"
                + lines(
                        20,
                        i -> "x-%d: &a%d [%s]\n"
                                .formatted(i + 1, i + 1, "*a%d, ".formatted(i).repeat(9)));

        assertThat(problems(text)).contains("there are more than 250,000 values, with aliases written out");
    }

    @Test
    void valuesTooDeepAreRefused() {
        assertThat(problems("services: " + "[".repeat(100_000))).contains("values are nested deeper than 60 levels");
        assertThat(problems("services: " + "{a: ".repeat(100_000))).contains("values are nested deeper than 60 levels");
        assertThat(problems("name: '" + "${A:-".repeat(5_000) + "}".repeat(5_000) + "'"))
                .contains("variables are nested deeper than 40 levels");
    }

    @Test
    void oneLongTextIsRead() {
        String text = "services: {a: {image: nginx, labels: {a: '%s'}}}".formatted("x".repeat(10_000_000));

        assertThat(read(Map.of("/compose.yml", text))).isInstanceOf(ReadResult.Read.class);
    }

    @Test
    void variablesThatMultiplyAreRefused() {
        String environment = "A0=0123456789\n"
                + lines(30, i -> "A%d=%s\n".formatted(i + 1, "$A%d".formatted(i).repeat(9)));

        ReadResult response = read(
                Map.of("/compose.yml", "services: {a: {image: nginx, env_file: many.env}}", "/many.env", environment));

        assertThat(response)
                .isInstanceOfSatisfying(
                        ReadResult.Refused.class,
                        refused -> assertThat(refused.problems())
                                .extracting(Problem::message)
                                .contains("has more than 1,048,576 characters after variables are replaced"));
    }

    @Test
    void servicesThatMultiplyWhatTheyExtendAreRefused() {
        String text = "services:\n  large: {image: nginx, environment: {"
                + lines(5_000, i -> "A%d: x, ".formatted(i)) + "}}\n"
                + lines(5_000, i -> "  s%d: {extends: large}\n".formatted(i));

        assertThat(problems(text)).contains("there are more than 250,000 values, including extended services");
    }

    /// Verifies the cache of included files, with 2^40 include paths to the last file.
    @Test
    void aFileThatIsIncludedByManyWaysIsReadOnce() {
        Map<String, String> files = IntStream.range(0, 40)
                .boxed()
                .collect(Collectors.toMap(
                        i -> i == 0 ? "/compose.yml" : "/%d.yml".formatted(i),
                        i -> "include: [%d.yml, ./%d.yml]".formatted(i + 1, i + 1)));
        files.put("/40.yml", "services: {a: {image: nginx}}");

        assertThat(read(files)).isInstanceOf(ReadResult.Read.class);
    }

    @Test
    void filesThatIncludeOthersWithoutEndAreRefused() {
        ReadResult response = Projects.read(
                request(),
                (path, _) -> path.endsWith(".env")
                        ? new FileSource.Result.Missing()
                        : new FileSource.Result.Content(
                                "include: [a%s]".formatted(path.substring(1)).getBytes(StandardCharsets.UTF_8)));

        assertThat(response)
                .isInstanceOfSatisfying(
                        ReadResult.Refused.class,
                        refused -> assertThat(refused.problems())
                                .extracting(Problem::message)
                                .anyMatch(message -> message.startsWith("includes are nested too deep")));
    }

    @Test
    void aLongChainOfDependenciesIsRead() {
        String text = "services:\n" + lines(5_000, i -> "  s%d: {image: n, depends_on: [s%d]}\n".formatted(i, i + 1))
                + "  s5000: {image: n}\n";

        assertThat(read(Map.of("/compose.yml", text))).isInstanceOf(ReadResult.Read.class);
    }

    @Test
    void aHugeFileIsNotEvenRead() {
        ReadResult response = Projects.read(
                request(),
                (path, _) -> path.equals("/compose.yml")
                        ? new FileSource.Result.TooLong(50_000_000)
                        : new FileSource.Result.Missing());

        assertThat(response)
                .isInstanceOfSatisfying(
                        ReadResult.Refused.class,
                        refused -> assertThat(refused.problems())
                                .extracting(Problem::message)
                                .contains("`/compose.yml` has 47 MB; the limit is 16 MB"));
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
    }

    private static List<String> problems(String text) {
        return read(Map.of("/compose.yml", text)) instanceof ReadResult.Refused(List<Problem> problems)
                ? problems.stream().map(Problem::message).toList()
                : List.of();
    }

    private static Request request() {
        return new Request(
                "/",
                List.of("compose.yml"),
                List.of(),
                List.of(),
                Optional.of("shop"),
                new TreeMap<>(Map.of("HOME", "/root")));
    }

    private static ReadResult read(Map<String, String> files) {
        return Projects.read(
                request(),
                (path, _) -> Optional.ofNullable(files.get(path))
                        .<FileSource.Result>map(
                                text -> new FileSource.Result.Content(text.getBytes(StandardCharsets.UTF_8)))
                        .orElseGet(FileSource.Result.Missing::new));
    }
}
