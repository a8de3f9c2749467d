package io.panal.web.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Tests that the lists of several users need little memory.
class CompactListsTest {
    private static JsonObject readTask(String variable) throws IOException {
        String list = """
                [{"ID": "a", "Spec": {"ContainerSpec": {"Image": "nginx", "Env": ["%s"]}}}]""".formatted(variable);
        return CompactLists.read(PicturePart.TASKS, new ByteArrayInputStream(list.getBytes(UTF_8)))
                .getFirst();
    }

    @Test
    void aTaskLosesItsEnvironmentButStillDiffersByIt() throws IOException {
        assertThat(readTask("A=1").toString()).contains("nginx").doesNotContain("A=1");
        assertThat(readTask("A=1").tree("Spec")).isNotEqualTo(readTask("A=2").tree("Spec"));
    }

    @Test
    void equalTasksShareTheirMemory() throws IOException {
        assertThat(readTask("A=1").map()).isSameAs(readTask("A=1").map());
    }
}
