package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.codec.PackedFiles;
import io.panal.api.codec.PackedFiles.Entry;
import io.panal.api.codec.PackedFiles.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.containers.plan.MountPlan;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskRequests;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a task's secrets and packed files are written to disk, with names, owners and modes.
class TaskFilesTest {
    private final TaskFiles files;

    TaskFilesTest(@TempDir Path directory) {
        files = new TaskFiles(directory);
    }

    private List<MountPlan> writeFiles(String containerSpec) throws IOException {
        return writeFiles(containerSpec, "word".getBytes(StandardCharsets.UTF_8));
    }

    private List<MountPlan> writeFiles(String containerSpec, byte[] content) throws IOException {
        String spec = "{\"ContainerSpec\":%s}".formatted(containerSpec);
        Assignment order = new Assignment(
                new Id<>("t1"),
                1,
                TaskState.RUNNING,
                new Assignment.ServiceIdentity(new Id<>("s1"), "web", Map.of()),
                Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), TaskSpec.class),
                List.of(),
                List.of(),
                false,
                false,
                Map.of("x1", Base64.getEncoder().encodeToString(content)),
                "");
        return files.write(order, TaskRequests.container(order));
    }

    private static String describe(MountPlan mount) throws IOException {
        Path file = Path.of(((MountPlan.Bind) mount).source());
        return "%s %s:%s %o %s"
                .formatted(
                        mount.target(),
                        Files.getAttribute(file, "unix:uid"),
                        Files.getAttribute(file, "unix:gid"),
                        (int) Files.getAttribute(file, "unix:mode") & 07777,
                        Files.readString(file));
    }

    @Test
    @RequiresRoot
    void eachReferenceToASecretHasItsOwnNameOwnerAndMode() throws IOException {
        List<String> found = new ArrayList<>();
        for (MountPlan mount : writeFiles("""
                {"Secrets": [
                   {"SecretID": "x1", "SecretName": "s",
                    "File": {"Name": "s", "UID": "0", "GID": "0", "Mode": 292}},
                   {"SecretID": "x1", "SecretName": "s",
                    "File": {"Name": "other", "UID": "1000", "GID": "1001", "Mode": 256}},
                   {"SecretID": "unknown", "SecretName": "u"}],
                 "Configs": [
                   {"ConfigID": "x1", "ConfigName": "c",
                    "File": {"Name": "/etc/c", "UID": "7", "GID": "0", "Mode": 493}},
                   {"ConfigID": "x1", "ConfigName": "c"}]}""")) {
            found.add(describe(mount));
        }

        assertThat(found)
                .containsExactly(
                        "/run/secrets/s 0:0 444 word",
                        "/run/secrets/other 1000:1001 400 word",
                        "/etc/c 7:0 755 word",
                        "/c 0:0 444 word");
    }

    @Test
    @RequiresRoot
    void packedFilesKeepTheirModesAndOwnersAndNoLinkIsFollowed(@TempDir Path outside) throws IOException {
        Path marker = Files.writeString(outside.resolve("marker"), "untouched");
        var user = new PackedFiles.Owner(1000, 1001);
        byte[] packed = new PackedFiles(List.of(
                        new Entry("", Kind.DIRECTORY, 0750, user, new byte[0]),
                        new Entry("d", Kind.DIRECTORY, 0500, user, new byte[0]),
                        new Entry("d/key", Kind.FILE, 0400, user, "word".getBytes(StandardCharsets.UTF_8)),
                        new Entry(
                                "out", Kind.LINK, 0777, user, marker.toString().getBytes(StandardCharsets.UTF_8))))
                .serialize();

        var mount =
                (MountPlan.Bind) writeFiles("{\"Configs\": [{\"ConfigID\": \"x1\", \"ConfigName\": \"c\"}]}", packed)
                        .getFirst();

        Path top = Path.of(mount.source());
        assertThat(describe(new MountPlan.Bind(top + "/d/key", "key", true, "")))
                .isEqualTo("key 1000:1001 400 word");
        assertThat(Files.getAttribute(top, "unix:mode")).isEqualTo(040750);
        assertThat(Files.readSymbolicLink(top.resolve("out"))).isEqualTo(marker);
        assertThat(Files.getAttribute(marker, "unix:uid")).isEqualTo(0);
        files.remove(new Id<>("t1"));
        assertThat(top).doesNotExist();
        assertThat(marker).hasContent("untouched");
    }

    @Test
    void aNonNumericUidIsRejected() {
        assertThatThrownBy(() -> writeFiles("""
                {"Secrets": [{"SecretID": "x1", "SecretName": "s", "File": {"Name": "s", "UID": "bob"}}]}""")).hasMessageContaining("\"bob\"");
    }
}
