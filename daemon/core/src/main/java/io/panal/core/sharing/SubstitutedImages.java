package io.panal.core.sharing;

import io.panal.api.codec.Codec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.text.ImageNames;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Keeps a service on a substitute, an image made from Debian's packages under an official name, until a user names
/// an image. The official image may refuse the data that the substitute has written.
public final class SubstitutedImages {
    /// The label in which `stack deploy` records the image as the compose file has it.
    private static final String WRITTEN_IMAGE_LABEL = "com.docker.stack.image";

    private SubstitutedImages() {}

    /// Returns the digest of the substitute that a task must run although its spec has only a tag: the one that its
    /// slot ran last, or for a new slot the one of the first slot.
    public static Optional<String> findKeptDigest(Task task, View view) {
        String image = view.revisionOf(task).imageName();
        if (ImageNames.hasDigest(image)) {
            return Optional.empty();
        }
        int slot = task.origin().slot();
        String node =
                slot == Task.Origin.GLOBAL ? task.nodeId().map(id -> id.value()).orElse("") : "";
        return findLastWithContainer(view.tasksIn(task.serviceId(), slot, node), image, view)
                .or(() -> findLastWithContainer(view.tasksIn(task.serviceId(), 1, ""), image, view))
                .filter(last -> last.status().hasSubstituteImage())
                .map(last -> last.status().imageDigest());
    }

    /// Returns a deployment's spec with the service's present image, if that is a substitute and the deployment
    /// differs from it only by the digest that its client has looked up. Otherwise returns empty.
    public static Optional<ServiceSpec> keepInDeployment(Service service, ServiceSpec deployed, View view) {
        String present = service.spec().taskTemplate().image();
        String next = deployed.taskTemplate().image();
        boolean isLookedUp = !ImageNames.hasDigest(deployed.labels().getOrDefault(WRITTEN_IMAGE_LABEL, ""));
        if (present.equals(next) || !isLookedUp || !tagOf(present).equals(tagOf(next))) {
            return Optional.empty();
        }
        boolean replacesSubstitute = findLastWithContainer(view.tasksOf(service.id()), present, view)
                .filter(last -> last.status().hasSubstituteImage()
                        && !next.endsWith("@" + last.status().imageDigest()))
                .isPresent();
        if (!replacesSubstitute) {
            return Optional.empty();
        }
        JsonNode tree = Codec.JSON.tree(deployed);
        tree.withObject("/TaskTemplate/ContainerSpec").put("Image", present);
        return Optional.of(Codec.JSON.bind(tree, ServiceSpec.class));
    }

    /// Returns the warning for a deployment that [#keepInDeployment] has changed.
    public static String warning(ServiceSpec kept) {
        return ServiceCheckText.KEEPS_SUBSTITUTE
                .with(kept.name())
                .because(ServiceCheckText.OFFICIAL_IMAGE_MAY_REFUSE.with(
                        tagOf(kept.taskTemplate().image()), kept.name()))
                .sentence();
    }

    private static String tagOf(String image) {
        return ImageNames.withDefaultTag(ImageNames.withoutDigest(image));
    }

    /// Returns the newest of the tasks that have had a container for a spec with this image.
    private static Optional<Task> findLastWithContainer(Collection<Task> tasks, String image, View view) {
        return tasks.stream()
                .filter(task -> task.status().containerStatus().isPresent()
                        && view.revisions()
                                .find(task.origin().revision())
                                .filter(revision -> revision.imageName().equals(image))
                                .isPresent())
                .max(Comparator.comparing(task -> task.meta().createdAt()));
    }
}
