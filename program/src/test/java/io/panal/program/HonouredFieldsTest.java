package io.panal.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests that each container create and update field that `docs/reference/api.md` calls "honoured" has a visible
/// effect in the container or on the host. The cases are in `honoured.txt`.
class HonouredFieldsTest {
    private static final String ON_HOST = "host: ";
    private static final String OUTPUT_SEPARATOR = "-- next --";
    private static final String IN_CONTAINER = "group() { (cd /sys/fs/cgroup; cat $* 2>/dev/null); }\n";
    private static final String FUNCTIONS = """
            show() { docker inspect --type container --format "{{$1}}" $C; }
            pid() { show .State.Pid; }
            port() { docker port $C $1 | sed -n '1s/.*://p'; }
            bundle() { find run -name rootfs -prune -o -path "*/$(show .Id)/config.json" -print; }
            ended() { until [ $(show .State.Status) = exited ]; do sleep .1; done; }
            reserved() {
                docker exec -w /sys/fs/cgroup $C cat memory/memory.soft_limit_in_bytes memory.low
                # In version 1, recent kernels accept this limit and forget it.
                own=/sys/fs/cgroup/memory/panal-honoured
                [ -d ${own%/*} ] && mkdir -p $own && cd $own && echo 8388608 >memory.soft_limit_in_bytes &&
                    ! grep -q 8388608 memory.soft_limit_in_bytes && echo the kernel drops it
            }
            fetch() { until busybox wget -qO- $1; do sleep .1; done; }
            """;

    @TempDir
    private static Path testDirectory;

    private static DaemonProcess daemon;
    private static final Map<Row, String> OUTPUTS = new HashMap<>();
    private static final Map<Row, String> BASELINE_OUTPUTS = new HashMap<>();

    /// A test case from `honoured.txt`: a JSON fragment of a request, a probe command, and a regex for the
    /// expected output.
    ///
    /// @param request the container's name, followed by `+WORD` for an update
    /// @param lack a regex that matches the output if the kernel lacks the feature
    record Row(String request, String part, String command, String effect, Optional<String> lack) {
        String container() {
            return request.replaceFirst("\\+.*", "");
        }

        boolean isUpdate() {
            return request.contains("+");
        }

        boolean isInside() {
            return !command.startsWith(ON_HOST);
        }

        ObjectNode json() {
            return (ObjectNode) JsonMapper.shared().readTree("{" + part.replace('`', '"') + "}");
        }
    }

    private static String resource(String name) throws IOException {
        try (InputStream text = HonouredFieldsTest.class.getResourceAsStream(name)) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }

