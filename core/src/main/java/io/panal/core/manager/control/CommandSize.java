package io.panal.core.manager.control;

import io.panal.core.access.Deployer;
import io.panal.core.model.User;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Limits the size of any command of a deployer. It must come before all other checks, because they parse labels.
public final class CommandSize {
    private CommandSize() {}

    /// Returns why the command is too large; empty if it is not. The content of a file has its own limits.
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
