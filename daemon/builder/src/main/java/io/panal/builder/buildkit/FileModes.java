package io.panal.builder.buildkit;

import io.panal.buildkit.packets.Stat;
import io.panal.images.archive.TarEntry;
import java.util.Optional;

/// Converts file types and permissions from and to Go's `FileMode`. Source: Go's `io/fs`.
final class FileModes {
    /// The bit of Go's `FileMode` that marks a directory.
    private static final int DIRECTORY = 1 << 31;
    /// The bit of Go's `FileMode` that marks a symlink.
    private static final int SYMBOLIC_LINK = 1 << 27;
    /// The bit of Go's `FileMode` that marks a block or character device.
    private static final int DEVICE = 1 << 26;
    /// The bit of Go's `FileMode` that marks a named pipe.
    private static final int PIPE = 1 << 25;
    /// The bit of Go's `FileMode` that marks a Unix socket.
    private static final int SOCKET = 1 << 24;
    private static final int SETUID = 1 << 23;
    private static final int SETGID = 1 << 22;
    /// The bit of Go's `FileMode` that distinguishes a character device from a block device.
    private static final int CHARACTER = 1 << 21;
    private static final int STICKY = 1 << 20;

    private FileModes() {}

    /// Returns the tar entry type for a file that the client lists; empty for a socket.
    static Optional<TarEntry.Kind> kind(Stat stat) {
        int mode = stat.getMode();
        if (isSet(mode, DIRECTORY)) {
            return Optional.of(TarEntry.Kind.DIRECTORY);
        }
        if (isSet(mode, SYMBOLIC_LINK)) {
            return Optional.of(TarEntry.Kind.SYMBOLIC_LINK);
        }
        if (isSet(mode, DEVICE)) {
            return Optional.of(isSet(mode, CHARACTER) ? TarEntry.Kind.CHARACTER_DEVICE : TarEntry.Kind.BLOCK_DEVICE);
        }
        if (isSet(mode, PIPE)) {
            return Optional.of(TarEntry.Kind.PIPE);
        }
        if (isSet(mode, SOCKET)) {
            return Optional.empty();
        }
        return Optional.of(stat.getLinkname().isEmpty() ? TarEntry.Kind.FILE : TarEntry.Kind.HARD_LINK);
    }

    private static boolean isSet(int mode, int bit) {
        return (mode & bit) != 0;
    }

    /// Converts a Go file mode to the lower twelve bits of a Unix mode: permissions, setuid, setgid and sticky.
    static int permissions(int mode) {
        return (mode & 0777)
                | (isSet(mode, SETUID) ? 04000 : 0)
                | (isSet(mode, SETGID) ? 02000 : 0)
                | (isSet(mode, STICKY) ? 01000 : 0);
    }

    /// Returns the Go `FileMode` with the type and permissions of a tar entry.
    static int mode(TarEntry entry) {
        int kind = switch (entry.kind()) {
            case FILE, HARD_LINK -> 0;
            case SYMBOLIC_LINK -> SYMBOLIC_LINK;
            case CHARACTER_DEVICE -> DEVICE | CHARACTER;
            case BLOCK_DEVICE -> DEVICE;
            case DIRECTORY -> DIRECTORY;
            case PIPE -> PIPE;
        };
        int mode = entry.mode();
        return kind
                | (mode & 0777)
                | ((mode & 04000) != 0 ? SETUID : 0)
                | ((mode & 02000) != 0 ? SETGID : 0)
                | ((mode & 01000) != 0 ? STICKY : 0);
    }
}
