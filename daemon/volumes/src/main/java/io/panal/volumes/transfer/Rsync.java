package io.panal.volumes.transfer;

import io.panal.kernel.system.XxHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Builds the sandboxed rsync commands for both sides of a volume copy. rsync creates and deletes files, and sets
/// links and attributes.
///
/// rsync never writes into an existing file (`--inplace`), which would change the file's other hard links too.
/// Panal updates the content of existing files beforehand. rsync therefore skips these files in the first copy
/// pass, and only sets their attributes in the last pass.
final class Rsync {
    /// The shell script that starts the rsync client without ssh. A substitute remote shell connects rsync to the
    /// daemon's pipes on file descriptors 3 and 4.
    ///
    /// `cat` would hang on Ubuntu 26.04: that of uutils 0.8 uses splice(2), which locks the pipe while it waits for
    /// rsync's socket, so that the daemon cannot read what rsync has already sent.
    static final String CLIENT_SCRIPT = """
            exec rsync -e 'sh -c "exec 5<&0; dd bs=128K status=none <&5 >&4 & exec dd bs=128K status=none <&3"' "$@" 3<&0 4>&1 1>&2 </dev/null
            """;
    /// The exit statuses of rsync that are accepted while the service runs, when files may vanish or change their
    /// type.
    private static final Set<Integer> FIRST_PASS_EXIT_STATUSES = Set.of(0, 23, 24);

    /// The command prefix that pins glibc's mmap threshold at the initial 128 KiB (mallopt(3)).
    ///
    /// Debian 12's rsync 3.2.7 allocates large, zeroed, mostly unused blocks for each directory. Once glibc
    /// has raised the threshold, the blocks become resident: 14,000 directories took more than 1.5 GB. The same
    /// happens beyond glibc's default limit of 65,536 mapped blocks, so the prefix lifts that limit.
    private static final List<String> MMAP_THRESHOLD_PREFIX =
            List.of("env", "MALLOC_MMAP_THRESHOLD_=131072", "MALLOC_MMAP_MAX_=" + Integer.MAX_VALUE);

    private Rsync() {}

    /// Checks that this node has rsync and libxxhash.
    ///
    /// @param side the node's role for the error message, such as `source` or `target`
    static void requireInstalled(String side) throws CopyRefusedException {
        if (!PipedProgram.isInstalled("rsync") || !XxHash.isInstalled()) {
            throw new CopyRefusedException(
                    "the %s node lacks rsync or libxxhash: install them there (Debian: apt-get install rsync) and restart its daemon if libxxhash was missing"
                            .formatted(side));
        }
    }

    /// Returns the sandboxed rsync client that reads a volume on the source node.
    ///
    /// @param root the directory for the [Sandbox]
    static PipedProgram senderProgram(Pass pass, Path root, VolumeTree tree) throws IOException {
        List<String> command = new ArrayList<>(MMAP_THRESHOLD_PREFIX);
        command.addAll(List.of("sh", "-c", CLIENT_SCRIPT, "sh", "-aHAXXSW"));
        command.addAll(List.of("--filter=+x user.*", "--filter=+x security.capability", "--filter=-x *"));
        // The target deletes nothing that is excluded.
        tree.skipped().forEach(path -> command.add("--filter=- %s/*".formatted(path.isEmpty() ? "" : "/" + path)));
        command.addAll(options(pass));
        command.addAll(List.of("/data/", "target:/data/"));
        return new PipedProgram(
                "rsync on the source",
                Sandbox.forReading(root, tree.top()).wrapCommand(command),
                acceptedExitStatuses(pass));
    }

    /// Returns the `rsync --server` command that receives a volume's files on the target node. The target accepts
    /// no options from the source node, so the command hard-codes the options that an rsync 3.2 client would pass
    /// through ssh.
    static PipedProgram receiverProgram(Pass pass, Path root, Path data) throws IOException {
        String letters = "-lWHogDtpAXXrSe.%sLsfxCIvu".formatted(pass == Pass.FIRST ? "i" : "");
        List<String> command = new ArrayList<>(MMAP_THRESHOLD_PREFIX);
        command.addAll(List.of("rsync", "--server", letters));
        command.addAll(options(pass));
        command.addAll(List.of(".", "/data/"));
        return new PipedProgram(
                "rsync on the target", Sandbox.forWriting(root, data).wrapCommand(command), acceptedExitStatuses(pass));
    }

    /// Returns the rsync options that sender and receiver share for the first or last pass of a volume copy.
    ///
    /// The last pass builds the whole file list up front, so that rsync finds the target of a new hard link. The
    /// first pass avoids that mode, in which rsync 3.2.7 fails with a protocol error if hard links vanish during
    /// the copy.
    private static List<String> options(Pass pass) {
        List<String> options = new ArrayList<>(List.of("--numeric-ids", "--force", "--modify-window=-1"));
        options.addAll(
                switch (pass) {
                    case FIRST -> List.of("--delete-during", "--ignore-existing");
                    case LAST -> List.of("--delete-before", "--no-inc-recursive", "--size-only");
                });
        return options;
    }

    /// Returns the rsync exit statuses that count as success. The first copy pass tolerates files that vanish.
    private static Set<Integer> acceptedExitStatuses(Pass pass) {
        return pass == Pass.FIRST ? FIRST_PASS_EXIT_STATUSES : Set.of(0);
    }
}
