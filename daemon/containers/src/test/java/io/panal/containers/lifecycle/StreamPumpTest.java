package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NamedPipes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [StreamPump] detects the end of a named pipe only when the pipe has no writer.
class StreamPumpTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private final StreamPump.Sink sink = new StreamPump.Sink() {
        @Override
        public boolean onBytes(byte[] bytes, int length) {
            received.write(bytes, 0, length);
            return true;
        }

        @Override
        public void onEnd() {}
    };

    private Path pipe() throws IOException {
        Path pipe = directory.resolve("pipe");
        NamedPipes.make(pipe);
        return pipe;
    }

    @Test
    void aPipeThatNeverHadAWriterEndsWhenPolled() throws Exception {
        try (var pump = new StreamPump()) {
            var source = pump.read(pipe(), sink);

            source.poll();

            assertThat(source.endLatch().await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aPipeWithAWriterStaysOpenWhenPolled() throws Exception {
        try (var pump = new StreamPump()) {
            Path pipe = pipe();
            var source = pump.read(pipe, sink);
            try (var writer = Files.newOutputStream(pipe)) {
                source.poll();
                writer.write("late".getBytes(StandardCharsets.UTF_8));
            }

            assertThat(source.endLatch().await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(received.toString(StandardCharsets.UTF_8)).isEqualTo("late");
        }
    }
}
