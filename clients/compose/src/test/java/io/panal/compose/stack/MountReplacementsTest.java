package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.PackedFiles;
import io.panal.api.codec.PackedFiles.Entry;
import io.panal.api.codec.PackedFiles.Kind;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.tree.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the advice for writable relative mounts on a client outside the swarm, by following the advice.
class MountReplacementsTest {
    /// A client host outside the swarm, on which `*.conf` is a file, `site` a directory with a file, and all else
    /// in the project is missing.
    private record Laptop() implements ClientHost {
        @Override
        public boolean exists(String path) {
            return path.endsWith(".conf") || path.endsWith("site") || path.equals("/project");
        }

        @Override
        public Files readFiles(String path, int atMostBytes) {
            List<Entry> entries = path.endsWith(".conf")
                    ? List.of(entry("", Kind.FILE))
                    : List.of(entry("", Kind.DIRECTORY), entry("page", Kind.FILE));
            return exists(path) ? new Files.Whole(new PackedFiles(entries)) : new Files.NotCopyable("it is missing");
        }

        private static Entry entry(String path, Kind kind) {
            return new Entry(path, kind, 0755, PackedFiles.Owner.ROOT, new byte[kind == Kind.FILE ? 1 : 0]);
        }

        @Override
        public Sharing findSharingNode(String path) {
            return new Sharing.None("it is far");
        }
    }

    /// Returns the errors of a project whose services `a` and `b` have one mount each, and which defines the volume
    /// `kept` besides `volumes`.
    private static List<Problem> findErrors(String first, String second, String volumes) {
        String yaml = """
                services:
                  a:
                    image: x
                    volumes:
                      - %s
                  b:
                    image: x
                    volumes:
                      - %s
                volumes:
                  kept:
                """.formatted(first, second) + volumes;
        var folder = new ProjectFolder(Path.of("nowhere"), Map.of("compose.yaml", yaml), Map.of());
        var environment = new TreeMap<>(Map.of("HOME", "/home/ana"));
        var request = new Request("/project", List.of(), List.of(), List.of(), Optional.of("s"), environment);
        var read = (ReadResult.Read) Projects.read(request, folder);
        return Stacks.plan(read.project(), folder, new Laptop(), Map.of()) instanceof Planning.Refused refused
                ? refused.problems()
                : List.of();
    }

    /// Returns what the pattern's group matches in the errors about the keys that begin with `path`.
    private static List<String> findAdvice(List<Problem> errors, String path, String pattern) {
        return errors.stream()
                .filter(error -> error.path().startsWith(path))
                .flatMap(error ->
                        Pattern.compile(pattern).matcher(error.message()).results())
                .map(match -> match.group(1))
                .toList();
    }

    private static String follow(List<Problem> errors, String service, String mount) {
        return findAdvice(errors, "services." + service, "write `([^`]+)`").stream()
                .findFirst()
                .orElse(mount);
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
            ./files:/a     | ./files:/b         | files:/a         | files:/b
            ./db/data:/a   | ./cache/data:/b    | data:/a          | cache-data:/b
            ./kept:/a      | ../x/project/kept:/b | project-kept:/a | kept-2:/b
            ./files:/a:ro  | ./files:/b         | files:/a:ro      | files:/b
            ./app.conf:/a  | ./app.conf:/b:ro   | ./app.conf:/a:ro | ./app.conf:/b:ro
            ~/app.conf:/a  | ./site:/b          | ~/app.conf:/a:ro | ./site:/b:ro
            ./files:/a     | ./files/in:/b      | files:/a         | in:/b
            ./tls:/a       | ./tls/live:/b:ro   | tls:/a           | {type: volume, source: tls, target: /b, read_only: true, volume: {subpath: live}}
            """)
    void theAdviceGivesEachDirectoryOneVolumeAndWorksAtTheFirstTry(
            String first, String second, String firstAdvice, String secondAdvice) {
        List<Problem> errors = findErrors(first, second, "");
        String volumes = findAdvice(errors, "volumes", "`([^` ]+:)`").stream()
                .map("  %s\n"::formatted)
                .collect(Collectors.joining());

        assertThat(follow(errors, "a", first)).isEqualTo(firstAdvice);
        assertThat(follow(errors, "b", second)).isEqualTo(secondAdvice);
        assertThat(findErrors(firstAdvice, secondAdvice, volumes)).isEmpty();
    }

    @Test
    void manyMissingDirectoriesShareOneErrorWithACommand() {
        String mounts = String.join("\n      - ", "./env/tls/ca:/1:ro", "./env/tls/keys:/2:ro", "./env/ana's:/3:ro");

        assertThat(findErrors(mounts, "./env/tls/ca:/1:ro", ""))
                .singleElement()
                .asString()
                .contains("this and 3 more", "`(cd /project/ && mkdir -p -- 'env/ana'\\''s' env/tls/ca env/tls/keys)`");
    }

    @Test
    void theCauseIsExplainedOnce() {
        assertThat(findErrors("./db:/a", "./files:/b", "").toString())
                .containsOnlyOnce("it is far")
                .containsOnlyOnce("top-level");
    }

    @Test
    void theAdviceSaysWhichMountLosesSightOfANestedDirectory() {
        assertThat(findErrors("./files:/a", "./files/in:/b", "").toString())
                .contains("`in:/b`, whose files services.a.volumes[0] will not see");
    }
}
