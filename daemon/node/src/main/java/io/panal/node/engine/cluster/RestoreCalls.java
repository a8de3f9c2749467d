package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.RightsText;
import io.panal.api.request.ApiRefusal;
import io.panal.core.access.Deployer;
import io.panal.core.access.Stacks;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ChangedFields;
import io.panal.core.engine.Lookup;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.store.View;
import io.panal.core.volume.SecretTags;
import io.panal.core.volume.VolumeClaims;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.manager.runtime.Ids;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.BackupListing;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Gatherers;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the endpoints that list a volume's backups and leftover copies on nodes, and recover the volume from
/// either.
///
/// Applies to pinned volumes, which belong to a single node. `restore` and `adopt` respond with the `ID` of the
/// resulting transfer.
public final class RestoreCalls {
    /// The tolerance for recognizing leftover volume copies that come from the same move or restore, and so are
    /// consistent with each other.
    ///
    /// The copies' timestamps differ, because a node sets the volumes aside one after another.
    private static final Duration SAME_TRANSFER_TOLERANCE = Duration.ofMinutes(1);

    private static final int CONCURRENT_NODE_QUERIES_MAX = 32;

    /// The longest wait of a deployer's request for those of other deployers.
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(1);

    private final Swarm swarm;
    /// The settings for running restic.
    private final Restic.Setup setup;
    /// Limits the deployers' requests that read a repository at once, because each starts several processes.
    private final Semaphore deployerPermits = new Semaphore(2, true);

    /// Creates the endpoints of this node.
    public RestoreCalls(Swarm swarm, Restic.Setup setup) {
        this.swarm = swarm;
        this.setup = setup;
    }

    /// Registers `snapshots`, `copies`, `restore` and `adopt` under `/panal/volumes/{name}`.
    public void routes(Router router) {
        router.on("GET", "/panal/volumes/{name}/snapshots", call -> respondInTurn(call, () -> listSnapshots(call)))
                .on(
                        "GET",
                        "/panal/volumes/{name}/copies",
                        call -> BackupCalls.respond(call, () -> listCopies(call.name("name"))))
                .on("POST", "/panal/volumes/{name}/restore", call -> respondInTurn(call, () -> restore(call)))
                .on("POST", "/panal/volumes/{name}/adopt", call -> BackupCalls.respond(call, () -> adopt(call)));
    }

