package io.panal.compose.stack;

import io.panal.api.model.TaskSpec.GenericResource;
import io.panal.api.model.TaskSpec.Limit;
import io.panal.api.model.TaskSpec.ResourceRequirements;
import io.panal.api.model.TaskSpec.Resources;
import io.panal.api.reason.PlanText;
import io.panal.compose.specification.Units;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Converts a compose service's resource limits and reservations, from `deploy.resources` or from legacy keys such
/// as `mem_limit`.
final class ResourceSection {
    private static final long DEFAULT_CPU_PERIOD_MICROS = 100_000;
    private static final long NANO_CPUS_PER_CORE = 1_000_000_000;

    /// The service's definition in the compose file.
    private final ProjectPart service;
    /// The service's `deploy.resources.limits` section.
    private final ProjectPart limits;
    /// The service's `deploy.resources.reservations` section.
    private final ProjectPart reservations;

    private ResourceSection(ProjectPart service) {
        this.service = service;
        ProjectPart resources = service.part("deploy").part("resources");
        limits = resources.part("limits");
        reservations = resources.part("reservations");
    }

    /// Converts a compose service's resource limits, reservations and swap settings to the Engine API's form.
    static ResourceRequirements plan(ProjectPart service) {
        var amounts = new ResourceSection(service);
        Limit limit = amounts.planLimit();
        Resources reservation = amounts.planReservation();
        return new ResourceRequirements(
                Optional.of(limit).filter(limits -> !limits.equals(new Limit(0, 0, 0))),
                Optional.of(reservation).filter(reserved -> !reserved.equals(new Resources(0, 0, List.of()))),
                amounts.swapBytes(limit.memoryBytes()),
                service.number("mem_swappiness"));
    }

    /// Reads the service's CPU, memory and PID limits; 0 means unlimited.
    private Limit planLimit() {
        long cpus = readWithLegacyKey(limits, "cpus", "cpus", ProjectPart::nanoCpus)
                .or(this::nanoCpusFromQuota)
                .orElse(0L);
        long memory = readWithLegacyKey(limits, "memory", "mem_limit", ProjectPart::size)
                .orElse(0L);
        long processes = readWithLegacyKey(limits, "pids", "pids_limit", ProjectPart::number)
                .orElse(0L);
        return new Limit(cpus, memory, Math.max(0, processes));
    }

    /// Converts `cpu_quota` microseconds per `cpu_period` to a CPU limit in billionths of a core; empty without a
    /// positive quota.
    private Optional<Long> nanoCpusFromQuota() {
        long period = service.number("cpu_period").filter(micros -> micros > 0).orElse(DEFAULT_CPU_PERIOD_MICROS);
        return service.number("cpu_quota")
                .filter(quota -> quota > 0)
                .map(quota -> BigInteger.valueOf(quota)
                        .multiply(BigInteger.valueOf(NANO_CPUS_PER_CORE))
                        .divide(BigInteger.valueOf(period))
                        .longValue());
    }

    /// Reads the CPUs, memory and generic resources to reserve for each task.
    private Resources planReservation() {
        List<GenericResource> genericResources = reservations.parts("generic_resources").stream()
                .map(part -> part.part("discrete_resource_spec"))
                .map(part -> new GenericResource.Discrete(
                        part.text("kind").orElse(""), part.number("value").orElse(0L)))
                .map(resource -> new GenericResource(Optional.empty(), Optional.of(resource)))
                .toList();
        return new Resources(
                reservations.nanoCpus("cpus").orElse(0L),
                readWithLegacyKey(reservations, "memory", "mem_reservation", ProjectPart::size)
                        .orElse(0L),
                genericResources);
    }

    /// Returns the swap limit: `memswap_limit` minus the memory limit, or -1 for unlimited swap. Compose counts
    /// memory and swap together, whereas a service spec counts swap alone.
    private Optional<Long> swapBytes(long memory) {
        Optional<Long> together = service.read("memswap_limit", PlanText.A_SWAP_SIZE.format(), Units::parseBytes);
        return together.filter(bytes -> bytes != 0).map(bytes -> {
            if (bytes > 0 && (memory == 0 || bytes < memory)) {
                service.reportError("memswap_limit", PlanText.SWAP_NEEDS_MEMORY_LIMIT.format());
            }
            return bytes < 0 ? bytes : Math.max(0, bytes - memory);
        });
    }

    /// Reads a setting from a key below `deploy`, or else from the equivalent legacy key. Reports an error if both
    /// keys are set and differ.
    private <T> Optional<T> readWithLegacyKey(
            ProjectPart section, String key, String legacyKey, BiFunction<ProjectPart, String, Optional<T>> reader) {
        Optional<T> value = reader.apply(section, key);
        Optional<T> legacyValue = reader.apply(service, legacyKey);
        if (value.isPresent() && legacyValue.isPresent() && !value.equals(legacyValue)) {
            service.reportError(legacyKey, PlanText.DIFFERS_FROM_KEY.format(section.path() + "." + key));
        }
        return value.or(() -> legacyValue);
    }
}
