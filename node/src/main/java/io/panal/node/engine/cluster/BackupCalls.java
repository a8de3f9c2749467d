package io.panal.node.engine.cluster;

import io.panal.containers.specification.Volumes;
import io.panal.core.codec.Codec;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeSettings;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.Saved;
import io.panal.volumes.backup.SwarmBackups;
import io.panal.volumes.backup.VolumeBackups;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/// Backs up and restores the swarm's state, and lists snapshots. Docker has no such requests.
public final class BackupCalls implements AutoCloseable {
    private final Swarm swarm;
    private final Restic.Setup setup;
    private final StateBackups backups;

    public BackupCalls(Swarm swarm, Restic.Setup setup) {
        this.swarm = swarm;
        this.setup = setup;
        backups = new StateBackups(swarm, setup);
    }

    public void routes(Router router) {
        router.on("POST", "/panal/swarm/backup", call -> answer(call, () -> backUp(call)))
                .on("POST", "/panal/swarm/snapshots", call -> answer(call, () -> snapshots(call)))
                .on("POST", "/panal/swarm/restore", call -> answer(call, () -> restore(call)))
                .on("GET", "/panal/volumes/{name}/snapshots", call -> answer(call, () -> volumeSnapshots(call)));
    }

    private interface Work {
        Object answer() throws IOException, InterruptedException;
    }

    private static void answer(Call call, Work work) throws IOException {
        Object answer;
        try {
            answer = work.answer();
        } catch (HttpRefusal refusal) {
            throw refusal;
        } catch (IOException failed) {
            throw new HttpRefusal(500, String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpRefusal(503, "the daemon stops: try again");
        }
        JsonBodies.json(call, 200, answer);
    }

    /// The body has settings by the last word of their labels, such as `to`.
    private Object backUp(Call call) throws IOException, InterruptedException {
        Map<String, String> settings = new TreeMap<>();
        JsonBodies.body(call)
                .properties()
                .forEach(each -> settings.put(each.getKey(), each.getValue().asString("")));
        Saved saved = backups.backUp(settings);
        return JsonBodies.object().put("Snapshot", saved.snapshot()).put("Notice", saved.notice());
    }

    private Object snapshots(Call call) throws IOException, InterruptedException {
        try (Restic restic = given(JsonBodies.body(call))) {
            return shown(SwarmBackups.list(restic));
        }
    }

    /// This manager reads the repository itself, unless that is a directory of the volume's node.
    private Object volumeSnapshots(Call call) throws IOException, InterruptedException {
        View view = swarm.view();
        String name = call.name("name");
        if (!Volumes.isName(name)) {
            throw new HttpRefusal(400, "\"%s\" is no name for a volume".formatted(name));
        }
        Optional<Volume> volume = view.volumeNamed(name);
        Map<String, String> labels = volume.map(Volume::labels).orElseGet(() -> VolumeClaims.labels(name, view));
        String asked = call.query().text("repository");
        String secretName = asked.isEmpty() ? VolumeSettings.orNone(labels).repository() : asked;
        if (secretName.isEmpty()) {
            throw new HttpRefusal(400, "volume %s names no repository: give its secret with --from".formatted(name));
        }
        Secret secret = VolumeSettings.secret(secretName, labels, view)
                .orElseThrow(() -> new HttpRefusal(404, BackupRuns.lacking(secretName)));
        Repository repository = Repository.of(secret);
        Optional<Node> owner =
                volume.flatMap(Volume::owner).flatMap(view.nodes()::find).filter(node -> !node.isDown());
        if (repository.isDirectory() && owner.isPresent()) {
            return shown(swarm.snapshotsOn(owner.get().id(), secret, name));
        }
        try (var restic = new Restic(repository, setup)) {
            return shown(VolumeBackups.list(restic, name));
        }
    }

    private Object restore(Call call) throws IOException, InterruptedException {
        ObjectNode body = JsonBodies.body(call);
        try (Restic restic = given(body)) {
            Backup backup = SwarmBackups.find(restic, body.path("Snapshot").asString(""));
            return shown(backup)
                    .put(
                            "NodeID",
                            swarm.restore(
                                    MembershipCalls.addresses(body),
                                    body.path("Force").asBoolean(false),
                                    SwarmBackups.read(restic, backup)));
        }
    }

    private Restic given(ObjectNode body) throws IOException {
        return new Restic(Repository.of("the file", body.path("Repository").asString("")), setup);
    }

    private static Object shown(List<Backup> backups) {
        return Map.of("Snapshots", backups.stream().map(BackupCalls::shown).toList());
    }

    private static ObjectNode shown(Backup backup) {
        ObjectNode node = JsonBodies.object()
                .put("ID", Printable.line(backup.id()))
                .put("Time", Codec.text(backup.time()))
                .put("Hostname", Printable.line(backup.host()))
                .put("Method", Printable.line(backup.method()));
        backup.sizeBytes().ifPresent(size -> node.put("SizeBytes", size));
        return node;
    }

    @Override
    public void close() {
        backups.close();
    }
}
