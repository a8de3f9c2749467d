package io.panal.http;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;

/// Finds the group that may use the daemon's unix socket, which grants root's rights. As in dockerd, the default
/// is the group `docker`, if present.
public final class SocketGroup {
    /// The name of the unix group that may use the daemon's socket by default.
    private static final String DEFAULT_GROUP = "docker";

    private SocketGroup() {}

    /// Looks up a group of the host. The default group `docker` falls back to `root`.
    ///
    /// @param name the group's name or GID
    /// @throws IOException if the group does not exist
    public static GroupPrincipal lookUp(String name) throws IOException {
        if (name.equals(DEFAULT_GROUP)) {
            return find();
        }
        try {
            return FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByGroupName(name);
        } catch (UserPrincipalNotFoundException missing) {
            throw new IOException("there is no group %s: create it with groupadd %s".formatted(name, name), missing);
        }
    }

    /// Returns the default group of the unix socket: `docker`, or `root` if the host has no group `docker`.
    public static GroupPrincipal find() throws IOException {
        UserPrincipalLookupService names = FileSystems.getDefault().getUserPrincipalLookupService();
        try {
            return names.lookupPrincipalByGroupName(DEFAULT_GROUP);
        } catch (UserPrincipalNotFoundException _) {
            return names.lookupPrincipalByGroupName("root");
        }
    }
}
