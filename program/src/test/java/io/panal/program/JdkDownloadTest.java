package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the JDK download of `setup/host.sh`, which the project's two commands use on a host whose distribution
/// has no JDK 25. A local HTTP server serves the archive.
class JdkDownloadTest {
    /// A shell script that runs the JDK setup with this host's JDKs and apt packages hidden.
    private static final String WITHOUT_JDK = """
            mkdir -p /usr/lib/jvm /opt && mount --bind "$0/jvm" /usr/lib/jvm && mount -t tmpfs none /opt
            . ../setup/host.sh
            panal_jdk
            echo "uses $JAVA_HOME"
            """;

    private static final String FILES = """
            cd "$0" && mkdir -p jvm bin jdk/bin && ln -s /bin/true bin/apt-get && ln -s /bin/true bin/apt-cache
            printf '#!/bin/sh\\necho javac 25.0.3\\n' >jdk/bin/javac && chmod 755 jdk/bin/javac
            echo 'JAVA_VERSION="25.0.3"' >jdk/release
            tar -cz jdk
            """;

    @TempDir
    private Path testDirectory;

    private final AtomicInteger downloads = new AtomicInteger();
    private HttpServer server;
    private String checksum;

    @BeforeEach
    void serve() throws Exception {
        Process packing = new ProcessBuilder("sh", "-ec", FILES, testDirectory.toString()).start();
        byte[] archive = packing.getInputStream().readAllBytes();
        checksum = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        Map.of("/whole", archive.length, "/cut", archive.length / 2)
                .forEach((path, length) -> server.createContext(path, exchange -> {
                    downloads.incrementAndGet();
                    exchange.sendResponseHeaders(200, archive.length);
                    try (var body = exchange.getResponseBody()) {
                        body.write(archive, 0, length);
                    }
                }));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void twoCommandsAtOnceFetchOneJdkAndUseIt() throws IOException {
        List<Process> both = List.of(start("/whole", checksum), start("/whole", checksum));

        assertThat(List.of(readOutput(both.getFirst()), readOutput(both.getLast())))
                .allMatch(output -> output.endsWith("uses /usr/lib/jvm/temurin-25\n"))
                .anyMatch(output -> output.contains("fetching a JDK 25") && output.contains("SHA-256 is right"));
        assertThat(downloads).hasValue(1);
        assertThat(testDirectory.resolve("jvm").toFile().list()).containsExactly("temurin-25");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"/whole, because its SHA-256 is", "/cut, could not fetch", "/missing, could not fetch"})
    void anythingButThePinnedArchiveInstallsNothingAndGivesTheLinesToPaste(String path, String reason)
            throws Exception {
        Process process = start(path, "");

        assertThat(readOutput(process)).contains(reason, "Paste these lines");
        assertThat(process.waitFor()).isOne();
        assertThat(testDirectory.resolve("jvm")).isEmptyDirectory();
    }

    private Process start(String path, String sha256) throws IOException {
        var builder = new ProcessBuilder("unshare", "--mount", "sh", "-euc", WITHOUT_JDK, testDirectory.toString());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", testDirectory.toString());
        environment.put("PATH", testDirectory.resolve("bin") + ":/usr/bin:/bin");
        environment.put(
                "PANAL_JDK_URL", "http://127.0.0.1:" + server.getAddress().getPort() + path);
        environment.put("PANAL_JDK_SHA256", sha256);
        return builder.redirectErrorStream(true).start();
    }

    private static String readOutput(Process process) throws IOException {
        return process.inputReader().readAllAsString();
    }
}
