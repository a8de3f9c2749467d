package io.panal.node.engine.images;

import io.panal.http.ApiVersion;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts the JSON of images to the format of older Engine API versions.
///
/// The formats were observed with Docker 28.5, in all supported API versions.
public final class LegacyImageJson {
    /// The first minor API version that lists untagged images without `<none>` placeholders.
    private static final int WITHOUT_NONE = 43;
    /// The first minor API version without `VirtualSize`.
    private static final int WITHOUT_VIRTUAL_SIZE = 44;
    /// The first minor API version without `ContainerConfig`.
    private static final int WITHOUT_CONTAINER = 45;
    /// The first minor API version that has `Descriptor`.
    private static final int WITH_DESCRIPTOR = 48;
    /// The first minor API version whose image `Config` omits container fields such as `AttachStdin`.
    private static final int WITHOUT_STREAMS = 50;
    /// The first minor API version that counts an image's containers in lists.
    private static final int WITH_USERS = 51;
    /// The first minor API version that omits empty fields from an inspected image.
    private static final int WITHOUT_BLANKS = 52;
    /// The image `Config` fields that APIs before 1.52 report as an empty string when unset.
    private static final List<String> EMPTY_STRING_FIELDS = List.of("User", "WorkingDir");
    /// The image `Config` fields that APIs before 1.52 report as null when unset.
    private static final List<String> NULL_BY_DEFAULT_FIELDS =
            List.of("Cmd", "Entrypoint", "Env", "Labels", "OnBuild", "Volumes");
    /// The container-only string fields that APIs before 1.50 include in an image's `Config`.
    private static final List<String> CONTAINER_STRING_FIELDS = List.of("Domainname", "Hostname", "Image");
    /// The container-only boolean fields that APIs before 1.50 include in an image's `Config`.
    private static final List<String> CONTAINER_BOOLEAN_FIELDS =
            List.of("AttachStderr", "AttachStdin", "AttachStdout", "OpenStdin", "StdinOnce", "Tty");

    /// The fields of `Config` that apply to containers, but not to images.
    static final List<String> CONTAINER_ONLY_FIELDS = Stream.of(
                    CONTAINER_STRING_FIELDS,
                    CONTAINER_BOOLEAN_FIELDS,
                    List.of("MacAddress", "NetworkDisabled", "StopTimeout", "VolumeDriver"))
            .flatMap(List::stream)
            .toList();

    private LegacyImageJson() {}

    /// Converts an entry of `GET /images/json` in place to the client's API version.
    public static void adaptListEntry(ObjectNode image, ApiVersion version) {
        addVirtualSize(image, version);
        if (!version.isAtLeast(WITH_USERS)) {
            image.put("Containers", -1);
        }
        if (!version.isAtLeast(WITH_DESCRIPTOR)) {
            image.remove("Descriptor");
        }
        if (!version.isAtLeast(WITHOUT_NONE) && image.path("RepoDigests").isEmpty()) {
            if (image.path("RepoTags").isEmpty()) {
                image.putArray("RepoTags").add("<none>:<none>");
                image.putArray("RepoDigests").add("<none>@<none>");
            } else {
                image.putNull("RepoDigests");
            }
        }
    }

    /// Converts the response of `GET /images/X/json` in place to the client's API version.
    ///
    /// @param containerConfig the configuration of the container in which the image was built; may be a missing
    ///     node
    static void adaptInspectResponse(ObjectNode image, JsonNode containerConfig, ApiVersion version) {
        addVirtualSize(image, version);
        if (!version.isAtLeast(WITH_DESCRIPTOR)) {
            image.remove("Descriptor");
        }
        if (!version.isAtLeast(WITHOUT_BLANKS)) {
            for (String text : List.of("Parent", "Comment", "DockerVersion", "Author")) {
                putEmptyIfAbsent(image, text);
            }
            ObjectNode driver = image.putObject("GraphDriver");
            driver.putObject("Data");
            driver.put("Name", "overlayfs");
            addEmptyFields(image.withObjectProperty("Config"), version);
        }
        if (!version.isAtLeast(WITHOUT_CONTAINER)) {
            // docker-compose 1 reads the image's volumes from `ContainerConfig`.
            ObjectNode container = image.putObject("ContainerConfig");
            addEmptyFields(container, version);
            if (containerConfig instanceof ObjectNode known) {
                container.setAll(known);
            }
        }
    }

    /// Fills an image's `Config` with the blank fields that older API versions always include.
    private static void addEmptyFields(ObjectNode config, ApiVersion version) {
        EMPTY_STRING_FIELDS.forEach(name -> putEmptyIfAbsent(config, name));
        NULL_BY_DEFAULT_FIELDS.stream().filter(name -> !config.has(name)).forEach(config::putNull);
        if (!version.isAtLeast(WITHOUT_STREAMS)) {
            CONTAINER_STRING_FIELDS.forEach(name -> putEmptyIfAbsent(config, name));
            CONTAINER_BOOLEAN_FIELDS.forEach(name -> config.put(name, false));
        }
    }

    private static void putEmptyIfAbsent(ObjectNode node, String name) {
        if (!node.has(name)) {
            node.put(name, "");
        }
    }

    /// Adds `VirtualSize` and a default `Created` for clients before API 1.44.
    private static void addVirtualSize(ObjectNode image, ApiVersion version) {
        if (!version.isAtLeast(WITHOUT_VIRTUAL_SIZE)) {
            if (!image.has("Created")) {
                image.put("Created", "0001-01-01T00:00:00Z");
            }
            image.set("VirtualSize", image.path("Size"));
        }
    }
}
