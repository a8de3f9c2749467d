package io.panal.core.agent;

import io.panal.core.model.Revision;

/// An image that a node needs, and the ways to get it.
///
/// @param registryAuth base 64; empty if none
/// @param managerDigest the image's digest, as in [Revision]
public record TaskImage(String reference, String registryAuth, String managerDigest) {
    public static TaskImage of(Revision revision) {
        return new TaskImage(revision.imageName(), revision.registryAuth(), revision.managerDigest());
    }
}
