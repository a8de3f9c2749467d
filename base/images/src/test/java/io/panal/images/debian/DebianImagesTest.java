package io.panal.images.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.images.client.Access;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.layout.OciLayout;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.testing.RequiresRoot;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Verifies that the substitute images that Panal builds from Debian packages, such as nginx and postgres, run
/// like the public images.
@RequiresRoot
class DebianImagesTest {
    private static final List<Path> ROOTS = new ArrayList<>();

    @TempDir
    static Path directory;

    private static Path cache;
    private static OciLayout nginx;

    @BeforeAll
    static void buildNginx() throws Exception {
        cache = directory.resolve("cache");
        nginx = DebianImages.nginx(cache, _ -> {});
    }

    /// Deletes the unpacked root file systems before JUnit does. JUnit would print a warning for every symlink
    /// that points outside the temporary directory.
    @AfterAll
    static void removeRoots() throws Exception {
        for (Path root : ROOTS) {
            FileTrees.delete(root);
        }
    }

    @Test
    void nginxRunsAndServesDebiansPageAndLogsToTheContainersOutput() throws Exception {
        Path root = unpack(nginx);
        String output = runInChroot(root, """
                /docker-entrypoint.sh nginx -g 'daemon off;' &
                for try in 1 2 3 4 5 6 7 8 9 10; do curl -sf http://127.0.0.1/ && break; sleep 0.3; done
                stat -c "workers are %U" /proc/$(cut -d " " -f 1 /proc/$!/task/$!/children)
                awk 'BEGIN { print "awk works" }'
                kill -QUIT $!; wait $!; echo "ended with $?"
                """);
        assertThat(output)
                .contains("Welcome to nginx!")
                .contains("\"GET / HTTP/1.1\" 200")
                .contains("workers are nginx")
                .contains("awk works")
                .contains("ended with 0");
    }

    @Test
    void aCachedImageDoesNotWaitForAnotherImagesBuild() throws Exception {
        List<OciLayout> found = new ArrayList<>();
        try (var other = Executors.newVirtualThreadPerTaskExecutor()) {
            // The first progress callback cancels the build, after another thread has fetched the cached image.
            assertThatThrownBy(() -> DebianImages.find("library/postgres", "latest", cache, _ -> {
                        assertThat(other.submit(() -> found.add(DebianImages.nginx(cache, _ -> {}))))
                                .succeedsWithin(30, TimeUnit.SECONDS);
                        throw new CancellationException();
                    }))
                    .isInstanceOf(CancellationException.class);
        }
        assertThat(found.getFirst().manifest()).isEqualTo(nginx.manifest());
    }

    /// Verifies that nginx serves a site that replaces `default.conf`, because users of the public image replace
    /// that file.
    @Test
    void aCustomDefaultConfIsServed() throws Exception {
        String output = runInChroot(unpack(nginx), """
                echo 'server { listen 80; location /api/ { return 200 "mine"; } }' >/etc/nginx/conf.d/default.conf
                nginx
                for try in 1 2 3 4 5 6 7 8 9 10; do curl -sf http://127.0.0.1/api/ && break; sleep 0.3; done
                nginx -s quit
                """);
        assertThat(output).contains("mine");
    }

    @Test
    void nginxFillsOnlyTheEnvironmentsVariablesIntoItsTemplates() throws Exception {
        String output = runInChroot(unpack(nginx), """
                mkdir /etc/nginx/templates
                echo 'server { listen 80; return 200 "${WORD} $uri"; }' >/etc/nginx/templates/default.conf.template
                WORD=hola /docker-entrypoint.sh nginx
                curl -s --retry 9 --retry-connrefused http://127.0.0.1/path
                """);
        assertThat(output).contains("hola /path");
    }

    @Test
    void theNginxConfigurationNamesTheVersionAndTheOrigin() throws Exception {
        JsonNode config = config(nginx).path("config");
        assertThat(config.path("Env").toString()).containsPattern("NGINX_VERSION=1\\.[0-9.]+");
        assertThat(config.path("Labels")
                        .path("org.opencontainers.image.description")
                        .asString())
                .startsWith("Made from Debian's nginx package version ");
    }

    @Test
    void theSamePackagesGiveTheSameImage() throws Exception {
        Path again = directory.resolve("again");
        Files.createDirectories(again);
        new ProcessBuilder(
                        "cp",
                        "-a",
                        cache.resolve("packages").toString(),
                        again.resolve("packages").toString())
                .inheritIO()
                .start()
                .waitFor();
        assertThat(DebianImages.nginx(again, _ -> {}).manifest()).isEqualTo(nginx.manifest());
    }

