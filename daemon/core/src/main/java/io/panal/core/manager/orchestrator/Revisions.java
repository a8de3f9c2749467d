package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.text.ImageNames;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Finds or creates the [Revision] for a service spec: the stored task template that the service's tasks refer to.
public final class Revisions {
    /// The revision selected for a service spec.
    ///
    /// @param fresh the revision that the caller must store; empty if an identical revision exists
    public record Choice(Id<Revision> id, Optional<Revision> fresh) {}

    private Revisions() {}

    /// The registry credentials and image digest that come with a request. An empty string keeps the service's
    /// current value.
    ///
    /// @param managerDigest the image's digest, as in [Revision]
    public record ImageAccess(String registryAuth, String managerDigest) {
        /// Keeps the service's stored registry credentials and image digest.
        static final ImageAccess UNCHANGED = new ImageAccess("", "");
    }

    /// Returns the service's revision that matches the spec, or a new revision. Stored registry credentials are
    /// inherited only for the same registry.
    public static Choice forSpec(Id<Service> service, ServiceSpec spec, ImageAccess access, Turn turn) {
        View view = turn.view();
        Optional<Revision> matching = view.revisionsOf(service).stream()
                .filter(revision -> revision.matches(spec))
                .findFirst();
        Optional<Revision> current =
                view.services().find(service).flatMap(found -> view.revisions().find(found.revision()));
        Revision plain = matching.orElseGet(() -> new Revision(
                turn.newId(),
                Meta.UNSTAMPED,
                service,
                spec.taskTemplate(),
                spec.hostPorts(),
                spec.extensions().taskExtensions(),
                "",
                "",
                false,
                Optional.empty(),
                false));
        // The manager that got this request may not be the one that has the image.
        Optional<Revision> ofSameTag =
                current.filter(revision -> revision.imageName().equals(plain.imageName()));
        // Otherwise whoever may change the image could have the login sent to a server of their own.
        Optional<Revision> ofSameRegistry = current.filter(revision ->
                        ImageNames.domain(revision.imageName()).equals(ImageNames.domain(plain.imageName())))
                .or(() -> matching);
        Revision chosen = plain.withRegistryAuth(
                        sentOrStored(access.registryAuth(), ofSameRegistry.map(Revision::registryAuth)))
                .withManagerDigest(sentOrStored(
                        access.managerDigest(), matching.or(() -> ofSameTag).map(Revision::managerDigest)));
        return new Choice(chosen.id(), matching.equals(Optional.of(chosen)) ? Optional.empty() : Optional.of(chosen));
    }

    /// Plans to record in a service's revision that one of these tasks has responded to its probe.
    static Plan recordResponse(Service service, List<Task> tasks, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        Revision revision = turn.view().revisions().require(service.revision());
        if (!revision.hasResponded()
                && tasks.stream()
                        .anyMatch(task -> task.status().hasResponded()
                                && task.origin().revision().equals(revision.id()))
                && plan.hasRoom()) {
            plan.put(revision.markResponded());
        }
        return plan.build();
    }

    /// Returns the request's value, or the stored value if the request's value is empty.
    private static String sentOrStored(String sent, Optional<String> stored) {
        return sent.isEmpty() ? stored.orElse("") : sent;
    }
}
