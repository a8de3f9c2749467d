package io.panal.volumes.transfer;

import io.panal.kernel.system.XxHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Builds the sandboxed commands for both ends of rsync, which creates and deletes names, and sets links and
/// attributes.
///
/// rsync never writes into an existing file (`--inplace`), which would change the file's other hard links too.
/// Existing files are patched beforehand, so rsync skips these files in the first pass, and only sets their
/// attributes in the last pass.
final class Rsync {
    /// The shell script that starts the rsync client with a replacement for ssh, which connects the client to the
    /// daemon's pipes on file descriptors 3 and 4.
    private static final String CLIENT_SCRIPT = """
            exec rsync -e 'sh -c "exec 5<&0; cat <&5 >&4 & exec cat <&3"' "$@" 3<&0 4>&1 1>&2 </dev/null
            """;
    /// The exit statuses of rsync that are accepted while the service runs, when files may vanish or change their
    /// type.
    private static final Set<Integer> FIRST_PASS_EXIT_STATUSES = Set.of(0, 23, 24);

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

    static PipedProgram senderProgram(Pass pass, Path root, VolumeTree tree) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", CLIENT_SCRIPT, "sh", "-aHAXXSW"));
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

    /// Returns the rsync server for the target. The target accepts no options from the source, and uses the
    /// options that the client of rsync 3.2 would pass through ssh.
    static PipedProgram receiverProgram(Pass pass, Path root, Path data) throws IOException {
        String letters = "-lWHogDtpAXXrSe.%sLsfxCIvu".formatted(pass == Pass.FIRST ? "i" : "");
        List<String> command = new ArrayList<>(List.of("rsync", "--server", letters));
        command.addAll(options(pass));
        command.addAll(List.of(".", "/data/"));
        return new PipedProgram(
                "rsync on the target", Sandbox.forWriting(root, data).wrapCommand(command), acceptedExitStatuses(pass));
    }

    /// Returns the options that both ends of rsync use in a pass.
    ///
    /// Only the last pass builds the whole file list first, so that rsync finds the file to which a new hard link
    /// refers. In that mode, rsync 3.2.7 fails with a protocol error if hard links vanish meanwhile.
    private static List<String> options(Pass pass) {
        List<String> options = new ArrayList<>(List.of("--numeric-ids", "--force", "--modify-window=-1"));
        options.addAll(
                switch (pass) {
                    case FIRST -> List.of("--delete-during", "--ignore-existing");
                    case LAST -> List.of("--delete-before", "--no-inc-recursive", "--size-only");
                });
        return options;
    }

    private static Set<Integer> acceptedExitStatuses(Pass pass) {
        return pass == Pass.FIRST ? FIRST_PASS_EXIT_STATUSES : Set.of(0);
    }
}
