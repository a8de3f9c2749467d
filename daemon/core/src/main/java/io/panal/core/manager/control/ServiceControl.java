package io.panal.core.manager.control;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.PortConfig;
import io.panal.api.model.PortConfig.PublishMode;
import io.panal.api.model.Service;
import io.panal.api.model.Service.JobStatus;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.Service.UpdateStatus;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.reason.ConflictText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.reason.UpdateText;
import io.panal.core.access.ForeignImages;
import io.panal.core.access.NameClaims;
import io.panal.core.access.PrivilegedServices;
import io.panal.core.access.ServiceBindings;
import io.panal.core.access.Stacks;
import io.panal.core.decision.Decision;
import io.panal.core.fence.FenceWarnings;
import io.panal.core.manager.allocator.PublishedPorts;
import io.panal.core.manager.orchestrator.Rebalancer;
import io.panal.core.manager.orchestrator.ReleaseFallbacks;
import io.panal.core.manager.orchestrator.Revisions;
import io.panal.core.manager.turn.Turn;
import io.panal.core.route.GuardChanges;
import io.panal.core.sharing.SubstitutedImages;
import io.panal.core.store.Kind;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.RollbackChecks;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeWriters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Validates and applies the commands that create, update, roll back, remove and rebalance services.
final class ServiceControl {
    private ServiceControl() {}

    /// Validates and stores a new service, or returns an error response.
    static Response create(Command.CreateService command, Turn turn, UnclaimedVolumes unclaimed) {
        ServiceSpec spec = command.spec();
        Optional<Response> refusal = ServiceChecks.validate(spec, turn.view(), turn.limits())
                .or(() -> validatePortsAndRoutes(spec, command.id(), turn));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (turn.view().serviceNamed(spec.name()).isPresent()) {
            return new Response.NameTaken(
                    "rpc error: code = AlreadyExists desc = name conflicts with an existing object: service %s already exists"
                            .formatted(spec.name()));
        }
        var access = new Revisions.ImageAccess(command.registryAuth(), command.managerDigest());
        Revisions.Choice revision = Revisions.forSpec(command.id(), spec, access, turn);
        Service service = Service.create(command.id(), spec, revision.id(), turn.now());
        service = spec.extensions().schedule().isPresent() ? service.withFirstRunPending(turn.wallTime()) : service;
        return validateAndStore(
                attachDeployment(service, command.deployment(), false, turn), revision, turn, unclaimed);
    }

    /// Returns the service with a record of the stack deployment that creates or updates the service. Without a
    /// deployment, returns the service unchanged.
    private static Service attachDeployment(
            Service service, Optional<Deployment> origin, boolean isRollback, Turn turn) {
        return origin.map(deployment -> deployment.withSource(Optional.empty()))
                .map(deployment -> ServiceBindings.withUpdatedBindings(service, deployment, isRollback, turn.view()))
                .map(deployment -> VolumeWriters.applyDeployment(service, deployment, turn.view()))
                .orElse(service);
    }

    /// Validates the scaling and volume settings, stores the service and any new revision, and returns the
    /// response with warnings.
    ///
    /// Volumes are validated last, because volume names may contain the service's ID.
    private static Response validateAndStore(
            Service service, Revisions.Choice revision, Turn turn, UnclaimedVolumes unclaimed) {
        View before = turn.view();
        Optional<String> reason = ScaleChecks.validate(service, before)
                .or(() -> ForeignImages.refusal(service, before))
                .or(() -> VolumeChecks.validate(service, before, unclaimed))
                .or(() -> SizeChecks.validateEntry(service, revision.fresh(), before))
                .or(() -> StandbyChecks.validate(service, revision.fresh(), turn, unclaimed));
        if (reason.isPresent()) {
            return Responses.invalid(reason.get());
        }
        revision.fresh().ifPresent(turn::put);
        turn.put(service);
        List<String> warnings = new ArrayList<>(VolumeChecks.warnings(service, before));
        FenceWarnings.of(service, before).ifPresent(warnings::add);
        LabelErrors.of(service.spec()).forEach(error -> warnings.add(error.message()));
        warnings.addAll(PortAddressChecks.warnings(service.spec(), before));
        warnings.addAll(RouteControl.warnings(service.spec(), before));
        warnings.addAll(accessWarnings(service.spec(), before));
        return new Response.Done(service.id().value(), 0, warnings);
    }

    /// Returns warnings about the privileges and access that deployers gain through a service.
    private static List<String> accessWarnings(ServiceSpec spec, View view) {
        return Stream.concat(PrivilegedServices.warning(spec, view).stream(), NameClaims.warnings(spec, view).stream())
                .toList();
    }

