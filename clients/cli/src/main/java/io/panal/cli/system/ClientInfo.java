package io.panal.cli.system;

import io.panal.api.codec.Release;
import io.panal.api.text.Architectures;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;

/// Provides the client section of `version` and `info`, with docker's field names.
final class ClientInfo {
    private ClientInfo() {}

    /// Returns the client section of `version` and `info`: versions, platform and Docker context.
    static JsonObject of(String apiVersion, Session session) throws CommandFailure {
        return JsonObject.empty()
                .put("Version", Release.CURRENT)
                .put("ApiVersion", apiVersion)
                .put("DefaultAPIVersion", EngineClient.NEWEST)
                .put("JavaVersion", System.getProperty("java.version"))
                .put("Os", "linux")
                .put("Arch", architecture())
                .put("Context", session.context());
    }

    /// Returns this host's CPU architecture under Go's name, such as `amd64`.
    static String architecture() {
        return Architectures.toGoName(System.getProperty("os.arch", ""));
    }
}
