package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/// Tests that the bill of materials and `security.md` list the libraries that are shaded into the Ratis jar.
///
/// `-Dpanal.rewrite=true` writes the versions into the page.
class ShadedLibrariesTest {
    private static final String PREFIX = "org/apache/ratis/thirdparty/";
    private static final String HEADER = "| copy inside Ratis | version |\n| --- | --- |\n";
    private static final List<Library> LIBRARIES = List.of(
            new Library("Netty", "netty-handler", "io/netty/"),
            new Library("Netty's BoringSSL binding", "netty-tcnative-boringssl-static", "io/netty/internal/"),
            new Library("JCTools", "jctools-core", "io/netty/util/internal/shaded/"),
            new Library("gRPC", "grpc-netty", "io/grpc/"),
            new Library("Protobuf", "protobuf-java", "com/google/protobuf/"),
            new Library("Guava", "guava", "com/google/(common|thirdparty)/"),
            new Library("Gson", "gson", "com/google/gson/"),
            new Library("Dropwizard Metrics", "metrics-core", "com/codahale/"),
            new Library("PerfMark", "perfmark-api", "io/perfmark/"));

    private record Library(String name, String artifact, String packagePattern) {}

    private static Path findJar() throws Exception {
        Class<?> shaded = Class.forName(PREFIX.replace('/', '.') + "io.grpc.Channel");
        return Path.of(
                shaded.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static Map<String, String> readVersionsFromBill() throws Exception {
        Process bill = new ProcessBuilder(
                        Sources.ROOT.resolve("setup/bill.py").toString(),
                        "--inside",
                        findJar().toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Map<String, String> versions = new TreeMap<>();
        try (var output = bill.inputReader()) {
            output.lines().map(line -> line.split(" ", 2)).forEach(words -> versions.put(words[0], words[1]));
        }
        assertThat(bill.waitFor()).isZero();
        return versions;
    }

    @Test
    void everyShadedClassBelongsToANamedLibrary() throws Exception {
        String known =
                LIBRARIES.stream().map(Library::packagePattern).collect(Collectors.joining("|", PREFIX + "(", ").*"));
        try (var jar = new ZipFile(findJar().toFile())) {
            assertThat(jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.startsWith(PREFIX) && name.endsWith(".class")))
                    .isNotEmpty()
                    .filteredOn(name -> !name.matches(known))
                    .isEmpty();
        }
    }

    @Test
    void theBillAndThePageHaveTheVersionsOfTheJar() throws Exception {
        Map<String, String> versions = readVersionsFromBill();
        assertThat(versions.keySet())
                .containsAll(LIBRARIES.stream().map(Library::artifact).toList());
        String table = LIBRARIES.stream()
                .map(library -> "| %s | %s |\n".formatted(library.name(), versions.get(library.artifact())))
                .collect(Collectors.joining("", HEADER, "\n"));
        Path page = Sources.ROOT.resolve("docs/reference/security.md");
        if (Boolean.getBoolean("panal.rewrite")) {
            Files.writeString(page, Files.readString(page).replaceFirst("\\Q" + HEADER + "\\E(\\|.*\n)*\n", table));
        }

        assertThat(Files.readString(page))
                .withFailMessage("security.md is out of date: run ./test ShadedLibrariesTest -Dpanal.rewrite=true")
                .contains(table);
    }
}
