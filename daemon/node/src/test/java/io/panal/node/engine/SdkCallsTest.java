package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Verifies the Engine API as SDKs use the API: with direct requests that follow each other without a delay.
@Timeout(120)
class SdkCallsTest extends SharedEngineFixture {
    private static final String NAME = "quick";
    private static final int REPETITIONS = 10;

    /// Sends a request with API version 1.47 to the shared engine.
    ///
    /// @return the raw response with headers and body, with a character for each byte
    static String sendRequest(String method, String path, String body) throws IOException {
        return sendVersionedRequest("1.47", method, path, body);
    }

    /// Sends a request to the shared engine's socket, and returns the raw response with a character for each byte.
    ///
    /// @param version the API version, such as `1.47`
    static String sendVersionedRequest(String version, String method, String path, String body) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            String request = "%s /v%s%s HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n"
                            .formatted(method, version, path)
                    + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s".formatted(body.length(), body);
            channel.write(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
            var response = new ByteArrayOutputStream();
            ByteBuffer piece = ByteBuffer.allocate(4096);
            while (channel.read(piece.clear()) >= 0) {
                response.write(piece.array(), 0, piece.position());
            }
            return response.toString(ISO_8859_1);
        }
    }

    static JsonNode json(String response) {
        String body = response.substring(response.indexOf('{'), response.lastIndexOf('}') + 1);
        return Codec.JSON.read(body.getBytes(ISO_8859_1), JsonNode.class);
    }

    private static void startContainer(String command) throws IOException {
        String made = sendRequest(
                "POST",
                "/containers/create?name=" + NAME,
                "{\"Image\":\"busybox\",\"Cmd\":[\"sh\",\"-c\",\"%s\"]}".formatted(command));
        assertThat(made).contains(" 201 ");
        assertThat(sendRequest("POST", "/containers/%s/start".formatted(NAME), ""))
                .contains(" 204 ");
    }

    @AfterEach
    void remove() throws Exception {
        host.docker.run("rm", "-f", NAME);
    }

    /// The docker client waits only 2 s from the headers to the body, which a busy node would exceed.
    @Test
    void theHeadersOfSingleStatsAreSentOnlyAfterTheSecondSample() throws Exception {
        startContainer("sleep 1000");
        String request =
                "GET /v1.47/containers/%s/stats?stream=0 HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n";
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            channel.write(ByteBuffer.wrap(request.formatted(NAME).getBytes(ISO_8859_1)));

            channel.read(ByteBuffer.allocate(1));
            Instant firstByteTime = Instant.now();
            JsonNode stats = json(new String(Channels.newInputStream(channel).readAllBytes(), ISO_8859_1));

            assertThat(Instant.parse(stats.path("read").asString())).isBeforeOrEqualTo(firstByteTime);
            assertThat(stats.at("/precpu_stats/system_cpu_usage").asLong()).isPositive();
        }
    }

    @Test
    void settingsWithoutEffectAreAcceptedAndShown() throws Exception {
        String body = """
                {"Image":"busybox","Cmd":["id"],%s"HostConfig":{"Isolation":"default","UsernsMode":"host",
                "VolumeDriver":"other","LogConfig":{"Type":"json-file"}},
                "NetworkingConfig":{"EndpointsConfig":{"bridge":{"DriverOpts":{"org.example.colour":"red"}}}}}""";

        assertThat(sendRequest("POST", "/containers/create", body.formatted("\"Volumes\":{\"/data\":{}},")))
                .contains(" 404 ", "other");
        assertThat(sendRequest("POST", "/containers/create?name=" + NAME, body.formatted("")))
                .contains(" 201 ", "org.example.colour is ignored");

        assertThat(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""))
                .contains("\"Isolation\":\"default\"", "\"UsernsMode\":\"host\"", "\"VolumeDriver\":\"other\"")
                .contains("{\"Type\":\"json-file\",\"Config\":{}}", "\"org.example.colour\":\"red\"");
        assertThat(sendRequest("GET", "/containers/%s/archive?path=/etc/resolv.conf".formatted(NAME), ""))
                .as("before the first start")
                .contains(" 200 ");
    }

    @Test
    void anOptionEnablesIpv6AndUnknownOptionsGetAWarning() throws Exception {
        String createResponse = sendRequest("POST", "/networks/create", """
                {"Name":"six","Options":{"com.docker.network.enable_ipv6":"true","a":"1"},"IPAM":{"Options":{"b":"2"}}}""");
        String inspectResponse = sendRequest("GET", "/networks/six", "");
        host.docker.run("network", "rm", "six");

        assertThat(createResponse)
                .contains(" 201 ", "a is ignored", "b is ignored")
                .doesNotContain("enable_ipv6");
        assertThat(inspectResponse).contains("\"EnableIPv6\":true", "::/64");
    }

    @Test
    void aNetworkWithoutIpv6IgnoresItsIpv6Subnet() throws Exception {
        String made = sendRequest("POST", "/networks/create", """
                {"Name":"old","IPAM":{"Config":[{"Subnet":"2001:db8:7::/64"}]}}""");

        assertThat(made).contains(" 201 ", "Subnet 2001:db8:7::/64 is ignored");
        assertThat(sendRequest("GET", "/networks/old", "")).contains("\"Options\":null", "2001:db8:7::/64");
        assertThat(host.docker
                        .run("run", "--rm", "--network=old", "--ip6=2001:db8:7::9", "busybox", "true")
                        .err())
                .isEmpty();
        assertThat(sendRequest("DELETE", "/networks/old", "")).contains(" 204 ");
    }

    @Test
    void aConfigOnlyNetworkCanBeRecreatedFromItsInspectOutput() throws Exception {
        host.docker.run("network", "create", "--config-only", "--subnet=10.67.0.0/24", "model");
        JsonNode first = json(sendRequest("GET", "/networks/model", ""));
        sendRequest("DELETE", "/networks/model", "");

        assertThat(sendRequest("POST", "/networks/create", first.toString())).contains(" 201 ");
        assertThat(json(sendRequest("GET", "/networks/model", "")).path("IPAM")).isEqualTo(first.path("IPAM"));
        sendRequest("DELETE", "/networks/model", "");
    }

    @Test
    void aFailedLoadIsReportedInTheStream() throws Exception {
        assertThat(sendRequest("POST", "/images/load", "no archive")).contains(" 200 ", "\"errorDetail\"");
    }

    @Test
    void aContainerCanBeRecreatedFromItsInspectOutput() throws Exception {
        host.docker.run("create", "--name", NAME, "--memory=32m", "--cap-add=NET_RAW", "--tmpfs=/t", "busybox", "id");
        JsonNode first = json(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""));
        remove();
        ObjectNode body = ((ObjectNode) first.deepCopy()).setAll((ObjectNode) first.path("Config"));
        body.putObject("NetworkingConfig").set("EndpointsConfig", first.at("/NetworkSettings/Networks"));

        String made = sendRequest("POST", "/containers/create?name=" + NAME, body.toString());

        assertThat(made).contains(" 201 ", "State is ignored");
        JsonNode second = json(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""));
        assertThat(second.path("Config")).isEqualTo(first.path("Config"));
        assertThat(second.path("HostConfig")).isEqualTo(first.path("HostConfig"));
        assertThat(sendRequest(
                        "POST",
                        "/containers/%s/update".formatted(NAME),
                        first.path("HostConfig").toString()))
                .contains(" 200 ");
    }

    @Test
    void aKilledContainerHasEndedBeforeTheResponse() throws Exception {
        for (int round = 0; round < REPETITIONS; round++) {
            startContainer("sleep 99");
            assertThat(sendRequest("POST", "/containers/%s/kill".formatted(NAME), ""))
                    .contains(" 204 ");
            assertThat(json(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""))
                            .path("State")
                            .path("Status")
                            .asString())
                    .isEqualTo("exited");
            assertThat(sendRequest("POST", "/containers/%s/start".formatted(NAME), ""))
                    .contains(" 204 ");
            assertThat(sendRequest("POST", "/containers/%s/kill".formatted(NAME), ""))
                    .contains(" 204 ");
            assertThat(sendRequest("DELETE", "/containers/" + NAME, "")).contains(" 204 ");
        }
    }

    /// Verifies that a kill suppresses the restart policy, even for a container that was restarted before and
    /// could be restarted again.
    @Test
    void aKilledContainerIsNotRestarted() throws Exception {
        assertThat(sendRequest("POST", "/containers/create?name=" + NAME, """
                        {"Image":"busybox","Cmd":["sh","-c","test -e /again && exec sleep 99; touch /again; exit 1"],
                        "HostConfig":{"RestartPolicy":{"Name":"on-failure"}}}""")).contains(" 201 ");
        assertThat(sendRequest("POST", "/containers/%s/start".formatted(NAME), ""))
                .contains(" 204 ");
        host.awaitOutput("sleep 99", "top", NAME);

        assertThat(sendRequest("POST", "/containers/%s/kill".formatted(NAME), ""))
                .contains(" 204 ");
        assertThat(json(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""))
                        .at("/State/Status")
                        .asString())
                .isEqualTo("exited");
        assertThat(sendRequest("DELETE", "/containers/" + NAME, "")).contains(" 204 ");
    }

    @Test
    void anExitingContainerCanBeCommitted() throws Exception {
        startContainer("touch /new");

        assertThat(sendRequest("POST", "/commit?container=%s&repo=committed".formatted(NAME), "{}"))
                .contains(" 201 ");
        assertThat(host.docker
                        .run("images", "--filter", "before=committed", "--format", "{{.Repository}}")
                        .out())
                .contains("busybox")
                .doesNotContain("committed");
        assertThat(host.docker
                        .run("images", "--filter", "until=1h", "--format", "{{.Repository}}")
                        .out())
                .contains("busybox")
                .doesNotContain("committed");
        assertThat(host.docker.run("images", "--filter", "since=nosuch").err()).contains("No such image: nosuch");
        host.docker.run("rmi", "committed");
    }

    /// Verifies that an empty list clears the image's entrypoint but keeps the image's command. Compose sends the
    /// empty list for `entrypoint: []`.
    @Test
    void anEmptyEntrypointClearsTheImagesEntrypointAndKeepsItsCommand() throws Exception {
        startContainer("true");
        host.docker.run("commit", "-c", "ENTRYPOINT [\"echo\"]", "-c", "CMD [\"echo\", \"hi\"]", NAME, "entered");
        for (var testCase :
                Map.of("[]", "hi\n", "null", "echo hi\n", "\"echo\"", "\n").entrySet()) {
            sendRequest("DELETE", "/containers/%s?force=1".formatted(NAME), "");
            sendRequest(
                    "POST",
                    "/containers/create?name=" + NAME,
                    "{\"Image\":\"entered\",\"Entrypoint\":%s}".formatted(testCase.getKey()));

            assertThat(host.docker.run("start", "-a", NAME).out())
                    .as(testCase.getKey())
                    .isEqualTo(testCase.getValue());
        }
        host.docker.run("rmi", "-f", "entered");
    }

    /// Verifies that a container-wide `MacAddress` applies to the container's network endpoint. Clients before API
    /// 1.44 set the MAC address on the container, not on the network.
    @Test
    void aContainersMacAddressAppliesToItsNetwork() throws Exception {
        assertThat(sendRequest("POST", "/containers/create?name=" + NAME, """
                        {"Image":"busybox","MacAddress":"02:42:AC:11:00:99","HostConfig":{"NetworkMode":"default"},
                        "NetworkingConfig":{"EndpointsConfig":{"bridge":{"MacAddress":"","IPAddress":"nowhere"}}}}""")).contains(" 201 ");

        assertThat(json(sendRequest("GET", "/containers/%s/json".formatted(NAME), ""))
                        .at("/NetworkSettings/Networks/bridge/MacAddress")
                        .asString())
                .isEqualTo("02:42:ac:11:00:99");
    }

    /// Verifies that `Tty` in the start request decides between raw and multiplexed output, regardless of the
    /// exec's own terminal.
    @Test
    void aShortExecsOutputIsSentInTheRequestedFormat() throws Exception {
        startContainer("sleep 99");
        for (String reads : new String[] {"false", "true"}) {
            for (int round = 0; round < REPETITIONS; round++) {
                String id = json(sendRequest(
                                "POST",
                                "/containers/%s/exec".formatted(NAME),
                                "{\"Cmd\":[\"echo\",\"hi\"],\"Tty\":true,\"AttachStdout\":true}"))
                        .path("Id")
                        .asString();
                String header = reads.equals("true") ? "" : "\u0001\0\0\0\0\0\0\u0004";

                assertThat(sendRequest("POST", "/exec/%s/start".formatted(id), "{\"Tty\":%s}".formatted(reads)))
                        .endsWith("\r\n\r\n" + header + "hi\r\n");
                assertThat(json(sendRequest("GET", "/exec/%s/json".formatted(id), ""))
                                .path("ExitCode")
                                .asInt())
                        .isZero();
            }
        }
    }

    @Test
    void invalidRequestsAreRefusedWithDockersMessages() throws Exception {
        startContainer("sleep 99");
        host.docker.run("pause", NAME);

        assertThat(host.docker.run("pause", NAME).err()).contains("is already paused");
        assertThat(sendRequest("POST", "/containers/%s/exec".formatted(NAME), "{\"Cmd\":[\"true\"]}"))
                .contains(" 409 ", "is paused, unpause the container before exec");
        assertThat(host.docker.run("create", "-v", "/tmp:/a:foo", "busybox").err())
                .contains("invalid mode: foo");
        assertThat(
                        sendRequest(
                                "POST",
                                "/containers/create",
                                "{\"Image\":\"busybox\",\"HostConfig\":{\"AutoRemove\":true,\"RestartPolicy\":{\"Name\":\"always\"}}}"))
                .contains(" 400 ", "can't create 'AutoRemove' container with restart policy");
        assertThat(host.docker.run("rename", NAME, NAME).err()).contains("same name as its current name");
    }

    @Test
    void removingARestartingContainerNeedsForce() throws Exception {
        host.docker.run("run", "-d", "--name", NAME, "--restart", "always", "busybox", "false");
        host.awaitOutput("restarting", "inspect", "-f", "{{.State.Status}}", NAME);

        assertThat(host.docker.run("rm", NAME).err()).containsAnyOf("container is restarting", "container is running");
    }

    @Test
    void execsThatNobodyStartsDoNotPileUp() throws Exception {
        startContainer("sleep 999");
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 1010; i++) {
            ids.add(json(sendRequest("POST", "/containers/%s/exec".formatted(NAME), "{\"Cmd\":[\"true\"]}"))
                    .path("Id")
                    .asString());
        }

        assertThat(sendRequest("GET", "/exec/%s/json".formatted(ids.getFirst()), ""))
                .contains(" 404 ");
        assertThat(sendRequest("GET", "/exec/%s/json".formatted(ids.getLast()), ""))
                .contains(" 200 ");
    }
}
