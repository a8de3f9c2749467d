package io.panal.core.store;

import io.panal.api.model.Config;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Id;
import io.panal.api.model.Secret;
import io.panal.api.model.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A secret or a config, for code that treats both alike.
///
/// @param data the content in Base64
public record StoredFile(Stored<?> object, String name, Map<String, String> labels, String data, boolean isTemplate) {
    /// Wraps a secret in the form that secrets and configs share.
    static StoredFile of(Secret secret) {
        var spec = secret.spec();
        return new StoredFile(
                secret, spec.name(), spec.labels(), spec.data(), FileTemplate.isTemplate(spec.templating()));
    }

    /// Wraps a config in the form that secrets and configs share.
    static StoredFile of(Config config) {
        var spec = config.spec();
        return new StoredFile(
                config, spec.name(), spec.labels(), spec.data(), FileTemplate.isTemplate(spec.templating()));
    }

    /// Returns the existing secrets and configs that a container refers to, with an entry for each target path.
    public static List<StoredFile> findAll(ContainerSpec container, View view) {
        List<StoredFile> files = new ArrayList<>();
        for (var reference : container.secrets()) {
            if (!reference.secretId().isEmpty()) {
                view.secrets().find(new Id<>(reference.secretId())).ifPresent(secret -> files.add(of(secret)));
            }
        }
        for (var reference : container.configs()) {
            if (!reference.configId().isEmpty()) {
                view.configs().find(new Id<>(reference.configId())).ifPresent(config -> files.add(of(config)));
            }
        }
        return files;
    }

    /// Returns a new, modifiable map from the ids of the files to their contents.
    public static Map<String, String> contentsById(List<StoredFile> files) {
        Map<String, String> contents = new TreeMap<>();
        files.forEach(file -> contents.put(file.id(), file.data()));
        return contents;
    }

    /// Returns the id of the secret or config as a string.
    public String id() {
        return object.id().value();
    }
}
