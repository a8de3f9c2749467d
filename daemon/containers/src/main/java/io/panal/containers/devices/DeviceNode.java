package io.panal.containers.devices;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// A block or character device file of this host.
///
/// @param type the letter `b` for block or `c` for character
/// @param mode the permission bits
public record DeviceNode(String path, char type, long major, long minor, int mode, Owner owner) {
    /// The file type bits of `st_mode` (`S_IFMT`).
    private static final int TYPE_MASK = 0170000;
    /// The file type of a character device (`S_IFCHR`).
    private static final int CHARACTER = 0020000;
    /// The file type of a block device (`S_IFBLK`).
    private static final int BLOCK = 0060000;

    /// The UID and GID that own a device file.
    public record Owner(int user, int group) {}

    /// Reads the device node at a path, without following symlinks. Returns empty for any other type of file.
    public static Optional<DeviceNode> at(Path path) throws IOException {
        Map<String, Object> facts = Files.readAttributes(path, "unix:mode,rdev,uid,gid", LinkOption.NOFOLLOW_LINKS);
        int mode = (int) Objects.requireNonNull(facts.get("mode"));
        long number = (long) Objects.requireNonNull(facts.get("rdev"));
        long major = ((number >> 8) & 0xfff) | ((number >> 32) & ~0xfffL);
        long minor = (number & 0xff) | ((number >> 12) & ~0xffL);
        Owner owner = new Owner(
                (int) Objects.requireNonNull(facts.get("uid")), (int) Objects.requireNonNull(facts.get("gid")));
        return switch (mode & TYPE_MASK) {
            case CHARACTER -> Optional.of(new DeviceNode(path.toString(), 'c', major, minor, mode & 0777, owner));
            case BLOCK -> Optional.of(new DeviceNode(path.toString(), 'b', major, minor, mode & 0777, owner));
            default -> Optional.empty();
        };
    }

    /// Returns a copy of this device node with another path.
    public DeviceNode withPath(String newPath) {
        return new DeviceNode(newPath, type, major, minor, mode, owner);
    }
}
