package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.codec.PackedFiles;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the stack planner translates a bind mount, both on a client that runs on the manager `m` and on a
/// client outside the swarm.
class BindMountsTest {
    /// A fake client host that derives each file from the path's name: `new` is missing, `key` has mode 0600, and
    /// `large` has 600,000 bytes.
    ///
    /// @param isNode whether the client runs on the manager `m`
    private record FakeClientHost(boolean isNode) implements ClientHost {
        @Override
        public boolean exists(String path) {
            return !path.endsWith("new");
        }

        @Override
        public Files readFiles(String path, int atMostBytes) {
            var file = new PackedFiles.Entry(
                    "",
                    PackedFiles.Kind.FILE,
                    path.contains("key") ? 0600 : 0644,
                    new PackedFiles.Owner(7, 8),
                    new byte[path.contains("large") ? 600_000 : 1]);
            return new Files.Whole(new PackedFiles(List.of(file)));
        }

        @Override
        public Sharing findSharingNode(String path) {
            return isNode
                    ? new Sharing.WithNode(
                            Node.create(new Id<>("m"), Node.Role.MANAGER, ""),
                            List.of(Node.create(new Id<>("w"), Node.Role.WORKER, "")))
                    : new Sharing.None("it is far");
        }
    }

    /// Plans a stack whose first service mounts `volume`, and returns the remarks and that service's JSON, or
    /// "refused" and the problems.
    private static String planWithVolume(boolean isNode, String volume, String extraKeys) {
        String yaml = "services: {a: {image: x, volumes: [%s], %s}, b: {image: x, volumes: ['%s:/b']}}"
                .formatted(volume, extraKeys, volume.contains("shared") ? "./shared/in" : "/run/b");
        var folder = new ProjectFolder(Path.of("nowhere"), Map.of("compose.yaml", yaml), Map.of());
        var request = new Request("/project", List.of(), List.of(), List.of(), Optional.of("s"), new TreeMap<>());
        var read = (ReadResult.Read) Projects.read(request, folder);
        return switch (Stacks.plan(read.project(), folder, new FakeClientHost(isNode), Map.of())) {
            case Planning.Refused refused -> "refused " + refused.problems();
            case Planning.Planned planned ->
                planned.remarks()
                        + new String(Codec.JSON.write(planned.plan().services().getFirst()), StandardCharsets.UTF_8);
        };
    }

    @ParameterizedTest(name = "{1} {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            false | ./conf:/c:ro       | ``                     | "Configs":[{"File":{"Name":"/c","UID":"0","GID":"0","Mode":420} | Mounts
            false | ~/key:/c:ro        | ``                     | "Secrets":[{"File":{"Name":"/c","UID":"7","GID":"8","Mode":384} | Configs
            false | ./a:/x/y:ro, ./b:/x_y:ro | ``               | "ConfigName":"s_a_x_y-                 | Mounts
            true  | ./large:/c:ro      | ``                     | "Configs"                              | node.id
            true  | ./large-key:/c:ro  | ``                     | has private files and is larger than 500KiB | refused
            true  | ./new:/c:ro        | ``                     | /project/new does not exist            | node.id
            true  | ./new:/c           | ``                     | it is new and starts empty             | refused
            true  | {type: bind, source: ./new, target: /c} | `` | /project/new does not exist           | node.id
            true  | ./shared:/c:ro     | ``                     | services.b.volumes[0] can write there  | Configs
            false | ./data:/c          | ``                     | , and it is far: write                 | node.id
            true  | ./data:/c          | deploy: {replicas: 3, placement: {constraints: [node.role==manager]}} | ["node.role==manager","node.id==m"] | empty
            true  | ./data:/c          | deploy: {placement: {constraints: [node.role==worker]}}      | rejects the task              | node.id
            true  | ./data:/c          | deploy: {placement: {constraints: [node.role==worker]}}      | "Source":"/project/data"      | CreateMountpoint
            true  | ./data:/c          | deploy: {replicas: 2, placement: {max_replicas_per_node: 1}} | allows only 1 of 2 tasks      | node.id
            true  | ./data:/c          | deploy: {mode: global} | is global and also runs on             | node.id
            true  | ./data:/c          | deploy: {mode: global, placement: {constraints: [node.role==manager]}} | node.id==m | refused
            false | {target: /c, type: volume, bind: {selinux: z}} | `` | no SELinux labels               | no effect
            true  | /project/conf:/c:ro | ``                    | "Source":"/project/conf"               | CreateMountpoint
            true  | /srv/data:/c       | ``                     | each node has its own /srv/data        | CreateMountpoint
            true  | /srv/data:/c       | deploy: {placement: {constraints: [node.hostname==w]}} | CreateMountpoint | each node
            false | /srv/data:/c:ro    | deploy: {mode: global} | /srv/data                              | CreateMountpoint
            false | /var/run/docker.sock:/s, /etc/timezone:/t:ro | `` | "ReadOnly":true,"BindOptions":{} | each node
            """)
    void aBindMountIsCopiedPinnedOrRejected(
            boolean isNode, String volume, String extraKeys, String expected, String unexpected) {
        assertThat(planWithVolume(isNode, volume, extraKeys)).contains(expected).doesNotContain(unexpected);
    }
}
