package io.panal.node.engine.containers;

import io.panal.api.host.Resources;
import io.panal.api.host.RestartPolicy;
import io.panal.api.host.UpdateContainer;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ExtraLimits;
import io.panal.core.engine.HostRequests;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.RestartPolicies;
import io.panal.node.host.UnsupportedCombinations;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `docker update`, which changes a container's resource limits and restart policy.
public final class UpdateCalls {
    private final Containers containers;
    private final ContainerLookup lookup;
    /// Publishes the `update` event for `docker events`.
    private final ContainerEventPublisher watch;

    /// Creates the update handler for this host's containers.
    public UpdateCalls(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.watch = host.watch();
    }

    /// Registers the handler of `POST /containers/X/update`.
    public void routes(Router router) {
        router.on("POST", "/containers/{name}/update", this::update);
    }

    /// Handles `docker update`, which changes a container's resource limits and restart policy.
    private void update(Call call) throws IOException {
        HostRequests.ParsedBody<UpdateContainer> request = HostRequests.readContainerUpdate(
                JsonBodies.readString(call), call.version().minor());
        RestartPolicy policy = request.body().restartPolicy().orElse(new RestartPolicy("", 0));
        RestartPolicies.check(policy);
        Container container = lookup.require(call.name("name"));
        Resources resources = request.body().resources();
        boolean isBlkioWeightUnsupported =
                resources.blkioWeight() != 0 && !containers.diskWeights().whole();
        Resources requested = isBlkioWeightUnsupported ? resources.withoutBlkioWeight() : resources;
        ContainerDetails details = ContainerDetails.of(container);
        ContainerLimits before = container.plan().host().limits();
        long quota = details.hostConfig().resources().cpuQuota();
        rejectMixedCpuLimits(container, quota, requested);
        ContainerLimits after = mergeLimits(container, quota, requested);
        if (details.isAutoRemoved() && RestartPolicies.isEnabled(policy)) {
            throw conflict(
                    container.id(), "Restart policy cannot be updated because AutoRemove is enabled for the container");
        }
        updateDetails(container, request.body());
        if (!after.equals(before)) {
            containers.updateLimits(container.id(), after);
        }
        watch.publishLater(lookup.require(container.id()), "update", Map.of(), Instant.now());
        ObjectNode node = JsonBodies.object();
        ArrayNode warnings = node.putArray("Warnings");
        request.warnings().forEach(warnings::add);
        if (isBlkioWeightUnsupported) {
            warnings.add(UnsupportedCombinations.BLKIO_WEIGHT_WARNING);
        }
        JsonBodies.respondJson(call, 200, node);
    }

    /// Rejects an update that switches between the two forms of a CPU limit: a quota with a period, and a number
    /// of CPUs.
    ///
    /// @param quota the container's current quota; 0 if the limit was set in CPUs
    private static void rejectMixedCpuLimits(Container container, long quota, Resources requested) throws IOException {
        ContainerLimits now = container.plan().host().limits();
        String id = container.id();
        boolean usesNanoCpus = quota <= 0 && now.nanoCpus() > 0;
        rejectConflictingOptions(
                id, requested.nanoCpus() > 0 && now.extraLimits().periodMicros() > 0, "Nano CPUs", "CPU Period");
        rejectConflictingOptions(id, requested.nanoCpus() > 0 && quota > 0, "Nano CPUs", "CPU Quota");
        rejectConflictingOptions(id, requested.cpuPeriod() > 0 && usesNanoCpus, "CPU Period", "NanoCPUs");
        rejectConflictingOptions(id, requested.cpuQuota() > 0 && usesNanoCpus, "CPU Quota", "NanoCPUs");
    }

    /// Fails with 409 if `conflicts` is true, naming the requested option and the option that the container
    /// already has.
    private static void rejectConflictingOptions(String id, boolean conflicts, String requested, String present)
            throws IOException {
        if (conflicts) {
            throw conflict(
                    id,
                    "Conflicting options: %s cannot be updated as %s has already been set"
                            .formatted(requested, present));
        }
    }

    /// Builds the 409 error for a rejected container update.
    private static HttpRefusal conflict(String id, String reason) {
        return new HttpRefusal(409, "Cannot update container %s: %s".formatted(id, reason));
    }

    /// Returns the container's limits with an update applied. Values that the request omits stay unchanged.
    ///
    /// @param quota the container's current CPU quota
    private static ContainerLimits mergeLimits(Container container, long quota, Resources update) throws IOException {
        ContainerLimits before = container.plan().host().limits();
        ContainerLimits requested = ContainerCreation.updatableLimits(update, before.memoryBytes());
        ExtraLimits extraLimits = requested.extraLimits().withFallback(before.extraLimits());
        long memory = requested.memoryBytes() == 0 ? before.memoryBytes() : requested.memoryBytes();
        if (extraLimits.swapBytes() > 0 && extraLimits.swapBytes() < memory) {
            throw conflict(
                    container.id(),
                    "Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time");
        }
        long pids = requested.pids() == 0 ? ContainerLimits.LIFTED : requested.pids();
        return new ContainerLimits(
                nanoCpus(before, quota, update, extraLimits),
                memory,
                update.pidsLimit().isEmpty() ? before.pids() : pids,
                before.sharedMemoryBytes(),
                before.ulimits(),
                before.further().isEmpty() && extraLimits.equals(ExtraLimits.none())
                        ? Optional.empty()
                        : Optional.of(extraLimits));
    }

    /// Returns the CPU limit after an update, in billionths of a CPU. The quota and the period may each come from
    /// this request or from an earlier request.
    private static long nanoCpus(
            ContainerLimits before, long previousQuota, Resources update, ExtraLimits extraLimits) {
        if (update.nanoCpus() > 0) {
            return update.nanoCpus();
        }
        if (update.cpuQuota() < 0) {
            return ContainerLimits.LIFTED;
        }
        long quota = update.cpuQuota() == 0 ? previousQuota : update.cpuQuota();
        return quota > 0 ? ContainerLimits.nanoCpus(quota, extraLimits.periodMicros()) : before.nanoCpus();
    }

    /// Stores the updated values that only [ContainerDetails] holds: the restart policy, and the form of the CPU
    /// limit.
    ///
    /// @throws HttpRefusal if the request sets the restart policy of a task's container
    private void updateDetails(Container container, UpdateContainer update) throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        Optional<RestartPolicy> policy =
                update.restartPolicy().filter(requested -> !requested.name().isEmpty());
        long quota = update.resources().cpuQuota();
        if (!details.isOfUser() && policy.isPresent()) {
            throw new HttpRefusal(
                    400,
                    "container %s belongs to a service, which sets its restart policy: use docker service update --restart-condition"
                            .formatted(container.plan().name()));
        }
        if (details.isOfUser() && (policy.isPresent() || quota != 0)) {
            boolean _ = containers.runLocked(container.id(), () -> {
                // Another request may have changed the container's networks meanwhile.
                ContainerDetails now = ContainerDetails.of(lookup.require(container.id()));
                containers.updateOrigin(
                        container.id(), now.withUpdate(policy, quota).origin());
                return true;
            });
        }
    }
}
