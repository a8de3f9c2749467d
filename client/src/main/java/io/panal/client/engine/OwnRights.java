package io.panal.client.engine;

import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.List;

/// The rights of the key with which a client connects to a manager. The engine enforces the rights.
///
/// @param user the user's name; empty for Docker, which has no users
/// @param deploy the names of the stacks that the user may deploy
/// @param features the features that an administrator has granted to a deployer, such as `takeover`
public record OwnRights(String user, boolean admin, List<String> deploy, List<String> features) {
    /// Fetches the caller's rights from a manager, over a temporary connection.
    public static OwnRights read(DaemonAddress manager) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return read(engine);
        }
    }

    /// Fetches the caller's rights. With a daemon that has no users, such as Docker, the caller is an
    /// administrator.
    public static OwnRights read(EngineClient engine) throws IOException {
        try {
            JsonObject identity = engine.get(Operation.SYSTEM_WHOAMI);
            return new OwnRights(
                    identity.text("Name"),
                    identity.isTrue("Rights.Admin"),
                    identity.texts("Rights.Deploy"),
                    identity.texts("Rights.Grants.Features"));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return new OwnRights("", true, List.of(), List.of());
            }
            throw refused;
        }
    }
}