    /// Serves a request that reads a repository. A deployer's request waits for a permit.
    private void respondInTurn(Call call, BackupCalls.ResponseSupplier operation) throws IOException {
        BackupCalls.respond(call, () -> {
            if (!Caller.isLimited()) {
                return operation.compute();
            }
            if (!deployerPermits.tryAcquire(QUEUE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new HttpRefusal(429, RequestText.REPOSITORY_READS_BUSY.format());
            }
            try {
                return operation.compute();
            } finally {
                deployerPermits.release();
            }
        });
    }

    /// Returns access to the volume backups that the query parameters `repository` and `node` select.
    private VolumeSnapshots repository(Call call) throws IOException {
        View view = swarm.view();
        Optional<Deployer> deployer = Caller.current().nonAdminUser().map(user -> new Deployer(user, view));
        if (deployer.isPresent()
                && !(call.query().text("repository") + call.query().text("node")).isEmpty()) {
            throw new HttpRefusal(403, RightsText.RESTORE_SOURCE_NEEDS_ADMINISTRATOR.format());
        }
        return new VolumeSnapshots(
                swarm,
                view,
                setup,
                call.query().text("repository"),
                call.query().text("node").isEmpty() ? Optional.empty() : Optional.of(node(call, view)),
                deployer);
    }

    /// Resolves the `node` query parameter to a swarm node.
    private static Node node(Call call, View view) throws HttpRefusal {
        try {
            return Lookup.node(view, call.query().text("node"));
        } catch (ApiRefusal refusal) {
            throw new HttpRefusal(refusal.status(), String.valueOf(refusal.getMessage()));
        }
    }

    /// Returns the response that lists the backups of the requested volume. `Refusal` says why a failed check
    /// forbids a restore with the parameter `snapshot`.
    private Object listSnapshots(Call call) throws IOException, InterruptedException {
        VolumeSnapshots repository = repository(call);
        BackupListing listing = repository.list(call.name("name"));
        return Map.of(
                "Warning",
                listing.warning(),
                "Refusal",
                repository
                        .explainFailedCheck(call.name("name"), call.query().text("snapshot"), listing)
                        .orElse(""),
                "Snapshots",
                listing.backups().stream()
                        .map(backup -> BackupCalls.toJson(backup)
                                .put("IsOwn", backup.author().equals(repository.author())))
                        .toList());
    }

    /// Selects a snapshot of a volume, and submits the restore to the leader. The parameter `with` lists further
    /// volumes as comma-separated `NAME` or `NAME=SNAPSHOT`, which the response reports in `Others`.
    private Object restore(Call call) throws IOException, InterruptedException {
        String name = call.name("name");
        String source =
                call.query().text("source").isEmpty() ? name : call.query().text("source");
        boolean isAlone = call.query().isSet("only") || !source.equals(name);
        VolumeSnapshots repository = repository(call);
        List<PlannedRestore> all =
                new ArrayList<>(List.of(plan(repository, source, call.query().text("snapshot"), isAlone)));
        for (String other : call.query().text("with").split(",", -1)) {
            String[] words = (other + "=").split("=", -1);
            if (!other.isEmpty()
                    && !isAlone
                    && all.stream().flatMap(part -> part.request().sources()).noneMatch(words[0]::equals)) {
                all.add(plan(repository, words[0], words[1], false));
            }
        }
        PlannedRestore first = all.removeFirst();
        View view = repository.view();
        String stack = view.volumeNamed(name)
                .or(() -> view.volumeNamed(source))
                .map(volume -> Stacks.of(volume, view))
                .orElse("");
        Caller.current().recordSubmission(new ChangedFields(name, stack, List.of()));
        submit(
                name,
                first.request()
                        .withOthers(all.stream().map(PlannedRestore::request).toList()));
        first.response()
                .putArray("Others")
                .addAll(all.stream().map(PlannedRestore::response).toList());
        return first.response();
    }

    /// The restore request for a volume, and the JSON that describes the selected snapshot to the client.
    private record PlannedRestore(VolumeRequest.Restore request, ObjectNode response) {}

    /// Selects a backup of the volume `source`, and builds the restore request.
    ///
    /// @param isAlone whether to omit the volumes that were backed up together with `source`
    private static PlannedRestore plan(VolumeSnapshots repository, String source, String snapshot, boolean isAlone)
            throws IOException, InterruptedException {
        VolumeSnapshots.Choice choice = repository.choose(source, snapshot);
        Map<String, String> companions = isAlone ? Map.of() : repository.companions(source, choice.backup());
        String id = Ids.generate();
        Optional<Id<Node>> reader = repository.reader().map(Node::id);
        var request = new VolumeRequest.Restore(
                id,
                reader,
                repository.requestedSecret(),
                source,
                choice.backup().id(),
                companions,
                isAlone,
                List.of());
        var tags = new SecretTags(repository.secret(source), source);
        ObjectNode response =
                JsonBodies.object().put("ID", id).put("Name", source).put("Warning", choice.warning());
        response.set("Snapshot", BackupCalls.toJson(choice.backup()));
        choice.newer().ifPresent(newer -> response.set("Newer", BackupCalls.toJson(newer)));
        tags.changedSince(choice.backup().tags(), repository.view()).forEach(response.putArray("ChangedSecrets")::add);
        return new PlannedRestore(request, response.set("Companions", Codec.JSON.tree(companions.keySet())));
    }

    /// Sends a change of the named volume to the leader, and throws a rejection as an HTTP error.
    private void submit(String name, VolumeRequest request) throws IOException {
        Command change = new Command.ChangeVolume(name, request);
        var submit = new ApiResult.Submit(
                Caller.current()
                        .nonAdminUser()
                        .<Command>map(user -> new Command.OfUser(user.id(), change))
                        .orElse(change),
                _ -> new ApiResult.HttpResult(200, Optional.empty()));
        ApiResult.HttpResult outcome = submit.toHttpResult(swarm.submit(submit.command()));
        if (outcome.body().isPresent()) {
            throw new HttpRefusal(
                    outcome.status(), outcome.body().get().path("message").asString(""));
        }
    }

    /// Lists the copies of a volume on all nodes. The field `Silent` names the nodes that could not be queried.
    private Object listCopies(String name) throws IOException {
        View view = swarm.view();
        ObjectNode response = JsonBodies.object();
        ArrayNode list = response.putArray("Copies");
        ArrayNode silent = response.putArray("Silent");
        view.nodes().all().stream()
                .sorted(Comparator.comparing(Node::hostname))
                .gather(Gatherers.mapConcurrent(
                        CONCURRENT_NODE_QUERIES_MAX, node -> Map.entry(node, copiesOn(node, name))))
                .forEach(found -> found.getValue()
                        .ifPresentOrElse(
                                copies -> copies.forEach(copy -> list.add(toJson(copy, found.getKey(), view))),
                                () -> silent.add(found.getKey().hostname())));
        return response;
    }

    private static ObjectNode toJson(VolumeInquiries.Copy copy, Node node, View view) {
        boolean isCurrent = view.volumeNamed(copy.name())
                .filter(volume -> volume.isOwnedBy(node.id()))
                .isPresent();
        return JsonBodies.object()
                .put("Name", copy.name())
                .put("NodeID", node.id().value())
                .put("Hostname", node.hostname())
                .put("Kind", isCurrent ? "current" : copy.kind().isEmpty() ? "unpinned" : copy.kind())
                .put("SizeBytes", copy.sizeBytes())
                .put("WrittenAt", Codec.formatInstant(copy.writtenAt()));
    }

    /// Queries a node for the local copies of a volume.
    ///
    /// @return empty if the node is down, does not respond or reports an error
    private Optional<List<VolumeInquiries.Copy>> copiesOn(Node node, String name) {
        try {
            return node.isDown()
                    ? Optional.empty()
                    : Optional.of(swarm.queryVolume(node.id(), new VolumeInquiries.Copies(name)))
                            .filter(response -> response.error().isEmpty())
                            .map(VolumeInquiries.Response::copies);
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// Promotes a leftover copy of a volume, on the requested node, to the volume's current data.
    ///
    /// Unless `only` is set, also promotes the matching copies of the service's other volumes.
    private Object adopt(Call call) throws IOException {
        View view = swarm.view();
        String name = call.name("name");
        Node node = node(call, view);
        String requested = call.query().text("copy");
        List<VolumeInquiries.Copy> fitting = copiesOn(node, name)
                .orElseThrow(() -> new HttpRefusal(503, RequestText.RESTORE_NODE_IS_SILENT.format(node.hostname())))
                .stream()
                .filter(copy -> requested.isEmpty() || copy.name().equals(requested))
                .toList();
        if (fitting.size() != 1) {
            throw new HttpRefusal(
                    fitting.isEmpty() ? 404 : 409,
                    "%s has %s of volume %3$s: name one of `panal volume copies %3$s`"
                            .formatted(node.hostname(), fitting.isEmpty() ? "no such copy" : "several copies", name));
        }
        VolumeInquiries.Copy chosen = fitting.getFirst();
        Map<String, String> copies = new TreeMap<>(Map.of(name, chosen.name()));
        for (String other : call.query().isSet("only")
                ? List.<String>of()
                : VolumeClaims.savedTogether(name, view).stream().skip(1).toList()) {
            Function<VolumeInquiries.Copy, Duration> distance = copy ->
                    Duration.between(copy.retiredAt(), chosen.retiredAt()).abs();
            copies.put(
                    other,
                    copiesOn(node, other).orElse(List.of()).stream()
                            .filter(copy -> distance.apply(copy).compareTo(SAME_TRANSFER_TOLERANCE) < 0)
                            .min(Comparator.comparing(distance))
                            .orElseThrow(() -> new HttpRefusal(
                                    409,
                                    "the service of volume %s also writes to %s, of which %s has no copy of the same moment: adopt with --only if the files need not fit together"
                                            .formatted(name, other, node.hostname())))
                            .name());
        }
        String id = Ids.generate();
        submit(name, new VolumeRequest.Adopt(id, node.id(), copies));
        return Map.of("ID", id);
    }
}
