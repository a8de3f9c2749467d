package io.panal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Creates the daemon's two directories and denies other users access: volumes contain set-user-id programs and
/// users' data.
///
/// The files in them keep the modes that containers need, because containers reach their mounts by other paths.
/// Observed with dockerd 28: mode 0710, owner root.
final class DaemonDirectories {
    private static final String DIRECTORY_PERMISSIONS = "rwx--x---";
    private static final int STICKY_BIT = 01000;
    /// Restricting one of these would lock all users out of their host.
    private static final Set<String> SYSTEM_DIRECTORIES = Set.of("/", "/run", "/var", "/var/lib", "/home", "/etc", "/usr");

    private DaemonDirectories() {}

    /// Creates and restricts the data root.
    ///
    /// @throws IOException if other users need this directory
    static void createDataRoot(Path path) throws IOException {
        createRestricted(path, "--data-root");
        setGroup(path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName("root"));
    }

    /// Creates and restricts the directory for sockets; the group that may use the API's socket can enter it.
    ///
    /// @throws IOException if other users need this directory
    static void createExecRoot(Path path, GroupPrincipal users) throws IOException {
        createRestricted(path, "--exec-root");
        setGroup(path, users);
    }

    private static void createRestricted(Path path, String option) throws IOException {
        Files.createDirectories(path);
        boolean isSticky = ((int) Files.getAttribute(path, "unix:mode") & STICKY_BIT) != 0;
        if (isSticky || SYSTEM_DIRECTORIES.contains(path.toRealPath().toString())) {
            throw new IOException(
                    "%s is a shared directory, and the daemon would lock other users out of it: give the daemon a directory of its own, %s %s"
                            .formatted(path, option, path.resolve("panal")));
        }
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(DIRECTORY_PERMISSIONS));
    }

    private static void setGroup(Path path, GroupPrincipal group) throws IOException {
        Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group);
    }
}
