package io.panal.images.archive;

import java.time.Instant;

/// An archive's header for one file.
///
/// @param name      as in the archive, encoded by [FileNames]; a directory's name may end with a slash
/// @param mode      the lower twelve bits
/// @param sizeBytes size of the following content; zero except for files
/// @param link      the target of a link; otherwise empty
/// @param device    major and minor number of a device
/// @param capabilities the capabilities of a program file, the bytes of `security.capability` as [FileNames]
///     encodes them; usually empty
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
    /// A file without capabilities.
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

    /// The type of file.
    public enum Kind {
        FILE('0'),
        HARD_LINK('1'),
        SYMBOLIC_LINK('2'),
        CHARACTER_DEVICE('3'),
        BLOCK_DEVICE('4'),
        DIRECTORY('5'),
        PIPE('6');

        final char flag;

        Kind(char flag) {
            this.flag = flag;
        }
    }

    /// A user and a group, by number.
    public record Owner(long user, long group) {
        public static final Owner ROOT = new Owner(0, 0);
    }

    public record Device(int major, int minor) {
        public static final Device NONE = new Device(0, 0);
    }

    public static TarEntry directory(String name, int mode, Owner owner, Instant modified) {
        return new TarEntry(name, Kind.DIRECTORY, mode, owner, modified, 0, "", Device.NONE);
    }

    public static TarEntry file(String name, int mode, Owner owner, Instant modified, long sizeBytes) {
        return new TarEntry(name, Kind.FILE, mode, owner, modified, sizeBytes, "", Device.NONE);
    }

    public static TarEntry symbolicLink(String name, Owner owner, Instant modified, String to) {
        return new TarEntry(name, Kind.SYMBOLIC_LINK, 0777, owner, modified, 0, to, Device.NONE);
    }

    /// The same file with another name.
    public TarEntry withName(String other) {
        return new TarEntry(other, kind, mode, owner, modified, sizeBytes, link, device, capabilities);
    }

    /// The same file with another owner.
    public TarEntry withOwner(Owner other) {
        return new TarEntry(name, kind, mode, other, modified, sizeBytes, link, device, capabilities);
    }

    /// The same link with another target.
    public TarEntry withLinkTarget(String other) {
        return new TarEntry(name, kind, mode, owner, modified, sizeBytes, other, device, capabilities);
    }

    /// The same name as a hard link to an earlier entry.
    public TarEntry hardLinkTo(String earlier) {
        return new TarEntry(name, Kind.HARD_LINK, mode, owner, modified, 0, earlier, device, capabilities);
    }

    /// The same file with other permissions.
    public TarEntry withMode(int other) {
        return new TarEntry(name, kind, other, owner, modified, sizeBytes, link, device, capabilities);
    }

    /// The same program file with capabilities.
    public TarEntry withCapabilities(String other) {
        return new TarEntry(name, kind, mode, owner, modified, sizeBytes, link, device, other);
    }
}
