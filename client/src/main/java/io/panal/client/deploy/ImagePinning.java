package io.panal.client.deploy;

import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.json.JsonObject;
import io.panal.core.text.ImageNames;
import io.panal.core.text.StackImageNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Pins the images of a stack's services to the current digests.
///
/// @param resolution the policy for querying registries
/// @param configuration the directory with the docker client's credentials
/// @param sendsLogins whether the nodes receive the credentials
/// @param built the stack's own images by name, for which no registry is queried; the value is empty if not built
///     yet
public record ImagePinning(
        Resolution resolution, Path configuration, boolean sendsLogins, Map<String, Optional<RegistryImage>> built) {
    public ImagePinning {
        built = Map.copyOf(built);
    }

    /// Creates the pinning settings for a stack that builds no images.
    public ImagePinning(Resolution resolution, Path configuration, boolean sendsLogins) {
        this(resolution, configuration, sendsLogins, Map.of());
    }

    /// Returns settings for pinning images to digests anonymously, without reading or sending registry
    /// credentials.
    public static ImagePinning withoutLogins(Resolution resolution) {
        // Nothing reads the directory.
        return new ImagePinning(resolution, Path.of("/nonexistent"), false);
    }

    /// Returns a copy that uses these locally built images instead of querying a registry.
    public ImagePinning withBuilt(Map<String, Optional<RegistryImage>> images) {
        return new ImagePinning(resolution, configuration, sendsLogins, images);
    }

    /// The policy of `--resolve-image`: query the registry for a digest always, only for changed images, or never.
    public enum Resolution {
        /// Queries the registry for each image's digest on every deployment.
        ALWAYS,
        /// Queries the registry only for images that differ from the running service's image.
        CHANGED,
        /// Never queries the registry for an image digest.
        NEVER
    }

    /// The service specs with pinned images, and the warnings about images that could not be resolved.
    record Pinned(List<JsonObject> specs, List<String> warnings) {}

    /// Returns the `X-Registry-Auth` header for a service's image, or an empty string if no credentials are sent.
    String header(JsonObject spec) throws IOException {
        return sendsLogins ? RegistryLogin.header(configuration, image(spec)) : "";
    }

    /// Returns copies of the specs with image digests, querying registries in parallel. An unresolved image keeps
    /// the running service's digest.
    Pinned pin(ParallelRequests requests, List<JsonObject> services, Map<String, JsonObject> currentServices)
            throws IOException {
        List<String> imagesToResolve = services.stream()
                .filter(spec -> needsResolution(spec, currentServices) && !built.containsKey(image(spec)))
                .map(ImagePinning::image)
                .distinct()
                .toList();
        List<ParallelRequests.EngineCall<Optional<RegistryImage>>> lookups = new ArrayList<>();
        for (String image : imagesToResolve) {
            String header = sendsLogins ? RegistryLogin.header(configuration, image) : "";
            lookups.add(engine -> RegistryImage.resolve(engine, image, header));
        }
        List<Optional<RegistryImage>> responses = requests.runAll(lookups);
        Map<String, RegistryImage> found = new LinkedHashMap<>();
        built.forEach((image, pushedTo) -> pushedTo.ifPresent(registry -> found.put(image, registry)));
        for (int i = 0; i < imagesToResolve.size(); i++) {
            String image = imagesToResolve.get(i);
            responses.get(i).ifPresent(registry -> found.put(image, registry));
        }
        List<JsonObject> specs = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (JsonObject service : services) {
            JsonObject spec = service.copy();
            String image = image(spec);
            container(spec).put("Image", image);
            RegistryImage registry = found.get(image);
            if (registry != null && !runsWithoutPlatforms(image, spec, currentServices)) {
                pin(spec, image, registry);
            } else if (isRunning(image, spec, currentServices)) {
                keepRunningImage(spec, currentServices.getOrDefault(spec.text("Name"), JsonObject.empty()));
            } else if (imagesToResolve.contains(image) && !warnings.contains(RegistryImage.unresolvedWarning(image))) {
                warnings.add(RegistryImage.unresolvedWarning(image));
            }
            specs.add(spec);
        }
        return new Pinned(specs, warnings);
    }

    /// Returns whether `--resolve-image` requires a registry lookup of this service's image digest.
    private boolean needsResolution(JsonObject spec, Map<String, JsonObject> currentServices) {
        return switch (resolution) {
            case ALWAYS -> true;
            case CHANGED -> !isRunning(image(spec), spec, currentServices);
            case NEVER -> false;
        };
    }

    /// Returns a service spec's image reference, normalized for a registry lookup.
    private static String image(JsonObject spec) {
        return RegistryImage.normalizeReference(spec.text("TaskTemplate.ContainerSpec.Image"));
    }

    /// Returns the spec's mutable `ContainerSpec`, created if missing.
    private static JsonObject container(JsonObject spec) {
        return spec.make("TaskTemplate.ContainerSpec");
    }

    /// Returns whether the deployed service already uses this image, ignoring the digest. A copy of the image that
    /// was migrated from Docker also counts, and so does a deployer's build of the image.
    private static boolean isRunning(String image, JsonObject spec, Map<String, JsonObject> currentServices) {
        JsonObject service = currentServices.getOrDefault(spec.text("Name"), JsonObject.empty());
        String deployed = service.text("Spec.TaskTemplate.ContainerSpec.Image");
        String written = service.strings("Spec.Labels").getOrDefault("com.docker.stack.image", "");
        if ((deployed.contains(":moved-") || deployed.startsWith(StackImageNames.DOMAIN + "/"))
                && !written.isEmpty()
                && RegistryImage.normalizeReference(written).equals(image)) {
            return true;
        }
        return !deployed.isEmpty()
                && (CanonicalSpec.normalizeImage(deployed).equals(CanonicalSpec.normalizeImage(image))
                        || ImageNames.withoutDigest(deployed).equals(image));
    }

    /// Returns whether the service already runs this exact digest without a platform list. Such a spec is left
    /// unchanged, because adding the registry's platforms would replace the tasks.
    private static boolean runsWithoutPlatforms(
            String image, JsonObject spec, Map<String, JsonObject> currentServices) {
        return ImageNames.hasDigest(image)
                && isRunning(image, spec, currentServices)
                && currentServices
                        .getOrDefault(spec.text("Name"), JsonObject.empty())
                        .trees("Spec.TaskTemplate.Placement.Platforms")
                        .isEmpty();
    }

    /// Writes the registry's digest and platforms into a service spec, keeping explicitly requested platforms.
    private static void pin(JsonObject spec, String image, RegistryImage registry) {
        Object desired = spec.at("TaskTemplate.Placement.Platforms");
        registry.pin(spec.make("TaskTemplate"), image);
        if (desired != null) {
            spec.make("TaskTemplate.Placement").put("Platforms", desired);
        }
    }

    /// Copies the running service's image reference, with any digest, into the new spec. Also copies the platforms
    /// if the spec has none.
    private static void keepRunningImage(JsonObject spec, JsonObject service) {
        container(spec).put("Image", service.text("Spec.TaskTemplate.ContainerSpec.Image"));
        Object platforms = service.at("Spec.TaskTemplate.Placement.Platforms");
        if (platforms != null && !spec.has("TaskTemplate.Placement.Platforms")) {
            spec.make("TaskTemplate.Placement").put("Platforms", platforms);
        }
    }
}
