package io.panal.client.deploy;

import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.api.text.ImageNames;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An image's current digest and platforms in the registry, to which a service is pinned.
///
/// @param digest the manifest digest; empty if the registry reports none
/// @param assignedName the name that the daemon has given a deployer's image, in place of the requested name
public record RegistryImage(String digest, List<JsonObject> platforms, Optional<String> assignedName) {
    /// Describes an image that has the requested name.
    public RegistryImage(String digest, List<JsonObject> platforms) {
        this(digest, platforms, Optional.empty());
    }

    /// Looks up an image in the registry, through the daemon.
    ///
    /// @param headers the registry credentials, or an empty string
    /// @return empty if the image cannot be found
    public static Optional<RegistryImage> resolve(EngineClient engine, String image, String headers)
            throws IOException {
        try {
            JsonObject found = engine.get(RequestPath.of(Operation.REGISTRY_INSPECT, image), headers);
            return Optional.of(new RegistryImage(found.text("Descriptor.digest"), found.trees("Platforms")));
        } catch (RefusedException _) {
            return Optional.empty();
        }
    }

    /// Writes the image with this digest, and the supported platforms, into a task template.
    public void pin(JsonObject task, String image) {
        String pinned =
                digest.isEmpty() || ImageNames.hasDigest(image) ? image : assignedName.orElse(image) + "@" + digest;
        task.make("ContainerSpec").put("Image", pinned);
        List<Object> desired = new ArrayList<>();
        for (JsonObject platform : platforms) {
            // An image for "arm" does not say which of its versions it needs.
            String architecture = platform.text("architecture");
            JsonObject one = JsonObject.empty();
            if (!architecture.isEmpty() && !architecture.equalsIgnoreCase("arm")) {
                one.put("Architecture", architecture);
            }
            if (!platform.text("os").isEmpty()) {
                one.put("OS", platform.text("os"));
            }
            desired.add(one.map());
        }
        if (!desired.isEmpty()) {
            task.make("Placement").put("Platforms", desired);
        }
    }

    /// Returns the reference to look up in the registry, adding the default tag if there is neither tag nor
    /// digest.
    public static String normalizeReference(String image) {
        return ImageNames.hasDigest(image) ? image : ImageNames.withDefaultTag(ImageNames.displayName(image));
    }

    /// Returns one warning for all images of a stack whose digests could not be resolved.
    static String unresolvedWarning(List<String> images) {
        return images.size() == 1
                ? unresolvedWarning(images.getFirst())
                : PreflightText.DIGESTS_NOT_RECORDED.format(String.join(", ", images));
    }

    /// Returns docker's warning that an image's digest could not be resolved, so nodes may run different versions.
    public static String unresolvedWarning(String image) {
        return PreflightText.DIGEST_NOT_RECORDED.format(image) + "\n";
    }
}
