package io.panal.node.engine.cluster;

import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.text.ImageNames;
import io.panal.api.text.Printable;
import io.panal.core.access.PrivateImages;
import io.panal.core.access.Stacks;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/// Asks the registry whether a deployer's own login gives an image that the nodes may have from another stack.
///
/// @param isProvided the test whether an administrator or a build has put a digest on this manager
public record DeployerImages(ManagerDigests.Store store, Predicate<String> isProvided, MovedTags.Digests registries) {
    /// Returns the denial of a command that creates or updates a service.
    Optional<Response> check(Command command, User user, View view) throws IOException {
        if (command instanceof Command.CreateService create) {
            return check(create.spec(), create.registryAuth(), new PrivateImages(user, view));
        }
        if (command instanceof Command.UpdateService update && !update.rollback()) {
            String stored = view.services()
                    .find(update.id())
                    .map(service -> view.revisions().require(service.revision()).registryAuth())
                    .orElse("");
            boolean isOwn = view.services()
                    .find(update.id())
                    .filter(service -> user.rights().canDeploy(Stacks.of(service, view)))
                    .isPresent();
            return check(
                    update.spec(),
                    update.registryAuth().isEmpty() && isOwn ? stored : update.registryAuth(),
                    new PrivateImages(user, view));
        }
        return Optional.empty();
    }

    private Optional<Response> check(ServiceSpec spec, String login, PrivateImages images) throws IOException {
        for (String image : PrivateImages.listImages(spec)) {
            boolean hasLogin = ImageNames.domain(image)
                    .equals(ImageNames.domain(spec.taskTemplate().image()));
            Optional<String> reason = findReason(image, hasLogin ? login : "", images.findNeed(image));
            if (reason.isPresent()) {
                return Optional.of(new Response.Denied(
                        "user %s may not use the image %s, which the nodes may have for another stack: %s"
                                .formatted(
                                        images.user().name(),
                                        Printable.line(ImageNames.withoutDigest(image), 300),
                                        reason.get())));
            }
        }
        return Optional.empty();
    }

    private Optional<String> findReason(String image, String login, PrivateImages.Need need) throws IOException {
        Reference name;
        try {
            name = Reference.parse(image);
        } catch (InvalidReferenceException _) {
            return Optional.empty();
        }
        if (need == PrivateImages.Need.NOTHING || isOnManager(name)) {
            return Optional.empty();
        }
        if (need == PrivateImages.Need.ADMINISTRATOR) {
            return Optional.of(
                    "name the repository from which that stack has it, or have an administrator pull it on this manager");
        }
        try {
            var _ = registries.resolve(name, login);
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of("its registry must give it to this user; log in, and add --with-registry-auth (%s)"
                    .formatted(failed.getMessage()));
        }
    }

    private boolean isOnManager(Reference name) throws IOException {
        return name.digest().isPresent()
                ? isProvided.test(name.digest().get().toString())
                : store.digestOf(name.withDefaultTag()).isPresent();
    }
}
