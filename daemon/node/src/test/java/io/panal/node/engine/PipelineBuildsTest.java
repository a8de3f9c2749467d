package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.panal.api.codec.Codec;
import io.panal.containers.store.Compression;
import io.panal.images.manifest.MediaType;
import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Verifies the build features that CI pipelines and libraries use: other platforms, remote contexts, annotations,
/// compression and a bounded cache.
@Timeout(180)
class PipelineBuildsTest extends SharedEngineFixture {
    private static final InetSocketAddress ANY_LOOPBACK_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final String PLATFORM_FORMAT = "{{.Os}}/{{.Architecture}}/{{.Variant}}";

    private static StockDocker buildx;

    @TempDir
    private Path directory;

    @BeforeAll
    static void install() throws Exception {
        buildx = StockDocker.withBuildx("unix://" + host.socket());
    }

    /// Runs a docker command, and asserts the exit code 0.
    ///
    /// @param line the arguments, separated by spaces; no argument may contain a space
    /// @return the client's stdout followed by stderr
    private static String runOrFail(StockDocker client, String line) throws Exception {
        StockDocker.Outcome outcome = client.run(line.split(" ", -1));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out() + outcome.err();
    }

    /// Creates a build context that contains only the Dockerfile, and returns the context's directory.
    private Path createContext(String dockerfile) throws IOException {
        Path context = Files.createTempDirectory(directory, "context");
        Files.writeString(context.resolve("Dockerfile"), dockerfile);
        return context;
    }

    private void shell(String script) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void twoPlatformsArePushedWithoutAnEmulatorAndEachGetsItsOwnBase() throws Exception {
        try (RegistryServer registry = RegistryServer.start(ANY_LOOPBACK_PORT, directory.resolve("registry"))) {
            String base = "127.0.0.1:%d/base".formatted(registry.address().getPort());
            Path crossed = createContext("""
                    FROM --platform=$BUILDPLATFORM busybox AS compiler
                    ARG TARGETARCH TARGETVARIANT
                    RUN echo "$TARGETARCH$TARGETVARIANT" >/program
                    FROM scratch
                    COPY --from=compiler /program /
                    """);
            runOrFail(buildx, "build --platform linux/s390x,linux/amd64/v2 --push -t %s %s".formatted(base, crossed));
            String copy = "build --platform linux/amd64/v2,linux/s390x %s -o ".formatted(createContext("FROM " + base));

            runOrFail(buildx, copy + directory.resolve("stored"));
            runOrFail(buildx, "rmi " + base);
            runOrFail(buildx, copy + directory.resolve("pulled"));

            for (String output : List.of("stored", "pulled")) {
                assertThat(directory.resolve(output + "/linux_s390x/program")).hasContent("s390x");
                assertThat(directory.resolve(output + "/linux_amd64_v2/program"))
                        .hasContent("amd64v2");
            }
            assertThat(runOrFail(buildx, "images -q " + base))
                    .as("a foreign base takes no tag")
                    .isEmpty();
            runOrFail(
                    host.docker,
                    "build --platform linux/s390x -t foreign " + createContext("FROM %s\nCOPY . /".formatted(base)));
            assertThat(runOrFail(buildx, "image inspect foreign -f " + PLATFORM_FORMAT))
                    .isEqualTo("linux/s390x/\n");
        }
    }

    @Test
    void anImageHasTheRequestedPlatformAndAFailedCommandNamesTheEmulator() throws Exception {
        Path context = createContext("FROM --platform=$BUILDPLATFORM busybox\n");
        runOrFail(buildx, "build --platform linux/arm/v6 -t small " + context);
        assertThat(runOrFail(buildx, "image inspect small -f " + PLATFORM_FORMAT))
                .isEqualTo("linux/arm/v6\n");

        String failed = buildx.run(
                        "build", createContext("FROM small\nRUN false\n").toString())
                .err();

        try (var emulators = Files.list(Path.of("/proc/sys/fs/binfmt_misc"))) {
            assertThat(failed.contains("this stage is for linux/arm/v6, and this host has no emulator"))
                    .as(failed)
                    .isEqualTo(
                            emulators.noneMatch(emulator -> emulator.toString().contains("qemu-")));
        }
    }

