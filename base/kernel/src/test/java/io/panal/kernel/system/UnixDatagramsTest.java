package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresPrograms;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the sending of datagrams to unix sockets, with a Python script as the receiver.
class UnixDatagramsTest {
    private static final String RECEIVER = """
            import socket, sys
            name = sys.argv[1]
            s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            s.bind("\\0" + name[1:] if name.startswith("@") else name)
            print("listens", flush=True)
            print(s.recv(100).decode(), flush=True)
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"socket", "@panal/test"})
    @RequiresPrograms("python3")
    void sendsToPathsAndToAbstractNames(String name) throws Exception {
        String address = name.startsWith("@")
                ? name + ProcessHandle.current().pid()
                : folder.resolve(name).toString();
        Process receiver = new ProcessBuilder("python3", "-c", RECEIVER, address).start();
        try (var responses = receiver.inputReader();
                var datagrams = UnixDatagrams.open()) {
            assertThat(responses.readLine()).isEqualTo("listens");

            datagrams.send(Path.of(address), "READY=1".getBytes(StandardCharsets.UTF_8));

            assertThat(responses.readLine()).isEqualTo("READY=1");
        } finally {
            receiver.destroy();
        }
    }
}
