package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.link.ByteStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// Tests the message size limit of streams that are relayed from a node to a manager.
class StreamRelaysTest {
    private record InMemoryStream(Queue<byte[]> messages) implements ByteStream {
        @Override
        public Optional<byte[]> receive() {
            return Optional.ofNullable(messages.poll());
        }

        @Override
        public void send(byte[] message) {
            messages.add(message);
        }

        @Override
        public void end() {}

        @Override
        public void abort(String reason) {}

        @Override
        public void close() {}
    }

    @Test
    void aNodesHugeMessageDoesNotReachTheAskingManager() {
        var node = new InMemoryStream(new ArrayDeque<>());
        var asker = new InMemoryStream(new ArrayDeque<>());
        node.send(new byte[300_000]);
        node.send(new byte[7_900_000]);

        assertThatThrownBy(() -> StreamRelays.copyMessages(node, asker, StreamRelays.MESSAGE_BYTES_MAX))
                .hasMessageContaining("more than 1024 KiB");
        assertThat(asker.messages()).hasSize(1);
    }
}
