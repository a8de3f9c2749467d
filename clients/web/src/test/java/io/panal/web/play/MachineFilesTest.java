package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.HttpRefusal;
import io.panal.machines.model.MachineName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests reading and writing files in a playground machine. The commands run on the test host instead, which has
/// the same programs.
@Timeout(30)
class MachineFilesTest {
    @TempDir
    Path directory;

    private MachineName machine;
    private final MachineShell shell = new MachineShell((_, _, _) -> List.of("env"));
    private MachineFiles files;

    @BeforeEach
    void open() throws IOException {
        machine = MachineName.of("here");
        files = new MachineFiles(shell, machine);
    }

    private static InputStream text(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private static InputStream failingStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the client is gone");
            }
        };
    }

    @Test
    void aFileIsWrittenAtomically() throws IOException {
        Path file = directory.resolve("new/file");
        files.write(file.toString(), text("before"));

        assertThatThrownBy(() -> files.write(file.toString(), new SequenceInputStream(text("half"), failingStream())))
                .hasMessage("the client is gone");

        assertThat(file).hasContent("before");
        assertThat(file.getParent()).isDirectoryContaining("glob:**/file");
        assertThat(files.list(file.getParent().toString()).entries()).hasSize(1);
    }

    @Test
    void onlyRegularFilesAreOverwrittenAndRead() throws IOException {
        assertThatThrownBy(() -> files.write(directory.toString(), text("a"))).isInstanceOf(HttpRefusal.class);
        assertThatThrownBy(() -> files.write("/dev/null", text("a"))).isInstanceOf(HttpRefusal.class);
        assertThatThrownBy(() -> files.isDirectory("/dev/zero")).isInstanceOf(HttpRefusal.class);
        assertThat(files.isDirectory(directory.toString())).isTrue();
        assertThat(Files.isRegularFile(Path.of("/dev/null"))).isFalse();
    }

    @Test
    void aProgramThatClosesStdinEarlyStillReturnsItsExitStatus() throws IOException {
        var much = new ByteArrayInputStream(new byte[1 << 20]);

        assertThat(shell.run(machine, List.of("sh", "-c", "exec <&-; sleep 0.2; exit 3"), much)
                        .status())
                .isEqualTo(3);
    }

    @Test
    void interruptingARequestKillsItsProcesses() throws Exception {
        Path process = directory.resolve("process");
        var ended = new CountDownLatch(1);
        Thread request = Thread.ofVirtual().start(() -> {
            try {
                shell.run(
                        machine,
                        "sh -c 'echo $$ >%s.new; mv %s.new %s; exec sleep 1000'; true"
                                .formatted(process, process, process));
            } catch (IOException interrupted) {
                ended.countDown();
            }
        });
        while (!Files.exists(process)) {
            Thread.onSpinWait();
        }
        long number = Long.parseLong(Files.readString(process).strip());

        request.interrupt();

        assertThat(ended.await(10, TimeUnit.SECONDS)).isTrue();
        // The kernel needs a moment to end it.
        ProcessHandle.of(number).ifPresent(left -> assertThat(left.onExit()).succeedsWithin(10, TimeUnit.SECONDS));
    }
}
