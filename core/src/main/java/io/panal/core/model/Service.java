package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A service: its present and previous spec, and its allocated ports and addresses.
///
/// @param revision the settings for its new tasks
/// @param endpoint ports and addresses, chosen by the allocator
/// @param previousSpec the spec to which `rollback` returns
/// @param rebalance the last moves of its tasks that a user has asked for
/// @param deployment the last deployment that has written it; empty if only release 0.1.0 has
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
        Optional<Scaling> scaling)
        implements Stored<Service> {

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
                Optional.empty());
    }

    /// A user changed the spec. The old spec is kept for a rollback, and the status of an earlier update is
    /// cleared.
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
                scalingStateFor(next));
    }

    /// A user returned to the previous spec. The other spec is kept, so that the user can return to it.
    public Service withManualRollback(ServiceSpec previous, Id<Revision> previousRevision, UpdateStatus status) {
        return withRollback(previous, previousRevision, status, Optional.of(spec));
    }

    /// The updater returned to the previous spec after a failed update. The failed spec is not kept.
    public Service withAutomaticRollback(ServiceSpec previous, Id<Revision> previousRevision, UpdateStatus status) {
        return withRollback(previous, previousRevision, status, Optional.empty());
    }

    private Service withRollback(
            ServiceSpec previous, Id<Revision> previousRevision, UpdateStatus status, Optional<ServiceSpec> newPreviousSpec) {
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
                scalingStateFor(previous));
    }

    private ServiceSpec preserveScaledCount(ServiceSpec next) {
        return isStopped() && next.scalePolicy().isPresent()
                ? next.withReplicas(0)
                : next.withScaledCount(spec.replicas());
    }

    /// A user stops a service that scales by load with the count 0, or starts it again with another.
    public Service withManualCount(long count, Instant now) {
        ServiceSpec next = count == 0 ? spec.withReplicas(0) : spec.withScaledCount(count);
        Scaling noted = scaling.orElse(Scaling.NONE).withManualCount(next.replicas(), now);
        return withScaling(next, noted);
    }

    /// Whether it scales by load, and has no tasks until a user gives it a count above zero.
    public boolean isStopped() {
        return scaling.filter(Scaling::isStopped).isPresent();
    }

    private Optional<Scaling> scalingStateFor(ServiceSpec next) {
        if (scaling.isEmpty() || next.scalePolicy().isEmpty()) {
            return Optional.empty();
        }
        return scaling.map(state -> state.withBaseVersion(0))
                .map(state ->
                        next.scalePolicy().equals(spec.scalePolicy()) ? state : state.withOverload(Optional.empty()));
    }

    /// The leader has followed the load. That is no update: the previous spec stays.
    public Service withAutoscaledCount(long count, Scaling next) {
        Scaling based = next.baseVersion() > 0
                ? next
                : next.withBaseVersion(meta.version().index());
        return withScaling(spec.withScaledCount(count), based);
    }

    /// Begins an update of a sleeping service with one task, so that a broken version fails before a request
    /// comes.
    public Service wakeForUpdate(Instant now) {
        Scaling woken = scaling.orElse(Scaling.NONE).withStep(new Scaling.Step(now, 1, "an update is tried: 1"));
        var status = new UpdateStatus(UpdateState.UPDATING, Optional.of(now), Optional.empty(), "update in progress");
        return withScaling(spec.withScaledCount(1), woken).withUpdateStatus(status);
    }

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
                Optional.of(next));
    }

    /// Whether no user has changed it after this version, and the leader has scaled it.
    public boolean isOnlyScaledSince(long version) {
        return version <= meta.version().index()
                && scaling.filter(state -> state.baseVersion() > 0 && state.baseVersion() <= version)
                        .isPresent();
    }

    /// Whether it has no tasks until its next request.
    public boolean isAsleep() {
        return spec.replicas() == 0 && !isStopped() && spec.scalePolicy().isPresent();
    }

    public Service withEndpoint(Endpoint newEndpoint) {
        return new Service(
                id, meta, spec, revision, previousSpec, newEndpoint, updateStatus, jobStatus, rebalance, deployment, scaling);
    }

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
                scaling);
    }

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
                scaling);
    }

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
                scaling);
    }

    public Optional<Rebalance> rebalanceUnderWay() {
        return rebalance.filter(Rebalance::isUnderWay);
    }

    /// Runs the job again from the beginning.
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
                scaling);
    }

    /// Makes a new job wait for the first time of its schedule.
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
                scaling);
    }

    /// @param spec the spec for which ports and addresses were allocated; if it differs from the service's spec,
    ///     they must be allocated again
    /// @param ports the ports, with all published ports filled in
    @JsonInclude(Include.NON_EMPTY)
    public record Endpoint(
            @JsonInclude(Include.ALWAYS) Optional<ServiceSpec.EndpointSpec> spec,
            List<PortConfig> ports,
            List<VirtualIp> virtualIps) {
        public static final Endpoint NONE = new Endpoint(Optional.empty(), List.of(), List.of());

        public Endpoint {
            ports = List.copyOf(ports);
            virtualIps = List.copyOf(virtualIps);
        }
    }

    /// @param addr the address with its prefix length; empty with dnsrr
    @JsonInclude(Include.NON_EMPTY)
    public record VirtualIp(Id<Network> networkId, String addr) {}

    /// @param isHeld whether it waits for another service, which `message` then names; clients do not see it
    @JsonInclude(Include.NON_EMPTY)
    public record UpdateStatus(
            UpdateState state,
            Optional<Instant> startedAt,
            Optional<Instant> completedAt,
            String message,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isHeld) {
        public UpdateStatus(
                UpdateState state, Optional<Instant> startedAt, Optional<Instant> completedAt, String message) {
            this(state, startedAt, completedAt, message, false);
        }
    }

    /// The spec to which the update that is under way returns by itself if it fails.
    public Optional<ServiceSpec> automaticRollbackSpec() {
        boolean mayRollBack = updateStatus
                        .filter(status -> status.state() == UpdateState.UPDATING)
                        .isPresent()
                && spec.updateConfig()
                        .filter(update -> update.failureAction() == ServiceSpec.FailureAction.ROLLBACK)
                        .isPresent();
        return mayRollBack ? previousSpec : Optional.empty();
    }

    /// Whether the updater has undone its last change. Only a user's rollback leaves a previous spec.
    public boolean isRolledBack() {
        return previousSpec.isEmpty()
                && updateStatus
                        .filter(status -> switch (status.state()) {
                            case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
                            case UPDATING, PAUSED, COMPLETED -> false;
                        })
                        .isPresent();
    }

    public boolean isPaused() {
        return updateStatus
                .filter(status -> status.state() == UpdateState.PAUSED || status.state() == UpdateState.ROLLBACK_PAUSED)
                .isPresent();
    }

    /// Tells its last update from all others, also from one to the same revision.
    public String updateId() {
        return revision + "@"
                + updateStatus
                        .flatMap(UpdateStatus::startedAt)
                        .orElse(Instant.EPOCH)
                        .toEpochMilli();
    }

    /// Whether a deployer has ever written it.
    public boolean isConfined() {
        return deployment.filter(Deployment::isConfined).isPresent();
    }

    /// The progress of an update.
    public enum UpdateState {
        UPDATING,
        PAUSED,
        COMPLETED,
        ROLLBACK_STARTED,
        ROLLBACK_PAUSED,
        ROLLBACK_COMPLETED;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static UpdateState of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// @param lastExecution when the present iteration started; empty while the first one waits for its scheduled
    ///     time
    /// @param settledUntil the clock's reading up to which scheduled runs were started or skipped; empty without a
    ///     schedule
    public record JobStatus(long jobIteration, Optional<Instant> lastExecution, Optional<Instant> settledUntil) {
        /// Starts the next iteration.
        public JobStatus withNextIteration(Instant now) {
            return new JobStatus(jobIteration + 1, Optional.of(now), settledUntil);
        }

        /// Nothing is begun until its schedule says so.
        public JobStatus withRunPending() {
            return new JobStatus(jobIteration, Optional.empty(), settledUntil);
        }

        /// The times of its schedule until then have had their runs, or are to have none.
        public JobStatus withSettledUntil(Instant wallTime) {
            return new JobStatus(jobIteration, lastExecution, Optional.of(wallTime));
        }
    }
}
