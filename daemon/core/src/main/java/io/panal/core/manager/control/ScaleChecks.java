package io.panal.core.manager.control;

import io.panal.api.model.Label;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Scaling;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.access.ServiceBindings;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.Optional;

/// Rejects an autoscaling policy ([ScalePolicy]) or a disruption budget that the swarm could not honor.
final class ScaleChecks {
    private ScaleChecks() {}

    /// Returns the first error in the service's autoscaling policy or disruption budget; empty if both are valid.
    static Optional<String> validate(Service service, View view) {
        ServiceSpec spec = service.spec();
        if (!spec.maxUnavailable().equals(spec.settings().find(Label.MAX_UNAVAILABLE))) {
            return Optional.of(ServiceCheckText.LABEL_NOT_FOR_JOBS.format(Label.MAX_UNAVAILABLE));
        }
        return validatePolicy(service, view).or(() -> validateDependencies(service, view));
    }

    /// Returns an error message if a service would newly depend on a service that may scale to zero (sleep).
    ///
    /// A connection by DNS name bypasses the proxy, and so fails while the service sleeps. An existing dependency
    /// is accepted, so that both services can still be scaled and updated.
    private static Optional<String> validateDependencies(Service service, View view) {
        Optional<ServiceSpec> previous = view.services().find(service.id()).map(Service::spec);
        ServiceSpec spec = service.spec();
        for (String name : spec.extensions().dependsOn().keySet()) {
            boolean isKnown = previous.filter(
                            was -> was.extensions().dependsOn().containsKey(name))
                    .isPresent();
            if (!isKnown
                    && view.serviceNamed(name)
                            .filter(other -> mayScaleToZero(other.spec()))
                            .isPresent()) {
                return Optional.of(cannotWakeMessage(spec.name(), name));
            }
        }
        if (!mayScaleToZero(spec)
                || previous.filter(ScaleChecks::mayScaleToZero).isPresent()) {
            return Optional.empty();
        }
        return view.services().all().stream()
                .filter(other -> other.spec().extensions().dependsOn().containsKey(spec.name()))
                .filter(other -> ServiceBindings.mayReference(other, spec, view))
                .findFirst()
                .map(other -> cannotWakeMessage(other.spec().name(), spec.name()));
    }

    /// Returns true if the service's autoscaling policy allows zero replicas.
    private static boolean mayScaleToZero(ServiceSpec spec) {
        return spec.scalePolicy().filter(ScalePolicy::maySleep).isPresent();
    }

    /// Returns the error message for a service `caller` that depends on a service `sleeper`, which may scale to
    /// zero.
    private static String cannotWakeMessage(String caller, String sleeper) {
        return ServiceCheckText.DEPENDENCY_MAY_SLEEP.format(caller, sleeper, Label.SCALE_MIN);
    }

    /// Returns an error message if the autoscaling policy conflicts with the service's mode, routes, ports or
    /// volumes.
    private static Optional<String> validatePolicy(Service service, View view) {
        ServiceSpec spec = service.spec();
        if (spec.scalePolicy().isPresent()) {
            ScalePolicy policy = spec.scalePolicy().get();
            return validateRoutesAndPorts(spec, policy, view)
                    .or(() -> validateVolumes(service, policy))
                    .or(() -> validateCpuTarget(service, view));
        }
        if (spec.settings().scalePolicy().isPresent()) {
            return Optional.of(ControlText.ONLY_REPLICATED_SCALES.format(ScalePolicy.PREFIX));
        }
        return Optional.empty();
    }

    /// Returns an error message if a service newly gets a CPU target that its limit lets no task exceed.
    private static Optional<String> validateCpuTarget(Service service, View view) {
        Optional<String> error = findUnreachableTarget(service.spec());
        return error.equals(view.services()
                        .find(service.id())
                        .map(Service::spec)
                        .flatMap(ScaleChecks::findUnreachableTarget))
                ? Optional.empty()
                : error;
    }

    private static Optional<String> findUnreachableTarget(ServiceSpec spec) {
        double cores = spec.taskTemplate()
                        .resources()
                        .flatMap(TaskSpec.ResourceRequirements::limits)
                        .map(TaskSpec.Limit::nanoCpus)
                        .orElse(0L)
                / 1e9;
        return spec.settings()
                .find(Label.SCALE_CPU)
                .filter(target -> cores > 0 && target >= cores)
                .map(target -> ServiceCheckText.WOULD_NEVER_SCALE_UP.format(
                        cores, Label.SCALE_CPU, target, Math.round(cores * 700) / 1000.0));
    }

