package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which repository locks Panal removes as stale, using the host's restic.
@Timeout(300)
@RequiresRoot
class ResticLocksTest {
    private static final String AWAIT_LOCK = "until ls repository/locks | grep -qv tmp; do sleep 0.05; done";

    /// A shell script that forges a restic lock of the host `$1`, `$2` minutes old, with an unused PID. The script
    /// is needed because restic's clock cannot be set. Source: restic's design document, "Keys, Encryption and
    /// MAC".
    private static final String WRITE_LOCK = """
            restic -q --no-cache --no-lock cat masterkey >key
            key() { sed -n "s/.*\\"$1\\": \\"\\(.*\\)\\".*/\\1/p" key | base64 -d | hex; }
            hex() { od -An -v -tx1 | tr -d ' \\n'; }
            head -c 16 /dev/urandom >iv
            printf '{"time":"%s","hostname":"%s","pid":4194303}' "$(date -Is -d "-$2 min")" "${1:-$(uname -n)}" |
                openssl enc -aes-256-ctr -K "$(key encrypt)" -iv "$(hex <iv)" >text
            pad=$(openssl enc -aes-128-ecb -nopad -K "$(key k)" <iv | hex)
            openssl mac -binary -macopt "hexkey:$(key r)$pad" -in text Poly1305 | cat iv text - >lock
            cp lock "repository/locks/$(sha256sum <lock | cut -c-64)"
            """;

    @TempDir
    private Path testDirectory;

    private Restic restic() throws Exception {
        return new Restic(
                Repository.of(
                        "the file", "RESTIC_REPOSITORY=%s/repository\nRESTIC_PASSWORD=p".formatted(testDirectory)),
                new Restic.Setup(
                        "restic",
                        testDirectory.resolve("keys"),
                        testDirectory.resolve("caches"),
                        Duration.ofMinutes(2),
                        Duration.ZERO,
                        Duration.ZERO));
    }

    private void shell(String script) throws Exception {
        var shell = new ProcessBuilder("sh", "-ec", script)
                .directory(testDirectory.toFile())
                .inheritIO();
        shell.environment().putAll(Map.of("RESTIC_REPOSITORY", "repository", "RESTIC_PASSWORD", "p"));
        assertThat(shell.start().waitFor()).isZero();
    }

    private void prune() throws Exception {
        try (Restic restic = restic()) {
            restic.applyRetention("rows", Map.of("last", 1));
        }
    }

    @BeforeEach
    void createRepository() throws Exception {
        shell("restic -q init");
    }

    @ParameterizedTest(name = "{0}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            this host name in another pid namespace | ''                                           | 0  | stays
            a suspended laptop                      | laptop                                       | 40 | stays
            a node that is cut off                  | panal-00000000-0000-0000-0000-000000000000-1 | 4  | stays
            a dead node                             | panal-00000000-0000-0000-0000-000000000000-1 | 31 | goes
            """)
    void onlyTheLockOfAFinishedRunIsRemoved(String holder, String host, int minutes, String fate) throws Exception {
        shell("set -- '%s' %d\n%s".formatted(host, minutes, WRITE_LOCK));
        if (fate.equals("stays")) {
            assertThatThrownBy(this::prune).as(holder).hasMessageContaining("is locked by another restic");
        } else {
            prune();
            assertThat(testDirectory.resolve("repository/locks")).isEmptyDirectory();
        }
    }

    @Test
    void aLockOfThisNodeStaysUntilItsResticIsKilled() throws Exception {
        var end = new Semaphore(0);
        try (Restic restic = restic();
                var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> backup =
                    scope.submit(() -> restic.save("dump", _ -> end.acquireUninterruptibly(), List.of("rows")));
            try {
                shell(AWAIT_LOCK);
                assertThatThrownBy(this::prune).hasMessageContaining("is locked by another restic");
            } finally {
                backup.cancel(true);
            }
        } finally {
            end.release();
        }
        assertThat(testDirectory.resolve("repository/locks")).isNotEmptyDirectory();
        prune();
        assertThat(testDirectory.resolve("repository/locks")).isEmptyDirectory();
    }

    @Test
    void aSnapshotNamesTheRealHost() throws Exception {
        try (Restic restic = restic()) {
            restic.save("dump", to -> to.write(1), List.of("rows"));
            assertThat(restic.list("rows").backups())
                    .extracting(Backup::host)
                    .isEqualTo(Files.readAllLines(Path.of("/proc/sys/kernel/hostname")));
        }
    }
}