    @Test
    void aContextMayBeARepositoryAnArchiveOrADockerfileOnAServer() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "of the host");
        shell("""
                mkdir -p work/app; cd work; ln -s .. outside; ln -s ../../../../../../../..%s app/link
                printf 'FROM busybox\\nCOPY . /c\\nCMD cat /c/text /c/link' >app/Dockerfile; echo served >app/text
                tar -C app -czf ../app.tgz .; printf 'FROM busybox\\nCMD echo alone' >../plain
                git init -q -b topic; git add .; git -c user.name=a -c user.email=a@example.com commit -qm all
                git clone -q --bare . ../app.git; git -C ../app.git update-server-info
                """.formatted(secret));
        List<String> logins = new CopyOnWriteArrayList<>();
        Filter noting = Filter.beforeHandler(
                "logins", call -> logins.addAll(call.getRequestHeaders().getOrDefault("Authorization", List.of())));
        HttpServer server =
                HttpServer.create(ANY_LOOPBACK_PORT, 0, "/", SimpleFileServer.createFileHandler(directory), noting);
        server.start();
        try {
            String site = "http://127.0.0.1:%d/".formatted(server.getAddress().getPort());
            runOrFail(
                    buildx,
                    "build -t git --secret id=GIT_AUTH_TOKEN,src=%s %sapp.git#topic:app".formatted(secret, site));
            runOrFail(buildx, "build -t archive %sapp.tgz".formatted(site));
            assertThat(SdkCallsTest.sendRequest("POST", "/build?t=plain&remote=%splain".formatted(site), ""))
                    .contains("Successfully tagged plain");

            assertThat(host.docker.run("run", "--rm", "git").out()).isEqualTo("served\n");
            assertThat(host.docker.run("run", "--rm", "archive").out()).isEqualTo("served\n");
            assertThat(runOrFail(host.docker, "run --rm plain")).isEqualTo("alone\n");
            assertThat(logins)
                    .containsOnly("basic "
                            + Base64.getEncoder().encodeToString("x-access-token:of the host".getBytes(ISO_8859_1)));
            assertThat(buildx.run("build", site + "app.git#topic:outside").err())
                    .contains("the repository has no directory outside");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aLibraryMaySendItsContextAsTheBodyOfABuildkitBuild() throws Exception {
        shell(
                "printf 'FROM busybox\\nCOPY text /\\nCMD cat /text' >Dockerfile; echo sent >text; tar czf c.tgz Dockerfile text");

        String response = SdkCallsTest.sendRequest(
                "POST", "/build?version=2&t=sent&memory=1", Files.readString(directory.resolve("c.tgz"), ISO_8859_1));

        assertThat(response).contains("moby.buildkit.trace", "moby.image.id");
        assertThat(runOrFail(host.docker, "run --rm sent")).isEqualTo("sent\n");
    }

    @Test
    void optionsThatDockerIgnoresAreIgnored() throws Exception {
        String output = runOrFail(
                buildx, "build -o type=image,name=loaded,load=true,colour=red " + createContext("FROM busybox"));

        assertThat(output).contains("colour=red").doesNotContain("load=true");
        assertThat(runOrFail(buildx, "images -q loaded")).isNotEmpty();
    }

    @Test
    void anUnsupportedOptionSuggestsACommandThatCreatesABuildkitBuilder() throws Exception {
        String refusal = buildx.run(
                        "build", "--sbom=true", createContext("FROM busybox").toString())
                .err();
        String line = refusal.lines()
                .filter(outputLine -> outputLine.startsWith("docker "))
                .findFirst()
                .orElseThrow();

        try {
            runOrFail(buildx, line.substring("docker ".length()).replace(" --bootstrap", ""));
            assertThat(runOrFail(buildx, "buildx inspect buildkit")).contains("docker-container");
        } finally {
            buildx.run("buildx", "rm", "buildkit");
        }
    }

    @Test
    void anArgumentMayTurnWarningsIntoErrors() throws Exception {
        String context = createContext("FROM busybox\nMAINTAINER me\n").toString();

        assertThat(buildx.run("build", "--build-arg", "BUILDKIT_DOCKERFILE_CHECK=error=true", context)
                        .err())
                .contains("lint violation found for rules: MaintainerDeprecated");
    }

    @Test
    void aPruneToASizeKeepsTheMostRecentSteps() throws Exception {
        runOrFail(buildx, "builder prune -f");
        String dockerfile = "FROM busybox\nRUN head -c 3000000 /dev/zero >/%s\nRUN touch /done\n";
        String old = "build -o type=cacheonly " + createContext(dockerfile.formatted("old"));
        String young = "build -o type=cacheonly " + createContext(dockerfile.formatted("young"));
        runOrFail(buildx, old);
        runOrFail(buildx, young);

        runOrFail(buildx, "builder prune -f --keep-storage 4mb");

        assertThat(runOrFail(buildx, young).split("CACHED", -1)).hasSize(3);
        assertThat(runOrFail(buildx, old)).doesNotContain("CACHED");
    }

    @Test
    void theTwoBuildersDifferInArgumentsAndVolumesAsInDocker() throws Exception {
        Path context = createContext("""
                FROM busybox
                ENV A=env
                ARG A=arg PLACE=/v
                ENV B=$A
                RUN echo $A $B >/seen; mkdir /v; echo old >/v/old
                VOLUME ["$PLACE"]
                RUN echo new >/v/new; echo changed >>/v/old; cat /v/new >>/seen
                COPY Dockerfile /v/
                CMD cat /seen /v/old; ls /v
                """);
        Path plain = createContext("FROM busybox\nVOLUME /v\nRUN mkdir -p /v; touch /v/new\nCMD ls /v\n");
        String volumes = runOrFail(host.docker, "volume ls -q");

        runOrFail(buildx, "build -t kit " + context);
        runOrFail(host.docker, "build -t classic " + context);
        runOrFail(buildx, "build " + plain);
        runOrFail(host.docker, "build -t uncached " + plain);

        assertThat(runOrFail(host.docker, "volume ls -q")).isEqualTo(volumes);
        assertThat(runOrFail(host.docker, "run --rm classic")).isEqualTo("env env\nnew\nold\nDockerfile\nold\n");
        assertThat(runOrFail(host.docker, "run --rm kit"))
                .isEqualTo("arg arg\nnew\nold\nchanged\nDockerfile\nnew\nold\n");
        assertThat(runOrFail(host.docker, "run --rm uncached")).isEmpty();
    }

    /// Downloads a manifest or a blob from a registry over plain HTTP.
    ///
    /// @param repository the registry's host and the repository's name
    /// @param path the path below the repository, such as `manifests/latest`
    private static byte[] fetch(String repository, String path) throws IOException {
        var address = URI.create("http://%s/%s".formatted(repository.replaceFirst("/", "/v2/"), path));
        try (InputStream in = address.toURL().openStream()) {
            return in.readAllBytes();
        }
    }

    private static JsonNode manifest(String repository, String tagOrDigest) throws IOException {
        return Codec.JSON.parse(fetch(repository, "manifests/" + tagOrDigest));
    }

    @Test
    void annotationsArePushedAtTheRequestedLevels() throws Exception {
        try (RegistryServer registry = RegistryServer.start(ANY_LOOPBACK_PORT, directory.resolve("registry"))) {
            String name = "127.0.0.1:%d/noted".formatted(registry.address().getPort());
            String build = "build --push %s --annotation manifest:k=v --annotation manifest[linux/amd64]:k=own -t %s:"
                    .formatted(createContext("FROM scratch\nCOPY Dockerfile /\n"), name);
            String indexed = " --annotation index:i=v --annotation manifest-descriptor:d= --platform linux/amd64";

            assertThat(runOrFail(buildx, build + "plain --platform linux/s390x"))
                    .contains("annotation k is ignored");
            runOrFail(buildx, build + "one" + indexed);
            runOrFail(buildx, build + "two" + indexed + ",linux/s390x");

            assertThat(manifest(name, "plain").path("annotations")).hasToString("{\"k\":\"v\"}");
            for (String tag : List.of("one", "two")) {
                JsonNode index = manifest(name, tag);
                assertThat(index.path("annotations")).hasToString("{\"i\":\"v\"}");
                assertThat(index.path("manifests")).hasSize(tag.equals("one") ? 1 : 2);
                for (JsonNode entry : index.path("manifests")) {
                    boolean isOwn =
                            entry.at("/platform/architecture").asString().equals("amd64");
                    JsonNode manifest = manifest(name, entry.path("digest").asString());
                    assertThat(entry.path("annotations")).hasToString("{\"d\":\"\"}");
                    assertThat(manifest.at("/annotations/k").asString()).isEqualTo(isOwn ? "own" : "v");
                    assertThat(manifest.at("/layers/0/mediaType").asString()).endsWith("+gzip");
                }
            }
            assertThat(buildx.run((build + "none --platform linux/arm64,linux/s390x").split(" ", -1))
                            .err())
                    .contains("no platform linux/amd64 found");
        }
    }

    /// Verifies that the options of `--output` determine the compression and the media types of pushed layers. The
    /// base image has a single gzip layer.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            compression=zstd,force-compression=true,compression-level=3,oci-mediatypes=true | ZSTD ZSTD | oci
            compression=zstd                                                                | GZIP ZSTD | oci
            compression=uncompressed,force-compression=true                                 | NONE NONE | oci
            compression=gzip,compression-level=9,oci-mediatypes=false                       | GZIP GZIP | docker
            """)
    void pushedLayersHaveTheCompressionOfTheOutput(String options, String expected, String types) throws Exception {
        try (RegistryServer registry = RegistryServer.start(ANY_LOOPBACK_PORT, directory.resolve("registry"))) {
            String name = "127.0.0.1:%d/packed".formatted(registry.address().getPort());
            runOrFail(buildx, "build --push -t %s:base %s".formatted(name, createContext("FROM busybox")));
            Path context = createContext("FROM %s:base\nRUN echo %s >/made\n".formatted(name, options));

            runOrFail(buildx, "build -t %s --output type=image,%s,push=true %s".formatted(name, options, context));

            List<String> found = new ArrayList<>();
            for (JsonNode layer : manifest(name, "latest").path("layers")) {
                Compression actual = Compression.of(Arrays.copyOf(
                        fetch(name, "blobs/" + layer.path("digest").asString()), 4));
                assertThat(layer.path("mediaType").asString())
                        .isEqualTo(types.equals("oci") ? actual.mediaType() : MediaType.DOCKER_LAYER_GZIP);
                found.add(actual.name());
            }
            assertThat(String.join(" ", found)).isEqualTo(expected);
            assertThat(manifest(name, "latest").path("mediaType").asString()).contains(types);
            runOrFail(buildx, "rmi %1$s %1$s:base".formatted(name));
            runOrFail(buildx, "builder prune -f");
            assertThat(host.docker.run("run", "--rm", name, "cat", "/made").out())
                    .isEqualTo(options + "\n");
            runOrFail(buildx, "rmi " + name);
        }
    }

    @Test
    void anArchiveHasItsAnnotationsAndCompressionAndCanBeLoaded() throws Exception {
        String build = "build -t archived -o type=oci,compression=zstd,dest=%s/a.tar %s --annotation "
                .formatted(directory, createContext("FROM busybox\nRUN echo archived >/made\n"));

        runOrFail(buildx, build + "manifest:k=v --annotation manifest-descriptor:k=v");

        shell("""
                tar xf a.tar; grep '"k":"v"' index.json
                grep 'tar+zstd.*"k":"v"' blobs/sha256/$(grep -oE '[0-9a-f]{64}' index.json)
                """);
        runOrFail(buildx, "load -i %s/a.tar".formatted(directory));
        assertThat(runOrFail(host.docker, "run --rm archived cat /made")).isEqualTo("archived\n");
        assertThat(buildx.run((build + "index:k=v").split(" ", -1)).err()).contains("index annotations not supported");
    }

    @ParameterizedTest
    @CsvSource({
        "compression=estargz, is not supported by Panal's builder",
        "compression=rar, unsupported compression type rar",
        "compression-level=high, non-integer value high",
        "force-compression=perhaps, non-bool value perhaps",
        "annotation-layer.k=v, unrecognized annotation type layer"
    })
    void anOutputThatCannotBeWrittenIsRefused(String option, String refusal) throws Exception {
        assertThat(buildx.run(
                                "build",
                                "-o",
                                "type=image," + option,
                                createContext("FROM busybox").toString())
                        .err())
                .contains(refusal);
    }
}