    /// Returns an error message if the policy needs a route that the service lacks, or if a service that may scale
    /// to zero publishes a port.
    private static Optional<String> validateRoutesAndPorts(ServiceSpec spec, ScalePolicy policy, View view) {
        if (policy.countsRequests() && Routes.of(spec, view).isEmpty()) {
            return Optional.of(
                    (policy.maySleep() ? ServiceCheckText.SLEEP_NEEDS_ROUTE : ServiceCheckText.REQUESTS_NEED_ROUTE)
                            .format(ScalePolicy.PREFIX, Label.HTTPS));
        }
        return policy.maySleep() && !spec.ports().isEmpty()
                ? Optional.of(ControlText.PORT_CANNOT_WAKE.format(Label.SCALE_MIN))
                : Optional.empty();
    }

    /// Returns an error message if autoscaling could give a single-writer volume several tasks, or could stop the
    /// task that a dump backup needs.
    private static Optional<String> validateVolumes(Service service, ScalePolicy policy) {
        for (VolumeUse use : VolumeUse.of(
                service.withAutoscaledCount(policy.max(), Scaling.NONE),
                service.spec().taskTemplate(),
                1)) {
            if (use.isScattered()) {
                return Optional.of(ServiceCheckText.SCALING_WITH_ONE_WRITER.format(
                        use.name(), policy.max(), Label.SCALE_MAX, Label.VOLUME_WRITERS, Label.VOLUME_PIN));
            }
            if (policy.maySleep() && VolumeSettings.of(use.labels()).isDump()) {
                return Optional.of(ServiceCheckText.DUMP_NEEDS_RUNNING_TASK.format(use.name(), Label.SCALE_MIN));
            }
        }
        return Optional.empty();
    }

    /// Returns whether a user's update deliberately stops an autoscaled service, or starts a stopped autoscaled
    /// service.
    ///
    /// A replica count of 0 does not always mean a stop. Clients resend the count from an earlier read, when the
    /// autoscaler may have scaled the service to zero. In a compose file, 0 only makes a new service start scaled
    /// to zero.
    ///
    /// @param next the service with the update's spec and the current replica count
    static boolean isManualStartOrStop(Service service, Command.UpdateService update, Service next) {
        if (update.spec().scalePolicy().isEmpty()) {
            return false;
        }
        boolean isDeployment =
                update.deployment().filter(run -> !run.id().isEmpty()).isPresent();
        if (update.spec().replicas() > 0) {
            return service.isStopped()
                    || (service.isAsleep()
                            && !isDeployment
                            && update.isScale()
                            && next.spec().equals(service.spec()));
        }
        boolean hasReadAnotherCount = service.spec().replicas() > 0
                && update.version() == service.meta().version().index();
        return !isDeployment
                && (hasReadAnotherCount || (update.isScale() && next.spec().equals(service.spec())));
    }

    /// Returns a warning if autoscaling overrides the requested replica count, including `replicas: 0` in
    /// `docker stack deploy`, or if a sleeping service loses the autoscaling policy.
    ///
    /// A count of 1 in a deployment causes no warning, because a compose file without `replicas` arrives with 1.
    static Optional<String> replicaCountWarning(Service previous, Command.UpdateService update, Service stored) {
        ServiceSpec requested = update.spec();
        // Panal's client lists a deployment's services, and warns before it changes anything.
        boolean isStockDeployment = update.deployment()
                .filter(deployment -> !deployment.id().isEmpty() && !deployment.isListed())
                .isPresent();
        if (isStockDeployment
                && requested.scalePolicy().isPresent()
                && requested.replicas() == 0
                && !stored.isStopped()) {
            return Optional.of(ServiceCheckText.SCALE_TO_ZERO_STOPS.format(requested.name()));
        }
        if (requested.replicas() == previous.spec().replicas()) {
            if (previous.isAsleep() && requested.scalePolicy().isEmpty()) {
                return Optional.of(ServiceCheckText.NO_REQUEST_WAKES_SERVICE.format(requested.name()));
            }
            return Optional.empty();
        }
        boolean isDefaultCount = requested.replicas() == 1
                && stored.deployment()
                        .filter(deployment -> !deployment.id().isEmpty())
                        .isPresent();
        return requested.replicas() == stored.spec().replicas() || isDefaultCount
                ? Optional.empty()
                : Optional.of(ControlText.COUNT_FOLLOWS_LOAD.format(
                        requested.name(),
                        stored.spec().replicas(),
                        requested.replicas(),
                        Label.SCALE_MIN,
                        Label.SCALE_MAX));
    }
}
