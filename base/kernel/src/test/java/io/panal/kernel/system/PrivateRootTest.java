package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that no thread of the process stays inside an untrusted root directory or network namespace.
@Timeout(120)
@RequiresRoot
class PrivateRootTest {
    @TempDir
    private Path root;

    /// Verifies that waking a virtual thread from within a private root starts no carrier thread that inherits the
    /// root. Runs in a separate JVM whose scheduler is sized for many CPUs and has not started the carriers yet.
    @Test
    void wakingVirtualThreadsStartsNoCarrierInThePrivateRoot() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xlog:disable",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Djdk.virtualThreadScheduler.parallelism=64",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        WakeupProgram.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(process.inputReader().lines()).containsExactly("sees the host: true");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void workInANetworkNamespaceCannotStartAThread() throws Exception {
        NetworkNamespace.NamespaceAction<Thread> starting =
                () -> Thread.ofPlatform().start(() -> {});
        var named = new NetworkNamespace(Path.of("/proc/thread-self/ns/net"));

        assertThatThrownBy(() -> named.enter(starting)).hasMessageContaining("unable to create native thread");
        assertThatThrownBy(() -> NetworkNamespace.inTemporary(starting))
                .hasMessageContaining("unable to create native thread");
    }

    /// The main class of the child JVM. Wakes a virtual thread from within a private root, and prints whether the
    /// thread still sees the host's files.
    static final class WakeupProgram {
        private static volatile long endNanos = Long.MAX_VALUE;

        public static void main(String[] words) throws Exception {
            Path root = Path.of(words[0]);
            var signal = new Semaphore(0);
            var seen = new Semaphore(0);
            Thread sleeper = Thread.startVirtualThread(() -> {
                signal.acquireUninterruptibly();
                seen.release(Files.exists(root) ? 1 : 0);
            });
            while (sleeper.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            // Keeps every carrier busy, so that waking the sleeper needs another.
            var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            var began = new Semaphore(0);
            for (int busy = 0; busy < scheduler.getPoolSize(); busy++) {
                Thread.startVirtualThread(() -> {
                    began.release();
                    while (System.nanoTime() < endNanos) {
                        Thread.onSpinWait();
                    }
                });
                began.acquire();
            }
            PrivateRoot.run(root, List.of(), () -> {
                endNanos = System.nanoTime() + 500_000_000;
                signal.release();
                return true;
            });
            sleeper.join();
            System.out.println("sees the host: " + seen.tryAcquire());
        }
    }
}
