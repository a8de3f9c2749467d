package io.panal.compose.stack;

import io.panal.api.codec.Codec;
import io.panal.api.reason.PlanText;
import io.panal.api.text.ImageNames;
import io.panal.api.text.Sizes;
import io.panal.api.text.StackImageNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Validates a compose service's `build` section, and converts the section to an [ImageBuild].
final class ImageBuilds {
    /// The `build` keys that are ignored with a warning. These keys affect the build's speed or published
    /// metadata, not the image's content.
    private static final List<String> IGNORED_KEYS =
            List.of("cache_from", "cache_to", "provenance", "sbom", "isolation");

    /// The keys of a compose `build` section that a stack rejects.
    private static final List<String> UNSUPPORTED_KEYS = List.of("ssh", "no_cache_filter", "entitlements", "ulimits");
    /// The error for a `build` key that a stack rejects.
    private static final String UNSUPPORTED_MESSAGE = PlanText.CANNOT_BUILD_WITH_KEY.format();

    /// Limits the secrets of one build, which travel in a header of its request.
    private static final int SECRETS_BYTES_MAX = 24 << 10;

    private ImageBuilds() {}

    /// Returns the image name for a service without `image`, as in Compose: `stack-service` in lower case.
    static String defaultImageName(String stack, String service) {
        return StackImageNames.ofCompose(stack, service);
    }

    /// Returns the image build that a service needs before deployment; empty if nothing is built.
    ///
    /// Files for swarms often name an image that a pipeline has pushed, and keep `build` for the pipeline. So a
    /// name that a registry may have is built only if none has it, unless `pull_policy` decides.
    static Optional<ImageBuild> plan(String name, String image, ProjectPart service, Project project) {
        if (!service.has("build")) {
            return Optional.empty();
        }
        ProjectPart section = service.part("build");
        String policy = service.text("pull_policy").orElse("");
        boolean isRequested = !service.has("image") || policy.equals("build");
        Optional<String> obstacle = isRequested ? Optional.empty() : findObstacle(image, policy, section, project);
        if (obstacle.isPresent()) {
            service.warn("build", PlanText.RUNS_WITHOUT_BUILDING.format(image, obstacle.get()));
            return Optional.empty();
        }
        String tagged = ImageNames.withDefaultTag(ImageNames.familiar(image));
        List<Map.Entry<String, String>> parameters = new ArrayList<>(buildQueryParameters(tagged, service));
        parameters.add(Map.entry("stack", project.name()));
        parameters.add(Map.entry("service", name));
        // Nobody pushes to a name without an account or a registry.
        boolean yieldsToRegistry = !isRequested && !policy.equals("never") && tagged.contains("/");
        var build = new ImageBuild(
                tagged,
                section.text("context").orElse(""),
                findDockerfile(section, project.client()),
                section.text("dockerfile_inline"),
                parameters,
                service.place("build"),
                new ImageBuild.Extras(planContexts(section, project), readSecrets(section, project), yieldsToRegistry));
        checkKeys(section);
        checkFiles(build, section, project.client());
        return Optional.of(build);
    }

    /// Returns why a service with `image` is not built unasked.
    private static Optional<String> findObstacle(String image, String policy, ProjectPart section, Project project) {
        if (!policy.isEmpty() && !policy.equals("never")) {
            return Optional.of(PlanText.PULL_POLICY_IS_NOT_BUILD.format(policy));
        }
        if (ImageNames.hasDigest(image)) {
            return Optional.of(PlanText.NAME_HAS_DIGEST.format());
        }
        String context = section.text("context").orElse("");
        String dockerfile = findDockerfile(section, project.client());
        boolean hasFiles = context.startsWith("/")
                && project.client().exists(context)
                && (section.has("dockerfile_inline")
                        || project.client()
                                .exists(dockerfile.startsWith("/") ? dockerfile : context + "/" + dockerfile));
        if (!hasFiles) {
            return Optional.of(PlanText.DOCKERFILE_ELSEWHERE.format());
        }
        boolean isSupported = UNSUPPORTED_KEYS.stream().noneMatch(section::has)
                && !section.isTrue("privileged")
                && section.texts("platforms").size() <= 1;
        // A pipeline that only deploys may lack the build's secrets.
        return isSupported && !section.has("secrets")
                ? Optional.empty()
                : Optional.of(PlanText.BUILD_NEEDS_MORE.format());
    }

    /// Returns the Dockerfile's name. Like Docker, takes `dockerfile` if there is no `Dockerfile`.
    private static String findDockerfile(ProjectPart section, ClientHost client) {
        String context = section.text("context").orElse("");
        String name = section.text("dockerfile").orElse("Dockerfile");
        boolean isLowerCase = name.equals("Dockerfile")
                && context.startsWith("/")
                && !client.exists(context + "/Dockerfile")
                && client.exists(context + "/dockerfile");
        return isLowerCase ? "dockerfile" : name;
    }

