package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests Java build and test tools (Testcontainers, Jib, docker-maven-plugin, buildah) against Panal, in the
/// versions current at the time of writing, with the challenge's backend.
///
/// `spring-boot:build-image` is omitted, because the required buildpacks builder image is available only from a
/// public registry.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavaToolsIT {
    private static final String MACHINE = "tools";
    private static final String JAVA = "eclipse-temurin:25-jre";

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry mirror;
    private Path backend;

    @BeforeAll
    void copyTheBackend() throws IOException {
        place.create(MACHINE);
        mirror = ImageRegistry.start(place, "library/" + JAVA, "library/postgres");
        Commands.run("cp", "-r", "../examples/challenge", place.storage().toString())
                .requireSuccess();
        backend = place.storage().resolve("challenge/backend/pom.xml");
        maven("package", "-DskipTests");
    }

    @AfterAll
    void tearDown() {
        place.close();
        mirror.close();
    }

    private void maven(String... words) {
        Map<String, String> environment = new TreeMap<>(place.tlsEnvironment(MACHINE));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        // Maven and the forked tests exit before the C2 JIT compiler pays off.
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        // Testcontainers' cleanup container needs an image that only the public registry has.
        environment.put("TESTCONTAINERS_RYUK_DISABLED", "true");
        List<String> line = new ArrayList<>(List.of("mvn", "-q", "-B", "-f", backend.toString()));
        line.addAll(List.of(words));
        Commands.run(environment, line).requireSuccess();
    }

    @Test
    void testcontainersStartsADatabase() {
        maven("test", "-Dtest=PostgresIT");

        assertThat(place.docker(MACHINE, "ps", "-q").requireSuccess()).isEmpty();
    }

    @Test
    void jibLoadsAnImage() {
        place.docker(MACHINE, "pull", JAVA).requireSuccess();

        maven(
                "package",
                "-DskipTests",
                "com.google.cloud.tools:jib-maven-plugin:3.5.2:dockerBuild",
                "-Djib.from.image=docker://" + JAVA,
                "-Djib.to.image=by-jib");

        assertThat(place.docker(MACHINE, "image", "inspect", "--format", "{{.Config.Entrypoint}}", "by-jib")
                        .requireSuccess())
                .contains("greetings.Application");
    }

    @Test
    void dockerMavenPluginBuildsTheDockerfile() {
        maven("io.fabric8:docker-maven-plugin:0.49.0:build");

        assertThat(place.docker(MACHINE, "run", "--rm", "--entrypoint", "ls", "greetings/backend:1", "/backend.jar")
                        .requireSuccess())
                .isEqualTo("/backend.jar");
    }

    /// Verifies that buildah can build from an image in the node's registry. buildah has a separate image store,
    /// and therefore pulls from the registry and returns the result as an archive.
    @Test
    void buildahPullsFromTheRegistryOfTheNode() {
        String base = "127.0.0.1:5000/java";
        String built = "127.0.0.1:5000/by-buildah";
        place.docker(MACHINE, "swarm", "init", "--advertise-addr", place.address(MACHINE))
                .requireSuccess();
        place.panal(MACHINE, "registry").requireSuccess();
        place.docker(MACHINE, "pull", JAVA).requireSuccess();
        place.docker(MACHINE, "tag", JAVA, base).requireSuccess();
        place.docker(MACHINE, "push", base).requireSuccess();

        // Machines do not see the storage in which they are.
        String seen = "/proc/%d/root/root/backend".formatted(place.initPid(MACHINE));
        Commands.run("cp", "-r", String.valueOf(backend.getParent()), seen).requireSuccess();
        // A machine's root file system is an overlay, on which there can be no other overlay; these directories are
        // exceptions.
        String buildah = "buildah --root /var/lib/panal/buildah --storage-driver overlay ";
        String building = "build --isolation chroot --tls-verify=false --from %s -t %s backend".formatted(base, built);
        place.runInside(MACHINE, buildah + building).requireSuccess();
        place.runInside(MACHINE, buildah + "push %1$s docker-archive:/root/built.tar:%1$s".formatted(built))
                .requireSuccess();
        place.docker(
                        MACHINE,
                        "load",
                        "-i",
                        Path.of(seen).resolveSibling("built.tar").toString())
                .requireSuccess();

        assertThat(place.docker(MACHINE, "run", "--rm", "--entrypoint", "ls", built, "/backend.jar")
                        .requireSuccess())
                .isEqualTo("/backend.jar");
    }
}
