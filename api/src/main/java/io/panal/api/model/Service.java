package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.codec.Since;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.UpdateText;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A swarm service, with the current and previous spec, and the allocated ports and addresses.
///
/// @param revision the settings for new tasks
/// @param endpoint the ports and addresses chosen by the allocator
/// @param previousSpec the spec to which `rollback` returns
/// @param rebalance the last task moves that a user has requested
/// @param deployment the last deployment that wrote the service; empty if only release 0.1.0 has written the
///     service
/// @param premadeVolumes the mounted volumes that a node has had with driver options, which the spec lacks
@JsonInclude(Include.NON_EMPTY)
public record Service(
        Id<Service> id,
        Meta meta,
        ServiceSpec spec,
        Id<Revision> revision,
        Optional<ServiceSpec> previousSpec,
        @JsonInclude(Include.ALWAYS) Endpoint endpoint,
        Optional<UpdateStatus> updateStatus,
        Optional<JobStatus> jobStatus,
        Optional<Rebalance> rebalance,
        Optional<Deployment> deployment,
        Optional<Scaling> scaling,
        @Since("0.5.0") List<String> premadeVolumes)
        implements Stored<Service> {
    public Service {
        premadeVolumes = premadeVolumes.stream().sorted().toList();
    }

    /// Creates a service that is not yet stored and has no ports or addresses allocated.
    ///
    /// @param now the start of a job's first run
    public static Service create(Id<Service> id, ServiceSpec spec, Id<Revision> revision, Instant now) {
        return new Service(
                id,
                Meta.UNSTAMPED,
                spec.withScaledCount(spec.replicas()),
                revision,
                Optional.empty(),
                Endpoint.NONE,
                Optional.empty(),
                switch (spec.mode()) {
                    case ServiceSpec.Mode.Replicated _, ServiceSpec.Mode.Global _ -> Optional.empty();
                    case ServiceSpec.Mode.ReplicatedJob _, ServiceSpec.Mode.GlobalJob _ ->
                        Optional.of(new JobStatus(0, Optional.of(now), Optional.empty()));
                },
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    /// Returns the service after a user's update. The old spec is kept for a rollback, and the status of an
    /// earlier update is cleared.
    public Service withUpdatedSpec(ServiceSpec next, Id<Revision> nextRevision) {
        return new Service(
                id,
                meta,
                preserveScaledCount(next),
                nextRevision,
                Optional.of(spec),
                endpoint,
                Optional.empty(),
                jobStatus,
                rebalanceUnderWay(),
                deployment,
                scalingStateFor(next),
                premadeVolumes);
    }

    /// Returns a copy that cannot be rolled back.
    public Service withoutPreviousSpec() {
        return withPreviousSpec(Optional.empty());
    }

    /// Returns a copy that a rollback returns to another spec.
    public Service withPreviousSpec(ServiceSpec previous) {
        return withPreviousSpec(Optional.of(previous));
    }

    private Service withPreviousSpec(Optional<ServiceSpec> previous) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previous,
                endpoint,
                updateStatus,
                jobStatus,
                rebalance,
                deployment,
                scaling,
                premadeVolumes);
    }

    /// Returns the service after a user's rollback. The replaced spec is kept, so that another rollback restores
    /// that spec.
    public Service withManualRollback(ServiceSpec previous, Id<Revision> previousRevision, UpdateStatus status) {
        return withRollback(previous, previousRevision, status, Optional.of(spec));
    }

    /// Returns the service after the updater has rolled back a failed update. The failed spec is not kept.
    public Service withAutomaticRollback(ServiceSpec previous, Id<Revision> previousRevision, UpdateStatus status) {
        return withRollback(previous, previousRevision, status, Optional.empty());
    }

    /// Returns the service reverted to the spec `previous`, with `newPreviousSpec` as the target of a later
    /// rollback.
    private Service withRollback(
            ServiceSpec previous,
            Id<Revision> previousRevision,
            UpdateStatus status,
            Optional<ServiceSpec> newPreviousSpec) {
        return new Service(
                id,
                meta,
                preserveScaledCount(previous),
                previousRevision,
                newPreviousSpec,
                endpoint,
                Optional.of(status),
                jobStatus,
                rebalance,
                deployment,
                scalingStateFor(previous),
                premadeVolumes);
    }

    /// Returns `next` with the service's current replica count if `next` uses autoscaling, so that an update does
    /// not reset the count.
    private ServiceSpec preserveScaledCount(ServiceSpec next) {
        return isStopped() && next.scalePolicy().isPresent()
                ? next.withReplicas(0)
                : next.withScaledCount(spec.replicas());
    }

    /// Returns a copy of an autoscaled service with a replica count that a user has set manually. A count of 0
    /// stops the service, and any other count starts the service again.
    public Service withManualCount(long count, Instant now) {
        ServiceSpec next = count == 0 ? spec.withReplicas(0) : spec.withScaledCount(count);
        Scaling noted = scaling.orElse(Scaling.NONE).withManualCount(next.replicas(), now);
        return withScaling(next, noted);
    }

    /// Returns whether a user has scaled this autoscaled service to zero. The service then has no tasks until a
    /// user sets a higher count.
    public boolean isStopped() {
        return scaling.filter(Scaling::isStopped).isPresent();
    }

    /// Returns the autoscaling state to keep when the spec changes to `next`; empty if `next` has no scaling
    /// policy.
    private Optional<Scaling> scalingStateFor(ServiceSpec next) {
        if (scaling.isEmpty() || next.scalePolicy().isEmpty()) {
            return Optional.empty();
        }
        return scaling.map(state -> state.withBaseVersion(0))
                .map(state ->
                        next.scalePolicy().equals(spec.scalePolicy()) ? state : state.withOverload(Optional.empty()));
    }

    /// Returns a copy with the replica count that the autoscaler has chosen. Autoscaling is not an update, so the
    /// previous spec stays.
    public Service withAutoscaledCount(long count, Scaling next) {
        Scaling based = next.baseVersion() > 0
                ? next
                : next.withBaseVersion(meta.version().index());
        return withScaling(spec.withScaledCount(count), based);
    }

    /// Starts the update of a service that is scaled to zero, by scaling the service to one task. A broken version
    /// then fails during the update, before a request arrives.
    public Service wakeForUpdate(Instant now) {
        Scaling woken =
                scaling.orElse(Scaling.NONE).withStep(new Scaling.Step(now, 1, RequestText.UPDATE_IS_TRIED.format()));
        var status = new UpdateStatus(
                UpdateState.UPDATING, Optional.of(now), Optional.empty(), UpdateText.UPDATING.format());
        return withScaling(spec.withScaledCount(1), woken).withUpdateStatus(status);
    }

    /// Returns a copy with another autoscaling state, and with the spec `counted`, which has the new replica
    /// count.
    private Service withScaling(ServiceSpec counted, Scaling next) {
        return new Service(
                id,
                meta,
                counted,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                jobStatus,
                rebalance,
                deployment,
                Optional.of(next),
                premadeVolumes);
    }

    /// Returns whether the autoscaler, and no user, has changed the service since `version`.
    public boolean isOnlyScaledSince(long version) {
        return version <= meta.version().index()
                && scaling.filter(state -> state.baseVersion() > 0 && state.baseVersion() <= version)
                        .isPresent();
    }

    /// Returns whether the autoscaler has scaled the service to zero until the next request.
    public boolean isAsleep() {
        return spec.replicas() == 0 && !isStopped() && spec.scalePolicy().isPresent();
    }

    /// Returns a copy with the published ports and virtual IPs that the allocator has chosen.
    public Service withEndpoint(Endpoint newEndpoint) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                newEndpoint,
                updateStatus,
                jobStatus,
                rebalance,
                deployment,
                scaling,
                premadeVolumes);
    }

    /// Returns a copy with another status of the rolling update or rollback.
    public Service withUpdateStatus(UpdateStatus status) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                endpoint,
                Optional.of(status),
                jobStatus,
                rebalance,
                deployment,
                scaling,
                premadeVolumes);
    }

    /// Returns a copy with another plan for moving tasks between nodes.
    public Service withRebalance(Rebalance next) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                jobStatus,
                Optional.of(next),
                deployment,
                scaling,
                premadeVolumes);
    }

    /// Returns a copy that records the `stack deploy` run and the author of the last write.
    public Service withDeployment(Deployment next) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                jobStatus,
                rebalance,
                Optional.of(next),
                scaling,
                premadeVolumes);
    }

    /// Returns a copy with other names of volumes that no node may create for the service.
    public Service withPremadeVolumes(List<String> names) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                jobStatus,
                rebalance,
                deployment,
                scaling,
                names);
    }

    /// Returns the rebalance of the service's tasks that is in progress, if any.
    public Optional<Rebalance> rebalanceUnderWay() {
        return rebalance.filter(Rebalance::isUnderWay);
    }

    /// Returns a copy with another job status. A new iteration runs the job again from the beginning.
    public Service withJobStatus(JobStatus next) {
        return new Service(
                id,
                meta,
                spec,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                Optional.of(next),
                rebalance,
                deployment,
                scaling,
                premadeVolumes);
    }

    /// Returns a copy of a new job that waits for the first scheduled time after `wallTime`.
    public Service withFirstRunPending(Instant wallTime) {
        return withJobStatus(new JobStatus(0, Optional.empty(), Optional.of(wallTime)));
    }

    @Override
    public Service withMeta(Meta stamp) {
        return new Service(
                id,
                stamp,
                spec,
                revision,
                previousSpec,
                endpoint,
                updateStatus,
                jobStatus,
                rebalance,
                deployment,
                scaling,
                premadeVolumes);
    }

    /// The published ports and virtual IPs allocated to a service.
    ///
    /// @param spec the endpoint spec of the allocation; a difference from the service's spec requires a new
    ///     allocation
    /// @param ports the ports, with all published port numbers filled in
    @JsonInclude(Include.NON_EMPTY)
    public record Endpoint(
            @JsonInclude(Include.ALWAYS) Optional<ServiceSpec.EndpointSpec> spec,
            List<PortConfig> ports,
            List<VirtualIp> virtualIps) {
        /// The endpoint of a service with no ports or virtual IPs allocated.
        public static final Endpoint NONE = new Endpoint(Optional.empty(), List.of(), List.of());

        public Endpoint {
            ports = List.copyOf(ports);
            virtualIps = List.copyOf(virtualIps);
        }
    }

    /// A service's load-balanced address in a network.
    ///
    /// @param addr the address with prefix length; empty in the endpoint mode `dnsrr`
    @JsonInclude(Include.NON_EMPTY)
    public record VirtualIp(Id<Network> networkId, String addr) {}

    /// The status of a service's last rolling update or rollback.
    ///
    /// @param isHeld whether the update waits for another service, which `message` then names; hidden from clients
    @JsonInclude(Include.NON_EMPTY)
    public record UpdateStatus(
            UpdateState state,
            Optional<Instant> startedAt,
            Optional<Instant> completedAt,
            String message,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isHeld) {
        /// Creates the status of an update that does not wait for another service.
        public UpdateStatus(
                UpdateState state, Optional<Instant> startedAt, Optional<Instant> completedAt, String message) {
            this(state, startedAt, completedAt, message, false);
        }
    }

    /// Returns the spec to which the running update rolls back on failure; empty without a running update whose
    /// failure action is `rollback`.
    public Optional<ServiceSpec> automaticRollbackSpec() {
        boolean mayRollBack = updateStatus
                        .filter(status -> status.state() == UpdateState.UPDATING)
                        .isPresent()
                && spec.updateConfig()
                        .filter(update -> update.failureAction() == ServiceSpec.FailureAction.ROLLBACK)
                        .isPresent();
        return mayRollBack ? previousSpec : Optional.empty();
    }

    /// Returns whether the last update was rolled back automatically. A manual rollback does not count, and is
    /// recognized by the service still having a previous spec.
    public boolean isRolledBack() {
        return previousSpec.isEmpty()
                && updateStatus
                        .filter(status -> switch (status.state()) {
                            case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
                            case UPDATING, PAUSED, COMPLETED -> false;
                        })
                        .isPresent();
    }

    /// Returns whether the service's update or rollback is paused.
    public boolean isPaused() {
        return updateStatus
                .filter(status -> status.state() == UpdateState.PAUSED || status.state() == UpdateState.ROLLBACK_PAUSED)
                .isPresent();
    }

    /// Returns an id for the last update, made of revision and start time, which distinguishes even two updates to
    /// the same revision.
    public String updateId() {
        return revision + "@"
                + updateStatus
                        .flatMap(UpdateStatus::startedAt)
                        .orElse(Instant.EPOCH)
                        .toEpochMilli();
    }

    /// Returns whether a deployer has ever written the service, so that the tasks run with restrictions.
    public boolean isConfined() {
        return deployment.filter(Deployment::isConfined).isPresent();
    }

    /// Returns a copy without a deployer's restrictions, for a spec that an administrator has written.
    public Service asUnconfined() {
        return deployment
                .flatMap(last -> last.author()
                        .map(author -> last.withAuthor(new Deployment.Author(author.name(), false, author.bindings()))))
                .map(this::withDeployment)
                .orElse(this);
    }

    /// The phase of a service's rolling update or rollback.
    public enum UpdateState {
        /// A rolling update is replacing the service's tasks.
        UPDATING,
        /// The rolling update has stopped after failures.
        PAUSED,
        /// The rolling update has finished.
        COMPLETED,
        /// A rollback is replacing the tasks with the previous spec.
        ROLLBACK_STARTED,
        /// The rollback has stopped after failures.
        ROLLBACK_PAUSED,
        /// The rollback to the previous spec has finished.
        ROLLBACK_COMPLETED;

        /// Returns the state's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses the name of an update state, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static UpdateState of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// The current run of a job, and the job's progress through a cron schedule.
    ///
    /// @param lastExecution the start of the current iteration; empty while the first iteration waits for the
    ///     scheduled time
    /// @param settledUntil the wall-clock time up to which scheduled runs were started or skipped; empty without a
    ///     schedule
    public record JobStatus(long jobIteration, Optional<Instant> lastExecution, Optional<Instant> settledUntil) {
        /// Returns a status that starts the job's next run at `now`.
        public JobStatus withNextIteration(Instant now) {
            return new JobStatus(jobIteration + 1, Optional.of(now), settledUntil);
        }

        /// Returns a status with no started run, so that the job waits for the next scheduled time.
        public JobStatus withRunPending() {
            return new JobStatus(jobIteration, Optional.empty(), settledUntil);
        }

        /// Returns a status in which all scheduled runs up to `wallTime` count as started or skipped.
        public JobStatus withSettledUntil(Instant wallTime) {
            return new JobStatus(jobIteration, lastExecution, Optional.of(wallTime));
        }
    }
}
