package io.panal.images.client;

import java.util.Locale;

/// The kind of access to a repository that a client requests when authenticating to a registry.
public enum Access {
    /// Permission to download from a registry's repository.
    PULL,
    /// Permission to upload to, and download from, a registry's repository.
    PUSH,
    /// Permission to delete from a registry's repository.
    DELETE;

    /// Returns the token scope for this access to a repository, such as `repository:library/nginx:pull`.
    String scope(String path) {
        String actions = this == PUSH ? "pull,push" : name().toLowerCase(Locale.ROOT);
        return "repository:" + path + ":" + actions;
    }
}