    /// Rejects the creation of a privileged service in a stack that deployers may change. The rejection applies
    /// only to clients that cannot display a warning instead.
    static Optional<Response> validatePrivileges(Command command, View view) {
        return command instanceof Command.CreateService create
                        && view.services().find(create.id()).isEmpty()
                ? PrivilegedServices.refusalToCreate(create.spec(), create.deployment(), view)
                        .map(Responses::invalid)
                : Optional.empty();
    }

    /// Returns an error response if another service or the swarm's registry uses a published port, or if an HTTPS
    /// route is invalid.
    private static Optional<Response> validatePortsAndRoutes(ServiceSpec spec, Id<Service> self, Turn turn) {
        var conflicts = new PublishedPorts.Conflicts(turn.view(), self);
        for (PortConfig port : spec.ports()) {
            if (PublishedPorts.isRegistryPort(turn.view(), port)) {
                return Optional.of(Responses.invalid(ServiceCheckText.PORT_OF_REGISTRY.format(port.publishedPort())));
            }
            Optional<Response> refusal = conflicts
                    .find(port)
                    .map(holder -> Responses.invalid((holder.mode() == PublishMode.HOST
                                    ? ConflictText.HOST_PORT_IN_USE
                                    : ConflictText.INGRESS_PORT_IN_USE)
                            .format(
                                    port.publishedPort(),
                                    holder.service().spec().name(),
                                    holder.service().id())));
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return RouteControl.validateService(spec, self, turn.view()).map(Responses::invalid);
    }

    /// Validates and applies `docker service update` or a manual rollback. Rejects a command with a stale version.
    static Response update(Command.UpdateService command, Turn turn, UnclaimedVolumes unclaimed) {
        Optional<Service> found = turn.view().services().find(command.id());
        if (found.isEmpty()) {
            return Responses.notFound("service", command.id());
        }
        Service service = found.get();
        if (Responses.isOutOfSequence(service, command.version()) && !service.isOnlyScaledSince(command.version())) {
            return Responses.OUT_OF_SEQUENCE;
        }
        if (command.rollback()) {
            return rollBack(service, command, turn, unclaimed);
        }
        boolean isRelease = command.deployment()
                .filter(deployment -> !deployment.id().isEmpty())
                .isPresent();
        ServiceSpec sent = isRelease ? command.spec() : command.spec().withUnchangedStrategyOf(service.spec());
        Optional<ServiceSpec> withSubstitute =
                isRelease ? SubstitutedImages.keepInDeployment(service, sent, turn.view()) : Optional.empty();
        ServiceSpec spec = AnonymousVolumes.forceRenewal(service, withSubstitute.orElse(sent), turn.view());
        Optional<Response> refusal = ServiceChecks.validate(spec, turn.view(), turn.limits())
                .or(() -> validateImmutableFields(service, spec))
                .or(() -> PortAddressChecks.validateUpdate(service.spec(), spec).map(Responses::invalid))
                .or(() -> validatePortsAndRoutes(spec, service.id(), turn));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        var access = new Revisions.ImageAccess(command.registryAuth(), command.managerDigest());
        Revisions.Choice revision = Revisions.forSpec(service.id(), spec, access, turn);
        Service next = rescheduleJob(service.withUpdatedSpec(spec, revision.id()), turn);
        if (isRelease || revision.id().equals(service.revision())) {
            next = ReleaseFallbacks.findKept(service, turn)
                    .map(next::withPreviousSpec)
                    .orElse(next);
        }
        // An ignored replica count must not replace the previous spec, which a rollback restores.
        boolean isOnlyCount = !spec.equals(service.spec())
                && next.spec().equals(service.spec())
                && revision.id().equals(service.revision());
        boolean startsOrStops = ScaleChecks.isManualStartOrStop(service, command, next);
        boolean isKept = isOnlyCount || (startsOrStops && next.spec().equals(service.spec()));
        next = attachDeployment(isKept ? service : next, command.deployment(), false, turn);
        next = startsOrStops ? next.withManualCount(spec.replicas(), turn.now()) : next;
        next = next.isAsleep() && !revision.id().equals(service.revision()) ? next.wakeForUpdate(turn.now()) : next;
        next = SizeChecks.dropOversizedPreviousSpec(next, revision.fresh(), turn.view());
        Response response = validateAndStore(next, revision, turn, unclaimed);
        return response instanceof Response.Done(String id, long version, List<String> warnings)
                ? new Response.Done(
                        id,
                        version,
                        Stream.of(
                                        warnings.stream(),
                                        ScaleChecks.replicaCountWarning(service, command, next).stream(),
                                        withSubstitute.map(SubstitutedImages::warning).stream())
                                .flatMap(Function.identity())
                                .toList())
                : response;
    }

    /// Returns an updated job prepared to run again from the beginning: at the next scheduled time, or now if the
    /// job has no schedule or the update is forced. Returns other services unchanged.
    private static Service rescheduleJob(Service service, Turn turn) {
        boolean isForced = service.previousSpec()
                .filter(previous -> previous.taskTemplate().forceUpdate()
                        != service.spec().taskTemplate().forceUpdate())
                .isPresent();
        boolean isScheduled = service.spec().extensions().schedule().isPresent();
        if (service.jobStatus().isEmpty()) {
            return service;
        }
        JobStatus previous = service.jobStatus().get();
        if (!isScheduled) {
            return service.withJobStatus(previous.withNextIteration(turn.now()));
        }
        JobStatus settled = previous.withSettledUntil(turn.wallTime());
        boolean isRunning = turn.view().tasksOf(service.id()).stream().anyMatch(Task::isLive);
        return service.withJobStatus(
                isForced ? settled.withNextIteration(turn.now()) : isRunning ? settled : settled.withRunPending());
    }

    /// Returns an error response if an update changes the service's name or mode.
    private static Optional<Response> validateImmutableFields(Service service, ServiceSpec spec) {
        if (!service.spec().name().equals(spec.name())) {
            return Optional.of(Responses.unimplementedError("renaming services is not supported"));
        }
        return service.spec().mode().getClass().equals(spec.mode().getClass())
                ? Optional.empty()
                : Optional.of(Responses.unimplementedError("service mode change is not allowed"));
    }

    /// Validates a spec that a service has had before. Objects that it names may have been removed since.
    static Optional<Response> validateEarlierSpec(ServiceSpec spec, Id<Service> id, Turn turn) {
        return ServiceChecks.validate(spec, turn.view(), turn.limits())
                .or(() -> validatePortsAndRoutes(spec, id, turn));
    }

    /// Reverts a service to the previous spec at a user's request, after validating that spec against the current
    /// cluster state.
    private static Response rollBack(
            Service service, Command.UpdateService command, Turn turn, UnclaimedVolumes unclaimed) {
        Optional<ServiceSpec> previous = service.previousSpec();
        if (previous.isEmpty()) {
            return Responses.failedPrecondition("service %s does not have a previous spec".formatted(service.id()));
        }
        Optional<Response> refusal = validateEarlierSpec(previous.get(), service.id(), turn);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Revisions.Choice revision = Revisions.forSpec(
                service.id(), previous.get(), new Revisions.ImageAccess(command.registryAuth(), ""), turn);
        UpdateStatus status = new UpdateStatus(
                UpdateState.ROLLBACK_STARTED,
                Optional.of(turn.now()),
                Optional.empty(),
                UpdateText.ROLLBACK_REQUESTED.format());
        Service restored = SizeChecks.dropOversizedPreviousSpec(
                service.withManualRollback(previous.get(), revision.id(), status), revision.fresh(), turn.view());
        var history = new StackHistory(Stacks.of(service, turn.view()), turn.view());
        restored = service.isConfined() && history.hasUnconfined(previous.get()) ? restored.asUnconfined() : restored;
        Service reverted = attachDeployment(rescheduleJob(restored, turn), command.deployment(), true, turn);
        Optional<String> reason = ScaleChecks.validate(reverted, turn.view())
                .or(() -> ForeignImages.refusal(reverted, turn.view()))
                .or(() -> SizeChecks.validateEntry(reverted, revision.fresh(), turn.view()))
                .or(() -> VolumeWriters.refusal(reverted, turn.view()))
                .or(() -> RollbackChecks.refusal(reverted, turn.view(), unclaimed));
        if (reason.isPresent()) {
            return Responses.invalid(reason.get());
        }
        revision.fresh().ifPresent(turn::put);
        List<String> warnings = new ArrayList<>(VolumeChecks.warnings(reverted, turn.view()));
        warnings.addAll(accessWarnings(reverted.spec(), turn.view()));
        GuardChanges.warning(reverted.spec(), turn.view()).ifPresent(warnings::add);
        View before = turn.view();
        turn.put(reverted);
        turn.decide(new Decision.Rollback(reverted, Decision.USER_REQUEST, "", Decision.Initiator.USER));
        warnings.addAll(RollbackChecks.warnings(List.of(service), before, turn.view()));
        return new Response.Done(service.id().value(), 0, warnings);
    }

    /// Deletes a service. The name is free immediately, and the tasks stop afterwards.
    static Response remove(Command.RemoveService command, Turn turn) {
        if (turn.view().services().find(command.id()).isEmpty()) {
            return Responses.notFound("service", command.id());
        }
        NameClaims.bindToRemoved(turn.view().services().require(command.id()), turn.view())
                .forEach(turn::put);
        turn.delete(Kind.SERVICE, command.id());
        return Responses.success(command.id());
    }

    /// Starts redistributing the tasks of the requested services over the nodes.
    static Response rebalance(Command.RebalanceServices command, Turn turn) {
        Rebalancer.begin(command.ids(), turn);
        return Responses.success(turn.view().cluster().orElseThrow().id());
    }
}
