package io.panal.client.deploy;

import io.panal.api.reason.PreflightText;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.json.JsonObject;
import io.panal.client.view.PlatformView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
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
        Resolution resolution,
        Path configuration,
        boolean sendsLogins,
        Map<String, Optional<RegistryImage>> built,
        Map<String, ChosenImage> chosen) {
    /// An image that a service gets whatever its file says.
    ///
    /// @param builtFor the stack for which the image was built; empty for an image of a registry
    public record ChosenImage(String reference, List<PlatformView> platforms, String builtFor) {
        /// Returns the image of a running service.
        ///
        /// @param isBuilt whether the service's file builds the image
        public static ChosenImage of(ServiceSpecView spec, boolean isBuilt) {
            return new ChosenImage(
                    spec.image(),
                    spec.platforms(),
                    spec.containerSpec()
                            .labels()
                            .getOrDefault(
                                    StackImageNames.PROMOTED_LABEL,
                                    isBuilt ? spec.labels().getOrDefault(CurrentStack.LABEL, "") : ""));
        }

        void applyTo(ServiceSpecView spec) {
            container(spec).put("Image", reference);
            if (!builtFor.isEmpty() && !builtFor.equals(spec.labels().get(CurrentStack.LABEL))) {
                container(spec).make("Labels").put(StackImageNames.PROMOTED_LABEL, builtFor);
            }
            if (!platforms.isEmpty() && !spec.taskTemplate().placement().hasPlatforms()) {
                spec.make("TaskTemplate.Placement")
                        .put(
                                "Platforms",
                                platforms.stream().map(JsonObject::map).toList());
            }
        }
    }

    /// Returns a copy in which these services, by full name, get these images.
    public ImagePinning withChosen(Map<String, ChosenImage> images) {
        return new ImagePinning(resolution, configuration, sendsLogins, built, images);
    }

    public ImagePinning {
        chosen = Map.copyOf(chosen);
        built = Map.copyOf(built);
    }

    /// Creates the pinning settings for a stack that builds no images.
    public ImagePinning(Resolution resolution, Path configuration, boolean sendsLogins) {
        this(resolution, configuration, sendsLogins, Map.of(), Map.of());
    }

    /// Returns settings for pinning images to digests anonymously, without reading or sending registry
    /// credentials.
    public static ImagePinning withoutLogins(Resolution resolution) {
        // Nothing reads the directory.
        return new ImagePinning(resolution, Path.of("/nonexistent"), false);
    }

    /// Returns a copy that uses these locally built images instead of querying a registry.
    public ImagePinning withBuilt(Map<String, Optional<RegistryImage>> images) {
        return new ImagePinning(resolution, configuration, sendsLogins, images, chosen);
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
    record Pinned(List<ServiceSpecView> specs, List<String> warnings) {}

    /// Returns the `X-Registry-Auth` header for a service's image, or an empty string if no credentials are sent.
    String header(ServiceSpecView spec) throws IOException {
        return sendsLogins ? RegistryLogin.header(configuration, image(spec)) : "";
    }

    /// Returns copies of the specs with image digests, querying registries in parallel. An unresolved image keeps
    /// the running service's digest.
    Pinned pin(ParallelRequests requests, List<JsonObject> services, Map<String, ServiceView> currentServices)
            throws IOException {
        List<String> imagesToResolve = ServiceSpecView.listOf(services).stream()
                .filter(spec -> needsResolution(spec, currentServices)
                        && !built.containsKey(image(spec))
                        && !chosen.containsKey(spec.name()))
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
        List<ServiceSpecView> specs = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> unresolved = new ArrayList<>();
        for (JsonObject service : services) {
            ServiceSpecView spec = new ServiceSpecView(service.copy());
            String image = image(spec);
            container(spec).put("Image", image);
            RegistryImage registry = found.get(image);
            ChosenImage choice = chosen.get(spec.name());
            if (choice != null) {
                choice.applyTo(spec);
            } else if (registry != null && !runsWithoutPlatforms(image, spec, currentServices)) {
                pin(spec, image, registry);
            } else if (isRunning(image, spec, currentServices)) {
                keepRunningImage(spec, currentServices.getOrDefault(spec.name(), ServiceView.none()));
                String kept = spec.image();
                if (imagesToResolve.contains(image) && kept.startsWith(image + "@")) {
                    warnings.add(PreflightText.KEEPS_IMAGE_WITHOUT_LOGIN.format(spec.name(), image));
                }
            } else if (imagesToResolve.contains(image) && !unresolved.contains(image)) {
                unresolved.add(image);
            }
            specs.add(spec);
        }
        if (!unresolved.isEmpty()) {
            warnings.add(RegistryImage.unresolvedWarning(unresolved));
        }
        return new Pinned(specs, warnings);
    }

    /// Returns whether `--resolve-image` requires a registry lookup of this service's image digest.
    private boolean needsResolution(ServiceSpecView spec, Map<String, ServiceView> currentServices) {
        return switch (resolution) {
            case ALWAYS -> true;
            case CHANGED -> !isRunning(image(spec), spec, currentServices);
            case NEVER -> false;
        };
    }

    /// Returns a service spec's image reference, normalized for a registry lookup.
    private static String image(ServiceSpecView spec) {
        return RegistryImage.normalizeReference(spec.image());
    }

    /// Returns the spec's mutable `ContainerSpec`, created if missing.
    private static JsonObject container(ServiceSpecView spec) {
        return spec.make("TaskTemplate.ContainerSpec");
    }

    /// Returns whether the deployed service already uses this image, ignoring the digest. A copy of the image that
    /// was migrated from Docker also counts, and so does a deployer's build of the image.
    private static boolean isRunning(String image, ServiceSpecView spec, Map<String, ServiceView> currentServices) {
        ServiceView service = currentServices.getOrDefault(spec.name(), ServiceView.none());
        String deployed = service.image();
        String written = service.labels().getOrDefault("com.docker.stack.image", "");
        if ((deployed.contains(":moved-")
                        || deployed.startsWith(StackImageNames.DOMAIN + "/")
                        || service.spec().containerSpec().labels().containsKey(StackImageNames.PROMOTED_LABEL))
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
            String image, ServiceSpecView spec, Map<String, ServiceView> currentServices) {
        return ImageNames.hasDigest(image)
                && isRunning(image, spec, currentServices)
                && currentServices
                        .getOrDefault(spec.name(), ServiceView.none())
                        .spec()
                        .platforms()
                        .isEmpty();
    }

    /// Writes the registry's digest and platforms into a service spec, keeping explicitly requested platforms.
    private static void pin(ServiceSpecView spec, String image, RegistryImage registry) {
        Object desired = spec.at("TaskTemplate.Placement.Platforms");
        registry.pin(spec.make("TaskTemplate"), image);
        if (desired != null) {
            spec.make("TaskTemplate.Placement").put("Platforms", desired);
        }
    }

    /// Copies the running service's image reference, with any digest, into the new spec. Also copies the platforms
    /// if the spec has none.
    private static void keepRunningImage(ServiceSpecView spec, ServiceView service) {
        ChosenImage.of(service.spec(), false).applyTo(spec);
    }
}
