package io.panal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Creates the daemon's data root and exec root, and denies other users access, because volumes contain setuid
/// programs and users' data.
///
/// The files inside keep the modes that containers need, because containers reach mounts through other paths.
/// dockerd 28 was observed to use mode 0710 and owner root.
final class DaemonDirectories {
    /// The mode 0710 of the data root and exec root, which excludes other users.
    private static final String DIRECTORY_PERMISSIONS = "rwx--x---";
    /// The mode bit that identifies a shared directory, such as `/tmp`.
    private static final int STICKY_BIT = 01000;
    /// The directories that must never be a daemon root, because restricting access would lock all users out of
    /// the host.
    private static final Set<String> SYSTEM_DIRECTORIES =
            Set.of("/", "/run", "/var", "/var/lib", "/home", "/etc", "/usr");

    private DaemonDirectories() {}

    /// Creates the data root, with access for root only.
    ///
    /// @throws IOException if the path is a directory that other users share
    static void createDataRoot(Path path) throws IOException {
        createRestricted(path, "--data-root");
        setGroup(path, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName("root"));
    }

    /// Creates the directory for sockets, which only root and the API socket's group can enter.
    ///
    /// @throws IOException if the path is a directory that other users share
    static void createExecRoot(Path path, GroupPrincipal users) throws IOException {
        createRestricted(path, "--exec-root");
        setGroup(path, users);
    }

    /// Creates a directory with mode 0710, and rejects shared directories such as `/tmp`. `option` is the flag to
    /// suggest in the error.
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
