package io.panal.core.manager.control;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.Need;
import io.panal.core.access.Stacks;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the secrets that have replaced those of an earlier release, so that a rollback undoes no rotation.
public final class PresentSecrets {
    private PresentSecrets() {}

    /// Returns the present version of each replaced secret of a recorded service, by the recorded secret's ID.
    ///
    /// Copies of mounted files are a part of the release, although they may be stored as secrets.
    public static Map<String, Secret> of(Member member, StackHistory history) {
        View view = history.view();
        Optional<ServiceSpec> present = view.serviceNamed(member.spec().name())
                .filter(service -> Stacks.of(service, view).equals(history.stack()))
                .map(Service::spec);
        Map<String, Secret> successors = new TreeMap<>();
        for (Need need : member.needs()) {
            if (need.kind().equals("secret")) {
                present.flatMap(spec -> findInSamePlace(need, member.spec(), spec, view))
                        .or(() -> findInStack(need, history))
                        .filter(secret -> !secret.id().value().equals(need.id())
                                && !secret.spec().labels().containsKey(Label.COPY_OF.key()))
                        .ifPresent(secret -> successors.put(need.id(), secret));
            }
        }
        return successors;
    }

    /// Returns the secret that the service now has in the same file, or in the same label.
    private static Optional<Secret> findInSamePlace(Need need, ServiceSpec recorded, ServiceSpec present, View view) {
        if (!need.label().isEmpty()) {
            return Optional.ofNullable(present.labels().get(need.label())).flatMap(view::secretNamed);
        }
        return references(recorded)
                .filter(old -> old.secretId().equals(need.id()))
                .flatMap(old -> references(present).filter(now -> fileName(now).equals(fileName(old))))
                .findFirst()
                .flatMap(now -> view.secrets().find(new Id<>(now.secretId())));
    }

    /// Returns the newest version of a secret that a service of the stack mounts.
    private static Optional<Secret> findInStack(Need need, StackHistory history) {
        View view = history.view();
        return view.servicesOfStack(history.stack()).stream()
                .flatMap(service -> references(service.spec()))
                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream())
                .filter(secret -> isVersion(secret, need))
                .max(Comparator.comparing(secret -> secret.meta().createdAt()));
    }

    /// Returns whether a secret and a recorded one have come from the same file of a stack.
    private static boolean isVersion(Secret secret, Need need) {
        String base = secret.spec()
                .labels()
                .getOrDefault(Label.VERSION_OF.key(), secret.spec().name());
        return need.name().matches(Pattern.quote(base) + "(_[0-9a-f]{8})?");
    }

    private static Optional<String> fileName(ContainerSpec.SecretReference reference) {
        return reference.file().map(ContainerSpec.FileTarget::name);
    }

    private static Stream<ContainerSpec.SecretReference> references(ServiceSpec spec) {
        return spec.taskTemplate().containerSpec().stream().flatMap(container -> container.secrets().stream());
    }
}
