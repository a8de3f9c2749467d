package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import java.util.List;

/// Objects of a stack other than services.
public enum ObjectKind {
    NETWORK("network", 0),
    SECRET("secret", 512_000),
    CONFIG("config", 1_024_000);

    /// Kinds with immutable content.
    static final List<ObjectKind> FILES = List.of(SECRET, CONFIG);

    private final String word;
    private final int limitBytes;

    ObjectKind(String word, int limitBytes) {
        this.word = word;
        this.limitBytes = limitBytes;
    }

    String word() {
        return word;
    }

    /// The content must be smaller.
    int limitBytes() {
        return limitBytes;
    }

    /// The list of references in a container's specification.
    String referencesField() {
        return this == SECRET ? "Secrets" : "Configs";
    }

    /// The member of a reference that contains the name.
    String nameField() {
        return this == SECRET ? "SecretName" : "ConfigName";
    }

    String idField() {
        return this == SECRET ? "SecretID" : "ConfigID";
    }

    /// The name of an object from the API.
    String nameOf(JsonObject object) {
        return this == NETWORK ? object.text("Name") : object.text("Spec.Name");
    }

    String idOf(JsonObject object) {
        return this == NETWORK ? object.text("Id") : object.text("ID");
    }
}
