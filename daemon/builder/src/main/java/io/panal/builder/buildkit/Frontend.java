package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.Builder;
import io.panal.buildkit.ops.Definition;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress.Amount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a Dockerfile with the files and secrets of the client's session.
final class Frontend {
    /// Captures the frontend image in a Dockerfile's leading `# syntax=` line.
    private static final Pattern SYNTAX_DIRECTIVE =
            Pattern.compile("(?i)\\A(?:#[^\\n]*\\n)*?#\\s*syntax\\s*=\\s*(\\S+)");
    /// Matches the image name of the standard Dockerfile frontend, `docker/dockerfile`, in any registry.
    private static final Pattern STANDARD_FRONTEND = Pattern.compile("(.*/)?docker/dockerfile(-upstream)?([:@].*)?");

    /// The prefix of the internal image names under which multi-platform build results are stored.
    private static final String MULTI_PLATFORM_PREFIX = ImageStore.BUILD_RESULT + "platforms-";

    /// The container runtime in which build steps run.
    private final Containers containers;
    /// Pulls base images and stores multi-platform results.
    private final LocalImages images;
    /// Provides temporary directories, image lookup and the runner for `RUN` commands.
    private final Builds builds;
    /// The connected client sessions, by session ID.
    private final AwaitedObjects<BuildSession> sessions;
    /// Caches recent build contexts, so that clients send only changed files.
    private final ContextStore contexts;

    /// The engine components on which [Frontend] depends.
    record Parts(
            Containers containers,
            LocalImages images,
            Builds builds,
            AwaitedObjects<BuildSession> sessions,
            ContextStore contexts) {}

    Frontend(Parts parts) {
        this.containers = parts.containers();
        this.images = parts.images();
        this.builds = parts.builds();
        this.sessions = parts.sessions();
        this.contexts = parts.contexts();
    }

    /// A request to build a Dockerfile.
    ///
    /// @param frontend the frontend's name: `dockerfile.v0`, or `gateway.v0` with a frontend image
    /// @param attributes the build options, see [FrontendOptions]
    /// @param inputs the results of the client's other builds, by name
    /// @param body the context, if sent as the request body
    record Request(
            String frontend, Map<String, String> attributes, Map<String, Definition> inputs, Optional<Path> body) {
        Request(String frontend, Map<String, String> attributes, Map<String, Definition> inputs) {
            this(frontend, attributes, inputs, Optional.empty());
        }
    }

    /// Fetches the sources, builds the Dockerfile for each requested platform, and returns the resulting image or
    /// multi-platform index.
    ///
    /// @throws RuntimeException if a step fails: a gRPC status with the failed lines of the Dockerfile
    StoredImage build(BuildJob job, Request request) throws IOException, InterruptedException {
        FrontendOptions options = FrontendOptions.of(request.attributes());
        requireDockerfileFrontend(request.frontend(), options);
        options.warnings().forEach(job.progress()::warn);
        BuildSession session = job.session(sessions);
        try (Builds.TemporaryDirectory temporary = builds.temporaryDirectory();
                ContextStore.Context context = contexts.begin();
                BuildSecrets secrets = new BuildSecrets(session, temporary.directory())) {
            BuildSources sources = new BuildSources(
                    id -> id.isEmpty() ? session : sessions.require(id),
                    job.progress(),
                    temporary.directory(),
                    options,
                    secrets);
            BuildSteps.Source dockerfile = sources.fetch(request.body(), context, contexts);
            validateSyntaxDirective(dockerfile.text());
            var environment = new Build.Environment(
                    containers,
                    new BaseImages(
                            images,
                            builds,
                            options.text("image-resolve-mode").equals("pull"),
                            (name, pull) -> pull(session, job.progress(), name, pull)),
                    withBuildkitMessages(builds.commandRunner(
                            options.text("force-network-mode"), job.hasHostNetwork(), options.containerOptions())),
                    temporary.directory());
            Map<String, Build.Context> named = sources.fetchNamedContexts(request.inputs());
            List<StoredImage> built = new ArrayList<>();
            for (String platform : options.platforms()) {
                Build build = new Build(
                        dockerfile.text(), context.archive(), named, options.toBuildOptions(platform), secrets);
                String platformLabel = options.isMultiPlatform() ? platform : "";
                built.add(run(build, environment, new BuildSteps(job.progress(), dockerfile, platformLabel)));
            }
            return options.isMultiPlatform()
                    ? job.progress()
                            .runAsTask(
                                    "joining platforms",
                                    _ -> images.createMultiPlatformImage(
                                            built, MULTI_PLATFORM_PREFIX + UUID.randomUUID()))
                    : built.getFirst();
        }
    }

