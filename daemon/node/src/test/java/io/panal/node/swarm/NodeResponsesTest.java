package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Tests that a malformed response from another node causes an `IOException`.
class NodeResponsesTest {
    @ParameterizedTest
    @ValueSource(strings = {"7", "{\"Backups\":7}", "{\"Backups\":[null]}", "{\"Backups\":[{}]}"})
    void aMalformedSnapshotListIsReportedAsANodeFailure(String json) {
        byte[] content = Codec.BINARY.write(Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), JsonNode.class));

        assertThatThrownBy(() -> NodeResponses.read(content, VolumeInquiries.Response.class))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("malformed");
    }
}
