package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.MachineName;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/// Lists, reads, writes and deletes files in a playground machine, as the machine's root user.
///
/// Paths are passed as arguments to programs inside the machine, and are never resolved on the host.
public record MachineFiles(MachineShell shell, MachineName machine) {
    /// The maximum size of an uploaded file: 1 GiB.
    public static final long FILE_BYTES_MAX = 1L << 30;

    /// The number of entries after which a directory listing is truncated.
    private static final int LISTED_ENTRIES_MAX = 5000;
    /// The shell script that checks the destination `$1`, and copies stdin to the temporary file `$2`.
    private static final String UPLOAD_SCRIPT = """
            if [ -e "$1" ] && [ ! -f "$1" ]; then echo "this is not a file" >&2; exit 1; fi
            mkdir -p "$(dirname "$1")" && cat >"$2"
            """;

    /// The shell script that gives the temporary file `$2` the owner and mode of `$1`, and moves it there. A link
    /// stays, and its target is replaced. A file with several names is overwritten, so that they keep one text.
    private static final String REPLACE_SCRIPT = """
            target=$(realpath -m -- "$1") || exit
            if [ -e "$target" ] && [ "$(stat -c %h -- "$target")" -gt 1 ]; then
                dd if="$2" of="$target" conv=notrunc status=none && truncate -r "$2" -- "$target" && rm -- "$2"
                exit
            fi
            [ ! -e "$target" ] || { chown --reference="$target" -- "$2" && chmod --reference="$target" -- "$2"; } || exit
            mv -T -- "$2" "$target"
            """;

    /// The listing of a directory in a machine.
    ///
    /// @param entries the entries, with directories first and then sorted by name
    public record Directory(String path, List<Entry> entries) {
        public Directory {
            entries = List.copyOf(entries);
        }
    }

    /// One file or subdirectory in a directory listing.
    ///
    /// @param size the size in bytes
    public record Entry(String name, boolean directory, long size, Instant modifiedAt) {}

    /// Runs a shell script in the machine, with `input` as stdin and the paths as `$1`, `$2` and so on.
    private CommandResult run(String script, InputStream input, String... paths) throws IOException {
        var command = new ArrayList<>(List.of("/bin/sh", "-c", script, "files"));
        command.addAll(List.of(paths));
        return shell.run(machine, command, input);
    }

    /// Returns true for a directory, and false for a regular file.
    ///
    /// @throws HttpRefusal 404 for a missing path or any other file type, because reading a device or pipe might
    ///     never end
    public boolean isDirectory(String path) throws IOException {
        CommandResult result = run("[ -d \"$1\" ] && exit 0; [ -f \"$1\" ] && exit 1; exit 2", emptyInput(), path);
        if (result.status() > 1) {
            throw new HttpRefusal(404, RequestText.NO_PATH_ON_MACHINE.format(path, machine));
        }
        return result.status() == 0;
    }

    /// Lists a directory in the machine, up to 5,000 entries.
    public Directory list(String path) throws IOException {
        CommandResult result = run(
                "find \"$1\" -mindepth 1 -maxdepth 1 -printf '%Y/%s/%T@/%f\\0' | head -z -n " + LISTED_ENTRIES_MAX,
                emptyInput(),
                path.endsWith("/") ? path : path + "/");
        var entries = new ArrayList<Entry>();
        for (String line : result.output().split("\0", -1)) {
            String[] parts = line.split("/", 4);
            if (parts.length == 4) {
                var modified = Instant.ofEpochSecond((long) Double.parseDouble(parts[2]));
                entries.add(new Entry(parts[3], parts[0].equals("d"), Long.parseLong(parts[1]), modified));
            }
        }
        entries.sort(Comparator.comparing(Entry::directory).reversed().thenComparing(Entry::name));
        return new Directory(path, entries);
    }

    /// Streams the content of a file in the machine to `target`.
    public void read(String path, OutputStream target) throws IOException {
        Process process = shell.start(machine, List.of("cat", "--", path));
        try {
            process.getOutputStream().close();
            process.getInputStream().transferTo(target);
        } finally {
            process.destroyForcibly();
        }
    }

    /// Writes a file atomically through a temporary file, and creates missing parent directories.
    ///
    /// @throws HttpRefusal 413 if the content is too large; 507 if the machine's disk is full; 409 for other write
    ///     errors
    public void write(String path, InputStream content) throws IOException {
        String draft = "%s.%s.part".formatted(path, UUID.randomUUID());
        boolean isWritten = false;
        try {
            requireWriteSuccess(path, run(UPLOAD_SCRIPT, new SizeLimitedInput(content), path, draft));
            // Rename in a second command, because the machine cannot distinguish an interrupted upload from a
            // complete upload.
            requireWriteSuccess(path, run(REPLACE_SCRIPT, emptyInput(), path, draft));
            isWritten = true;
        } finally {
            if (!isWritten) {
                deleteTemporaryFile(draft);
            }
        }
    }

    /// Deletes the temporary file of a failed upload, even if the client's disconnect has interrupted this thread.
    private void deleteTemporaryFile(String draft) throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        try {
            CommandResult _ = run("rm -f -- \"$1\"", emptyInput(), draft);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Throws if an upload command has failed: HTTP 507 for a full disk, and otherwise 409.
    private static void requireWriteSuccess(String path, CommandResult result) throws HttpRefusal {
        if (result.status() != 0) {
            int status = result.errors().contains("No space left") ? 507 : 409;
            throw new HttpRefusal(
                    status,
                    RefusalText.FILE_NOT_WRITTEN.format(path, result.errors().strip()));
        }
    }

    /// Deletes a file, or a directory recursively.
    ///
    /// @throws HttpRefusal 409 with the error output of `rm`
    public void delete(String path) throws IOException {
        CommandResult result = run("rm -r -- \"$1\"", emptyInput(), path);
        if (result.status() != 0) {
            throw new HttpRefusal(409, result.errors().strip());
        }
    }

    /// Returns an empty stream, as the stdin of a command without input.
    private static InputStream emptyInput() {
        return InputStream.nullInputStream();
    }

    /// An input stream that fails with HTTP 413 when an upload of unknown length exceeds the maximum file size.
    private static final class SizeLimitedInput extends FilterInputStream {
        /// The bytes that the upload may still send before exceeding the maximum file size.
        private long remainingBytes = FILE_BYTES_MAX;

        SizeLimitedInput(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = super.read(target, offset, length);
            remainingBytes -= Math.max(0, count);
            if (remainingBytes < 0) {
                throw new HttpRefusal(413, RefusalText.FILE_TOO_LARGE.format(FILE_BYTES_MAX >> 20));
            }
            return count;
        }
    }
}
