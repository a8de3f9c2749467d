package io.panal.core.manager.control;

import io.panal.api.model.User;
import io.panal.core.access.Deployer;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Limits the size of each command of a deployer. This check must run first, because the other checks parse
/// labels.
public final class CommandSize {
    private CommandSize() {}

    /// Returns an error response if the command is too large. The content of a secret or config is not counted,
    /// and has separate limits.
    public static Optional<Response> validate(Command command, User user, View view) {
        List<Object> parts = switch (command) {
            case Command.CreateSecret(var _, var spec) ->
                List.of(spec.name(), spec.labels(), spec.driver(), spec.templating());
            case Command.CreateConfig(var _, var spec) -> List.of(spec.name(), spec.labels(), spec.templating());
            case Command other -> List.of(other);
        };
        var deployer = new Deployer(user, view);
        return deployer.refusalOfSize(parts)
                .or(() -> MixedReleases.findServiceSpec(command).flatMap(deployer::refusalOfSize))
                .map(Response.Denied::new);
    }
}
