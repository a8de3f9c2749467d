package io.panal.kernel.system;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Restarts a long-lived process after its executable or one of its libraries was replaced, as by a security
/// update. Not thread-safe.
///
/// The processes that outlive the daemon have no unit of their own, so no package's script restarts them.
public final class UpgradeWatch {
    private static final System.Logger LOG = System.getLogger(UpgradeWatch.class.getName());

    /// Matches a line of `/proc/PID/maps` for code whose file is deleted; group 1 is the path. Anonymous shared
    /// memory has a deleted file too.
    private static final Pattern DELETED_CODE =
            Pattern.compile("\\S+ ..x. \\S+ \\S+ \\S+ +(/(?!memfd:|dev/|SYSV).*) \\(deleted\\)");

    private static final byte[] ELF_MAGIC = {0x7f, 'E', 'L', 'F'};
    /// The delay after a failed restart, unless the files change again.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /// The program's name, for the log.
    private final String name;
    /// The replaced files at the last restart, each with the identity of the file that was then in its place. The
    /// same files cause no second restart, as a launcher that runs another executable otherwise would.
    private Map<Path, String> attempted = Map.of();
    /// The time for the next attempt; empty unless the last restart failed.
    private Optional<Deadline> retry = Optional.empty();

    /// Replaces a process by one of the installed program.
    public interface Restart {
        /// Performs the restart; after a failure, the previous process should still serve.
        void run() throws IOException, InterruptedException;
    }

    /// Creates the watch for one process and its successors.
    public UpgradeWatch(String name) {
        this.name = name;
    }

    /// Returns the first executable of this name in a colon-separated search path. Ignores relative directories.
    public static Optional<Path> findProgram(String name, String searchPath) {
        return Stream.of(searchPath.split(":"))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns a text that changes whenever a file is replaced or rewritten; an empty string for a missing file.
    public static String identify(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return "%s %d %s".formatted(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns the files whose previous content a process still runs; empty if the process has exited.
    ///
    /// @param installed the executable that a new process would run, which may be in another directory
    public static Set<Path> findReplacedFiles(ProcessHandle process, Path installed) {
        Path directory = Path.of("/proc", Long.toString(process.pid()));
        try {
            Set<Path> replaced = new TreeSet<>();
            new String(Files.readAllBytes(directory.resolve("maps")), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.endsWith(")"))
                    .map(DELETED_CODE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> replaced.add(Path.of(line.group(1))));
            if (!Files.isSameFile(directory.resolve("exe"), installed) && isBinary(installed)) {
                replaced.add(installed);
            }
            return replaced;
        } catch (IOException _) {
            return Set.of();
        }
    }

    /// Returns whether a file is a compiled program. A script is never the executable of a process.
    private static boolean isBinary(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return Arrays.equals(content.readNBytes(ELF_MAGIC.length), ELF_MAGIC);
        }
    }

    /// Runs `restart` if a process has replaced files. A failure is logged, and a later call tries again.
    ///
    /// @param installed the executable that a new process would run
    public void restartIfReplaced(ProcessHandle process, Path installed, Restart restart) throws InterruptedException {
        Map<Path, String> replaced = new TreeMap<>();
        findReplacedFiles(process, installed).forEach(file -> replaced.put(file, identify(file)));
        boolean isRetryDue = retry.filter(Deadline::isOver).isPresent();
        if (replaced.isEmpty() || (replaced.equals(attempted) && !isRetryDue)) {
            return;
        }
        boolean isRepeated = replaced.equals(attempted);
        attempted = replaced;
        retry = Optional.empty();
        try {
            restart.run();
            LOG.log(
                    System.Logger.Level.INFO,
                    () -> "restarted after an upgrade program=%s files=%s".formatted(name, replaced.keySet()));
        } catch (IOException failed) {
            retry = Optional.of(Deadline.after(RETRY_DELAY));
            LOG.log(
                    isRepeated ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    () -> "could not restart after an upgrade program=%s reason=%s"
                            .formatted(name, failed.getMessage()));
        }
    }
}
