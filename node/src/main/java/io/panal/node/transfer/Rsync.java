package io.panal.node.transfer;

import io.panal.kernel.system.XxHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The two ends of rsync. It creates and deletes names, and sets links and attributes.
///
/// It never writes into an existing file (`--inplace`), which would change the file's other names too. Those files
/// are patched before, so in the first pass it skips them, and in the last it finds their sizes and times equal.
final class Rsync {
    private static final List<String> OPTIONS =
            List.of("--numeric-ids", "--delete-before", "--force", "--no-inc-recursive", "--modify-window=-1");
    /// In the place of ssh: joins the client to the descriptors 3 and 4, which are our pipes.
    private static final String CLIENT = """
            exec rsync -e 'sh -c "exec 5<&0; cat <&5 >&4 & exec cat <&3"' "$@" 3<&0 4>&1 1>&2 </dev/null
            """;
    /// Files vanish or change their kind while the service runs.
    private static final Set<Integer> HARMLESS_WHILE_RUNNING = Set.of(0, 23, 24);

    private Rsync() {}

    /// @param side `source` or `target`
    static void require(String side) throws CopyRefusedException {
        if (!Program.isInstalled("rsync") || !XxHash.isInstalled()) {
            throw new CopyRefusedException(
                    "the %s node lacks rsync or libxxhash: install them there (Debian: apt-get install rsync) and restart its daemon if libxxhash was missing"
                            .formatted(side));
        }
    }

    static Program sending(Pass pass, Path root, Path data) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", CLIENT, "sh", "-aHAXXSW"));
        command.addAll(List.of("--filter=+x user.*", "--filter=+x security.capability", "--filter=-x *"));
        command.addAll(options(pass));
        command.addAll(List.of("/data/", "target:/data/"));
        return new Program("rsync on the source", Sandbox.reading(root, data).around(command), harmless(pass));
    }

    /// The target takes no options from the source. These are what the client of rsync 3.2 would pass through ssh.
    static Program receiving(Pass pass, Path root, Path data) throws IOException {
        List<String> command = new ArrayList<>(List.of("rsync", "--server", "-lWHogDtpAXXrSe.LsfxCIvu"));
        command.addAll(options(pass));
        command.addAll(List.of(".", "/data/"));
        return new Program("rsync on the target", Sandbox.writing(root, data).around(command), harmless(pass));
    }

    private static List<String> options(Pass pass) {
        List<String> options = new ArrayList<>(OPTIONS);
        if (pass == Pass.FIRST) {
            options.add("--ignore-existing");
        }
        return options;
    }

    private static Set<Integer> harmless(Pass pass) {
        return pass == Pass.FIRST ? HARMLESS_WHILE_RUNNING : Set.of(0);
    }
}
