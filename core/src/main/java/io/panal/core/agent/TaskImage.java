package io.panal.core.agent;

import io.panal.core.model.Deployment;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.text.ImageNames;

/// An image that a node needs, with the details for fetching the image.
///
/// @param registryAuth the registry credentials in Base64; empty if none
/// @param managerDigest the image's digest, as in [Revision]
/// @param isConfined whether a non-admin user chose the image's registry
public record TaskImage(String reference, String registryAuth, String managerDigest, boolean isConfined) {
    /// Creates an image request without the restrictions for non-admin users.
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
                order.service().isConfined());
    }

    /// Returns the image for a lifecycle hook of the task. The credentials are included only if the hook's image
    /// is in the same registry.
    public TaskImage ofHook(String image) {
        boolean hasLogin = ImageNames.domain(image).equals(ImageNames.domain(reference));
        return new TaskImage(image, hasLogin ? registryAuth : "", "", isConfined);
    }
}
