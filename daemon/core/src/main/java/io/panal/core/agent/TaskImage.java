package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.model.Deployment;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.text.ImageNames;

/// An image that a node needs, with the details for fetching the image.
///
/// @param registryAuth the registry credentials in Base64; empty if none
/// @param managerDigest the image's digest, as in [Revision]
/// @param isConfined whether a deployer chose the image's registry
/// @param substituteDigest the digest to run instead of the tag's, see `SubstitutedImages`; or empty
public record TaskImage(
        String reference,
        String registryAuth,
        String managerDigest,
        boolean isConfined,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String substituteDigest) {
    /// Creates a request for the image that the reference means.
    public TaskImage(String reference, String registryAuth, String managerDigest, boolean isConfined) {
        this(reference, registryAuth, managerDigest, isConfined, "");
    }

    /// Creates an image request without the restrictions for deployers.
    public TaskImage(String reference, String registryAuth, String managerDigest) {
        this(reference, registryAuth, managerDigest, false);
    }

    /// Returns the image and registry credentials of a service's revision.
    public static TaskImage of(Service service, Revision revision) {
        return new TaskImage(
                revision.imageName(),
                revision.registryAuth(),
                revision.managerDigest(),
                service.deployment().filter(Deployment::isConfined).isPresent());
    }

    /// Returns the image and registry credentials of an assigned task.
    public static TaskImage of(Assignment order) {
        return new TaskImage(
                TaskRequests.container(order).image(),
                order.registryAuth(),
                order.managerDigest(),
                order.service().isConfined(),
                order.service().substituteDigest());
    }

    /// Returns the image for a lifecycle hook of the task. The credentials are included only if the hook's image
    /// is in the same registry.
    public TaskImage ofHook(String image) {
        boolean hasLogin = ImageNames.domain(image).equals(ImageNames.domain(reference));
        return new TaskImage(image, hasLogin ? registryAuth : "", "", isConfined);
    }
}
