package io.panal.client.engine;

import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.List;

/// What the key with which a client reaches a manager may do. The engine enforces it.
///
/// @param user empty for Docker, which knows no users
/// @param deploy names of stacks
public record OwnRights(String user, boolean admin, List<String> deploy) {
    public static OwnRights read(DaemonAddress manager) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return read(engine);
        }
    }

    public static OwnRights read(EngineClient engine) throws IOException {
        try {
            JsonObject identity = engine.get(Operation.SYSTEM_WHOAMI);
            return new OwnRights(
                    identity.text("Name"), identity.isTrue("Rights.Admin"), identity.texts("Rights.Deploy"));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return new OwnRights("", true, List.of());
            }
            throw refused;
        }
    }
}
