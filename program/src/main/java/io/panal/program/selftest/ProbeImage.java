package io.panal.program.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Builds the self-test's image without a registry, from the server's Perl, which every Debian and Ubuntu has.
final class ProbeImage {
    /// The repository name of the self-test's container image.
    static final String NAME = "selftest";
    /// The content of the image's file `/data/seed`, and of all other files and pages that the checks compare.
    static final String CONTENT = "panal-" + UUID.randomUUID();

    /// The preferred Perl binary, because a version manager may have put a wrapper script on the search path.
    private static final Path SYSTEM_PERL = Path.of("/usr/bin/perl");

    /// Extracts a shared library's path from the output of `ldd`.
    private static final Pattern LDD_LIBRARY_PATH = Pattern.compile("(/\\S+) \\(0x");

    private ProbeImage() {}

    /// Returns the container command that runs `probe.pl` with these space-separated arguments.
    static List<String> command(String arguments) {
        return List.of(("/probe " + arguments).split(" "));
    }

    /// Returns the image's root file system as a tar archive.
    static byte[] packRoot() throws IOException {
        Path perl = Files.isExecutable(SYSTEM_PERL) ? SYSTEM_PERL : ServerRequirements.requireProgram("perl");
        Map<String, byte[]> files = new TreeMap<>();
        files.put("bin/perl", Files.readAllBytes(perl));
        files.put("probe", TestCluster.readResource("probe.pl").getBytes(UTF_8));
        files.put("data/seed", CONTENT.getBytes(UTF_8));
        for (Path library : findLibraries(perl)) {
            files.put(library.toString().substring(1), Files.readAllBytes(library));
        }
        return pack(files);
    }

    /// Returns the shared libraries of a program, plus the DNS resolver libraries. Before version 2.34, glibc
    /// loads the resolver at run time, so `ldd` does not list the resolver.
    private static List<Path> findLibraries(Path program) throws IOException {
        var ldd = new ProcessBuilder("ldd", program.toString()).redirectErrorStream(true);
        ldd.environment().keySet().retainAll(Set.of("PATH"));
        try (BufferedReader output = ldd.start().inputReader(UTF_8)) {
            return LDD_LIBRARY_PATH
                    .matcher(output.readAllAsString())
                    .results()
                    .map(match -> Path.of(match.group(1)))
                    .flatMap(library -> Stream.of(
                            library,
                            library.resolveSibling("libnss_dns.so.2"),
                            library.resolveSibling("libresolv.so.2")))
                    .filter(Files::exists)
                    .distinct()
                    .toList();
        }
    }

    /// Returns a tar archive of executable files, from a map of relative path to content.
    static byte[] pack(Map<String, byte[]> files) throws IOException {
        var archive = new ByteArrayOutputStream();
        var tar = new TarWriter(archive);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            var entry = TarEntry.file(file.getKey(), 0755, TarEntry.Owner.ROOT, Instant.EPOCH, file.getValue().length);
            tar.add(entry, new ByteArrayInputStream(file.getValue()));
        }
        tar.finish();
        return archive.toByteArray();
    }
}
