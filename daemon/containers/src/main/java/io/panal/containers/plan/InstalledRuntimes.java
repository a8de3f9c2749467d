package io.panal.containers.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.system.RuntimeRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/// Chooses between this host's runc and crun by their known faults.
final class InstalledRuntimes {
    /// The versions of crun from 1.27 on. Their known faults need a volume or a read-only mount, so they do less
    /// harm than the escapes of an old runc.
    private static final String SAFER_THAN_OLD_RUNC = "1\\.(2[7-9]|3[01])";

    private InstalledRuntimes() {}

    /// Returns whether the crun at this path, which is the faster runtime, is at least as safe as the runc.
    static boolean prefersCrun(String crunPath, String runcPath) {
        // A later major version may have dropped cgroup v1.
        return readRelease(crunPath)
                .filter(crun -> crun.beginsWith("1"))
                .filter(crun -> !hasFaults(crun)
                        || (crun.beginsWith(SAFER_THAN_OLD_RUNC)
                                && readRelease(runcPath)
                                        .filter(InstalledRuntimes::hasFaults)
                                        .isPresent()))
                .isPresent();
    }

    private static Optional<RuntimeRelease> readRelease(String path) {
        try (InputStream out = new ProcessBuilder(path, "--version")
                .redirectErrorStream(true)
                .start()
                .getInputStream()) {
            return RuntimeRelease.parse(new String(out.readAllBytes(), UTF_8));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static boolean hasFaults(RuntimeRelease release) {
        return !release.listUnfixed(readChangelog(release)).isEmpty();
    }

    private static String readChangelog(RuntimeRelease release) {
        try (InputStream file = Files.newInputStream(Path.of(release.changelogPath()));
                var text = new GZIPInputStream(file)) {
            return new String(text.readAllBytes(), UTF_8);
        } catch (IOException _) {
            return "";
        }
    }
}
