package io.panal.client.engine;

import io.panal.api.request.Operation;
import io.panal.api.text.StackPatterns;
import io.panal.client.view.UserView;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The rights of the key with which a client connects to a manager. The engine enforces the rights.
///
/// @param user the user's name; empty for Docker, which has no users
/// @param deploy the names of the stacks that the user may deploy
/// @param features the features that an administrator has granted to a deployer, such as `takeover`
/// @param locked why the user may not change a service of these stacks, by its name; empty unless requested
public record OwnRights(
        String user, boolean admin, List<String> deploy, List<String> features, Map<String, String> locked) {
    /// Returns whether the user may deploy a stack.
    public boolean canDeploy(String stack) {
        return admin || StackPatterns.matches(deploy, stack);
    }

    /// Fetches the caller's rights from a manager, over a temporary connection.
    public static OwnRights read(DaemonAddress manager) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return read(engine);
        }
    }

    /// Fetches the caller's rights with the locked services, for which the manager validates each service.
    public static OwnRights readWithLocked(DaemonAddress manager) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return read(engine, RequestPath.of(Operation.SYSTEM_WHOAMI).with("locked", true));
        }
    }

    /// Fetches the caller's rights. With a daemon that has no users, such as Docker, the caller is an
    /// administrator.
    public static OwnRights read(EngineClient engine) throws IOException {
        return read(engine, RequestPath.of(Operation.SYSTEM_WHOAMI));
    }

    private static OwnRights read(EngineClient engine, RequestPath path) throws IOException {
        try {
            UserView identity = new UserView(engine.get(path));
            return new OwnRights(
                    identity.name(),
                    identity.rights().isAdmin(),
                    identity.rights().deploy(),
                    identity.rights().features(),
                    identity.locked());
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return new OwnRights("", true, List.of(), List.of(), Map.of());
            }
            throw refused;
        }
    }
}
