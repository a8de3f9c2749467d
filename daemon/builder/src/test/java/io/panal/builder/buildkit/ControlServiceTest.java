package io.panal.builder.buildkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.panal.buildkit.control.BuildHistoryRequest;
import io.panal.buildkit.control.ControlGrpc;
import io.panal.buildkit.control.SolveRequest;
import io.panal.buildkit.control.StatusRequest;
import io.panal.buildkit.ops.Definition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that BuildKit's gRPC control service does not block a client on an empty build or on the build history.
class ControlServiceTest {
    @Test
    void aClientWaitsNeitherForAnEmptyBuildNorForTheHistory() throws IOException {
        var parts =
                new ControlService.Parts(new AwaitedObjects<>("build"), new AwaitedObjects<>("session"), null, null);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ControlService(parts, null, null, (_, _) -> {}))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try {
            var client = ControlGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
            var history = client.listenBuildHistory(BuildHistoryRequest.getDefaultInstance());

            client.solve(SolveRequest.newBuilder()
                    .setRef("empty")
                    .setDefinition(Definition.getDefaultInstance())
                    .build());

            assertThat(client.status(StatusRequest.newBuilder().setRef("empty").build()))
                    .isExhausted();
            assertThatThrownBy(history::next).hasMessageContaining("keeps no history");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
