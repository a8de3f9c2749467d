package io.panal.network.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that hostile tasks cannot exhaust the TCP connections or the memory of the DNS resolver, which all
/// tasks of a node share.
@Timeout(60)
class ResolverTest {
    private static final int TIMEOUT_MILLIS = 10_000;
    /// A DNS message with an opcode that name servers reject, so that the test needs no upstream server.
    private static final byte[] QUERY = {0, 1, 0x10, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 'a', 0, 0, 1, 0, 1};

    private final List<Socket> clients = new ArrayList<>();
    private Resolver resolver;

    @BeforeEach
    void start() throws IOException {
        resolver = Resolver.start(new UpstreamServers(NetworkNamespace.ofProcess(), Path.of("/dev/null")));
    }

    @AfterEach
    void close() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        resolver.close();
    }

    private Resolver.Sockets registerTask(String id) throws IOException {
        Resolver.Sockets sockets = Resolver.Sockets.openHere();
        resolver.serve(
                id,
                new Resolver.Client(
                        sockets,
                        List.of(),
                        List.of(),
                        Map.of(),
                        List.of(),
                        false,
                        Optional.empty(),
                        new SearchDomains(List.of())));
        return sockets;
    }

    private InputStream connectAndQuery(Resolver.Sockets task) throws IOException {
        Socket client = new Socket(Resolver.ADDRESS, task.tcpPort());
        clients.add(client);
        client.setSoTimeout(TIMEOUT_MILLIS);
        client.getOutputStream().write(lengthPrefixedQuery());
        return client.getInputStream();
    }

    private static byte[] lengthPrefixedQuery() {
        return ByteBuffer.allocate(2 + QUERY.length)
                .putShort((short) QUERY.length)
                .put(QUERY)
                .array();
    }

    @Test
    void limitsTheConnectionsOfOneTask() throws IOException {
        Resolver.Sockets hostile = registerTask("hostile");
        int responseCount = 0;
        for (int i = 0; i < 100; i++) {
            responseCount += hasResponse(connectAndQuery(hostile)) ? 1 : 0;
        }

        assertThat(responseCount).isEqualTo(64);
        assertThat(hasResponse(connectAndQuery(registerTask("other")))).isTrue();
    }

    @Test
    void manyHostileTasksCannotBlockAnotherTask() throws IOException {
        // Each connection sends the longest query.
        byte[] query = ByteBuffer.allocate(2 + 65_535)
                .putShort((short) 65_535)
                .put(QUERY)
                .array();
        long fitting = MemoryAccount.OF_DAEMON.capacityBytes() / 2 / (4 * 65_535);
        InputStream early = connectAndQuery(registerTask("early"));
        assertThat(hasResponse(early)).isTrue();
        List<Socket> hostile = new ArrayList<>();
        for (int task = 0; hostile.size() <= fitting; task++) {
            // The resolver closes a connection that stays silent.
            clients.getFirst().getOutputStream().write(lengthPrefixedQuery());
            int port = registerTask("hostile-" + task).tcpPort();
            for (int i = 0; i < 64; i++) {
                hostile.add(new Socket(Resolver.ADDRESS, port));
                clients.add(hostile.getLast());
                hostile.getLast().getOutputStream().write(query);
                boolean _ = hasResponse(hostile.getLast().getInputStream());
            }
        }

        assertThat(hasResponse(connectAndQuery(registerTask("late")))).isTrue();
        assertThat(hostile).anyMatch(ResolverTest::isClosed);
        assertThat(isClosed(clients.getFirst())).isFalse();
    }

    private static boolean isClosed(Socket client) {
        try {
            client.setSoTimeout(1);
            client.getInputStream().readAllBytes();
            return true;
        } catch (IOException failed) {
            return !(failed instanceof SocketTimeoutException);
        }
    }

    private static boolean hasResponse(InputStream from) {
        try {
            return from.read() >= 0;
        } catch (IOException reset) {
            return false;
        }
    }
}
