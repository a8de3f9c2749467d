package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.text.Printable;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.BackupListing;
import io.panal.volumes.backup.BackupResult;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.SwarmBackups;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the endpoints that back up and restore the swarm's state. Docker has no such endpoints.
public final class BackupCalls implements AutoCloseable {
    private final Swarm swarm;
    /// The settings for running restic, the backup program.
    private final Restic.Setup setup;
    /// Runs manual and scheduled backups of the swarm's state.
    private final StateBackups backups;
    /// Saves and restores the service images that no external registry has.
    private final BuiltImages images;

    /// Creates the endpoints, and starts the thread for scheduled backups of the swarm's state.
    public BackupCalls(Swarm swarm, Restic.Setup setup, BuiltImages images) {
        this.images = images;
        this.swarm = swarm;
        this.setup = setup;
        backups = new StateBackups(swarm, setup, images);
    }

    /// Registers `backup`, `snapshots` and `restore` under `/panal/swarm`.
    public void routes(Router router) {
        router.on("POST", "/panal/swarm/backup", call -> respond(call, () -> backUp(call)))
                .on("POST", "/panal/swarm/snapshots", call -> respond(call, () -> listSnapshots(call)))
                .on("POST", "/panal/swarm/restore", call -> respond(call, () -> restore(call)));
    }

    /// A backup or restore operation that produces a JSON response body.
    interface ResponseSupplier {
        /// Executes the backup or restore request, and returns the object to send as JSON.
        Object compute() throws IOException, InterruptedException;
    }

    /// Executes a backup or restore request, and sends the result as JSON. Maps an IO failure to status 500, and
    /// an interruption to 503.
    static void respond(Call call, ResponseSupplier operation) throws IOException {
        Object response;
        try {
            response = operation.compute();
        } catch (HttpRefusal refusal) {
            throw refusal;
        } catch (IOException failed) {
            throw new HttpRefusal(500, String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpRefusal(503, "the daemon stops: try again");
        }
        JsonBodies.respondJson(call, 200, response);
    }

    /// Backs up the swarm's state, and returns the snapshot ID with any warnings.
    ///
    /// The request body holds the backup settings. Each key, such as `to`, is the last word of the corresponding
    /// label.
    private Object backUp(Call call) throws IOException, InterruptedException {
        Map<String, String> settings = new TreeMap<>();
        JsonBodies.body(call)
                .properties()
                .forEach(field -> settings.put(field.getKey(), field.getValue().asString("")));
        BackupResult saved = backups.backUp(settings);
        return JsonBodies.object()
                .put("Snapshot", saved.snapshot())
                .put("Notice", saved.notice())
                .put("HasWeakPassword", backups.hasWeakPassword(settings.getOrDefault("to", "")));
    }

    /// Returns the response that lists the swarm backups in the requested repository.
    private Object listSnapshots(Call call) throws IOException, InterruptedException {
        BackupListing listing = repositoryFromRequest(JsonBodies.body(call)).list();
        return Map.of(
                "Warning",
                listing.warning(),
                "Snapshots",
                listing.backups().stream().map(BackupCalls::toJson).toList());
    }

    /// Restores the swarm from the requested backup, and returns the backup's details with this node's ID.
    private Object restore(Call call) throws IOException, InterruptedException {
        ObjectNode body = JsonBodies.body(call);
        SwarmBackups repository = repositoryFromRequest(body);
        Backup backup = repository.find(body.path("Snapshot").asString(""));
        ObjectNode response = toJson(backup);
        ArrayNode missingImages = response.putArray("MissingImages");
        return response.put(
                "NodeID",
                swarm.restore(
                        MembershipCalls.addresses(body),
                        body.path("Force").asBoolean(false),
                        repository.read(
                                backup,
                                images::load,
                                images.newScratchPath(),
                                name -> missingImages.add(Printable.line(name)))));
    }

    /// Returns the backup repository that the `Repository` field describes.
    private SwarmBackups repositoryFromRequest(ObjectNode body) throws IOException {
        return new SwarmBackups(
                Repository.of("the file", body.path("Repository").asString("")), setup);
    }

    static ObjectNode toJson(Backup backup) {
        ObjectNode node = JsonBodies.object()
                .put("ID", Printable.line(backup.shortId()))
                .put("Time", Codec.formatInstant(backup.time()))
                .put("Hostname", Printable.line(backup.host()))
                .put("Method", Printable.line(backup.method()))
                .put("Swarm", Printable.line(backup.author()));
        backup.sizeBytes().ifPresent(size -> node.put("SizeBytes", size));
        if (backup.verdict() != Backup.Verdict.UNCHECKED) {
            node.put("Check", backup.verdict().name().toLowerCase(Locale.ROOT));
        }
        return node;
    }

    @Override
    public void close() {
        backups.close();
    }
}
