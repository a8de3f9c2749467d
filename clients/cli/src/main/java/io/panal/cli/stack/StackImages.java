package io.panal.cli.stack;

import io.panal.api.model.ContainerSpec;
import io.panal.api.request.Operation;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.deploy.RegistryImage;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.compose.stack.ImageBuild;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Builds a stack's images on the manager, each after those that it needs. The other nodes then fetch the images
/// from the manager by digest.
final class StackImages {
    /// The statuses with which registries say that they have no such image for this login.
    private static final List<Integer> MISSING_STATUSES = List.of(401, 403, 404);

    private final StackPlan plan;
    private final Arguments arguments;
    private final Session session;
    /// What the Dockerfile reads, for each build that takes place; see [BuildRequest#check].
    private final Map<ImageBuild, JsonObject> inputs = new LinkedHashMap<>();

    private final Map<ImageBuild, BuildRequest.Result> results = new HashMap<>();
    /// The services whose builds have begun, to find a cycle.
    private final Set<String> begun = new LinkedHashSet<>();

    /// One step of a build, whose failure is reported at the place of `build` in the file.
    private interface Step<T> {
        T run() throws CommandFailure, IOException;
    }

    private StackImages(StackPlan plan, Arguments arguments, Session session) {
        this.plan = plan;
        this.arguments = arguments;
        this.session = session;
    }

    /// Decides which images to build, and has the daemon check all their Dockerfiles.
    static StackImages check(StackPlan plan, Arguments arguments, Session session) throws CommandFailure {
        var images = new StackImages(plan, arguments, session);
        for (ImageBuild build : plan.builds()) {
            if (build.equals(images.findLastSame(build)) && attempt(build, () -> images.isDue(build))) {
                images.inputs.put(build, attempt(build, () -> images.check(build)));
            }
        }
        return images;
    }

    /// Returns the one build that stands for all that are the same, as those of services that share a YAML anchor.
    private ImageBuild findLastSame(ImageBuild build) {
        return plan.builds().reversed().stream()
                .filter(build::isSameAs)
                .findFirst()
                .orElseThrow();
    }

    private JsonObject check(ImageBuild build) throws CommandFailure, IOException {
        JsonObject found = toRequest(build).check();
        boolean hasExtras = !build.extras().contexts().isEmpty()
                || !build.extras().secrets().isEmpty();
        if (hasExtras && !found.has("Paths") && !build.isRemote()) {
            throw new IOException("its secrets and additional contexts need Panal 0.5.0 on the manager");
        }
        return found;
    }

    /// Returns false, and says why, if a registry has the image of a build that yields to it, or may have it.
    private boolean isDue(ImageBuild build) throws CommandFailure, IOException {
        if (!build.extras().yieldsToRegistry()) {
            return true;
        }
        String reason = "its registry has that image";
        try {
            JsonObject _ = session.engine()
                    .get(
                            RequestPath.of(Operation.REGISTRY_INSPECT, build.image())
                                    .with("registry", true),
                            RegistryLogin.header(session.configuration(), build.image()));
        } catch (RefusedException refused) {
            if (MISSING_STATUSES.contains(refused.status())) {
                return true;
            }
            reason = "its registry may have that image, and does not respond";
        }
        session.err()
                .println(
                        "%s: the stack runs %s and does not build it, because %s: to build it at each deployment, set `pull_policy: build`"
                                .formatted(build.place(), build.image(), reason));
        return false;
    }

    /// Prints which images a deployment would build. Returns each image name mapped to an empty digest.
    Map<String, Optional<RegistryImage>> preview() {
        Map<String, Optional<RegistryImage>> images = new TreeMap<>();
        for (ImageBuild build : inputs.keySet()) {
            session.err()
                    .println("%s: a deployment builds %s, and replaces its tasks if the image changes"
                            .formatted(build.place(), build.image()));
            images.put(build.image(), Optional.empty());
        }
        return images;
    }

    /// Builds the images one after another, and returns the digest and platform by image name.
    Map<String, Optional<RegistryImage>> buildAll() throws CommandFailure {
        Map<String, Optional<RegistryImage>> images = new TreeMap<>();
        Map<String, ImageBuild> firstBuilds = new HashMap<>();
        for (ImageBuild build : inputs.keySet()) {
            RegistryImage image = build(build).image();
            ImageBuild first = firstBuilds.computeIfAbsent(build.image(), _ -> build);
            if (!build(first).image().digest().equals(image.digest())) {
                throw failure(
                        build,
                        "the services %s and %s build different images under this name: give each its own `image`"
                                .formatted(first.service(), build.service()));
            }
            images.put(build.image(), Optional.of(image));
        }
        return images;
    }

    private BuildRequest.Result build(ImageBuild build) throws CommandFailure {
        BuildRequest.Result known = results.get(build);
        if (known != null) {
            return known;
        }
        if (!begun.add(build.service())) {
            throw failure(build, "its build needs its own image, through " + String.join(", ", begun));
        }
        BuildRequest.Result result = attempt(build, () -> {
            BuildRequest request = inputsOf(build).has("Paths") ? addVolumes(toRequest(build)) : toRequest(build);
            for (Map.Entry<String, String> context : provideContexts(build).entrySet()) {
                request = request.with("imagecontext", context.getKey() + "=" + context.getValue());
            }
            session.out().println("Building image " + build.image());
            session.out().flush();
            List<ImageBuild> sharing = inputs.keySet().stream()
                    .filter(other -> BuildContext.isShared(build, other))
                    .toList();
            // Builds with the same files upload them once, under the first one's name.
            return request.run(sharing.getFirst().service(), select(sharing, ""));
        });
        begun.remove(build.service());
        results.put(build, result);
        return result;
    }

