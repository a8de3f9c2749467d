package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The kinds of objects in a stack other than services, with the Engine API's field names for each.
public enum ObjectKind {
    NETWORK("network", 0),
    SECRET("secret", 512_000),
    CONFIG("config", 1_024_000);

    /// The kinds that hold immutable file content: secrets and configs.
    static final List<ObjectKind> FILES = List.of(SECRET, CONFIG);

    /// The kind's name in messages and commands, such as `secret`.
    private final String word;
    /// The exclusive size limit for the content of a secret or config; zero for networks.
    private final int limitBytes;

    ObjectKind(String word, int limitBytes) {
        this.word = word;
        this.limitBytes = limitBytes;
    }

    /// Returns the kind's name in messages and commands, such as `secret`.
    String word() {
        return word;
    }

    /// Returns the exclusive size limit for the content of a secret or config.
    int limitBytes() {
        return limitBytes;
    }

    /// Returns the container spec's field that lists references of this kind: `Secrets` or `Configs`.
    String referencesField() {
        return this == SECRET ? "Secrets" : "Configs";
    }

    /// Returns the field of a reference that holds the name: `SecretName` or `ConfigName`.
    String nameField() {
        return this == SECRET ? "SecretName" : "ConfigName";
    }

    /// Returns the field of a service's reference that holds the ID: `SecretID` or `ConfigID`.
    String idField() {
        return this == SECRET ? "SecretID" : "ConfigID";
    }

    /// Returns the name of an object of this kind from the Engine API's JSON.
    String nameOf(JsonObject object) {
        return this == NETWORK ? object.text("Name") : object.text("Spec.Name");
    }

    /// Returns the ID of a network, secret or config from the Engine API's JSON.
    String idOf(JsonObject object) {
        return this == NETWORK ? object.text("Id") : object.text("ID");
    }
}
