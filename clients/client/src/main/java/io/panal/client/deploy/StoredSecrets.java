package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Stores the values of a stack's secrets in the swarm, for `panal secret set` and for previews.
public record StoredSecrets(ClientSession session, String stack) {
    private static final int NAME_START_MAX = 55;

    /// Stores a value, and returns the version that has it.
    ///
    /// @param name the secret's full name without a version
    public SecretView store(String name, byte[] value) throws CommandFailure, IOException {
        Optional<SecretView> stored = findStored(name, value);
        return stored.isPresent()
                ? stored.get()
                : create(
                        name,
                        RequestPath.of(Operation.SECRET_CREATE),
                        Base64.getEncoder().encodeToString(value));
    }

    /// Returns the stored version of a secret, if it has this value.
    public Optional<SecretView> findStored(String name, byte[] value) throws CommandFailure, IOException {
        SecretView stored = StackSettings.readSecrets(session.engine(), stack).get(name);
        boolean isEqual = stored != null
                && SecretContents.isEqual(
                        session.engine(), stored, Base64.getEncoder().encodeToString(value));
        return isEqual ? Optional.ofNullable(stored) : Optional.empty();
    }

    /// Stores the value of another stack's stored secret, which the manager copies.
    void copy(String name, SecretView source) throws CommandFailure, IOException {
        var _ = create(name, RequestPath.of(Operation.SECRET_CREATE).with("source", source.name()), "");
    }

    private SecretView create(String name, RequestPath path, String data) throws CommandFailure, IOException {
        JsonObject spec = listVersions(name).stream()
                .max(Comparator.comparing(secret -> secret.creationTime()))
                .map(secret -> secret.spec().copy())
                .orElseGet(JsonObject::empty);
        spec.put(
                        "Name",
                        "%s_%.8s"
                                .formatted(
                                        name.substring(0, Math.min(name.length(), NAME_START_MAX)), UUID.randomUUID()))
                .put("Data", data)
                .make("Labels")
                .put(CurrentStack.LABEL, stack)
                .put(Label.VERSION_OF.key(), name)
                .put(Label.STORED.key(), "true");
        String id = session.engine().post(path, spec.map()).id();
        return new SecretView(session.engine().get(Operation.SECRET_INSPECT, id));
    }

    /// Fetches all versions of a secret.
    public List<SecretView> listVersions(String name) throws CommandFailure, IOException {
        return SecretView.listOf(session.engine().list(CurrentStack.listRequest(Operation.SECRET_LIST, stack))).stream()
                .filter(secret -> FileVersions.baseName(secret).equals(name))
                .toList();
    }

    /// Makes a release in which the services use this version of a secret, and returns their names.
    public Set<String> release(SecretView version, String message) throws CommandFailure, IOException {
        return new StackPatch(session, stack, message).apply(switchTo(FileVersions.baseName(version), version));
    }

    /// Returns the change that makes a service use this version of a secret.
    public Consumer<ServiceSpecView> switchTo(String name, SecretView version) throws CommandFailure, IOException {
        Set<String> versions = listVersions(name).stream().map(SecretView::name).collect(Collectors.toSet());
        return spec -> {
            for (ContainerSpecView.Reference reference : spec.secrets()) {
                if (versions.contains(reference.secretName())) {
                    reference.put("SecretName", version.name()).put("SecretID", version.id());
                }
            }
            Map<String, FileVersions.FileVersion> replacements = new HashMap<>();
            versions.forEach(
                    old -> replacements.put(old, new FileVersions.FileVersion.Existing(version.name(), version)));
            LabelledSecrets.resolveVersions(spec, replacements);
        };
    }

    /// Lets the next deployment read a secret's file again. Returns false if no value is stored.
    public boolean forget(String name) throws CommandFailure, IOException {
        boolean wasStored = false;
        for (SecretView secret : listVersions(name)) {
            JsonObject spec = secret.spec().copy();
            if (spec.tree("Labels").map().remove(Label.STORED.key()) != null) {
                wasStored = true;
                session.engine()
                        .post(
                                RequestPath.of(Operation.SECRET_UPDATE, secret.id())
                                        .with("version", secret.version()),
                                spec.map());
            }
        }
        return wasStored;
    }
}
