package io.panal.cli.system;

import io.panal.cli.command.Session;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.codec.Release;
import io.panal.core.text.Architectures;

/// The client's information, with docker's names.
final class ClientInfo {
    private ClientInfo() {}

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

    /// The processor architecture in Go's naming.
    static String architecture() {
        return Architectures.toGoName(System.getProperty("os.arch", ""));
    }
}
