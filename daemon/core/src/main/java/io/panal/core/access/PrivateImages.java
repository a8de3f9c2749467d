package io.panal.core.access;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Revision;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.core.store.View;
import java.util.List;
import java.util.stream.Stream;

/// Finds the images in a deployer's spec that the nodes may have pulled with another stack's login. A node takes a
/// stored digest, and the parts that other nodes lend, without asking a registry.
public record PrivateImages(User user, View view) {
    /// What a deployer needs for an image.
    public enum Need {
        /// The user's stacks have the image already, or only its registry could supply it.
        NOTHING,
        /// The registry must give it to the user's login, or an administrator must have put it on the manager.
        LOGIN,
        /// Another stack has its digest from another repository, so the named registry proves nothing.
        ADMINISTRATOR
    }

    /// Returns whether an image is one of Docker Hub's official ones, which everybody may pull.
    public static boolean isPublic(String image) {
        return ImageNames.full(image).startsWith("docker.io/library/");
    }

    /// Returns the images of a spec's tasks and hooks.
    public static List<String> listImages(ServiceSpec spec) {
        Stream<String> ofHooks = spec.extensions().taskExtensions().stream()
                .flatMap(extensions -> extensions.hooks().preStart().stream())
                .map(ServiceExtensions.Hook::image);
        return Stream.concat(spec.taskTemplate().containerSpec().stream().map(ContainerSpec::image), ofHooks)
                .filter(image -> !image.isEmpty())
                .distinct()
                .toList();
    }

    /// Returns what the user needs to name an image in a service.
    public Need findNeed(String image) {
        String repository = repositoryOf(image);
        String digest = ImageNames.hasDigest(image) ? image.substring(image.indexOf('@') + 1) : "";
        boolean isOfOtherStack = false;
        boolean hasOtherRepository = false;
        for (Revision revision : view.revisions().all()) {
            boolean isOwn = view.services()
                    .find(revision.serviceId())
                    .filter(service -> user.rights().canDeploy(Stacks.of(service, view)))
                    .isPresent();
            boolean hasDigest = !digest.isEmpty()
                    && (revision.imageName().endsWith("@" + digest)
                            || revision.managerDigest().equals(digest));
            if ((isOwn || isPublic(image)) && revision.imageName().equals(image)) {
                return Need.NOTHING;
            }
            if (!isOwn && !revision.imageName().isEmpty()) {
                boolean hasRepository = repositoryOf(revision.imageName()).equals(repository);
                isOfOtherStack |= hasRepository;
                hasOtherRepository |= hasDigest && !hasRepository && !isPublic(revision.imageName());
            }
        }
        if (hasOtherRepository) {
            return Need.ADMINISTRATOR;
        }
        // The nodes tell the stacks' own images by their label.
        boolean isShared = isPublic(image) || image.startsWith(StackImageNames.DOMAIN + "/");
        return !digest.isEmpty() || (isOfOtherStack && !isShared) ? Need.LOGIN : Need.NOTHING;
    }

    private static String repositoryOf(String image) {
        return ImageNames.repository(ImageNames.full(image));
    }
}
