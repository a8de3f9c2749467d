package io.panal.core.access;

import io.panal.api.model.Config;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.util.Map;
import java.util.stream.Stream;

/// Determines the stack to which an object belongs. Only the stack label counts, which only an administrator can
/// change; the object's name proves nothing.
public final class Stacks {
    private Stacks() {}

    /// Returns the stack name from an object's labels; an empty string if the label is missing.
    public static String of(Map<String, String> labels) {
        return labels.getOrDefault(Deployment.STACK, "");
    }

    /// Returns the name of an object's stack; an empty string for an object outside any stack. A task belongs to
    /// its service's stack.
    public static String of(Stored<?> object, View view) {
        return switch (object) {
            case Service service -> of(service.spec().labels());
            case Network network -> of(network.spec().labels());
            case Secret secret -> of(secret.spec().labels());
            case Config config -> of(config.spec().labels());
            case Volume volume -> of(volume.labels());
            // `stack rm` waits for the tasks of services that are gone.
            case Task task ->
                view.services()
                        .find(task.serviceId())
                        .map(service -> service.spec().labels())
                        .or(() -> view.revisions()
                                .find(task.origin().revision())
                                .flatMap(revision -> revision.spec().containerSpec())
                                .map(ContainerSpec::labels))
                        .map(Stacks::of)
                        .orElse("");
            case Stored<?> _ -> "";
        };
    }

    /// Returns an object's display name, or the ID if the object has no name.
    public static String nameOf(Stored<?> object, View view) {
        return switch (object) {
            case Service service -> service.spec().name();
            case Network network -> network.spec().name();
            case Secret secret -> secret.spec().name();
            case Config config -> config.spec().name();
            case Volume volume -> volume.name();
            case Node node -> node.hostname();
            case Task task ->
                view.services()
                                .find(task.serviceId())
                                .map(service -> service.spec().name() + "." + task.slotName() + ".")
                                .orElse("")
                        + task.id();
            case Stored<?> _ -> object.id().value();
        };
    }

    /// Returns the deployers who may deploy to a stack.
    static Stream<User> deployersOf(String stack, View view) {
        return view.usersDeploying(stack).stream().filter(user -> !user.rights().admin());
    }
}
