package io.panal.http;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;

/// Finds the group that may use the unix socket, which gives root's rights. Like dockerd, uses the group `docker` if
/// it exists.
public final class SocketGroup {
    private static final String DEFAULT_GROUP = "docker";

    private SocketGroup() {}

    /// @param name name or number of a group
    /// @throws IOException if there is none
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

    /// Returns the group `docker`, or root's if it does not exist.
    public static GroupPrincipal find() throws IOException {
        UserPrincipalLookupService names = FileSystems.getDefault().getUserPrincipalLookupService();
        try {
            return names.lookupPrincipalByGroupName(DEFAULT_GROUP);
        } catch (UserPrincipalNotFoundException _) {
            return names.lookupPrincipalByGroupName("root");
        }
    }
}
