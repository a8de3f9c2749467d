package io.panal.core.agent;

import io.panal.core.model.Deployment;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.text.ImageNames;

/// An image that a node needs, and the ways to get it.
///
/// @param registryAuth base 64; empty if none
/// @param managerDigest the image's digest, as in [Revision]
/// @param isConfined whether a deployer has chosen its registry
public record TaskImage(String reference, String registryAuth, String managerDigest, boolean isConfined) {
    public TaskImage(String reference, String registryAuth, String managerDigest) {
        this(reference, registryAuth, managerDigest, false);
    }

    public static TaskImage of(Service service, Revision revision) {
        return new TaskImage(
                revision.imageName(),
                revision.registryAuth(),
                revision.managerDigest(),
                service.deployment().filter(Deployment::isConfined).isPresent());
    }

    public static TaskImage of(Assignment order) {
        return new TaskImage(
                TaskRequests.container(order).image(),
                order.registryAuth(),
                order.managerDigest(),
                order.service().isConfined());
    }

    /// The image of one of the task's hooks. The login goes only to the registry that it is for.
    public TaskImage ofHook(String image) {
        boolean hasLogin = ImageNames.domain(image).equals(ImageNames.domain(reference));
        return new TaskImage(image, hasLogin ? registryAuth : "", "", isConfined);
    }
}
