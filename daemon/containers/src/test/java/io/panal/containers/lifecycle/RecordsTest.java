package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containerd.containers.UpdateContainerRequest;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.Containerd;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Verifies that a new daemon starts even if the stored records or files of containers are corrupt or oversized.
@RequiresRoot
class RecordsTest {
    private Host host;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        host = new Host();
    }

    @AfterEach
    void stop() throws IOException {
        host.close();
    }

    private Path directory(String id) {
        return host.directory.resolve("data/containers").resolve(id);
    }

    private String create() throws IOException {
        return host.containers.create(Host.plan("true")).id();
    }

    private void overwrite(String id, String extension, String content) throws ContainersException {
        var request = UpdateContainerRequest.newBuilder();
        request.getContainerBuilder()
                .setId(id)
                .putExtensions(
                        extension, ContainerRecords.toProtobufAny(extension, content.getBytes(StandardCharsets.UTF_8)));
        request.getUpdateMaskBuilder().addPaths("extensions." + extension);
        Containerd.call(() -> host.containerd.containers().update(request.build()));
    }

    @Test
    void containersWithLargeLabelsAreFoundAndShareThem() throws Exception {
        var labels = Map.of("large", "x".repeat(6 << 20));
        for (int i = 0; i < 3; i++) {
            host.containers.create(Host.plan("true").withLabels(labels));
        }

        host.killDaemon();
        host.startDaemon();

        List<String> found = host.containers.list().stream()
                .map(container -> container.plan().labels().get("large"))
                .toList();
        assertThat(found.size()).isEqualTo(3);
        assertThat(found.getFirst().equals(labels.get("large"))).isTrue();
        assertThat(found.getFirst() == found.getLast()).as("one copy in memory").isTrue();
    }

    @Test
    void aCorruptRecordIsSkippedAndKeepsItsFilesWhileOthersLoad() throws Exception {
        List<String> bad = new ArrayList<>();
        for (String content : List.of("{\"plan\":", "{}", "null", "{\"plan\":{\"id\":\"x\"}}")) {
            bad.add(create());
            overwrite(bad.getLast(), ContainerRecords.EXTENSION, content);
        }
        var lacking = host.containers.create(Host.plan("true"));
        ObjectNode record = (ObjectNode) JsonMapper.shared()
                .readTree(ContainerRecords.JSON.writeValueAsBytes(
                        new ContainerRecords.StoredPlan(lacking.plan(), lacking.image())));
        record.withObjectProperty("plan").remove("origin");
        overwrite(lacking.id(), ContainerRecords.EXTENSION, record.toString());
        bad.add(lacking.id());
        // containerd lists by id, so this one ends the list before any other.
        String huge = "0".repeat(64);
        host.containers.create(ContainerPlan.of(huge, "huge", BusyboxImage.NAME));
        overwrite(huge, "first", "x".repeat(9 << 20));
        assertThatThrownBy(() -> overwrite(huge, "second", "x".repeat(9 << 20)))
                .as("containerd stores it, but cannot send it")
                .hasMessageContaining("larger than max");
        bad.add(huge);
        String good = host.run(Host.plan("sleep", "1000"));

        host.killDaemon();
        host.startDaemon();

        assertThat(host.containers.list()).extracting(Container::id).containsExactly(good);
        assertThat(host.state(good).isRunning()).isTrue();
        assertThat(bad).allSatisfy(id -> assertThat(directory(id)).isNotEmptyDirectory());
    }

    @Test
    void aRunningContainerWithDamagedFilesIsFoundRunning() throws Exception {
        String id = host.run(Host.plan("sleep", "1000"));
        int pid = ((ContainerState.Running) host.state(id)).pid();
        String other = create();

        host.killDaemon();
        Files.write(directory(id).resolve("state.json"), new byte[40]);
        Files.writeString(directory(id).resolve("health.json"), "{\"status\":");
        Files.writeString(directory(other).resolve("state.json"), "{}");
        host.startDaemon();

        assertThat(((ContainerState.Running) host.state(id)).pid()).isEqualTo(pid);
        assertThat(host.containers.start(other)).isTrue();
    }
}