    /// Returns the values of `additional_contexts`, and reports those that a stack cannot use.
    private static Map<String, String> planContexts(ProjectPart section, Project project) {
        Map<String, String> contexts = section.stringMap("additional_contexts");
        contexts.forEach((name, source) -> {
            ProjectPart all = section.part("additional_contexts");
            if (source.startsWith("/") && !project.client().exists(source)) {
                all.reportError(name, PlanText.CONTEXT_MISSING.format(source));
            } else if (!source.startsWith("/")
                    && !source.startsWith(ImageBuild.Extras.SERVICE)
                    && !source.startsWith(ImageBuild.Extras.IMAGE)) {
                all.reportError(name, PlanText.UNKNOWN_CONTEXT_FORM.format());
            }
        });
        return contexts;
    }

    /// Returns the contents of a build's secrets by ID. They do not become secrets of the swarm.
    private static Map<String, String> readSecrets(ProjectPart section, Project project) {
        Map<String, String> secrets = new TreeMap<>();
        for (ProjectPart reference : section.parts("secrets")) {
            String source = reference.text("source").orElse("");
            ProjectPart definition = project.root().partsByName("secrets").get(source);
            if (definition == null || ProjectObjects.isExternal(definition)) {
                reference.reportError("source", PlanText.BUILD_SECRET_WITHOUT_CONTENT.format(source));
            } else {
                String id = reference.text("target").orElse(source).replaceFirst("^/run/secrets/", "");
                secrets.put(id, Contents.readSecret(definition, project, SECRETS_BYTES_MAX));
            }
        }
        if (secrets.values().stream().mapToLong(data -> data.length() / 4L * 3).sum() > SECRETS_BYTES_MAX) {
            section.reportError("secrets", PlanText.BUILD_SECRETS_TOO_LARGE.format(Sizes.binary(SECRETS_BYTES_MAX)));
        }
        return secrets;
    }

    /// Warns about ignored keys in a `build` section, and reports unsupported keys as errors.
    private static void checkKeys(ProjectPart section) {
        IGNORED_KEYS.stream()
                .filter(section::has)
                .forEach(key -> section.warn(key, PlanText.NO_EFFECT_ON_BUILD.format()));
        UNSUPPORTED_KEYS.stream().filter(section::has).forEach(key -> section.reportError(key, UNSUPPORTED_MESSAGE));
        if (section.isTrue("privileged")) {
            section.reportError("privileged", UNSUPPORTED_MESSAGE);
        }
        if (section.texts("platforms").size() > 1) {
            section.reportError("platforms", PlanText.ONE_PLATFORM_ONLY.format());
        }
    }

    /// Reports a missing build context or Dockerfile, and an inline Dockerfile with a remote context.
    private static void checkFiles(ImageBuild build, ProjectPart section, ClientHost client) {
        if (build.isRemote()) {
            build.inline()
                    .ifPresent(_ -> section.reportError("dockerfile_inline", PlanText.NEEDS_LOCAL_CONTEXT.format()));
        } else if (!client.exists(build.context())) {
            section.reportError("context", PlanText.CONTEXT_MISSING.format(build.context()));
        } else if (build.inline().isEmpty() && !client.exists(build.dockerfilePath())) {
            section.reportError("dockerfile", PlanText.SOURCE_MISSING.format(build.dockerfilePath()));
        }
    }

    /// Converts a service's `build` section to the query parameters of `POST /build`.
    private static List<Map.Entry<String, String>> buildQueryParameters(String image, ProjectPart service) {
        ProjectPart section = service.part("build");
        List<Map.Entry<String, String>> all = new ArrayList<>();
        all.add(Map.entry("t", image));
        section.texts("tags").forEach(tag -> all.add(Map.entry("t", tag)));
        all.add(Map.entry("buildargs", json(buildArguments(section))));
        all.add(Map.entry("labels", json(section.stringMap("labels"))));
        all.add(Map.entry("nocache", Boolean.toString(section.isTrue("no_cache"))));
        all.add(Map.entry("pull", Boolean.toString(section.isTrue("pull"))));
        section.text("target").ifPresent(stage -> all.add(Map.entry("target", stage)));
        section.text("network").ifPresent(network -> all.add(Map.entry("networkmode", network)));
        section.size("shm_size").ifPresent(bytes -> all.add(Map.entry("shmsize", bytes.toString())));
        section.texts("extra_hosts").forEach(host -> all.add(Map.entry("extrahosts", host.replaceFirst("=", ":"))));
        service.text("platform")
                .or(() -> section.texts("platforms").stream().findFirst())
                .ifPresent(platform -> all.add(Map.entry("platform", platform)));
        return all;
    }

    /// Returns the build arguments. Omits an argument without a value, so that the Dockerfile's default applies.
    private static Map<String, String> buildArguments(ProjectPart section) {
        Map<String, String> arguments = new TreeMap<>(section.stringMap("args"));
        arguments.keySet().removeIf(name -> !section.part("args").has(name));
        return arguments;
    }

    /// Serializes a map as a JSON object, for a query parameter.
    private static String json(Map<String, String> pairs) {
        // Setting up the codec would delay the start of the build.
        return pairs.isEmpty() ? "{}" : new String(Codec.JSON.write(pairs), StandardCharsets.UTF_8);
    }
}
