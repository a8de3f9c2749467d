package io.panal.node.engine.build;

import io.panal.builder.buildkit.BaseImages;
import io.panal.builder.buildkit.Buildkit;
import io.panal.builder.buildkit.StepCache;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildHistory;
import io.panal.builder.dockerfile.Builder;
import io.panal.builder.dockerfile.RemoteContexts;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.StoredImage;
import io.panal.core.codec.Codec;
import io.panal.core.host.BuildParameters;
import io.panal.core.host.HostConfig;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.engine.formats.UploadedArchive;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.engine.images.Platforms;
import io.panal.node.engine.images.RegistryCalls;
import io.panal.node.host.BuildCommandRunner;
import io.panal.node.host.BuildOptions;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/build` endpoints. Runs classic builds, and delegates BuildKit builds.
public final class BuildCalls {
    /// This host's container subsystems, which run the build commands.
    private final ContainerServices host;
    private final LocalImages images;
    /// Finds base images and tags built images in the local store.
    private final BuildkitBuilds builds;
    /// The temporary storage for uploaded build contexts.
    private final UploadedArchives uploads;
    /// Runs the builds that request BuildKit, and owns the build cache.
    private final Buildkit buildkit;

    /// Creates the build endpoints for this host's containers and images.
    ///
    /// @param buildkit the builder for clients that request BuildKit
    public BuildCalls(ContainerServices host, LocalImages images, UploadedArchives uploads, Buildkit buildkit) {
        this.host = host;
        this.images = images;
        this.builds = new BuildkitBuilds(host, images, uploads);
        this.uploads = uploads;
        this.buildkit = buildkit;
    }

    /// Registers the endpoints that run a build, cancel a build and prune the build cache.
    public void routes(Router router) {
        router.on("POST", "/build", this::build)
                .on("POST", "/build/cancel", buildkit::cancel)
                .on("POST", "/build/prune", this::prune);
    }

    /// Handles `POST /build` with the classic builder or BuildKit, and streams the progress.
    private void build(Call call) throws IOException, InterruptedException {
        BuildParameters.Order order = call.read(BuildParameters.Order.class);
        if (!List.of("", "1", "2").contains(order.version())) {
            throw new HttpRefusal(400, "invalid version \"%s\"".formatted(order.version()));
        }
        if (order.result().squash()) {
            throw new HttpRefusal(400, "--squash is not supported: build the image without it");
        }
        if (order.version().equals("2")) {
            try (UploadedArchive upload = uploads.store(call.exchange().body())) {
                buildkit.build(call, upload.archive());
            }
            return;
        }
        List<Reference> tags = new ArrayList<>();
        for (String tag : order.result().tags()) {
            if (!tag.isEmpty()) {
                tags.add(RegistryCalls.parseNewName(tag, ""));
            }
        }
        var lines = new ProgressLines(call.exchange());
        // `docker build -q` prints everything it receives, so it is sent only the image's id or the output of the
        // failed step.
        boolean quiet = order.result().quiet();
        var withheld = new StringWriter();
        Consumer<String> steps = quiet ? withheld::write : lines::sendText;
        try (UploadedArchive upload = uploads.store(call.exchange().body())) {
            StoredImage image = runClassicBuild(call, order, upload, lines, steps);
            tagAndReport(image, tags, lines, steps);
            if (quiet) {
                lines.sendText(image.configuration().id() + "\n");
            }
            lines.close();
        } catch (BuildException failed) {
            if (quiet) {
                lines.sendText(withheld.toString());
            }
            // The output of a failed command is already visible after its step.
            String excerpt = failed.code() != 0 || failed.excerpt().isEmpty() ? "" : "\n\n" + failed.excerpt();
            lines.fail(new HttpRefusal(400, failed.getMessage() + excerpt), failed.code());
        } catch (IOException failed) {
            lines.fail(failed);
        }
    }

    /// Builds an image without BuildKit, from the uploaded or remote context.
    ///
    /// @param steps the receiver of the build's text output
    private StoredImage runClassicBuild(
            Call call, BuildParameters.Order order, UploadedArchive upload, ProgressLines lines, Consumer<String> steps)
            throws IOException, InterruptedException {
        HostConfig hostConfig = BuildOptions.of(order.commands());
        BuildParameters.Source source = order.source();
        String file = source.dockerfile().isEmpty() ? "Dockerfile" : source.dockerfile();
        if (!source.remote().isEmpty()) {
            var request = new RemoteContexts.Request(source.remote(), file, true);
            RemoteContexts.fetch(request, Build.SecretProvider.NOTHING, upload.archive());
        }
        boolean hasCache = source.cachefrom().isEmpty();
        for (String name : source.cachefrom()) {
            hasCache |= new ImageNames(host.containers().images()).find(name).isPresent();
        }
        if (!source.cachefrom().isEmpty()) {
            steps.accept(
                    hasCache
                            ? "[Warning] the build uses this host's cache, not the layers of --cache-from\n"
                            : "[Warning] this host has no image of --cache-from: the build uses no cache\n");
        }
        // An invalid platform gets the status 400, not a line in the build's output.
        var _ = Platforms.requestedPlatform(call);
        var options = new Build.Options(
                buildArguments(source),
                order.result().labels(),
                source.target(),
                source.platform(),
                hasCache && !source.nocache(),
                Set.of(),
                // `panal stack deploy` wants the stages and the history that compose gets, with the classic output.
                call.query().isSet("likebuildkit") ? BuildHistory.BUILDKIT : BuildHistory.CLASSIC);
        Build build = new Build(
                Builder.readDockerfile(upload.archive(), file),
                upload.archive(),
                Map.of(),
                options,
                Build.SecretProvider.NOTHING,
                Builder.readIgnorePatterns(upload.archive(), file));
        Consumer<PullProgress> pulled = order.result().quiet() ? _ -> {} : lines::accept;
        Build.BaseImageResolver bases = new BaseImages(
                images,
                builds,
                source.pull(),
                (name, pull) -> pull.run(RegistryCalls.credentials(registryAuth(call, name)), pulled));
        var surroundings = new Build.Environment(
                host.containers(),
                bases,
                new BuildCommandRunner(host, order.commands().networkmode(), hostConfig)
                        .retainContainers(containerRetention(call)),
                upload.directory());
        StoredImage image = Builder.run(
                build,
                surroundings,
                new ClassicSteps(
                        steps,
                        stage -> lines.sendAux(JsonBodies.object()
                                .put("ID", stage.configuration().id()))));
        List<String> unused = Builder.unusedArguments(build);
        if (!unused.isEmpty()) {
            steps.accept("[Warning] One or more build-args %s were not consumed\n".formatted(unused));
        }
        return image;
    }

    /// Returns which intermediate containers a build keeps, according to the parameters `rm` and `forcerm`.
    private static BuildCommandRunner.Retention containerRetention(Call call) {
        if (call.query().isSet("forcerm")) {
            return BuildCommandRunner.Retention.NONE;
        }
        return call.query().isSet("rm", true) ? BuildCommandRunner.Retention.FAILED : BuildCommandRunner.Retention.ALL;
    }

    /// Returns the build arguments that have a value. An argument without a value is also unset at the client, so
    /// the Dockerfile's default applies.
    private static Map<String, String> buildArguments(BuildParameters.Source source) {
        Map<String, String> arguments = new TreeMap<>();
        source.buildargs().forEach((name, value) -> value.ifPresent(text -> arguments.put(name, text)));
        return arguments;
    }

    /// Extracts the credentials for an image's registry from `X-Registry-Config`, the base64 JSON of credentials
    /// by registry.
    ///
    /// @return the credentials in base64; an empty string if missing or malformed
    private static String registryAuth(Call call, Reference name) {
        try {
            String header = call.exchange().header("X-Registry-Config").orElse("");
            JsonNode all = Codec.JSON.parse(Base64.getUrlDecoder()
                    .decode(header.isEmpty() ? "e30" : header.replace('+', '-').replace('/', '_')));
            String host = name.domain();
            JsonNode entry = host.equals(Reference.DEFAULT_DOMAIN)
                    ? all.path("https://index.%s/v1/".formatted(Reference.DEFAULT_DOMAIN))
                    : all.path(host);
            return entry.isObject()
                    ? Base64.getUrlEncoder().encodeToString(entry.toString().getBytes(StandardCharsets.UTF_8))
                    : "";
        } catch (IllegalArgumentException | Codec.Malformed unreadable) {
            return "";
        }
    }

    /// Tags a built image, and sends the image ID and the success messages to the client.
    private void tagAndReport(StoredImage image, List<Reference> tags, ProgressLines lines, Consumer<String> steps)
            throws IOException {
        String id = image.configuration().id();
        builds.tag(image, tags);
        lines.sendAux(JsonBodies.object().put("ID", id));
        steps.accept("Successfully built %s\n"
                .formatted(id.replaceFirst("^sha256:", "").substring(0, 12)));
        for (Reference tag : tags) {
            steps.accept("Successfully tagged %s\n".formatted(tag.familiar()));
        }
    }

    /// Handles `POST /build/prune`, which deletes build cache entries.
    private void prune(Call call) throws IOException {
        BuildParameters.Prune parameters = call.read(BuildParameters.Prune.class);
        List<StepCache.CacheRecord> prunedEntries = buildkit.cache()
                .prune(new StepCache.Limits(
                        PruneFilters.of(call.query(), Instant.now()).until(),
                        Math.max(parameters.reservedSpace(), parameters.keepStorage()),
                        parameters.maxUsedSpace(),
                        parameters.minFreeSpace()));
        ObjectNode node = JsonBodies.object();
        var deleted = node.putArray("CachesDeleted");
        prunedEntries.forEach(entry -> deleted.add(entry.id()));
        node.put(
                "SpaceReclaimed",
                prunedEntries.stream()
                        .mapToLong(StepCache.CacheRecord::sizeBytes)
                        .sum());
        JsonBodies.respondJson(call, 200, node);
    }
}
