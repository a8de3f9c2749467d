package io.panal.core.access;

import io.panal.core.model.Config;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Deployment;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.model.User;
import io.panal.core.model.Volume;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.Map;
import java.util.stream.Stream;

/// Which stack an object belongs to. Its label decides, which only an administrator can change; a name proves
/// nothing.
public final class Stacks {
    private Stacks() {}

    /// Empty if it belongs to none.
    public static String of(Map<String, String> labels) {
        return labels.getOrDefault(Deployment.STACK, "");
    }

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

    /// As users know it; its id if it has no name.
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

    /// Returns the users who may deploy a stack and are no administrators.
    static Stream<User> deployersOf(String stack, View view) {
        return view.inStack(Kind.USER, stack).stream()
                .filter(user -> !user.rights().admin());
    }
}
