package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Verifies that each Engine API version returns the fields that clients of that version need, and no fields that
/// the version never had.
@Timeout(120)
class VersionsTest extends SharedEngineFixture {
    private static final String NAME = "versioned";

    private static JsonNode get(int minor, String path) throws Exception {
        String response = SdkCallsTest.sendVersionedRequest("1." + minor, "GET", path, "");
        assertThat(response).contains(" 200 ");
        return SdkCallsTest.json(response);
    }

    /// Verifies the range of API versions in which each response field is present. The ranges were observed with
    /// Docker 28.5 up to 1.51, and come from moby's `api/docs/CHANGELOG.md` for 1.52.
    @ParameterizedTest(name = "{0} {1}: since 1.{2}, until 1.{3}")
    @CsvSource(delimiter = '|', textBlock = """
            /images/busybox/json        | /VirtualSize                        |    | 43
            /images/busybox/json        | /ContainerConfig                    |    | 44
            /images/busybox/json?manifests=1 | /Descriptor/digest                  | 48 |
            /images/busybox/json?manifests=1 | /Manifests/0/ImageData/Platform/os | 48 |
            /images/busybox/json        | /Config/Hostname                    |    | 49
            /images/busybox/json        | /Config/Volumes                     |    | 51
            /images/busybox/json        | /GraphDriver/Name                   |    | 51
            /images/busybox/json        | /Config/Env                         |    |
            /info                       | /RegistryConfig/AllowNondistributableArtifactsCIDRs | | 46
            /info                       | /RuncCommit/Expected                |    | 48
            /info                       | /Containerd/Address                 | 46 |
            /info                       | /FirewallBackend/Driver             | 49 |
            /info                       | /BridgeNfIptables                   |    | 49
            /containers/versioned/json  | /ImageManifestDescriptor/platform/os | 48 |
            /containers/versioned/json  | /NetworkSettings/IPAddress          |    | 51
            /containers/versioned/json  | /GraphDriver/Name                   |    | 51
            /containers/versioned/json  | /Storage/RootFS/Snapshot/Name       | 52 |
            /containers/versioned/stats?stream=0&one-shot=1 | /os_type        | 52 |
            /networks/versions          | /Status/IPAM/Subnets                | 52 |
            /networks/versions          | /IPAM/Options/kept                  |    |
            /system/df                  | /ImageUsage/TotalCount              | 52 |
            /system/df                  | /Images                             |    |
            /system/df?verbose=1        | /Images                             |    | 51
            /system/df?verbose=1        | /ImageUsage/Items                   | 52 |
            """)
    void aFieldIsPresentOnlyInTheApiVersionsThatDefineIt(String path, String field, Integer since, Integer until)
            throws Exception {
        host.docker.run("create", "--name", NAME, "busybox");
        host.docker.run("network", "create", "--ipam-opt", "kept=yes", "versions");

        for (int minor : List.of(24, 43, 44, 46, 47, 48, 49, 50, 51, 52)) {
            boolean expected = (since == null || minor >= since) && (until == null || minor <= until);
            assertThat(get(minor, path).at(field).isMissingNode())
                    .as("1.%d", minor)
                    .isNotEqualTo(expected);
        }
    }

    @Test
    void theNewestVersionIsShownAndNewerOnesAreRefused() throws Exception {
        assertThat(SdkCallsTest.sendVersionedRequest("1.52", "GET", "/_ping", ""))
                .containsIgnoringCase("api-version: 1.52");
        assertThat(SdkCallsTest.sendVersionedRequest("1.53", "GET", "/_ping", ""))
                .contains("client version 1.53 is too new");
    }

    @Test
    void listsShowContainerCountsHealthAndManifests() throws Exception {
        host.docker.run("create", "--name", NAME, "--annotation", "a=b", "busybox");

        assertThat(SdkCallsTest.sendVersionedRequest("1.50", "GET", "/images/json", ""))
                .contains("\"Containers\":-1");
        assertThat(SdkCallsTest.sendVersionedRequest("1.51", "GET", "/images/json", ""))
                .doesNotContain("\"Containers\":-1", "\"Containers\":0");
        assertThat(SdkCallsTest.sendVersionedRequest("1.52", "GET", "/containers/json?all=1", ""))
                .contains("\"Health\":{\"Status\":\"none\"", "\"ImageManifestDescriptor\":{\"mediaType\"");
        assertThat(SdkCallsTest.sendVersionedRequest("1.45", "GET", "/containers/json?all=1", ""))
                .doesNotContain("Health", "ImageManifestDescriptor", "Annotations");
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            GET    | /images/busybox/json?platform=ARM              | image with reference busybox:latest was found but its platform
            GET    | /images/busybox/history?platform=ARM           | image with reference busybox:latest was found but does not provide
            GET    | /images/busybox/get?platform=ARM               | image with reference busybox:latest was found but does not provide
            DELETE | /images/busybox?platforms=ARM                  | does not provide the specified platform
            GET    | /images/busybox/json?platform=x                | failed to parse platform: invalid character 'x' looking for beginning of value
            GET    | /images/busybox/json?platform=%7B%7D           | both OS and Architecture must be provided
            GET    | /images/busybox/json?manifests=1&platform=ARM  | manifests and platform options cannot both be set
            GET    | /system/df?type=bogus                          | unknown object type: bogus
            GET    | /system/df?verbose=maybe                       | invalid value for verbose: maybe
            GET    | /events?since=5&until=3                        | `since` time (5) cannot be after `until` time (3)
            POST   | /build?shmsize=x                               | strconv.ParseInt: parsing
            POST   | /build/prune?keep-storage=x                    | strconv.ParseInt: parsing
            """)
    void anInvalidValueIsRefusedWithDockersMessage(String method, String path, String refusal) throws Exception {
        String arm = URLEncoder.encode("{\"os\":\"linux\",\"architecture\":\"arm64\"}", StandardCharsets.UTF_8);

        assertThat(SdkCallsTest.sendVersionedRequest("1.52", method, path.replace("ARM", arm), ""))
                .contains(refusal)
                .containsPattern(" 40[04] ");
    }

    @Test
    void eventsHaveTheRequestedFormatWithoutOldFields() throws Exception {
        host.docker.run("create", "--name", "eventful", "busybox");
        host.docker.run("rm", "eventful");
        String path = "/events?since=0&until=" + (Instant.now().getEpochSecond() + 1);

        assertThat(SdkCallsTest.sendVersionedRequest("1.51", "GET", path, ""))
                .contains("\"status\":\"create\"", "\"from\":\"busybox\"");
        assertThat(SdkCallsTest.sendVersionedRequest("1.52", "GET", path, ""))
                .contains("\"Action\":\"create\"")
                .doesNotContain("\"status\"", "\"from\"");
        assertThat(SdkCallsTest.sendVersionedRequest(
                        "1.52",
                        "GET",
                        path + " HTTP/1.1\r\nHost: docker\r\nAccept: application/json-seq\r\nX-Rest:",
                        ""))
                .contains("application/json-seq", "\u001e{\"Type\"");
    }

    @Test
    void aVariableWithoutAValueRemovesTheImagesVariable() throws Exception {
        host.docker.run("rm", "-f", "unset");
        assertThat(host.docker
                        .run("run", "--name", "unset", "-e", "COLOUR", "-e", "NOPE", "-e", "X=", "busybox", "/bin/env")
                        .out())
                .doesNotContain("COLOUR", "NOPE")
                .contains("X=\n");
        assertThat(host.docker
                        .run("inspect", "-f", "{{json .Config.Env}}", "unset")
                        .out())
                .contains("\"NOPE\"", "\"X=\"");
    }
}
