package io.panal.node.engine.images;

import io.panal.http.ApiVersion;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts images to the format of older API versions.
///
/// Observed with Docker 28.5, in all of its API versions.
public final class LegacyImageJson {
    private static final int WITHOUT_NONE = 43;
    private static final int WITHOUT_VIRTUAL_SIZE = 44;
    private static final int WITHOUT_CONTAINER = 45;
    private static final int WITH_DESCRIPTOR = 48;
    private static final int WITHOUT_STREAMS = 50;
    private static final int WITH_USERS = 51;
    private static final int WITHOUT_BLANKS = 52;
    private static final List<String> EMPTY_STRING_FIELDS = List.of("User", "WorkingDir");
    private static final List<String> NULL_BY_DEFAULT_FIELDS = List.of("Cmd", "Entrypoint", "Env", "Labels", "OnBuild", "Volumes");
    private static final List<String> CONTAINER_STRING_FIELDS = List.of("Domainname", "Hostname", "Image");
    private static final List<String> CONTAINER_BOOLEAN_FIELDS =
            List.of("AttachStderr", "AttachStdin", "AttachStdout", "OpenStdin", "StdinOnce", "Tty");

    /// Fields of `Config` that apply to containers, not to images.
    static final List<String> CONTAINER_ONLY_FIELDS = Stream.of(
                    CONTAINER_STRING_FIELDS,
                    CONTAINER_BOOLEAN_FIELDS,
                    List.of("MacAddress", "NetworkDisabled", "StopTimeout", "VolumeDriver"))
            .flatMap(List::stream)
            .toList();

    private LegacyImageJson() {}

    /// Converts an entry of `GET /images/json`.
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

    /// Converts `GET /images/X/json`.
    ///
    /// @param containerConfig what the image stores about the container that it was built in; may be missing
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
            // docker-compose 1 reads the image's volumes from it.
            ObjectNode container = image.putObject("ContainerConfig");
            addEmptyFields(container, version);
            if (containerConfig instanceof ObjectNode known) {
                container.setAll(known);
            }
        }
    }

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

    private static void addVirtualSize(ObjectNode image, ApiVersion version) {
        if (!version.isAtLeast(WITHOUT_VIRTUAL_SIZE)) {
            if (!image.has("Created")) {
                image.put("Created", "0001-01-01T00:00:00Z");
            }
            image.set("VirtualSize", image.path("Size"));
        }
    }
}
