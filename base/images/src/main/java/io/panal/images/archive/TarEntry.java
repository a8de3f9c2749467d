package io.panal.images.archive;

import java.time.Instant;

/// The header of one file in a tar archive.
///
/// @param name the path as in the archive, encoded by [FileNames]; a directory's name may end with a slash
/// @param mode the lower twelve bits of the file mode
/// @param sizeBytes the size of the content that follows; zero except for regular files
/// @param link the target of a link; otherwise empty
/// @param device the major and minor number of a device file
/// @param capabilities the Linux capabilities of an executable: the bytes of `security.capability`, encoded by
///     [FileNames]; usually empty
public record TarEntry(
        String name,
        Kind kind,
        int mode,
        Owner owner,
        Instant modified,
        long sizeBytes,
        String link,
        Device device,
        String capabilities) {
    /// Creates a tar entry without Linux file capabilities.
    public TarEntry(
            String name,
            Kind kind,
            int mode,
            Owner owner,
            Instant modified,
            long sizeBytes,
            String link,
            Device device) {
        this(name, kind, mode, owner, modified, sizeBytes, link, device, "");
    }

    /// The file type of a tar entry, with the type flag that the header stores.
    public enum Kind {
        /// A regular file, the only kind of tar entry with content.
        FILE('0'),
        HARD_LINK('1'),
        SYMBOLIC_LINK('2'),
        CHARACTER_DEVICE('3'),
        BLOCK_DEVICE('4'),
        DIRECTORY('5'),
        /// A named pipe (FIFO).
        PIPE('6');

        /// The `typeflag` character of this file type in a tar header.
        final char flag;

        Kind(char flag) {
            this.flag = flag;
        }
    }

    /// The UID and GID that own a file.
    public record Owner(long user, long group) {
        /// The owner with UID 0 and GID 0.
        public static final Owner ROOT = new Owner(0, 0);
    }

    /// The major and minor number of a character or block device.
    public record Device(int major, int minor) {
        /// The device numbers of a tar entry that is not a device file.
        public static final Device NONE = new Device(0, 0);
    }

    /// Creates the tar entry for a directory.
    public static TarEntry directory(String name, int mode, Owner owner, Instant modified) {
        return new TarEntry(name, Kind.DIRECTORY, mode, owner, modified, 0, "", Device.NONE);
    }

    /// Creates the tar entry for a regular file with `sizeBytes` of content.
    public static TarEntry file(String name, int mode, Owner owner, Instant modified, long sizeBytes) {
        return new TarEntry(name, Kind.FILE, mode, owner, modified, sizeBytes, "", Device.NONE);
    }

    /// Creates the tar entry for a symlink to the path `to`, with mode 0777.
    public static TarEntry symbolicLink(String name, Owner owner, Instant modified, String to) {
        return new TarEntry(name, Kind.SYMBOLIC_LINK, 0777, owner, modified, 0, to, Device.NONE);
    }

    /// Returns a copy of this entry with another path in the archive.
    public TarEntry withName(String other) {
        return new TarEntry(other, kind, mode, owner, modified, sizeBytes, link, device, capabilities);
    }

    /// Returns a copy of this entry with another UID and GID.
    public TarEntry withOwner(Owner other) {
        return new TarEntry(name, kind, mode, other, modified, sizeBytes, link, device, capabilities);
    }

    /// Returns a copy of this link entry that points to `other`.
    public TarEntry withLinkTarget(String other) {
        return new TarEntry(name, kind, mode, owner, modified, sizeBytes, other, device, capabilities);
    }

    /// Returns a copy of this entry as a hard link without content.
    ///
    /// @param earlier the name of the earlier entry to link to
    public TarEntry hardLinkTo(String earlier) {
        return new TarEntry(name, Kind.HARD_LINK, mode, owner, modified, 0, earlier, device, capabilities);
    }

    /// Returns a copy of this entry with other permission bits.
    public TarEntry withMode(int other) {
        return new TarEntry(name, kind, other, owner, modified, sizeBytes, link, device, capabilities);
    }

    /// Returns a copy of this entry with Linux file capabilities.
    ///
    /// @param other the bytes of `security.capability`, encoded by [FileNames]
    public TarEntry withCapabilities(String other) {
        return new TarEntry(name, kind, mode, owner, modified, sizeBytes, link, device, other);
    }
}
