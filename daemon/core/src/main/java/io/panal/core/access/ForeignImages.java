package io.panal.core.access;

import io.panal.api.codec.Feature;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.util.Optional;
import java.util.stream.Stream;

/// Refuses a deployer's service whose image was built for another stack. The nodes would reject its tasks.
public final class ForeignImages {
    /// Limits the work for each service that has the image.
    private static final int TASKS_READ_MAX = 16;
    /// Limits the work for an image that many services have, whose tasks all report the same.
    private static final int SERVICES_READ_MAX = 4;

    private ForeignImages() {}

    /// Returns the reason, if the image's name or a task that has run the image shows another stack.
    public static Optional<String> refusal(Service service, View view) {
        if (!service.isConfined()) {
            return Optional.empty();
        }
        String source = promotedFrom(service.spec().taskTemplate());
        if (!source.isEmpty() && !view.supports(Feature.PROMOTED_IMAGES)) {
            return Optional.of(RightsText.PROMOTION_NEEDS_RELEASE.format(Feature.PROMOTED_IMAGES.release()));
        }
        String image = service.spec().taskTemplate().image();
        String stack = Stacks.of(service.spec().labels());
        boolean isForeign = image.startsWith(StackImageNames.DOMAIN + "/")
                ? !image.startsWith(StackImageNames.prefix(stack))
                        && (source.isEmpty() || !image.startsWith(StackImageNames.prefix(source)))
                : findOwner(service, view)
                        .filter(owner -> !owner.equals(stack) && !owner.equals(source))
                        .isPresent();
        return isForeign
                ? Optional.of(RightsText.IMAGE_OF_OTHER_STACK.format(
                        ImageNames.withoutDigest(image), stack, service.spec().name()))
                : Optional.empty();
    }

    /// Returns why a deployer may not bring a spec's promoted image: the deployer may not deploy the stack that
    /// has built it, and no stack of the deployer has got it from there.
    static Optional<String> refusalOfPromotion(Deployer deployer, ServiceSpec spec) {
        String source = promotedFrom(spec.taskTemplate());
        User.Rights rights = deployer.user().rights();
        if (source.isEmpty() || rights.canDeploy(source)) {
            return Optional.empty();
        }
        View view = deployer.view();
        Stream<ServiceSpec> known = view.expandStacks(rights.deploy()).stream().flatMap(stack -> {
            var history = new StackHistory(stack, view);
            return Stream.concat(
                    view.servicesOfStack(stack).stream()
                            .flatMap(service ->
                                    Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())),
                    history.releases().stream()
                            .flatMap(release -> history.members(release).stream())
                            .map(StackRecord.Member::spec));
        });
        boolean isKnown = known.map(ServiceSpec::taskTemplate)
                .anyMatch(task -> task.image().equals(spec.taskTemplate().image())
                        && promotedFrom(task).equals(source));
        return isKnown
                ? Optional.empty()
                : Optional.of(deployer.missingGrantMessage(
                        AccessText.USE_OF_IMAGE.format(source), AccessText.GRANT_DEPLOY.format(source)));
    }

    /// Returns the stack from which a task's image was promoted; empty for other images.
    private static String promotedFrom(TaskSpec task) {
        return task.containerSpec()
                .map(container -> container.labels().get(StackImageNames.PROMOTED_LABEL))
                .orElse("");
    }

    /// Returns the stack for which a service's image was built, as the nodes that run the image have reported it.
    private static Optional<String> findOwner(Service service, View view) {
        String image = service.spec().taskTemplate().image();
        String suffix = image.substring(Math.max(0, image.indexOf('@')));
        Stream<Service> others = view.services().all().stream()
                .filter(other -> other.spec().taskTemplate().image().endsWith(suffix))
                .limit(SERVICES_READ_MAX);
        return Stream.concat(Stream.of(service), others)
                .flatMap(other -> view.tasksOf(other.id()).stream().limit(TASKS_READ_MAX))
                .filter(task -> view.revisionOf(task).imageName().endsWith(suffix))
                .flatMap(task -> task.status().containerStatus().stream())
                .map(TaskStatus.ContainerStatus::imageStack)
                .filter(owner -> !owner.isEmpty())
                .findFirst();
    }
}
