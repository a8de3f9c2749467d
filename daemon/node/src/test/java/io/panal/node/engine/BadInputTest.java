package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Verifies that invalid Engine API requests are rejected with Docker's status codes and messages, because client
/// programs depend on both.
@Timeout(120)
class BadInputTest extends SharedEngineFixture {
    private static final Map<String, String> CREATE_BODY_TEMPLATES =
            Map.of("create", "@", "host", "`HostConfig`:{@}", "mount", "`HostConfig`:{`Mounts`:[{@}]}");

    private static String send(String request, String body) throws IOException {
        String[] words = request.split(" ", 2);
        return SdkCallsTest.sendRequest(words[0], words[1], body.replace('`', '"'))
                .replace("\\\"", "`");
    }

    @BeforeAll
    static void createContainers() throws IOException {
        String sleeps = "{`Image`:`busybox`,`Cmd`:[`sleep`,`999`],`HostConfig`:{%s}}";
        send("POST /networks/create", "{`Name`:`ten`,`IPAM`:{`Config`:[{`Subnet`:`10.10.0.0/24`}]}}");
        send("POST /containers/create?name=runs", sleeps.formatted(""));
        send("POST /containers/create?name=made", sleeps.formatted(""));
        send("POST /containers/create?name=weighed", sleeps.formatted("`AutoRemove`:true,`NanoCpus`:500000000"));
        assertThat(send("POST /containers/runs/start", "")).contains(" 204 ");
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvFileSource(resources = "bad-input.txt", delimiter = '|')
    void aRequestIsRefusedAsByDocker(String request, String body, int status, String words) throws IOException {
        String sent = body == null ? "" : body;
        String response = CREATE_BODY_TEMPLATES.containsKey(request)
                ? send(
                        "POST /containers/create",
                        "{`Image`:`busybox`,%s}"
                                .formatted(CREATE_BODY_TEMPLATES.get(request).replace("@", sent)))
                : send(request, sent);

        assertThat(response).startsWith("HTTP/1.1 " + status).contains(words);
        assertThat(host.containers.list()).hasSize(3);
    }

    @Test
    void anEmptyCommandStringFailsOnlyAtTheStart() throws IOException {
        assertThat(send("POST /containers/create?name=empty", "{`Image`:`busybox`,`Cmd`:[``]}"))
                .contains(" 201 ");
        assertThat(send("POST /containers/empty/start", "")).contains(" 400 ", "executable file not found");
        send("DELETE /containers/empty", "");
    }

    @Test
    void thePidNamespaceOfAStoppedContainerCannotBeJoined() throws IOException {
        send(
                "POST /containers/create?name=joins",
                "{`Image`:`busybox`,`Cmd`:[`true`],`HostConfig`:{`PidMode`:`container:made`}}");

        assertThat(send("POST /containers/joins/start", "")).contains(" 500 ", "failed to join PID namespace");
        send("DELETE /containers/joins", "");
    }

    @Test
    void anExecRequiresARunningContainer() throws IOException {
        String id = SdkCallsTest.json(send("POST /containers/runs/exec", "{`Cmd`:[`true`]}"))
                .path("Id")
                .asString();
        send("POST /containers/runs/kill", "");

        assertThat(send("POST /exec/%s/resize?h=1&w=1".formatted(id), "")).contains(" 409 ", "is not running");
        assertThat(send("POST /exec/%s/start".formatted(id), "{}")).contains(" 409 ", "is not running");
        send("POST /containers/runs/start", "");
    }

    @Test
    void anOldClientsUpdateKeepsThePidsLimit() throws IOException {
        send("POST /containers/made/update", "{`PidsLimit`:32}");
        SdkCallsTest.sendVersionedRequest("1.39", "POST", "/containers/made/update", "{\"PidsLimit\":0}");
        assertThat(send("GET /containers/made/json", "")).contains("\"PidsLimit\":32");

        send("POST /containers/made/update", "{`PidsLimit`:-1}");
        assertThat(send("GET /containers/made/json", "")).contains("\"PidsLimit\":0");
    }
}