    static List<Row> rows() throws IOException {
        return resource("honoured.txt")
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split(" ¦ "))
                .map(cells -> new Row(
                        cells[0],
                        cells[1],
                        cells[2],
                        cells[3],
                        Stream.of(cells).skip(4).findFirst()))
                .toList();
    }

    @BeforeAll
    static void runAll() throws Exception {
        daemon = new DaemonProcess(
                testDirectory,
                Map.of(),
                // As on a host with systemd.
                List.of("sh", "-c", "mount --make-rshared / && exec \"$@\"", "sh"),
                List.of(
                        "--cdi-spec-dir",
                        testDirectory + "/cdi",
                        "--add-runtime",
                        "other=" + testDirectory + "/other-runtime"));
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                .isTrue();
        String disk = runOnHost("", "set -e\n" + resource("honoured-host.sh")).strip();
        assertThat(disk).matches("/dev/\\S+");
        createAndStart("plain", "{\"Image\":\"usual\",\"HostConfig\":{\"CgroupnsMode\":\"host\"}}");
        BASELINE_OUTPUTS.putAll(runInContainer("plain", rows()));
        var requests =
                rows().stream().collect(Collectors.groupingBy(Row::request, LinkedHashMap::new, Collectors.toList()));
        for (List<Row> rows : requests.values()) {
            run(rows, disk);
        }
    }

    private static void run(List<Row> rows, String disk) throws IOException {
        Row first = rows.getFirst();
        ObjectNode request = JsonMapper.shared().createObjectNode();
        if (!first.isUpdate()) {
            request.put("Image", "usual");
        }
        rows.forEach(row -> mergeJson(request, row.json()));
        String body =
                request.toString().replace("$PLACE", testDirectory.toString()).replace("$DISK", disk);
        String responses = first.isUpdate()
                ? daemon.send("POST", "/containers/%s/update".formatted(first.container()), body)
                : createAndStart(first.container(), body);
        Map<Row, String> containerOutputs = runInContainer(first.container(), rows);
        for (Row row : rows) {
            String output = row.isInside()
                    ? containerOutputs.get(row)
                    : runOnHost(row.container(), row.command().substring(ON_HOST.length()));
            OUTPUTS.put(row, output + "\n" + responses);
        }
    }

    /// Creates and starts a container, and returns the bodies of both responses.
    private static String createAndStart(String name, String body) {
        String responses = daemon.send("POST", "/containers/create?name=" + name, body)
                + daemon.send("POST", "/containers/%s/start".formatted(name), "");
        return responses.lines().filter(line -> line.startsWith("{")).collect(Collectors.joining("\n"));
    }

    private static void mergeJson(ObjectNode into, ObjectNode part) {
        for (Map.Entry<String, JsonNode> field : part.properties()) {
            switch (field.getValue()) {
                case ObjectNode object -> mergeJson(into.withObjectProperty(field.getKey()), object);
                case ArrayNode list -> into.withArrayProperty(field.getKey()).addAll(list);
                default -> into.set(field.getKey(), field.getValue());
            }
        }
    }

    /// Runs all in-container commands of the rows in a single process, and returns the output for each row.
    private static Map<Row, String> runInContainer(String container, List<Row> all) throws IOException {
        List<Row> rows = all.stream().filter(Row::isInside).toList();
        Map<Row, String> outputByRow = new HashMap<>();
        if (!rows.isEmpty()) {
            String commands =
                    rows.stream().map(Row::command).collect(Collectors.joining("\necho " + OUTPUT_SEPARATOR + "\n"));
            Files.writeString(testDirectory.resolve("commands"), "exec 2>&1\n" + IN_CONTAINER + commands);
            String[] outputs = runOnHost(container, "docker exec $C sh -c \"$(cat commands)\"")
                    .split(OUTPUT_SEPARATOR + "\n", -1);
            for (int i = 0; i < rows.size(); i++) {
                outputByRow.put(rows.get(i), outputs[Math.min(i, outputs.length - 1)]);
            }
        }
        return outputByRow;
    }

    private static String runOnHost(String container, String script) throws IOException {
        List<String> line = new ArrayList<>(daemon.hostNamespacesPrefix());
        line.addAll(List.of("timeout", "60", "sh", "-c", "cd %s\n%s%s".formatted(testDirectory, FUNCTIONS, script)));
        var builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().putAll(Map.of("DOCKER_HOST", "unix://" + daemon.socket(), "C", container));
        builder.environment().remove("http_proxy");
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8);
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            runOnHost(
                    "",
                    "docker ps -aq | xargs -r docker rm -f; rmdir /sys/fs/cgroup/panal-honoured /sys/fs/cgroup/*/panal-honoured");
        } finally {
            daemon.closeWithContainers();
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aFieldHasItsEffect(Row row) {
        Pattern effect = Pattern.compile(row.effect(), Pattern.MULTILINE);
        assumeFalse(
                row.lack()
                        .filter(lack ->
                                Pattern.compile(lack).matcher(OUTPUTS.get(row)).find())
                        .isPresent(),
                "this kernel ignores " + row.part().replaceAll("`HostConfig`:\\{|`(:.*)?", ""));
        assumeFalse(row.part().contains("CpusetCpus") && hasOneCore(), "this host has only one core");

        assertThat(OUTPUTS.get(row)).containsPattern(effect);
        if (row.isInside()) {
            assertThat(BASELINE_OUTPUTS.get(row)).as("without the field").doesNotContainPattern(effect);
        }
    }

    private static boolean hasOneCore() {
        return Runtime.getRuntime().availableProcessors() == 1;
    }

    @ParameterizedTest
    @CsvSource({"/containers/create, false", "/containers/X/update, true"})
    void everyHonouredFieldHasACase(String call, boolean isUpdate) throws IOException {
        List<String> honoured = Files.readAllLines(Path.of("../docs/reference/api.md")).stream()
                .dropWhile(line -> !line.equals("## `POST %s`".formatted(call)))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.endsWith("| honoured |"))
                .map(line -> line.split("`")[1])
                .toList();
        List<String> tried = rows().stream()
                .filter(row -> row.isUpdate() == isUpdate)
                .flatMap(row -> fieldPaths("", row.json()))
                .toList();

        assertThat(honoured).isNotEmpty();
        assertThat(honoured.stream().filter(field -> !tried.contains(field)))
                .as("fields without a case in honoured.txt")
                .isEmpty();
    }

    /// Returns the paths of a request's fields in the notation of `api.md`, without map keys.
    private static Stream<String> fieldPaths(String path, JsonNode node) {
        Stream<String> below = node.isArray() || path.matches(".*(EndpointsConfig|PortBindings)")
                ? node.valueStream().flatMap(element -> childFieldPaths(path, element))
                : childFieldPaths(path, node);
        return Stream.concat(Stream.of(path), below);
    }

    private static Stream<String> childFieldPaths(String path, JsonNode node) {
        return node.isArray()
                ? node.valueStream().flatMap(element -> childFieldPaths(path, element))
                : node.propertyStream()
                        .flatMap(field ->
                                fieldPaths((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue()));
    }

    @Test
    void portsOfARangeAreChosenAtTheStart() throws IOException {
        String output = runOnHost("", """
                for C in r1 r2 r3 r4; do docker create --name $C -p 6005-6007:80 usual >/dev/null; done
                for C in r2 r3 r4; do docker start $C >/dev/null & done; wait
                for C in r2 r3 r4; do port 80; done | sort | xargs
                docker start r1 2>&1 | grep -o 'all ports are allocated'
                C=r3; held=$(port 80); docker kill r3; docker start r1
                C=r1; [ $(port 80) = $held ] && show 'json .HostConfig.PortBindings'
                """);

        assertThat(output.lines())
                .containsExactly(
                        "6005 6006 6007",
                        "all ports are allocated",
                        "r3",
                        "r1",
                        "{\"80/tcp\":[{\"HostIp\":\"\",\"HostPort\":\"6005-6007\"}]}");
    }

    @Test
    void aLinkIsANameThatSurvivesRenamesAndCanBeRemoved() throws IOException {
        String output = runOnHost("app", """
                { docker run -d --name db usual; docker create --name web --link db:store usual; } >/dev/null
                docker rename db base; docker rename web app; docker start app
                show .HostConfig.Links; docker ps --no-trunc --filter name=base --format '{{.Names}}'
                docker inspect --format '{{.Name}}' app/store; docker exec app grep -c store /etc/hosts
                docker rm --link app/store; docker exec app grep -c store /etc/hosts
                """);

        assertThat(output.lines())
                .containsExactly("app", "[/base:/app/store]", "base,app/store", "/base", "1", "app/store", "0");
    }

    @Test
    void mountPropagationThatTheHostDoesNotSupportFailsTheStart() throws IOException {
        String output = runOnHost("", """
                mkdir alone; mount -t tmpfs none alone; mount --make-private alone
                docker create --name alone -v $PWD/alone:/alone:rshared usual >/dev/null && docker start alone
                """);

        assertThat(output).contains("alone but it is not a shared mount", "failed to start");
    }
}
