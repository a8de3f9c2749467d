package io.panal.node.engine.images;

import io.panal.api.host.ContainerConfig;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.builder.dockerfile.Commit;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.engine.HostRequests;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.manifest.Platform;
import io.panal.images.transfer.PullProgress;
import io.panal.kernel.time.Stopwatch;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.formats.UploadedArchive;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `docker commit` and `docker import`, which create an image from a container or from a tar archive.
public final class CommitCalls {
    private static final Logger LOG = System.getLogger(CommitCalls.class.getName());
    /// Matches the names of the request fields that `docker commit` applies to the new image.
    private static final Pattern IMAGE_CONFIG_FIELDS = Pattern.compile(
            "(?i)Entrypoint|Cmd|Env|WorkingDir|User|StopSignal|ExposedPorts|Volumes|Labels|Healthcheck");

    /// Gives access to this host's containers and container events.
    private final ContainerServices host;
    /// Receives the image `import` event for `docker events`.
    private final EventFeed events;
    /// The temporary storage for the archives of `docker import`.
    private final UploadedArchives uploads;

    /// Creates the commit and import handlers for this host.
    ///
    /// @param uploads the temporary storage for imported archives
    public CommitCalls(ContainerServices host, UploadedArchives uploads) {
        this.host = host;
        this.events = host.events();
        this.uploads = uploads;
    }

    /// Registers the handler of `POST /commit`.
    public void routes(Router router) {
        router.on("POST", "/commit", this::commit);
    }

    /// Returns the name under which to store the new image; an internal name if the repository is empty.
    private static List<String> storeNames(String repository, String tag) throws HttpRefusal {
        if (repository.isEmpty()) {
            return List.of(newInternalName());
        }
        return List.of(RegistryCalls.parseNewName(repository, tag).storeName());
    }

    /// Generates a unique store name for an image that the user did not name.
    public static String newInternalName() {
        return ImageStore.UNNAMED + UUID.randomUUID();
    }

    /// Parses the comment, author and Dockerfile changes of a commit or import request.
    ///
    /// @param defaultComment the image's comment if the request has no comment
    private static Commit parseCommit(Call call, List<String> names, String defaultComment) {
        String comment = call.query().text("comment") + call.query().text("message");
        return new Commit(
                comment.isEmpty() ? defaultComment : comment,
                call.query().text("author"),
                call.query().all("changes").stream()
                        .flatMap(String::lines)
                        .filter(line -> !line.isBlank())
                        .toList(),
                names);
    }

    /// Creates an image from a container, which is paused meanwhile by default.
    private void commit(Call call) throws IOException {
        Stopwatch stopwatch = Stopwatch.start();
        ContainerConfig settings = parseImageConfig(call);
        Container container = host.lookup().require(call.query().text("container"));
        List<String> names = storeNames(call.query().text("repo"), call.query().text("tag"));
        List<ContainerConfig> configurations =
                List.of(ContainerDetails.of(container).config(), settings);
        boolean pauses = call.query().isSet("pause", true)
                && container.state() instanceof ContainerState.Running running
                && !running.paused()
                && tryPause(container.id());
        try {
            StoredImage image =
                    parseCommit(call, names, "").fromContainer(host.containers(), container, configurations);
            Map<String, String> attributes = Map.of(
                    "comment", call.query().text("comment"),
                    "imageID", image.configuration().id(),
                    "imageRef", ImageStore.isInternal(names.getFirst()) ? "" : ImageNames.shortName(names.getFirst()));
            host.watch().publishLater(container, "commit", attributes, Instant.now());
            host.containers().actionTimes().recordDuration("commit", stopwatch);
            ObjectNode node = JsonBodies.object();
            node.put("Id", image.configuration().id());
            JsonBodies.respondJson(call, 201, node);
        } catch (BuildException wrong) {
            throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
        } finally {
            if (pauses) {
                host.containers().resume(container.id());
            }
        }
    }

    /// Parses the image settings in a commit request's body. Other fields are ignored, because clients may send
    /// the whole `Config` from `inspect`.
    private static ContainerConfig parseImageConfig(Call call) throws IOException {
        ObjectNode kept = JsonBodies.object();
        for (Map.Entry<String, JsonNode> field : JsonBodies.body(call).properties()) {
            if (IMAGE_CONFIG_FIELDS.matcher(field.getKey()).matches()) {
                kept.set(field.getKey(), field.getValue());
            }
        }
        return HostRequests.read(kept.toString(), ContainerConfig.class).body();
    }

    /// Pauses a container for a commit, and returns whether that succeeded. A container that has just exited
    /// cannot be paused, and needs no pause.
    private boolean tryPause(String id) {
        try {
            host.containers().pause(id);
            return true;
        } catch (IOException refused) {
            LOG.log(Level.DEBUG, () -> "committed without a pause container=%s reason=%s".formatted(id, refused));
            return false;
        }
    }

    /// Handles `docker import`: `POST /images/create` with a root file system archive as the body.
    void importArchive(Call call) throws IOException {
        if (!call.query().text("fromSrc").equals("-")) {
            throw new HttpRefusal(
                    501, "importing from a URL is not supported; download it and give it to docker import -");
        }
        Platform platform = Platforms.requestedPlatform(call).orElse(BuildPlatform.NATIVE);
        if (!platform.os().equals(Platform.ofHost().os())) {
            throw new HttpRefusal(400, "operating system is not supported: this host stores only images for linux");
        }
        List<String> names = storeNames(call.query().text("repo"), call.query().text("tag"));
        var lines = new ProgressLines(call.exchange());
        try (UploadedArchive upload = uploads.store(call.exchange().body())) {
            StoredImage image = parseCommit(call, names, "Imported from -")
                    .fromArchive(host.containers(), upload.archive(), platform);
            String id = image.configuration().id();
            events.publishLocal("image", "import", id, Map.of("name", id), Instant.now());
            lines.accept(PullProgress.line(id));
            lines.close();
        } catch (BuildException wrong) {
            throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
        }
    }
}
