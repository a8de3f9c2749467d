package io.panal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.command.Session.Streams;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays commands recorded with the docker client 28.2.2 and dockerd 20.10.24. For the same arguments, panal
/// must send the same requests, and produce the same output and exit code.
class TranscriptTest {
    private static final Path TRANSCRIPTS =
            Path.of(System.getProperty("panal.transcripts", "src/test/resources/transcripts"));

    static Stream<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(TRANSCRIPTS)) {
            return files.sorted().toList().stream();
        }
    }

    @Timeout(30)
    @ParameterizedTest(name = "{0}")
    @MethodSource("transcripts")
    void behavesLikeTheRecordedDockerClient(Path file, @TempDir Path directory) throws IOException {
        JsonObject transcript = JsonObject.of(Json.read(Files.readAllBytes(file)));
        List<String> recorded = transcript.texts("argv");
        Path socket = directory.resolve("d.sock");
        var words = new ArrayList<String>(List.of("-H", "unix://" + socket));
        words.addAll(recorded.subList(1, recorded.size()));
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int exitCode;
        List<String> mismatches;
        try (ReplayDaemon daemon = new ReplayDaemon(socket, transcript.trees("http"))) {
            var streams = new Streams(
                    new ByteArrayInputStream(transcript.text("stdin").getBytes(StandardCharsets.UTF_8)),
                    printer(out),
                    printer(err),
                    transcript.isTrue("tty"));
            exitCode = new Cli(List.of()).run(words, Map.of("HOME", directory.toString()), streams);
            mismatches = new ArrayList<>(daemon.mismatches());
        }
        // After an error about a missing service or stack, panal lists the services to suggest a name.
        if (transcript.text("stderr").matches("(?s).*(service:? nope|nothing found in stack).*")) {
            mismatches.removeIf(request -> request.matches("GET /v[0-9.]+/services"));
        }

        assertThat(mismatches).as(file.getFileName() + " " + recorded).isEmpty();
        assertThat(normalizeOutput(err.toString(StandardCharsets.UTF_8)))
                .as(file.getFileName().toString())
                .isEqualTo(toExpectedOutput(transcript.text("stderr")));
        assertThat(normalizeOutput(withoutOurOptions(out.toString(StandardCharsets.UTF_8))))
                .as(file.getFileName().toString())
                .isEqualTo(toExpectedOutput(transcript.text("stdout")));
        assertThat(exitCode).as(file.getFileName().toString()).isEqualTo((int) transcript.number("exit_code"));
    }

    private static PrintStream printer(ByteArrayOutputStream out) {
        return new PrintStream(out, true, StandardCharsets.UTF_8);
    }

    private static String withoutOurOptions(String help) {
        return help.replaceAll(
                "(?m)^ +--(allow list|copy-nodes|leave-data|log-keep|log-keep-size|removed|trusted-network) .*\\n", "");
    }

    /// Converts docker's recorded output to panal's expected output: replaces the program's name, except in
    /// messages from the daemon.
    private static String toExpectedOutput(String text) {
        var lines = new ArrayList<String>();
        for (String line : text.replace("\r\n", "\n").split("\n", -1)) {
            boolean daemons = line.contains("Error response from daemon");
            lines.add(daemons ? line : line.replaceAll("docker (?=swarm|service|node)", "panal "));
        }
        return normalizeOutput(String.join("\n", lines));
    }

    /// Makes output independent of timing: masks relative times, and collapses the lines that repeated polls
    /// print.
    private static String normalizeOutput(String text) {
        String timeless = text.replaceAll("([Ll]ess than a second|[Aa]bout an? \\w+|\\d+ \\w+) ago *", "AGO ")
                .replaceAll("Waiting \\d seconds", "Waiting N seconds");
        var lines = new ArrayList<String>();
        for (String line : timeless.split("\n", -1)) {
            if (lines.isEmpty() || !lines.getLast().equals(line)) {
                lines.add(line);
            }
        }
        String all = String.join("\n", lines);
        // The longest time decides a column's width.
        return all.contains("AGO") ? all.replaceAll(" {2,}", "  ") : all;
    }
}