    @Test
    void anImageIsBuiltOnlyOnce() throws Exception {
        List<String> lines = new ArrayList<>();
        assertThat(DebianImages.nginx(cache, lines::add)).isEqualTo(nginx);
        assertThat(lines).isEmpty();
    }

    @Test
    void busyboxHasAShellAndItsTools() throws Exception {
        OciLayout busybox = DebianImages.busybox(cache, _ -> {});
        assertThat(runInChroot(unpack(busybox), "id; ls /bin/sh; nslookup 2>&1 | head -n 1; which httpd"))
                .contains("uid=0(root)")
                .contains("/bin/sh")
                .contains("/httpd");
    }

    @Test
    void postgresInitializesItsDatabaseFromVariablesAndScripts() throws Exception {
        String output = runInChroot(unpack(cachedImage("postgres", "15")), """
                mkdir -p /docker-entrypoint-initdb.d
                echo 'CREATE TABLE greetings (text text); INSERT INTO greetings VALUES ($$hola$$);' >/docker-entrypoint-initdb.d/1.sql
                export LANG=C.UTF-8 PGDATA=/var/lib/postgresql/data POSTGRES_PASSWORD=secret POSTGRES_USER=ana POSTGRES_DB=shop
                docker-entrypoint.sh postgres &
                for try in $(seq 100); do
                    PGPASSWORD=secret psql -h 127.0.0.1 -U ana -At -c 'SELECT text FROM greetings' shop 2>/dev/null && break
                    sleep 0.2
                done
                PGPASSWORD=secret PGOPTIONS='-c jit_above_cost=0' psql -h 127.0.0.1 -U ana -At -c "SELECT 'costly ' || text FROM greetings" shop
                PGPASSWORD=wrong psql -h 10.9.9.9 -U ana -c 'SELECT 1' shop
                kill -INT $!; wait $!; echo "ended with $?"
                """);
        assertThat(output)
                .contains("running /docker-entrypoint-initdb.d/1.sql", "\nhola\n", "\ncostly hola\n", "ended with 0")
                .contains("password authentication failed for user \"ana\"");
    }

    @Test
    void postgresCanBeStartedWithoutItsEntryPoint() throws Exception {
        OciLayout postgres = cachedImage("postgres", "latest");

        assertThat(runInChroot(
                        unpack(postgres),
                        exportEnvironment(postgres) + "pg_ctl --version; stat -c %U:%G /var/lib/postgresql/data"))
                .contains("pg_ctl (PostgreSQL)", "postgres:postgres");
    }

