package io.panal.node.buildkit;

import io.panal.buildkit.ops.Definition;
import io.panal.containers.build.Build;
import io.panal.containers.build.BuildException;
import io.panal.containers.build.BuildHistory;
import io.panal.containers.build.Builder;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress.Amount;
import io.panal.node.images.LocalImages;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a Dockerfile with the files and secrets of the client's session.
final class Frontend {
    private static final Pattern SYNTAX = Pattern.compile("(?i)\\A(?:#[^\\n]*\\n)*?#\\s*syntax\\s*=\\s*(\\S+)");
    /// The image of the Dockerfile's own syntax, in any registry.
    private static final Pattern DOCKERFILE = Pattern.compile("(.*/)?docker/dockerfile(-upstream)?([:@].*)?");

    private final Containers containers;
    private final LocalImages images;
    private final Builds builds;
    private final AwaitedObjects<BuildSession> sessions;
    private final ContextStore contexts;

    /// What the frontend needs.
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

    /// A request for a build.
    ///
    /// @param frontend   `dockerfile.v0`, or `gateway.v0` with the image of a frontend
    /// @param attributes see [FrontendOptions]
    /// @param inputs     results of the client's other builds, by name
    /// @param body       the context, if it came with the request
    record Request(
            String frontend, Map<String, String> attributes, Map<String, Definition> inputs, Optional<Path> body) {
        Request(String frontend, Map<String, String> attributes, Map<String, Definition> inputs) {
            this(frontend, attributes, inputs, Optional.empty());
        }
    }

    /// @throws RuntimeException a gRPC status that shows the failed lines of the Dockerfile
    StoredImage build(BuildJob job, Request order) throws IOException, InterruptedException {
        FrontendOptions options = FrontendOptions.of(order.attributes());
        requireDockerfile(order.frontend(), options);
        options.warnings().forEach(job.progress()::warn);
        BuildSession session = job.session(sessions);
        try (Builds.TemporaryDirectory temporary = builds.temporaryDirectory();
                ContextStore.Context context = contexts.begin();
                BuildSecrets lent = new BuildSecrets(session, temporary.directory())) {
            BuildSources sources = new BuildSources(
                    id -> id.isEmpty() ? session : sessions.require(id),
                    job.progress(),
                    temporary.directory(),
                    options,
                    lent);
            BuildSteps.Source dockerfile = sources.fetch(order.body(), context, contexts);
            requireSyntax(dockerfile.text());
            Build build = new Build(
                    dockerfile.text(),
                    context.archive(),
                    sources.contexts(order.inputs()),
                    new Build.Options(
                            options.group("build-arg:"),
                            options.group("label:"),
                            options.text("target"),
                            options.text("platform"),
                            options.isCached(),
                            options.fresh(),
                            BuildHistory.BUILDKIT),
                    lent);
            var surroundings = new Build.Surroundings(
                    containers,
                    new Bases(
                            session,
                            job.progress(),
                            options.text("image-resolve-mode").equals("pull")),
                    withBuildkitMessages(
                            builds.runs(options.text("force-network-mode"), job.hasHostNetwork(), options.wishes())),
                    temporary.directory());
            return run(build, surroundings, new BuildSteps(job.progress(), dockerfile));
        }
    }

    private static StoredImage run(Build build, Build.Surroundings surroundings, BuildSteps steps)
            throws InterruptedException {
        try {
            return Builder.run(build, surroundings, steps);
        } catch (IOException failed) {
            throw steps.located(failed);
        }
    }

    private static void requireDockerfile(String frontend, FrontendOptions options) throws BuildException {
        boolean known = frontend.equals("dockerfile.v0")
                || (frontend.equals("gateway.v0")
                        && DOCKERFILE.matcher(options.text("source")).matches());
        if (!known) {
            throw RealBuildkit.needed("the frontend %s %s"
                    .formatted(frontend, options.text("source"))
                    .strip());
        }
        requireKnown(options.group("build-arg:").getOrDefault("BUILDKIT_SYNTAX", ""));
    }

    private static void requireSyntax(String dockerfile) throws BuildException {
        Matcher syntax = SYNTAX.matcher(dockerfile);
        if (syntax.find()) {
            requireKnown(syntax.group(1));
        }
    }

    private static void requireKnown(String syntax) throws BuildException {
        if (!syntax.isEmpty() && !DOCKERFILE.matcher(syntax).matches()) {
            throw RealBuildkit.needed("the frontend " + syntax);
        }
    }

    /// Runs commands, and describes a failed one with BuildKit's message.
    private static Build.Runs withBuildkitMessages(Build.Runs runs) {
        return new Build.Runs() {
            @Override
            public <T> T run(Build.Command command, Build.Step step, Build.After<T> after)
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

    /// Provides the base images of stages; pulls them with the client's credentials if necessary.
    private final class Bases implements Build.Bases {
        private final BuildSession session;
        private final BuildProgress progress;
        private final boolean isPulled;
        private final Set<String> fresh = ConcurrentHashMap.newKeySet();

        /// @param isPulled whether to ask the registry even for images that are stored here
        Bases(BuildSession session, BuildProgress progress, boolean isPulled) {
            this.session = session;
            this.progress = progress;
            this.isPulled = isPulled;
        }

        @Override
        public StoredImage image(String name) throws IOException {
            Optional<StoredImage> here = builds.find(name);
            boolean isAsked = isPulled && !name.startsWith("sha256:") && !fresh.contains(name);
            if (here.isPresent() && !isAsked) {
                return here.get();
            }
            try {
                pull(Reference.parse(name).taggedByDefault());
            } catch (InvalidReferenceException wrong) {
                throw new BuildException("failed to parse stage name \"%s\": %s".formatted(name, wrong.getMessage()));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the client has left");
            }
            fresh.add(name);
            return builds.find(name).orElseThrow(() -> new BuildException("No such image: " + name));
        }

        private void pull(Reference name) throws IOException, InterruptedException {
            var _ = progress.show(
                    "[internal] pull " + name,
                    task -> images.pull(
                            name,
                            session.credentials(name),
                            line -> line.id().ifPresent(layer -> {
                                Amount amount = line.amount().orElse(new Amount(0, 0));
                                boolean isThere = line.status().equals("Pull complete")
                                        || line.status().equals("Already exists");
                                task.reached(layer, amount.current(), amount.total(), isThere);
                            })));
        }
    }
}
