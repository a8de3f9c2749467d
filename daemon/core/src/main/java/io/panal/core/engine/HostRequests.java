package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.CreateNetwork;
import io.panal.api.host.UpdateContainer;
import io.panal.api.model.LabelErrors;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.JsonShape;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Parses the bodies of host-level (non-swarm) API requests. Rejects fields that Docker supports and Panal does
/// not, and warns about fields that Docker ignores.
public final class HostRequests {
    /// The JSON field with the host settings of a container create request.
    private static final String HOST_CONFIG = "HostConfig";
    /// The JSON field with the network endpoints of a container create request.
    private static final String NETWORKING_CONFIG = "NetworkingConfig";
    /// The label that marks Compose's objects, which are exempt from the validation of Panal's labels.
    private static final String COMPOSE_PROJECT = "com.docker.compose.project";

    /// A request body that was deserialized into a record.
    ///
    /// @param warnings the warnings for the client about ignored fields
    public record ParsedBody<T>(T body, List<String> warnings) {}

    private HostRequests() {}

    /// Parses a JSON body into a record.
    ///
    /// @param text the body; an empty string counts as `{}`
    /// @throws ApiRefusal 400 if the body is not JSON, a value has the wrong type, or a field is not supported
    public static <T extends Record> ParsedBody<T> read(String text, Class<T> type) {
        JsonShape.ValidatedBody read = parseBody(text, type);
        return new ParsedBody<>(Codec.JSON.bind(read.tree(), type), read.warnings());
    }

    /// Parses the body of `POST /containers/create`, adapting the format of older clients.
    ///
    /// @param minor the client's minor API version, such as 44 for 1.44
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

    /// Rejects Panal's labels on a host-level object, where such labels have no effect. Objects from Compose are
    /// exempt, because the same file may also be deployed as a stack.
    ///
    /// @throws ApiRefusal 400 for a Panal label
    public static void checkLabels(Map<String, String> labels) {
        List<LabelError> errors = LabelErrors.of(labels, LabelPlace.OTHER);
        if (!errors.isEmpty() && !labels.containsKey(COMPOSE_PROJECT)) {
            throw new ApiRefusal(400, errors.getFirst().message());
        }
    }

    /// Parses the body of `POST /containers/X/update`.
    ///
    /// @param minor the client's minor API version, such as 44 for 1.44
    /// @throws ApiRefusal see [#read]
    public static ParsedBody<UpdateContainer> readContainerUpdate(String text, int minor) {
        JsonShape.ValidatedBody read = parseBody(text, UpdateContainer.class);
        OlderVersions.adaptUpdate(read.tree(), minor);
        return new ParsedBody<>(Codec.JSON.bind(read.tree(), UpdateContainer.class), read.warnings());
    }

    /// Parses the body of `POST /networks/create` for a network that is local to this host.
    ///
    /// @param minor the client's minor API version, such as 44 for 1.44
    /// @throws ApiRefusal see [#read]
    public static ParsedBody<CreateNetwork> readNetworkCreate(String text, int minor) {
        JsonShape.ValidatedBody read = parseBody(text, CreateNetwork.class);
        OlderVersions.adaptNetwork(read.tree(), minor);
        CreateNetwork body = Codec.JSON.bind(read.tree(), CreateNetwork.class);
        checkLabels(body.labels());
        return new ParsedBody<>(body, read.warnings());
    }

    /// Deserializes part of a body that was already validated, or does not come directly from a client. A value
    /// that is not an object counts as `{}`.
    public static <T extends Record> T readTrustedPart(JsonNode tree, Class<T> type) {
        return Codec.JSON.bind(tree.isObject() ? tree : JsonNodeFactory.instance.objectNode(), type);
    }

    /// Parses a JSON body, and validates the fields against a record type. A blank body counts as `{}`.
    private static JsonShape.ValidatedBody parseBody(String text, Class<? extends Record> type) {
        return Bodies.parseWithWarnings(text.isBlank() ? "{}" : text, type, "invalid JSON: ");
    }
}
