package io.panal.node.engine.build;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import io.panal.api.host.BuildParameters;
import io.panal.builder.buildkit.BaseImages;
import io.panal.builder.buildkit.Buildkit;
import io.panal.builder.buildkit.StackContexts;
import io.panal.builder.buildkit.StepCache;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildHistory;
import io.panal.builder.dockerfile.BuildInputs;
import io.panal.builder.dockerfile.BuildLimit;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.builder.dockerfile.Builder;
import io.panal.builder.dockerfile.ChangedFiles;
import io.panal.builder.dockerfile.RemoteContexts;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress;
import io.panal.kernel.system.DiskSpace;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.engine.formats.UploadedArchive;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.engine.images.Platforms;
import io.panal.node.engine.images.RegistryCalls;
import io.panal.node.host.BuildCommandRunner;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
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
    /// Receives and stores the build contexts of stacks.
    private final ContextCalls contexts;
    /// Admits and limits the builds of deployers.
    private final DeployerBuilds deployers;

    /// Creates the build endpoints for this host's containers and images.
    ///
    /// @param buildkit the builder for clients that request BuildKit
    public BuildCalls(
            ContainerServices host,
            LocalImages images,
            UploadedArchives uploads,
            Buildkit buildkit,
            DeployerBuilds deployers,
            ContextCalls contexts) {
        this.contexts = contexts;
        this.deployers = deployers;
        this.host = host;
        this.images = images;
        this.builds = new BuildkitBuilds(host, images, uploads);
        this.uploads = uploads;
        this.buildkit = buildkit;
    }

    /// Registers the endpoints that run a build, cancel a build and prune the build cache.
    public void routes(Router router) {
        router.on("POST", "/build", this::build)
                .on("POST", "/build/check", BuildCalls::check)
                .on("POST", "/build/cancel", buildkit::cancel)
                .on("POST", "/build/context", contexts::list)
                .on("POST", "/build/prune", this::prune);
    }

    /// Handles `POST /build/check`, which refuses the users and parameters that `POST /build` would refuse. If the
    /// body has a Dockerfile, refuses an invalid one, and responds with its [BuildInputs].
    private static void check(Call call) throws IOException {
        if (Caller.isLimited()) {
            DeployerBuilds.requireAllowed(call.query());
        }
        int bytesMax = Caller.isLimited() ? (int) BuildLimit.TEXT_BYTES.max() : Builder.LARGEST_TEXT_BYTES;
        byte[] dockerfile = call.exchange().body().readNBytes(bytesMax + 1);
        if (dockerfile.length == 0 || dockerfile.length > bytesMax) {
            JsonBodies.respondJson(call, 200, JsonBodies.object());
            return;
        }
        BuildParameters.Order order = call.read(BuildParameters.Order.class);
        try {
            BuildInputs inputs = BuildInputs.of(
                    new String(dockerfile, StandardCharsets.UTF_8),
                    order.source().dockerfile(),
                    toOptions(order, true, BuildHistory.BUILDKIT));
            JsonBodies.respondJson(
                    call, 200, Codec.JSON.tree(Map.of("Paths", inputs.paths(), "Images", inputs.images())));
        } catch (BuildException wrong) {
            throw new HttpRefusal(400, (wrong.getMessage() + "\n\n" + wrong.excerpt()).strip());
        }
    }

    private static Build.Options toOptions(BuildParameters.Order order, boolean isCached, BuildHistory history) {
        BuildParameters.Source source = order.source();
        return new Build.Options(
                buildArguments(source),
                order.result().labels(),
                source.target(),
                source.platform(),
                isCached,
                Set.of(),
                history);
    }

    /// Handles `POST /build` with the classic builder or BuildKit, and streams the progress.
    private void build(Call call) throws IOException, InterruptedException {
        if (Caller.isLimited()) {
            DeployerBuilds.requireAllowed(call.query());
        }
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
        var request = ClassicBuild.of(call, order);
        List<Reference> tags = request.tags();
        ProgressLines lines = request.lines();
        try {
            StoredImage image = request.deployer().isPresent()
                    ? deployers.run(call, scope -> buildAndTag(request, tags, scope))
                    : buildAndTag(request, tags, request.administratorScope());
            report(request, image, tags);
            lines.close();
        } catch (BuildException failed) {
            request.steps().sendWithheld();
            // The output of a failed command is already visible after its step.
            String excerpt = failed.code() != 0 || failed.excerpt().isEmpty() ? "" : "\n\n" + failed.excerpt();
            lines.fail(new HttpRefusal(400, failed.getMessage() + excerpt), failed.code());
        } catch (IOException failed) {
            lines.fail(explainFullDisk(failed));
        }
    }

    /// Adds the location and a remedy to the error of a full disk, and returns other failures unchanged.
    private static IOException explainFullDisk(IOException failure) {
        return DiskSpace.isDiskFullMessage(String.valueOf(failure.getMessage()))
                ? new HttpRefusal(
                        507,
                        "the server's disk is full (%s): free space there, for example with `docker builder prune`"
                                .formatted(failure.getMessage()))
                : failure;
    }

    /// Receives the context, builds the image, and gives the image its names.
    private StoredImage buildAndTag(ClassicBuild request, List<Reference> tags, BuildScope scope)
            throws IOException, InterruptedException {
        Set<String> steps = ConcurrentHashMap.newKeySet();
        deployers.superseded().onBuildStarted();
        try (UploadedArchive scratch = uploads.createEmpty();
                var context = receiveContext(request, scope)) {
            Build.Environment environment = createEnvironment(request, scratch.directory(), scope, steps::add);
            StoredImage image = runClassicBuild(request, context.path(), environment);
            if (!tags.isEmpty()) {
                warnOfHiddenFiles(request, tags.getFirst(), image, environment);
            }
            if (scope.isConfined()) {
                // This name keeps the image on the stack's account after the tag has moved, and after `builder prune`.
                images.store()
                        .tag(image.stableName(), ImageStore.UNNAMED + scope.prefix() + Hashes.hex(image.digest()));
            } else {
                deployers.superseded().recordResult(request.stack(), image);
            }
            builds.tag(image, tags);
            return image;
        } finally {
            deployers
                    .superseded()
                    .onBuildEnded(request.stack(), request.service(), steps, deployers.isDeployed(request.stack()));
        }
    }

    /// Tells the client each of the service's volumes below which the image differs from the tag's previous one.
    private void warnOfHiddenFiles(
            ClassicBuild request, Reference tag, StoredImage image, Build.Environment environment) throws IOException {
        for (String path : request.ofStack().volumes()) {
            Optional<StoredImage> previous = images.store().findIntact(tag.storeName());
            if (previous.isPresent() && ChangedFiles.exist(previous.get(), image, path, environment)) {
                request.lines().sendAux(JsonBodies.object().put("HiddenByVolume", path));
            }
        }
    }

    /// Stores the request's body, which is an archive or the changes of a stored context.
    private StackContexts.OpenContext receiveContext(ClassicBuild request, BuildScope scope) throws IOException {
        InputStream body = request.call().exchange().body();
        if (request.contextKey().isPresent()) {
            return contexts.receive(
                    request.contextKey().get(),
                    body,
                    scope.isConfined() ? BuildLimit.CONTEXT_BYTES.max() : Long.MAX_VALUE);
        }
        UploadedArchive upload = scope.isConfined() ? uploads.storeOfDeployer(body) : uploads.store(body);
        return new StackContexts.OpenContext(upload.archive(), upload);
    }

    /// Builds an image without BuildKit, from the uploaded or remote context.
    private StoredImage runClassicBuild(ClassicBuild classic, Path context, Build.Environment environment)
            throws IOException, InterruptedException {
        Call call = classic.call();
        BuildParameters.Order order = classic.order();
        Consumer<String> steps = classic.steps();
        BuildParameters.Source source = order.source();
        String file = source.dockerfile().isEmpty() ? "Dockerfile" : source.dockerfile();
        if (!source.remote().isEmpty()) {
            var request = new RemoteContexts.Request(source.remote(), file, true);
            RemoteContexts.fetch(request, Build.SecretProvider.NOTHING, context);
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
        Build.Options options = toOptions(
                order,
                hasCache && !source.nocache(),
                // `panal stack deploy` wants the stages and the history that compose gets, with the classic output.
                call.query().isSet("likebuildkit") ? BuildHistory.BUILDKIT : BuildHistory.CLASSIC);
        Build build = new Build(
                Builder.readDockerfile(context, file),
                context,
                classic.ofStack().contexts(),
                options,
                classic.ofStack(),
                Builder.readIgnorePatterns(context, file));
        StoredImage image = Builder.run(
                build,
                environment,
                new ClassicSteps(
                        steps,
                        stage -> classic.lines()
                                .sendAux(JsonBodies.object()
                                        .put("ID", stage.configuration().id()))));
        List<String> unused = Builder.unusedArguments(build);
        if (!unused.isEmpty()) {
            steps.accept("[Warning] One or more build-args %s were not consumed\n".formatted(unused));
        }
        return image;
    }

    /// Returns the sources of base images and containers, with the rules for the build's owner.
    private Build.Environment createEnvironment(
            ClassicBuild request, Path scratch, BuildScope scope, Consumer<String> onStep) throws IOException {
        BuildParameters.Order order = request.order();
        Consumer<PullProgress> pulled = order.result().quiet() ? _ -> {} : request.lines()::accept;
        BaseImages.PullRunner pulls =
                (name, pull) -> pull.run(RegistryCalls.credentials(registryAuth(request.call(), name)), pulled);
        Build.BaseImageResolver bases = scope.isConfined()
                ? new DeployerBaseImages(images, scope, order.source().pull(), pulls)
                : new BaseImages(images, builds, order.source().pull(), pulls);
        var runner = new BuildCommandRunner(host, order.commands().networkmode(), request.hostConfig())
                .runFor(scope)
                .retainContainers(
                        scope.isConfined() ? BuildCommandRunner.Retention.NONE : containerRetention(request.call()));
        return new Build.Environment(
                host.containers(),
                request.ofStack().guard(bases, images.store(), request.lines()),
                runner,
                scratch,
                scope,
                onStep);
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

    /// Sends the image ID and the success messages to the client.
    private static void report(ClassicBuild request, StoredImage image, List<Reference> tags) {
        Consumer<String> steps = request.steps();
        String id = image.configuration().id();
        ObjectNode result = JsonBodies.object().put("ID", id);
        if (!request.stack().isEmpty()) {
            result.put("Digest", image.digest())
                    .put("Architecture", image.configuration().architecture())
                    .put("Os", image.configuration().operatingSystem());
        }
        if (request.deployer().isPresent()) {
            result.put("Name", tags.getFirst().familiar());
            if (request.hasCustomTags()) {
                steps.accept("[Warning] the daemon names a deployer's image, so the requested tags are not set\n");
            }
        }
        request.lines().sendAux(result);
        steps.accept("Successfully built %s\n"
                .formatted(id.replaceFirst("^sha256:", "").substring(0, 12)));
        for (Reference tag : tags) {
            steps.accept("Successfully tagged %s\n".formatted(tag.familiar()));
        }
        if (request.order().result().quiet()) {
            request.lines().sendText(id + "\n");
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
