package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests installing, upgrading and removing the Debian package on a minimal server that boots with systemd.
///
/// If `PANAL_FORMER_PACKAGE` is the absolute path of a released package, the server starts with that release.
class PackageIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /// Limits the package's installed size, in KiB. Excludes the manual, and containerd, which the distribution
    /// provides.
    private static final long INSTALLED_KB_MAX = 310_000_000 / 1024;

    private static final long MANUAL_KB_MAX = 16_000_000 / 1024;

    private static final String FRESH = "../setup/fresh.sh";

    private Path folder;

    @BeforeEach
    void setUp() throws IOException {
        folder = Scratch.createDirectory("package-");
    }

    @AfterEach
    void tearDown() {
        Commands.run(FRESH, "--rm", folder.resolve("server").toString()).requireSuccess();
        Commands.run("rm", "-rf", folder.toString()).requireSuccess();
    }

    @Test
    void aServerIsInstalledUpgradedAndCleaned() throws IOException {
        Path _ = Distribution.launcher();

        Path made = findPackageFile();
        run("dpkg-deb", "--extract", made.toString(), folder.resolve("files").toString());
        Path manual = folder.resolve("files/usr/share/doc/panal/manual");
        long manualKb = Long.parseLong(run("du", "-sk", manual.toString()).split("\t")[0]);
        assertThat(manual.resolve("reference/problems.html")).content().contains("id=\"runtime\"");
        assertThat(manualKb).isLessThan(MANUAL_KB_MAX);
        assertThat(Long.parseLong(run("dpkg-deb", "--field", made.toString(), "Installed-Size")) - manualKb)
                .isLessThan(INSTALLED_KB_MAX);
        assertJarsAreTheTestedOnes(folder.resolve("files/usr/lib/panal/lib"));

        String server = folder.resolve("server").toString();
        run(FRESH, "--boot", server, "true");
        Path home = folder.resolve("server").resolve("root").resolve("root");
        Files.copy(made, home.resolve("panal.deb"));
        String previous = System.getenv().getOrDefault("PANAL_FORMER_PACKAGE", "");
        if (!previous.isEmpty()) {
            Files.copy(Path.of(previous), home.resolve("former.deb"));
        }
        Files.copy(Path.of("src", "test", "resources", "package-trial.sh"), home.resolve("trial.sh"));
        assertThat(run(FRESH, "--boot", server, "sh", "trial.sh")).endsWith("== clean");
    }

    /// Asserts that the packaged jars match both the built program, which cluster tests run, and the class path of
    /// all other tests.
    private static void assertJarsAreTheTestedOnes(Path packaged) throws IOException {
        run("diff", "-r", Distribution.launcher().resolveSibling("lib").toString(), packaged.toString());
        List<Map<String, Long>> tested = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(":", -1)) {
            if (entry.endsWith(".jar")) {
                tested.add(readClassChecksums(Path.of(entry)));
            }
        }
        for (Path jar : Directories.list(packaged)) {
            assertThat(tested.contains(readClassChecksums(jar)))
                    .as("a tested jar has the same classes as %s", jar.getFileName())
                    .isTrue();
        }
    }

    private static Map<String, Long> readClassChecksums(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> entry.getName().endsWith(".class"))
                    .collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getCrc));
        }
    }

    private Path findPackageFile() throws IOException {
        try (Stream<Path> files = Files.list(Distribution.packages())) {
            return files.filter(file -> file.toString().endsWith(".deb"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static String run(String... words) {
        return Commands.run(Map.of("JAVA_HOME", System.getProperty("java.home")), List.of(words), TIMEOUT)
                .requireSuccess();
    }
}
