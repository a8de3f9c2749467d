package io.panal.core.api;

import io.panal.core.codec.Codec;
import io.panal.core.host.CreateContainer;
import io.panal.core.host.CreateNetwork;
import io.panal.core.host.UpdateContainer;
import io.panal.core.model.LabelErrors;
import io.panal.core.setting.LabelError;
import io.panal.core.setting.LabelPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reads requests for one host. Refuses what Docker honours and Panal does not; warns of what Docker passes over.
public final class HostRequests {
    private static final String HOST_CONFIG = "HostConfig";
    private static final String NETWORKING_CONFIG = "NetworkingConfig";
    private static final String COMPOSE_PROJECT = "com.docker.compose.project";

    /// @param warnings warnings for the client, about ignored fields
    public record ParsedBody<T>(T body, List<String> warnings) {}

    private HostRequests() {}

    /// Reads a body as a record.
    ///
    /// @param text an empty text counts as `{}`
    /// @throws ApiRefusal 400 if it is not JSON, a value has the wrong type, or a field is not supported
    public static <T extends Record> ParsedBody<T> read(String text, Class<T> type) {
        JsonShape.ValidatedBody read = parseBody(text, type);
        return new ParsedBody<>(Codec.JSON.bind(read.tree(), type), read.warnings());
    }

    /// Reads the body of `POST /containers/create`.
    ///
    /// @param minor the minor number of the API's version 1
    /// @throws ApiRefusal see [#read]
    public static ParsedBody<CreateContainer> readContainerCreate(String text, int minor) {
        if (text.isBlank()) {
            throw new ApiRefusal(400, "invalid JSON: got EOF while reading request body");
        }
        JsonShape.ValidatedBody read = parseBody(text, CreateContainer.class);
        ObjectNode fitted = read.tree();
        for (String part : List.of(HOST_CONFIG, NETWORKING_CONFIG)) {
            if (!fitted.path(part).isObject()) {
                fitted.putObject(part);
            }
        }
        if (fitted.path("NetworkDisabled").asBoolean(false)) {
            fitted.withObjectProperty(HOST_CONFIG).put("NetworkMode", "none");
            fitted.putObject(NETWORKING_CONFIG);
        }
        List<String> warnings = new ArrayList<>(read.warnings());
        warnings.addAll(OlderVersions.warnings(fitted, minor));
        OlderVersions.adaptCreate(fitted, minor);
        CreateContainer body = Codec.JSON.bind(fitted, CreateContainer.class);
        if (!body.config().labels().containsKey(COMPOSE_PROJECT)) {
            checkLabels(body.config().labels());
            body.hostConfig().files().mounts().forEach(mount -> checkLabels(mount.volumeLabels()));
        }
        return new ParsedBody<>(body, warnings);
    }

    /// Panal reads no label of one host's objects. Compose may send some, which are meant for the same file's stack.
    ///
    /// @throws ApiRefusal 400 for a label of Panal
    public static void checkLabels(Map<String, String> labels) {
        List<LabelError> errors = LabelErrors.of(labels, LabelPlace.OTHER);
        if (!errors.isEmpty() && !labels.containsKey(COMPOSE_PROJECT)) {
            throw new ApiRefusal(400, errors.getFirst().message());
        }
    }

    /// Reads the body of `POST /containers/X/update`.
    ///
    /// @param minor the minor number of the API's version 1
    /// @throws ApiRefusal see [#read]
    public static ParsedBody<UpdateContainer> readContainerUpdate(String text, int minor) {
        JsonShape.ValidatedBody read = parseBody(text, UpdateContainer.class);
        OlderVersions.adaptUpdate(read.tree(), minor);
        return new ParsedBody<>(Codec.JSON.bind(read.tree(), UpdateContainer.class), read.warnings());
    }

    /// Reads the body of `POST /networks/create` for a network of this host.
    ///
    /// @param minor the minor number of the API's version 1
    /// @throws ApiRefusal see [#read]
    public static ParsedBody<CreateNetwork> readNetworkCreate(String text, int minor) {
        JsonShape.ValidatedBody read = parseBody(text, CreateNetwork.class);
        OlderVersions.adaptNetwork(read.tree(), minor);
        CreateNetwork body = Codec.JSON.bind(read.tree(), CreateNetwork.class);
        checkLabels(body.labels());
        return new ParsedBody<>(body, read.warnings());
    }

    /// Reads a part of a body that does not come directly from a client, or that was checked before.
    public static <T extends Record> T readTrustedPart(JsonNode tree, Class<T> type) {
        return Codec.JSON.bind(tree.isObject() ? tree : JsonNodeFactory.instance.objectNode(), type);
    }

    private static JsonShape.ValidatedBody parseBody(String text, Class<? extends Record> type) {
        return Bodies.parseWithWarnings(text.isBlank() ? "{}" : text, type, "invalid JSON: ");
    }
}
