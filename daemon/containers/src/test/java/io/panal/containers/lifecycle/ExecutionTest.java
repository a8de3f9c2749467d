package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.logs.LogStream;
import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies how the output of exec processes is buffered for slow readers.
@Timeout(60)
@RequiresRoot
class ExecutionTest {
    private static Host host;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        host = new Host();
    }

    @AfterAll
    static void stop() throws IOException {
        host.close();
    }

    /// Runs a shell script as an exec, and returns the size of the output in bytes. Reads the output only after
    /// the process has been cleaned up.
    private static int lateOutputBytes(String script) throws Exception {
        var id = host.run(Host.plan("sleep", "1000"));
        var execution = host.containers.exec(id, ExecPlan.of("sh", "-c", script));
        var pipes = host.directory.resolve("run/containers").resolve(id);
        var pipe = pipes.resolve(execution.id().substring(0, 16) + "-stdout").toFile();
        assertThat(pipes.resolve("stdout")).exists();
        assertThat(execution.await()).isZero();
        Host.await("the pipes are removed", () -> !pipe.exists());
        var out = new ByteArrayOutputStream();
        execution.forward((_, bytes) -> out.write(bytes));
        return out.size();
    }

    @Test
    void outputLeftInThePipesAtExitIsDelivered() throws Exception {
        // The daemon holds 1 MiB, and the two pipes around the shim 64 KiB each.
        assertThat(lateOutputBytes("dd if=/dev/zero bs=4096 count=286 2>/dev/null"))
                .isEqualTo(286 * 4096);
    }

    @Test
    void aChildThatKeepsWritingDoesNotFillTheMemory() throws Exception {
        assertThat(lateOutputBytes("cat /dev/zero &")).isLessThan(8 << 20);
    }

    @Test
    void aProcessWhoseShimWasKilledEnds() throws Exception {
        var execution = host.containers.exec(host.run(Host.plan("sleep", "1000")), ExecPlan.of("sleep", "1000"));

        ProcessHandle.of(execution.pid())
                .flatMap(ProcessHandle::parent)
                .orElseThrow()
                .destroyForcibly();

        assertThat(execution.await()).isNotZero();
    }

    @Test
    void aPausedStreamResumesAlthoughTheOtherOneHasWritten() throws IOException {
        var resumed = new AtomicInteger();
        var buffer = new OutputBuffer(resumed::incrementAndGet);
        var piece = new byte[1 << 16];
        while (buffer.offer(LogStream.STDOUT, piece, piece.length)) {}
        var pieces = new AtomicInteger();

        buffer.forward((stream, _) -> {
            if (pieces.incrementAndGet() == 1) {
                buffer.offer(LogStream.STDERR, piece, 1);
            } else if (stream == LogStream.STDERR) {
                assertThat(resumed).hasPositiveValue();
                buffer.end();
            }
        });

        assertThat(pieces).hasValue(17);
    }
}
