package io.panal.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineLimits;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.lesson.Courses;
import io.panal.web.play.Playground;
import io.panal.web.play.SessionLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests the rights and quotas of students in a playground classroom, using sessions without machines. All
/// requests come from the same address.
@Timeout(60)
@RequiresRoot
class ClassTest {
    private final HttpClient browser = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private PlayServer server;

    private record Response(int status, JsonNode body) {
        String path() {
            return "/api/sessions/" + body.get("key").asString();
        }
    }

    @BeforeEach
    void serve() throws IOException {
        Path page = Files.createDirectories(directory.resolve("page"));
        Files.writeString(page.resolve("index.html"), "the page");
        var none = MachineLimits.none();
        var allowance = new SessionLimits(5, Duration.ofHours(1), none, none, 2);
        server = PlayServer.start(
                new Playground(directory, directory, allowance, InstantSource.system()),
                new Courses(List.of()),
                new RequestAuthenticator(new RequestAuthenticator.Tokens("teacher", "student"), false),
                PageFiles.of(page),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                Optional.empty());
    }

    @AfterEach
    void tearDown() throws IOException {
        browser.close();
        server.close();
    }

    private void restart() throws IOException {
        server.close();
        serve();
    }

    private Response sendRequest(String token, String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        var response = browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), JsonRecords.JSON.readTree(response.body()));
    }

    private Response createStudentSession(String id, String name) throws Exception {
        return sendRequest(
                "student", "POST", "/api/sessions", "{'student': {'id': '%s', 'name': '%s'}}".formatted(id, name));
    }

    @Test
    void aStudentGivesANameAndTheirIdStaysSecret() throws Exception {
        assertThat(sendRequest("student", "POST", "/api/sessions", "{}").status())
                .isEqualTo(400);
        assertThat(createStudentSession("secret", " ").status()).isEqualTo(400);

        JsonNode session = createStudentSession("secret", " Ana Núñez ").body();

        assertThat(session.get("student").asString()).isEqualTo("Ana Núñez");
        assertThat(session.toString()).doesNotContain("secret");
        assertThat(createStudentSession("secret", "Ana Núñez")
                        .body()
                        .get("name")
                        .asString())
                .isEqualTo("Ana Núñez (2)");
    }

    @Test
    void aStudentCannotBypassTheSessionLimitByRenamingOrCloning() throws Exception {
        String first = createStudentSession("a", "Ana").path();
        createStudentSession("a", "Ana");
        restart();

        assertThat(createStudentSession("a", "Somebody else").status()).isEqualTo(429);
        assertThat(sendRequest("", "POST", first + "/clone", "").status()).isEqualTo(429);
        assertThat(createStudentSession("b", "Ana").status()).isEqualTo(201);
        sendRequest("", "DELETE", first, "");
        assertThat(createStudentSession("a", "Ana").status()).isEqualTo(201);
    }

    @Test
    void theKeyOfATeachersSessionCreatesNoOthers() throws Exception {
        String sessionPath = sendRequest("teacher", "POST", "/api/sessions", "").path();

        assertThat(sendRequest("", "POST", sessionPath + "/clone", "").status()).isEqualTo(401);
        assertThat(sendRequest("student", "POST", sessionPath + "/clone", "").status())
                .isEqualTo(400);
    }

    @Test
    void aLockedClassAdmitsOnlyKnownStudentsWhoWereNotRemoved() throws Exception {
        String honest = createStudentSession("a", "Ana").path();
        String invented = createStudentSession("b", "Nobody").path();
        assertThat(sendRequest("student", "PUT", "/api/class", "{'locked': true}")
                        .status())
                .isEqualTo(401);

        sendRequest("teacher", "PUT", "/api/class", "{'locked': true}");
        sendRequest("student", "DELETE", honest, "");
        sendRequest("teacher", "DELETE", invented, "");

        assertThat(createStudentSession("a", "Ana").status()).isEqualTo(201);
        assertThat(createStudentSession("b", "Nobody").status()).isEqualTo(423);
        assertThat(createStudentSession("c", "Late").status()).isEqualTo(423);
        sendRequest("teacher", "PUT", "/api/class", "{'locked': false}");
        assertThat(createStudentSession("c", "Late").status()).isEqualTo(201);
    }

    @Test
    void aStudentChangesNoTemplate() throws Exception {
        String yaml = "{name: exam, machines: [{name: one}]}";
        sendRequest("teacher", "POST", "/api/templates", yaml);
        String before = Files.readString(directory.resolve("templates/exam.yaml"));

        assertThat(List.of(
                        sendRequest(
                                "student",
                                "POST",
                                createStudentSession("a", "Ana").path() + "/template",
                                "{'name': 'exam'}"),
                        sendRequest("student", "POST", "/api/templates", yaml.replace("one", "two")),
                        sendRequest("student", "DELETE", "/api/templates/exam", "")))
                .extracting(Response::status)
                .containsOnly(401);
        assertThat(directory.resolve("templates/exam.yaml")).hasContent(before);
    }

    @Test
    void aSessionThatAnEarlierServerLeftUnfinishedCanBeTriedAgain() throws Exception {
        String session = createStudentSession("a", "Ana").path();
        try (var folders = Files.newDirectoryStream(directory.resolve("sessions"), Files::isDirectory)) {
            Files.writeString(
                    folders.iterator().next().resolve("unfinished.json"),
                    "{\"name\": \"one\", \"machines\": [{\"name\": \"node1\"}]}");
        }

        restart();

        assertThat(sendRequest("", "GET", session, "").body().get("canRetry").asBoolean())
                .isTrue();
        assertThat(sendRequest("", "DELETE", session, "").status()).isEqualTo(204);
    }
}