    /// Returns whether a build result is an index with one image per platform.
    static boolean isMultiPlatform(StoredImage result) {
        return result.names().stream().anyMatch(name -> name.startsWith(MULTI_PLATFORM_PREFIX));
    }

    /// Builds the Dockerfile for one platform. A failure is thrown as a gRPC status with the failed Dockerfile
    /// lines.
    private static StoredImage run(Build build, Build.Environment surroundings, BuildSteps steps)
            throws InterruptedException {
        try {
            return Builder.run(build, surroundings, steps);
        } catch (IOException failed) {
            throw steps.failWithLocation(failed);
        }
    }

    /// Rejects a request that selects a BuildKit frontend other than the standard Dockerfile frontend.
    private static void requireDockerfileFrontend(String frontend, FrontendOptions options) throws BuildException {
        boolean known = frontend.equals("dockerfile.v0")
                || (frontend.equals("gateway.v0")
                        && STANDARD_FRONTEND.matcher(options.text("source")).matches());
        if (!known) {
            throw UnsupportedFeatures.requiresBuildkit("the frontend %s %s"
                    .formatted(frontend, options.text("source"))
                    .strip());
        }
        requireStandardFrontend(options.group("build-arg:").getOrDefault("BUILDKIT_SYNTAX", ""));
    }

    /// Rejects a Dockerfile whose `# syntax=` line names a frontend other than `docker/dockerfile`.
    private static void validateSyntaxDirective(String dockerfile) throws BuildException {
        Matcher syntax = SYNTAX_DIRECTIVE.matcher(dockerfile);
        if (syntax.find()) {
            requireStandardFrontend(syntax.group(1));
        }
    }

    /// Rejects a frontend image other than `docker/dockerfile`. An empty name is accepted.
    private static void requireStandardFrontend(String syntax) throws BuildException {
        if (!syntax.isEmpty() && !STANDARD_FRONTEND.matcher(syntax).matches()) {
            throw UnsupportedFeatures.requiresBuildkit("the frontend " + syntax);
        }
    }

    /// Wraps a command runner so that a non-zero exit code is reported in BuildKit's wording.
    private static Build.CommandRunner withBuildkitMessages(Build.CommandRunner runs) {
        return new Build.CommandRunner() {
            @Override
            public <T> T run(Build.Command command, Build.Step step, Build.ResultReader<T> after)
                    throws IOException, InterruptedException {
                try {
                    return runs.run(command, step, after);
                } catch (BuildException failed) {
                    if (failed.code() == 0) {
                        throw failed;
                    }
                    throw new BuildException(
                            "process \"%s\" did not complete successfully: exit code: %d"
                                    .formatted(String.join(" ", command.arguments()), failed.code()),
                            failed.code());
                }
            }
        };
    }

    /// Pulls a base image with the client's credentials, and reports each layer's progress to the client.
    private static void pull(BuildSession session, BuildProgress progress, Reference name, BaseImages.Pull pull)
            throws IOException, InterruptedException {
        boolean _ = progress.runAsTask("[internal] pull " + name, task -> {
            pull.run(
                    session.credentials(name),
                    line -> line.id().ifPresent(layer -> {
                        Amount amount = line.amount().orElse(new Amount(0, 0));
                        boolean isThere = line.status().equals("Pull complete")
                                || line.status().equals("Already exists");
                        task.reportProgress(layer, amount.current(), amount.total(), isThere);
                    }));
            return true;
        });
    }
}
