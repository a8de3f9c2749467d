package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Decides whether a client's packet stays within one repository and its numbered siblings. No packet makes a link, so
/// a path means what it says.
///
/// Source: draft-ietf-secsh-filexfer-02, which is version 3, and OpenSSH's file `PROTOCOL`.
public final class SftpFilter {
    private static final int OPEN = 3;
    private static final int CLOSE = 4;
    private static final int READ = 5;
    private static final int WRITE = 6;
    private static final int LSTAT = 7;
    private static final int FSTAT = 8;
    private static final int SETSTAT = 9;
    private static final int FSETSTAT = 10;
    private static final int OPENDIR = 11;
    private static final int READDIR = 12;
    private static final int REMOVE = 13;
    private static final int MKDIR = 14;
    private static final int RMDIR = 15;
    private static final int STAT = 17;
    private static final int RENAME = 18;
    private static final int EXTENDED = 200;
    /// The flags with which a file is opened only for reading.
    private static final int READ_ONLY = 1;

    private final String root;
    private final Pattern inside;
    private final boolean mayWrite;

    /// Creates the filter of a repository.
    ///
    /// @param path the repository's directory, absolute or relative to the login's
    public SftpFilter(String path, boolean mayWrite) {
        root = Path.of(path).normalize().toString();
        inside = Pattern.compile(Pattern.quote(root) + "(\\+\\d+)?(/[\\w-]+){0,3}/?");
        this.mayWrite = mayWrite;
    }

    /// Returns whether a packet, without its length, may go to the server.
    public boolean admits(byte[] packet) {
        ByteBuffer fields = ByteBuffer.wrap(packet);
        try {
            int type = Byte.toUnsignedInt(fields.get());
            int _ = fields.getInt();
            return switch (type) {
                case CLOSE, READ, FSTAT, READDIR -> true;
                case WRITE, FSETSTAT -> mayWrite;
                case OPENDIR -> readsInside(fields);
                case OPEN -> readsInside(fields) && (mayWrite || fields.getInt() == READ_ONLY);
                case STAT, LSTAT -> isInsideOrAbove(readString(fields));
                case MKDIR -> mayWrite && isInsideOrAbove(readString(fields));
                case SETSTAT, REMOVE, RMDIR -> mayWrite && readsInside(fields);
                case RENAME -> admitsRename(fields);
                case EXTENDED ->
                    switch (readString(fields)) {
                        case "posix-rename@openssh.com" -> admitsRename(fields);
                        case "statvfs@openssh.com" -> readsInside(fields);
                        case "fsync@openssh.com" -> true;
                        default -> false;
                    };
                default -> false;
            };
        } catch (BufferUnderflowException _) {
            return false;
        }
    }

    private boolean admitsRename(ByteBuffer fields) {
        boolean isSourceInside = readsInside(fields);
        return mayWrite && isSourceInside && readsInside(fields);
    }

    /// Reads a path, and returns whether it is the repository's.
    private boolean readsInside(ByteBuffer fields) {
        return inside.matcher(readString(fields)).matches();
    }

    /// restic creates the missing directories above a new repository.
    private boolean isInsideOrAbove(String path) {
        return inside.matcher(path).matches() || root.startsWith(path + "/") || path.equals("/") || path.equals(".");
    }

    private static String readString(ByteBuffer fields) {
        int length = fields.getInt();
        if (length < 0 || length > fields.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        fields.get(text);
        return new String(text, UTF_8);
    }
}
