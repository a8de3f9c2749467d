package io.panal.compose.stack;

import io.panal.core.codec.Codec;
import io.panal.core.text.ImageNames;
import io.panal.core.text.StackImageNames;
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
    private static final List<String> UNSUPPORTED_KEYS =
            List.of("secrets", "ssh", "additional_contexts", "no_cache_filter", "entitlements", "ulimits");
    /// The error for a `build` key that a stack rejects.
    private static final String UNSUPPORTED_MESSAGE =
            "a stack cannot build with it: set `image`, and run `docker compose build` on a manager first";

    private ImageBuilds() {}

    /// Returns the image name for a service without `image`, as in Compose: `stack-service` in lower case.
    static String defaultImageName(String stack, String service) {
        return StackImageNames.ofCompose(stack, service);
    }

    /// Returns the image build that a service needs before deployment; empty if nothing is built.
    ///
    /// A service with `image` is built only with `pull_policy: build`. Compose files for swarms name an image that
    /// a CI pipeline has built, and keep `build` for the pipeline.
    static Optional<ImageBuild> plan(String name, String image, ProjectPart service, Project project) {
        if (!service.has("build")) {
            return Optional.empty();
        }
        if (service.has("image") && !service.text("pull_policy").orElse("").equals("build")) {
            service.warn(
                    "build",
                    "the stack runs %s and does not build it: to build it at each deployment, set `pull_policy: build`"
                            .formatted(image));
            return Optional.empty();
        }
        ProjectPart section = service.part("build");
        String tagged = ImageNames.withDefaultTag(ImageNames.familiar(image));
        List<Map.Entry<String, String>> parameters = new ArrayList<>(buildQueryParameters(tagged, service));
        parameters.add(Map.entry("stack", project.name()));
        parameters.add(Map.entry("service", name));
        var build = new ImageBuild(
                tagged,
                section.text("context").orElse(""),
                section.text("dockerfile").orElse("Dockerfile"),
                section.text("dockerfile_inline"),
                parameters,
                service.place("build"));
        checkKeys(section);
        checkFiles(build, section, project.client());
        return Optional.of(build);
    }

    /// Warns about ignored keys in a `build` section, and reports unsupported keys as errors.
    private static void checkKeys(ProjectPart section) {
        IGNORED_KEYS.stream()
                .filter(section::has)
                .forEach(key -> section.warn(key, "it has no effect on the build of a stack"));
        UNSUPPORTED_KEYS.stream().filter(section::has).forEach(key -> section.reportError(key, UNSUPPORTED_MESSAGE));
        if (section.isTrue("privileged")) {
            section.reportError("privileged", UNSUPPORTED_MESSAGE);
        }
        if (section.texts("platforms").size() > 1) {
            section.reportError("platforms", "a stack builds for one platform: name only that of the nodes");
        }
    }

    /// Reports a missing build context or Dockerfile, and an inline Dockerfile with a remote context.
    private static void checkFiles(ImageBuild build, ProjectPart section, ClientHost client) {
        if (build.isRemote()) {
            build.inline()
                    .ifPresent(_ -> section.reportError("dockerfile_inline", "it needs a `context` on this host"));
        } else if (!client.exists(build.context())) {
            section.reportError("context", "%s does not exist: correct the path".formatted(build.context()));
        } else if (build.inline().isEmpty() && !client.exists(build.dockerfilePath())) {
            section.reportError(
                    "dockerfile",
                    "%s does not exist: create it, or correct the path".formatted(build.dockerfilePath()));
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
