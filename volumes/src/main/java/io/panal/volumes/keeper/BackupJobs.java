package io.panal.volumes.keeper;

import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.model.VolumeSettings;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.volumes.backup.BackupResult;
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
    private final VolumeCopies copies;
    private final VolumeBackups backups;
    private final VolumeRestores restores;
    private final Runnable onJobEnded;
    private final Map<String, Run> runs = new ConcurrentHashMap<>();
    /// The IDs of the runs that may not pause containers yet, because of a disruption budget.
    private volatile Set<String> awaitingBudget = Set.of();

    /// The background job of a backup run, with the orders of the run's volumes.
    ///
    /// @param results the result of each volume by name, which is filled before the job ends
    private record Run(VolumeJob job, List<VolumeOrder> orders, Map<String, VolumeReports.OrderStatus> results) {
        boolean sharesVolumeWith(List<VolumeOrder> others) {
            return orders.stream()
                    .anyMatch(order ->
                            others.stream().anyMatch(other -> other.volume().equals(order.volume())));
        }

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

    /// Starts each ordered run whose volumes are all ready on this node, once earlier runs of the same volumes
    /// have ended. Cancels all other runs.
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
            String gaps = restores.verify(checks);
            checks.forEach(check -> saved.put(
                    check.source().volume(),
                    new VolumeReports.Saved(id, check.source().snapshot(), gaps, Optional.empty())));
        }
        return saved.values().iterator().next();
    }

    private static VolumeOrder.Own ownership(VolumeOrder order) {
        return (VolumeOrder.Own) order.role();
    }

    boolean isBusy() {
        return runs.values().stream().anyMatch(run -> run.job().isRunning());
    }

    void cancel() {
        runs.values().forEach(run -> run.job().cancel());
    }
}