    @Test
    void postgresWithoutAPasswordFailsAndNamesTheVariable() throws Exception {
        assertThat(runInChroot(
                        unpack(cachedImage("postgres", "latest")),
                        "PGDATA=/data docker-entrypoint.sh postgres; echo $?"))
                .endsWith("set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust to let everybody in\n1\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mount --bind /mnt /var/lib/postgresql/data    | does not use a volume at /var/lib/postgresql/data
            echo 15 >/var/lib/postgresql/data/PG_VERSION  | /var/lib/postgresql/data has a database
            """)
    void theLatestPostgresRefusesThePlaceOfOlderVersionsData(String preparation, String error) throws Exception {
        OciLayout postgres = cachedImage("postgres", "latest");
        Path root = unpack(postgres);
        Files.copy(
                unpack(DebianImages.busybox(cache, _ -> {})).resolve("bin/busybox"),
                root.resolve("usr/bin/mount"),
                StandardCopyOption.COPY_ATTRIBUTES);

        assertThat(runInChroot(
                        root,
                        exportEnvironment(postgres) + preparation
                                + "; POSTGRES_PASSWORD=x docker-entrypoint.sh postgres; echo $?"))
                .contains(error, "name the version in the image's tag")
                .endsWith("\n1\n");
    }

    @Test
    void redisRunsAsItsUserAndServesOtherHosts() throws Exception {
        String output = runInChroot(unpack(cachedImage("redis", "latest")), """
                cd /data
                docker-entrypoint.sh --appendonly yes >/dev/null &
                for try in $(seq 100); do redis-cli -h 10.9.9.9 set word hola 2>/dev/null && break; sleep 0.1; done
                stat -c 'owner %U' appendonly*
                """);
        assertThat(output).contains("OK\n", "owner redis");
    }

    @Test
    void theRegistryRespondsOnItsPort() throws Exception {
        String output = runInChroot(unpack(cachedImage("registry", "2")), """
                /entrypoint.sh /etc/docker/registry/config.yml 2>/dev/null &
                for try in $(seq 50); do wget -S -O- http://127.0.0.1:5000/v2/ && break; sleep 0.1; done
                """);
        assertThat(output).contains("HTTP/1.1 200 OK");
    }

    @Test
    void theJavaImageHasTheHostsJavaVersion() throws Exception {
        String version = System.getProperty("java.version");
        OciLayout java = cachedImage("eclipse-temurin", Runtime.version().feature() + "-jre");
        assertThat(runInChroot(unpack(java), "/opt/java/openjdk/bin/java -version"))
                .contains('"' + version + '"');
        assertThat(config(java).path("config").path("Env").toString()).contains("JAVA_VERSION=jdk-" + version);
    }

    @Test
    void theJdkImageCompiles() throws Exception {
        OciLayout jdk = cachedImage(
                "eclipse-temurin", Integer.toString(Runtime.version().feature()));
        String script = "echo 'void main() { IO.println(6 * 7); }' >Shop.java && javac Shop.java && java Shop";

        assertThat(runInChroot(unpack(jdk), exportEnvironment(jdk) + script)).isEqualTo("42\n");
    }

    @ParameterizedTest
    @CsvSource({"nginx, alpine", "nginx, stable-alpine", "eclipse-temurin, 25-jre-alpine", "wordpress, 6-fpm"})
    void aVariantWithOtherProgramsIsRejected(String name, String tag) {
        assertThatThrownBy(() -> DebianImages.find("library/" + name, tag, cache, _ -> {}))
                .hasMessageEndingWith("the variant %s is not available here", tag);
    }

    @Test
    void anUnavailableVersionIsRejected() {
        assertThatThrownBy(() -> DebianImages.find("library/nginx", "0.9", cache, _ -> {}))
                .hasMessageMatching(
                        "no public registry responds, and for nginx only version 1\\.[0-9.]+ is available here, not 0\\.9");
    }

    /// Returns an image from the host's shared cache, and builds the image if necessary. The large images are
    /// built once for all tests and the lab, and again when the recipe changes.
    static OciLayout cachedImage(String name, String tag) throws Exception {
        return DebianImages.find("library/" + name, tag, Path.of("/var/cache/panal/images"), _ -> {})
                .orElseThrow();
    }

    @Test
    void anImageIsPushedWhole() throws Exception {
        InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RegistryServer server = RegistryServer.start(anywhere, directory.resolve("registry"));
                RegistryClient client = new RegistryClient("panal-test")) {
            Reference name = Reference.parse("127.0.0.1:" + server.address().getPort() + "/nginx:latest");
            Descriptor pushed = DebianImages.push(nginx, name, client);
            assertThat(client.repository(name, RegistryCredentials.anonymous(), Access.PULL)
                            .resolve("latest"))
                    .map(Descriptor::digest)
                    .contains(pushed.digest());
        }
    }

    /// Returns shell commands that set the image's environment variables.
    private static String exportEnvironment(OciLayout image) throws Exception {
        return config(image)
                .path("config")
                .path("Env")
                .valueStream()
                .map(variable -> "export '%s'; ".formatted(variable.asString()))
                .collect(Collectors.joining());
    }

    static JsonNode config(OciLayout layout) throws Exception {
        try (InputStream bytes = layout.open(layout.image().config().digest(), 0)) {
            return JsonMapper.shared().readTree(bytes);
        }
    }

    private static Path unpack(OciLayout layout) throws Exception {
        Path root = Files.createTempDirectory(directory, "root");
        ROOTS.add(root);
        String layer = layout.image().layers().getFirst().digest().hex();
        Path blob = layout.directory().resolve("blobs/sha256").resolve(layer);
        HostProgram.of("tar", "-xzpf", blob.toString(), "-C", root.toString()).run();
        return root;
    }

    /// Runs a shell script in new namespaces with `root` as the root directory, and returns the output. All child
    /// processes end with the script.
    private static String runInChroot(Path root, String script) throws Exception {
        String setupScript =
                "mkdir -p \"$0/dev\" \"$0/proc\" && ip link set lo up && ip address add 10.9.9.9/32 dev lo && mount --rbind /dev \"$0/dev\" && mount -t proc proc \"$0/proc\""
                        + " && exec chroot \"$0\" /bin/sh -c \"$1\" 2>&1";
        Process process = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "sh",
                        "-c",
                        setupScript,
                        root.toString(),
                        script)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return output;
    }
}
