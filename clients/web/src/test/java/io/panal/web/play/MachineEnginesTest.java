package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a playground machine cannot redirect the server to a host socket with a symlink.
class MachineEnginesTest {
    @Test
    void aSymlinkAtAMachinesSocketPathCannotReachAHostSocket(@TempDir Path host) throws IOException {
        Path socket = Files.createDirectories(host.resolve("root/run/panal")).resolve("docker.sock");
        var machine = new MachineEngines.MachineSocket(host.resolve("root"));
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            try (var connection = machine.connect()) {
                assertThat(connection.isConnected()).isTrue();
            }

            Files.createSymbolicLink(socket, Files.move(socket, host.resolve("of-host.sock")));

            assertThatThrownBy(machine::connect).isInstanceOf(ConnectException.class);
        }
    }
}
