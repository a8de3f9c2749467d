package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Sends Engine API requests to a daemon as third-party tools do, and runs commands in the daemon's network
/// namespace.
///
/// @param version the API version prefix of each path, such as `/v1.44`; may be empty
record ToolClient(DaemonProcess daemon, Path place, String version) {
    record Response(int status, String body) {
        JsonNode json() {
            assertThat(status).as(body).isBetween(200, 299);
            return Codec.JSON.parse((body.isEmpty() ? "{}" : body).getBytes(StandardCharsets.UTF_8));
        }

        String text() {
            assertThat(status).as(body).isBetween(200, 299);
            return body;
        }
    }

    /// Parses a JSON object in which single quotes may replace double quotes.
    static ObjectNode jsonObject(String json) {
        return (ObjectNode) Codec.JSON.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    Response get(String path) {
        return send(path, List.of());
    }

    Response post(String path, JsonNode body, String... headers) {
        List<String> options = new ArrayList<>(List.of("-H", "Content-Type: application/json"));
        options.addAll(List.of("--data-binary", "@" + writeBodyFile(body.toString())));
        Stream.of(headers).forEach(header -> options.addAll(List.of("-H", header)));
        return send(path, options);
    }

    /// Posts the options both in the query string and in the body, as dockerode does for most requests.
    Response postAsQueryAndBody(String path, ObjectNode options, String... headers) {
        return post(path + query(options), options, headers);
    }

    Response postArchive(String path, Path archive) {
        return send(
                path,
                List.of(
                        "-H",
                        "Content-Type: application/tar",
                        "-H",
                        "Transfer-Encoding: chunked",
                        "--data-binary",
                        "@" + archive));
    }

    static String query(ObjectNode options) {
        var query = new StringJoiner("&", "?", "");
        options.properties().forEach(option -> {
            JsonNode value = option.getValue();
            String text = value.isValueNode() ? value.asString() : value.toString();
            query.add(option.getKey() + "="
                    + URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20"));
        });
        return query.toString();
    }

    static String registryAuthHeader(JsonNode credentials) {
        return "X-Registry-Auth: "
                + Base64.getUrlEncoder().encodeToString(credentials.toString().getBytes(StandardCharsets.UTF_8));
    }

    private Response send(String path, List<String> options) {
        List<String> words = new ArrayList<>(List.of("curl", "-sSg", "-m", "180", "-w", "%{http_code}"));
        words.addAll(List.of("-H", "Expect:", "--unix-socket", daemon.socket().toString()));
        words.addAll(options);
        words.add("http://localhost" + version + path);
        String output = run(words);
        int end = output.length() - 3;
        return new Response(Integer.parseInt(output.substring(end)), output.substring(0, end));
    }

    private Path writeBodyFile(String text) {
        try {
            return Files.writeString(place.resolve("body"), text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Runs a script in the daemon's network namespace, asserts success, and returns the output.
    String shell(String script) {
        return run(Stream.concat(daemon.networkNamespacePrefix().stream(), Stream.of("sh", "-ec", script))
                        .toList())
                .strip();
    }

    private String run(List<String> words) {
        var builder = new ProcessBuilder(words).directory(place.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("DOCKER_") || name.matches("(?i).*_proxy"));
        builder.environment().put("DOCKER_HOST", "unix://" + daemon.socket());
        builder.environment().put("DOCKER_BUILDKIT", "0");
        try {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(words + output).isZero();
            return output;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Waits until the service's only desired task is running.
    ///
    /// @return the ID of the task's container
    String awaitContainer(String service) throws InterruptedException {
        String path = "/tasks"
                + query(jsonObject(
                        "{'filters': {'service': ['%s'], 'desired-state': ['running']}}".formatted(service)));
        await(
                () -> {
                    JsonNode tasks = get(path).json();
                    return tasks.size() == 1 ? tasks.get(0).path("Status").toString() : "";
                },
                "\"State\":\"running\"");
        return get(path).json().at("/0/Status/ContainerStatus/ContainerID").asString();
    }

    static void await(Supplier<String> text, String expected) throws InterruptedException {
        if (!DaemonProcess.awaitCondition(() -> text.get().contains(expected))) {
            assertThat(text.get()).contains(expected);
        }
    }
}