    private JsonObject inputsOf(ImageBuild build) {
        return inputs.getOrDefault(build, JsonObject.empty());
    }

    /// Returns the files of a context that the builds may read.
    ///
    /// @param context the name of an additional context; empty for the main one
    private Selection select(List<ImageBuild> builds, String context) {
        List<String> sources = new ArrayList<>();
        for (ImageBuild build : builds) {
            if (!inputsOf(build).has("Paths")) {
                return Selection.ALL;
            }
            if (inputsOf(build).tree("Paths").map().get(context) instanceof List<?> patterns) {
                patterns.forEach(pattern -> sources.add(String.valueOf(pattern)));
            } else if (!context.isEmpty()) {
                return Selection.ALL;
            }
        }
        return Selection.of(sources);
    }

    /// Builds what a build needs, and returns the image that stands for each name in its Dockerfile.
    private Map<String, String> provideContexts(ImageBuild build) throws CommandFailure, IOException {
        Map<String, String> images = new TreeMap<>();
        for (String name : inputsOf(build).texts("Images")) {
            Optional<ImageBuild> base = inputs.keySet().stream()
                    .filter(other ->
                            !other.equals(build) && !other.image().equals(build.image()) && hasTag(other, name))
                    .findFirst();
            if (base.isPresent() && !build.extras().contexts().containsKey(name)) {
                images.put(name, build(base.get()).reference());
            }
        }
        for (Map.Entry<String, String> context : build.extras().contexts().entrySet()) {
            String source = context.getValue();
            String image = switch (source) {
                case String _
                when source.startsWith(ImageBuild.Extras.IMAGE) -> source.substring(ImageBuild.Extras.IMAGE.length());
                case String _
                when source.startsWith(ImageBuild.Extras.SERVICE) ->
                    provideService(source.substring(ImageBuild.Extras.SERVICE.length()));
                default -> buildDirectory(build, context.getKey(), source);
            };
            images.put(context.getKey(), image);
        }
        return images;
    }

    private static boolean hasTag(ImageBuild build, String name) {
        String tag = ImageNames.withDefaultTag(ImageNames.familiar(name));
        return build.parameter("t").stream()
                .anyMatch(other ->
                        ImageNames.withDefaultTag(ImageNames.familiar(other)).equals(tag));
    }

    /// Returns the image of a service that has `build`.
    private String provideService(String service) throws CommandFailure, IOException {
        ImageBuild base = plan.builds().stream()
                .filter(other -> other.service().equals(service))
                .findFirst()
                .map(this::findLastSame)
                .orElseThrow(() -> new IOException(
                        "it needs the image of service %s, which this deployment does not build".formatted(service)));
        return inputs.containsKey(base) ? build(base).reference() : base.image();
    }

    /// Sends a directory as an image with its files, because a request has only one context.
    private String buildDirectory(ImageBuild build, String name, String directory) throws CommandFailure, IOException {
        String stack = build.parameter("stack").getFirst();
        String service = "%.40s.context-%d"
                .formatted(
                        build.service(),
                        List.copyOf(build.extras().contexts().keySet()).indexOf(name));
        String image = StackImageNames.ofCompose(stack, service) + ":latest";
        var files = new ImageBuild(
                image,
                directory,
                ".",
                Optional.of("FROM scratch\nCOPY . /\n"),
                List.of(Map.entry("t", image), Map.entry("stack", stack), Map.entry("service", service)),
                build.place(),
                ImageBuild.Extras.NONE);
        return new BuildRequest(files, files.parameters(), session, true)
                .run(service, select(List.of(build), name))
                .reference();
    }

    private BuildRequest toRequest(ImageBuild build) throws CommandFailure, IOException {
        var request = new BuildRequest(build, build.parameters(), session, arguments.isOn("quiet"));
        request = arguments.isOn("no-cache") ? request.with("nocache", "true") : request;
        request = arguments.isOn("pull") ? request.with("pull", "true") : request;
        Optional<String> withProxies =
                ClientProxies.addTo(build.parameter("buildargs").getFirst(), session);
        return withProxies.isPresent() ? request.with("buildargs", withProxies.get()) : request;
    }

    /// Adds the paths at which named volumes hide the image's files.
    private BuildRequest addVolumes(BuildRequest request) {
        BuildRequest complete = request;
        for (ContainerSpec.Mount mount : plan.services().stream()
                .filter(spec ->
                        spec.taskTemplate().image().equals(request.build().image()))
                .flatMap(spec -> spec.mounts().stream())
                .filter(mount ->
                        mount.type().equals("volume") && !mount.source().isEmpty())
                .toList()) {
            complete = complete.with("volume", mount.target());
        }
        return complete;
    }

    private static <T> T attempt(ImageBuild build, Step<T> step) throws CommandFailure {
        try {
            return step.run();
        } catch (AccessDeniedException denied) {
            throw failure(build, "you may not read %s: add it to .dockerignore".formatted(denied.getFile()));
        } catch (IOException failure) {
            throw failure(build, String.valueOf(failure.getMessage()));
        }
    }

    /// Returns the error for a failed image build, with the position in the compose file.
    private static CommandFailure failure(ImageBuild build, String reason) {
        String dockerfile = build.inline().isPresent() ? "dockerfile_inline" : build.dockerfilePath();
        return CommandFailure.because("%s: could not build %s, so the stack is unchanged: %s"
                .formatted(
                        build.place(),
                        build.image(),
                        reason.replace("\nDockerfile:", "\n" + BuildContext.DOCKERFILE + ":")
                                .replace(BuildContext.DOCKERFILE, dockerfile)));
    }
}
