package io.panal.volumes.keeper;

import io.panal.api.model.VolumeSettings;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.volumes.backup.BackupResult;
import io.panal.volumes.backup.InconclusiveCheckException;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.backup.VolumeRestores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Runs the backups and backup checks that the leader's orders request, as background jobs. All volumes of the
/// same run share a job.
final class BackupJobs {
    /// Locates the data directories of this node's volumes.
    private final VolumeCopies copies;
    /// Makes the volumes' backups with restic.
    private final VolumeBackups backups;
    /// Verifies backups by test restores.
    private final VolumeRestores restores;
    /// Wakes the volume reconciliation loop when a backup or a backup check has ended.
    private final Runnable onJobEnded;
    /// The running and finished backups and backup checks, by run ID.
    private final Map<String, Run> runs = new ConcurrentHashMap<>();
    /// The IDs of the backup runs that may not pause containers yet, because too many of the service's tasks would
    /// be unavailable.
    private volatile Set<String> awaitingBudget = Set.of();

    /// A running backup or backup verification: the background job, and the leader's instructions for the volumes
    /// involved.
    ///
    /// @param results the result of each volume by name, which is filled before the job ends
    private record Run(VolumeJob job, List<VolumeOrder> orders, Map<String, VolumeReports.OrderStatus> results) {
        /// Returns whether this backup run includes any of the given volumes.
        boolean sharesVolumeWith(List<VolumeOrder> others) {
            return orders.stream()
                    .anyMatch(order ->
                            others.stream().anyMatch(other -> other.volume().equals(order.volume())));
        }

        /// Returns this backup run's result for one volume, or empty while the run has no result.
        Optional<VolumeReports.Report> report(VolumeOrder order) {
            return job.status()
                    .map(news -> new VolumeReports.Report(
                            order.volume(), order.epoch(), results.getOrDefault(order.name(), news)));
        }
    }

    BackupJobs(VolumeCopies copies, VolumeBackups backups, VolumeRestores restores, Runnable onJobEnded) {
        this.copies = copies;
        this.backups = backups;
        this.restores = restores;
        this.onJobEnded = onJobEnded;
    }

    /// Starts the backups and backup checks that the leader requests, and cancels all others.
    ///
    /// A run starts once all of the run's volumes are ready on this node, and earlier runs on these volumes have
    /// ended.
    ///
    /// @param isKept whether an order's volume is ready on this node
    /// @return the results so far
    List<VolumeReports.Report> reconcile(List<VolumeOrder> orders, Predicate<VolumeOrder> isKept) {
        Map<String, List<VolumeOrder>> desired = new TreeMap<>();
        for (VolumeOrder order : orders) {
            if (order.role() instanceof VolumeOrder.Own ownership) {
                ownership
                        .backup()
                        .map(VolumeOrder.Backup::run)
                        .or(() -> ownership.check().map(VolumeOrder.Check::run))
                        .ifPresent(id -> desired.computeIfAbsent(id, _ -> new ArrayList<>())
                                .add(order));
            }
        }
        awaitingBudget = desired.values().stream()
                .flatMap(List::stream)
                .flatMap(order -> ownership(order).backup().stream())
                .filter(VolumeOrder.Backup::awaitsBudget)
                .map(VolumeOrder.Backup::run)
                .collect(Collectors.toSet());
        desired.values().removeIf(jobOrders -> !jobOrders.stream().allMatch(isKept));
        runs.forEach((id, run) -> {
            if (!desired.containsKey(id)) {
                run.job().cancel();
            }
        });
        runs.entrySet()
                .removeIf(entry -> !desired.containsKey(entry.getKey())
                        && !entry.getValue().job().isRunning());
        List<VolumeReports.Report> reports = new ArrayList<>();
        desired.forEach((id, jobOrders) -> {
            Run run = runs.get(id);
            if (run != null) {
                jobOrders.forEach(order -> run.report(order).ifPresent(reports::add));
            } else if (runs.values().stream().noneMatch(other -> other.sharesVolumeWith(jobOrders))) {
                Map<String, VolumeReports.OrderStatus> results = new ConcurrentHashMap<>();
                runs.put(
                        id,
                        new Run(
                                new VolumeJob(
                                        id,
                                        _ -> MemoryOwner.ofVolume(
                                                        jobOrders.getFirst().name())
                                                .call(() -> run(id, jobOrders, results)),
                                        onJobEnded),
                                jobOrders,
                                results));
            }
        });
        return reports;
    }

    /// Backs up a group of volumes, or verifies the group's backups. Puts each result into `saved` by volume name,
    /// and returns any of the results.
    private VolumeReports.OrderStatus run(
            String id, List<VolumeOrder> orders, Map<String, VolumeReports.OrderStatus> saved)
            throws IOException, InterruptedException {
        List<VolumeOrder.Check> checks = orders.stream()
                .flatMap(order -> ownership(order).check().stream())
                .toList();
        if (checks.isEmpty()) {
            List<BackupResult> results = backups.backUp(
                    orders.stream()
                            .map(order -> new VolumeBackups.Part(
                                    copies.data(order.name()),
                                    VolumeSettings.of(order.labels()),
                                    ownership(order).backup().orElseThrow()))
                            .toList(),
                    () -> !awaitingBudget.contains(id));
            for (int at = 0; at < orders.size(); at++) {
                BackupResult result = results.get(at);
                saved.put(
                        orders.get(at).name(),
                        new VolumeReports.Saved(
                                id, result.snapshot(), result.notice(), Optional.of(result.sizeBytes())));
            }
        } else {
            String gaps;
            try {
                gaps = restores.verify(checks);
            } catch (InconclusiveCheckException untried) {
                return new VolumeReports.Failed(id, String.valueOf(untried.getMessage()), true);
            }
            checks.forEach(check -> saved.put(
                    check.source().volume(),
                    new VolumeReports.Saved(id, check.source().snapshot(), gaps, Optional.empty())));
        }
        return saved.values().iterator().next();
    }

    /// Returns the leader's instructions for a volume, which this node must own.
    private static VolumeOrder.Own ownership(VolumeOrder order) {
        return (VolumeOrder.Own) order.role();
    }

    /// Returns whether any backup or backup check is running.
    boolean isBusy() {
        return runs.values().stream().anyMatch(run -> run.job().isRunning());
    }

    /// Interrupts all running backups and backup checks, without waiting.
    void cancel() {
        runs.values().forEach(run -> run.job().cancel());
    }
}
