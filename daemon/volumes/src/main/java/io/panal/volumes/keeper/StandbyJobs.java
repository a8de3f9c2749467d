package io.panal.volumes.keeper;

import io.panal.api.model.Id;
import io.panal.api.model.Volume;
import io.panal.api.reason.KeeperText;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Stopwatch;
import io.panal.volumes.transfer.CopyRefusedException;
import io.panal.volumes.transfer.InheritedCopy;
import io.panal.volumes.transfer.StandbyCopy;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Updates, promotes and deletes the standby replicas that this node keeps of other nodes' volumes. A standby has
/// at most one such job at a time.
final class StandbyJobs {
    private static final System.Logger LOG = System.getLogger(StandbyJobs.class.getName());
    /// The minimum time between two attempts to promote or delete a volume's standby replica.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    /// The minimum time before a failed pull of the images needed for a failover is retried.
    private static final Duration PULL_RETRY_DELAY = Duration.ofSeconds(30);
    /// The interval at which the images needed for a volume's failover are pulled again, in case a user has pruned
    /// an image. The interval is long, because registries count each request for a tag.
    private static final Duration PULL_INTERVAL = Duration.ofMinutes(30);

    /// The longest time for which the clone of inherited files waits for the standby's first round.
    private static final Duration FIRST_ROUND_WAIT = Duration.ofSeconds(30);

    /// Pulls the images that the services need after a failover.
    private final KeeperHost host;
    /// Manages the directories of the volume replicas on this node's disk.
    private final VolumeCopies copies;
    /// Opens connections to the nodes from which volumes are replicated.
    private final IncomingTransfers incomingTransfers;
    /// Wakes the volume reconciliation loop when a background job has ended.
    private final Runnable onJobEnded;
    /// The latest replication, promotion or deletion job of each volume replica, by standby ID.
    private final Map<String, Run<Goal>> runs = new ConcurrentHashMap<>();
    /// The latest job that pulls images ahead of a failover, by standby ID.
    private final Map<String, Run<Set<TaskImage>>> pulls = new ConcurrentHashMap<>();

    /// The time for which each standby with unsaved files has waited for a round, by standby ID.
    private final Map<String, Stopwatch> idleSince = new ConcurrentHashMap<>();

    /// The action that the leader requires for a volume's standby replica: replicate, promote or delete.
    private sealed interface Goal {
        /// Returns the volumes whose standby replicas are to be updated, promoted or deleted.
        List<Id<Volume>> volumes();
    }

    /// Prepares this node's volume replicas to become the primary copies in a failover, by completing and
    /// verifying the last replication pass.
    private record Promote(List<Id<Volume>> volumes) implements Goal {}

    /// Deletes this node's standby replicas of the listed volumes.
    private record Delete(List<Id<Volume>> volumes) implements Goal {}

    /// Clones the files that a standby has inherited after a failover, so that rounds may change them.
    private record SaveWrites(List<Id<Volume>> volumes) implements Goal {}

    /// Updates this node's volume replicas with one replication pass from the node that owns the volumes.
    ///
    /// @param isLast whether the pass is the final pass of a handover
    private record Replicate(List<Id<Volume>> volumes, long round, VolumeOrder.FromNode source, boolean isLast)
            implements Goal {}

    /// A background job for a volume's standby replica, with the job's goal and age.
    ///
    /// @param earlier the failure of the previous attempt, which is reported until this attempt has ended
    private record Run<T>(T goal, VolumeJob job, Stopwatch age, Optional<VolumeReports.Failed> earlier) {
        /// Returns this job's failure, if any, or the previous attempt's failure while this job has no result.
        Optional<VolumeReports.Failed> failure() {
            return job.status().isEmpty()
                    ? earlier
                    : job.status()
                            .filter(VolumeReports.Failed.class::isInstance)
                            .map(VolumeReports.Failed.class::cast);
        }

        /// Returns whether the background job has finished, with or without a result.
        boolean isOver() {
            return job.status().isPresent() || !job.isRunning();
        }
    }

    StandbyJobs(KeeperHost host, VolumeCopies copies, IncomingTransfers incomingTransfers, Runnable onJobEnded) {
        this.host = host;
        this.copies = copies;
        this.incomingTransfers = incomingTransfers;
        this.onJobEnded = onJobEnded;
    }

    /// Returns the reason why a volume's standby replica cannot become the primary copy yet. Returns empty if the
    /// replica is ready, or the leader requests no failover.
    Optional<String> findPromotionDelay(VolumeOrder order) {
        if (!(order.role() instanceof VolumeOrder.Own ownership)) {
            return Optional.empty();
        }
        Path place = copies.incoming(order.volume(), ownership.arrival());
        if (!StandbyCopy.isStandbyDirectory(place) || copies.isComplete(place)) {
            return Optional.empty();
        }
        return Optional.of(Optional.ofNullable(runs.get(ownership.arrival()))
                .filter(run -> run.goal() instanceof Promote)
                .flatMap(Run::failure)
                .map(failed -> KeeperText.LAST_ROUND_FAILS.format(failed.why()))
                .orElse(KeeperText.LAST_ROUND_RUNS.format()));
    }

    /// Returns the report that this node's previous copy of a volume is the standby that the order names, if it is.
    Optional<VolumeReports.OrderStatus> findInheritance(VolumeOrder order) {
        return order.role() instanceof VolumeOrder.Release release
                        && !release.standby().isEmpty()
                        && readCompleteVolumes(release.standby())
                                .contains(order.volume().value())
                ? Optional.of(new VolumeReports.Inherited(release.standby()))
                : Optional.empty();
    }

    /// Starts the jobs and image pulls that the leader requests for this node's volume replicas, and cancels all
    /// others. Returns the reports for the leader.
    List<VolumeReports.Report> reconcile(List<VolumeOrder> orders) {
        Map<String, List<VolumeOrder>> groups = new TreeMap<>();
        Stream.concat(runs.keySet().stream(), pulls.keySet().stream()).forEach(id -> groups.put(id, new ArrayList<>()));
        for (VolumeOrder order : orders) {
            standbyIdOf(order)
                    .ifPresent(id ->
                            groups.computeIfAbsent(id, _ -> new ArrayList<>()).add(order));
        }
        idleSince.keySet().retainAll(groups.keySet());
        List<VolumeReports.Report> reports = new ArrayList<>();
        groups.forEach((id, group) -> {
            Optional<Goal> goal = chooseGoal(id, group);
            Optional<Run<Goal>> run = ensureJob(
                    runs,
                    id,
                    goal,
                    desired ->
                            _ -> MemoryOwner.ofVolume(group.getFirst().name()).call(() -> executeGoal(id, desired)));
            Set<TaskImage> images = keepStandbyRoles(group)
                    .flatMap(keep -> keep.images().stream())
                    .collect(Collectors.toSet());
            Optional<VolumeReports.Failed> pull = ensureJob(
                            pulls,
                            id,
                            images.isEmpty() ? Optional.empty() : Optional.of(images),
                            desired -> _ -> pull(id, desired))
                    .flatMap(Run::failure);
            Optional<VolumeReports.OrderStatus> result = run.filter(latest -> latest.goal() instanceof Replicate)
                    .flatMap(latest -> latest.job().status());
            Set<String> completeVolumes =
                    keepStandbyRoles(group).findAny().isPresent() ? readCompleteVolumes(id) : Set.of();
            for (VolumeOrder order : group) {
                buildStatuses(order, completeVolumes.contains(order.volume().value()), result, pull)
                        .forEach(
                                status -> reports.add(new VolumeReports.Report(order.volume(), order.epoch(), status)));
            }
        });
        return reports;
    }

    /// Returns the ID of the standby replica that the leader's instruction updates, deletes or promotes, if any.
    private Optional<String> standbyIdOf(VolumeOrder order) {
        return switch (order.role()) {
            case VolumeOrder.KeepStandby keep -> Optional.of(keep.standby());
            case VolumeOrder.DeleteStandby(String id) -> Optional.of(id);
            case VolumeOrder.Own ownership -> findPromotionDelay(order).map(_ -> ownership.arrival());
            case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.Receive _ -> Optional.empty();
        };
    }

    /// Selects the leader's instructions to maintain a volume's replica on this node.
    private static Stream<VolumeOrder.KeepStandby> keepStandbyRoles(List<VolumeOrder> group) {
        return group.stream()
                .map(VolumeOrder::role)
                .filter(VolumeOrder.KeepStandby.class::isInstance)
                .map(VolumeOrder.KeepStandby.class::cast);
    }

    /// Returns the IDs of the volumes for which the leader has given this node a certain role, such as owning the
    /// volume or deleting a standby replica.
    private static List<Id<Volume>> volumes(List<VolumeOrder> group, Class<? extends VolumeOrder.Role> role) {
        return group.stream()
                .filter(order -> role.isInstance(order.role()))
                .map(VolumeOrder::volume)
                .toList();
    }

    /// Chooses what this node does next with a set of standby volume replicas. In order of priority: promote the
    /// replicas to primary, delete the replicas, replicate new data, or save inherited files. Returns empty
    /// if nothing is due.
    private Optional<Goal> chooseGoal(String id, List<VolumeOrder> group) {
        List<Id<Volume>> owned = volumes(group, VolumeOrder.Own.class);
        if (!owned.isEmpty()) {
            return Optional.of(new Promote(owned));
        }
        List<Id<Volume>> deleted = volumes(group, VolumeOrder.DeleteStandby.class).stream()
                .filter(volume -> Files.exists(copies.incoming(volume, id)))
                .toList();
        if (!deleted.isEmpty()) {
            return Optional.of(new Delete(deleted));
        }
        List<Id<Volume>> unsaved = findUnsaved(id, volumes(group, VolumeOrder.KeepStandby.class));
        // A round waits for a clone that has begun.
        Optional<Goal> saving = Optional.ofNullable(runs.get(id))
                .filter(run -> !run.isOver())
                .map(Run::goal)
                .filter(SaveWrites.class::isInstance);
        if (saving.isPresent() && !unsaved.isEmpty()) {
            return saving;
        }
        return keepStandbyRoles(group)
                .filter(keep -> keep.round() > 0)
                .findFirst()
                .<Goal>flatMap(keep -> keep.source()
                        .map(source -> new Replicate(
                                volumes(group, VolumeOrder.KeepStandby.class), keep.round(), source, keep.isLast())))
                .or(() -> unsaved.isEmpty() || awaitsFirstRound(id)
                        ? Optional.empty()
                        : Optional.of(new SaveWrites(unsaved)));
    }

    /// Returns those of the volumes whose standby has writes that no other copy has.
    private List<Id<Volume>> findUnsaved(String id, List<Id<Volume>> volumes) {
        return volumes.stream()
                .filter(volume -> new InheritedCopy(copies.incoming(volume, id)).hasUnsavedWrites())
                .toList();
    }

    /// Returns whether the first round of a standby with inherited files may still come soon, and so goes first.
    private boolean awaitsFirstRound(String id) {
        Stopwatch wait = idleSince.computeIfAbsent(id, _ -> Stopwatch.start());
        return !runs.containsKey(id) && !wait.hasReached(FIRST_ROUND_WAIT);
    }

    /// Clones the inherited files of the volumes' standby, where that is still due.
    private void saveDiscardedWrites(String id, List<Id<Volume>> volumes) throws IOException {
        for (Id<Volume> volume : volumes) {
            copies.saveDiscardedWrites(copies.incoming(volume, id));
        }
    }

    /// Starts or cancels the background job of a volume's standby replica, so that only the desired operation
    /// (`goal`) runs. Keeps a job with the same goal, cancels a job with another goal, and starts a new job when
    /// due.
    ///
    /// @return the run for this goal; empty without a goal, or while the previous job is ending
    private <T> Optional<Run<T>> ensureJob(
            Map<String, Run<T>> all, String id, Optional<T> goal, Function<T, VolumeJob.Operation> work) {
        Optional<Run<T>> last = Optional.ofNullable(all.get(id));
        Optional<Run<T>> same = last.filter(run -> goal.equals(Optional.of(run.goal())));
        if (same.isPresent() && !isDueAgain(same.get())) {
            return same;
        }
        if (last.isPresent() && !last.get().isOver()) {
            last.get().job().cancel();
            return Optional.empty();
        }
        Optional<Run<T>> next = goal.map(desired -> new Run<>(
                desired,
                new VolumeJob(id, work.apply(desired), onJobEnded),
                Stopwatch.start(),
                same.flatMap(Run::failure)));
        next.ifPresentOrElse(run -> all.put(id, run), () -> all.remove(id));
        return next;
    }

    /// Returns whether a finished background job for a volume's standby replica should run again. A cancelled
    /// replication is repeated at once, and other kinds of job after a delay.
    private static boolean isDueAgain(Run<?> run) {
        return run.isOver()
                && switch (run.goal()) {
                    // The leader orders the next round. Only a cancelled round, which has no result, is repeated
                    // here.
                    case Replicate _ -> run.job().status().isEmpty();
                    case Goal _ -> run.age().hasReached(RETRY_DELAY);
                    default -> run.age().hasReached(run.failure().isPresent() ? PULL_RETRY_DELAY : PULL_INTERVAL);
                };
    }

    /// Builds this node's status reports to the leader about the standby replica of a volume. The reports give the
    /// result of the last replication, and tell whether the replica is missing.
    private List<VolumeReports.OrderStatus> buildStatuses(
            VolumeOrder order,
            boolean hasCompleteCopy,
            Optional<VolumeReports.OrderStatus> result,
            Optional<VolumeReports.Failed> pullFailure) {
        List<VolumeReports.OrderStatus> statuses = new ArrayList<>();
        if (order.role() instanceof VolumeOrder.DeleteStandby(String id)
                && !Files.exists(copies.incoming(order.volume(), id))
                && !uses(copies.incoming(order.volume(), id))) {
            statuses.add(new VolumeReports.NoStandby(id));
        }
        if (order.role() instanceof VolumeOrder.KeepStandby keep) {

            result.map(latest -> switch (latest) {
                        case VolumeReports.Failed(String id, String reason, boolean _) ->
                            new VolumeReports.RoundFailed(id, keep.round(), reason, false);
                        case VolumeReports.RoundDone done
                        when !hasCompleteCopy ->
                            new VolumeReports.RoundFailed(
                                    done.standby(), done.round(), KeeperText.ROUND_COPY_MISSING.format(), false);
                        case VolumeReports.RoundDone done ->
                            done.withNotice(
                                    pullFailure.map(VolumeReports.Failed::why).orElse(""));
                        default -> latest;
                    })
                    .ifPresent(statuses::add);
            if (!hasCompleteCopy) {
                statuses.add(new VolumeReports.NoStandby(keep.standby()));
            }
        }
        return statuses;
    }

    /// Returns the IDs of the volumes that have a complete replica under the given standby ID; empty if the state
    /// file is unreadable.
    private Set<String> readCompleteVolumes(String id) {
        try {
            return copies.standby(id).completeVolumes();
        } catch (IOException damaged) {
            LOG.log(System.Logger.Level.DEBUG, () -> "could not read a standby reason=" + damaged.getMessage());
            return Set.of();
        }
    }

    /// Updates, promotes or deletes the standby replicas of volumes. Only a replication result reaches the leader;
    /// the outcome of the other goals is read from the disk.
    private VolumeReports.OrderStatus executeGoal(String id, Goal goal) throws IOException, InterruptedException {
        return switch (goal) {
            case Replicate renew -> receiveRound(id, renew);
            case SaveWrites(List<Id<Volume>> volumes) -> {
                saveDiscardedWrites(id, volumes);
                yield new VolumeReports.Released();
            }
            case Promote(List<Id<Volume>> volumes) -> {
                StandbyCopy standby = copies.standby(id);
                if (standby.hasUnappliedRound()) {
                    saveDiscardedWrites(
                            id,
                            standby.lastRound().volumes().stream()
                                    .map(Id<Volume>::new)
                                    .toList());
                }
                yield SingleUseThread.run(() -> {
                    standby.prepareForFailover();
                    Set<String> whole = standby.completeVolumes();
                    for (Id<Volume> volume : volumes) {
                        if (whole.contains(volume.value())) {
                            // Without a round, the discarded writes are part of the volume again.
                            new InheritedCopy(copies.incoming(volume, id)).markSaved();
                            copies.markComplete(copies.incoming(volume, id));
                        } else {
                            StandbyCopy.unmark(copies.incoming(volume, id));
                        }
                    }
                    return new VolumeReports.Released();
                });
            }
            case Delete(List<Id<Volume>> volumes) ->
                SingleUseThread.run(() -> {
                    for (Id<Volume> volume : volumes) {
                        copies.discard(copies.incoming(volume, id));
                    }
                    return new VolumeReports.Released();
                });
        };
    }

    /// Receives one replication pass from the volumes' node into the local replicas, unless already received.
    /// Returns the result for the leader.
    private VolumeReports.OrderStatus receiveRound(String id, Replicate goal) throws IOException, InterruptedException {
        StandbyCopy standby = copies.standby(id);
        Optional<String> diskFailure = copies.findWriteFailure();
        if (diskFailure.isPresent()) {
            // As with a full disk, the leader then looks for another node.
            return new VolumeReports.RoundFailed(
                    id, goal.round(), KeeperText.STANDBY_DISK_BROKEN.format(diskFailure.get()), true);
        }
        List<String> volumes = goal.volumes().stream().map(Id::value).toList();
        boolean hasRound = !Collections.disjoint(readCompleteVolumes(id), volumes);
        if (!hasRound || standby.lastRound().number() < goal.round()) {
            for (Id<Volume> volume : goal.volumes()) {
                copies.unmarkComplete(copies.incoming(volume, id));
            }
            try {
                if (!mayPostponeClone(id, goal.volumes())) {
                    saveDiscardedWrites(id, goal.volumes());
                    saveDiscardedWrites(
                            id,
                            standby.lastRound().volumes().stream()
                                    .map(Id<Volume>::new)
                                    .toList());
                }
                try (Socket socket = incomingTransfers.connect(
                        goal.source(), new StandbySources.Request(id, goal.round(), goal.isLast()).serialize())) {
                    standby.receive(goal.round(), volumes, socket);
                }
            } catch (CopyRefusedException refused) {
                return new VolumeReports.RoundFailed(
                        id, goal.round(), String.valueOf(refused.getMessage()), refused.isDiskFull());
            }
        }
        StandbyCopy.Round last = standby.lastRound();
        if (last.number() != goal.round() || !last.volumes().containsAll(volumes)) {
            throw new IOException(KeeperText.ROUND_MADE_ALREADY.format(last.number()));
        }
        return new VolumeReports.RoundDone(
                id, last.number(), last.capturedAfter(), last.pause(), "", standby.isEmpty());
    }

    /// Returns whether a round may come before the clone of inherited files: it changes none of them before its
    /// commit, and the clone will fit afterwards.
    private boolean mayPostponeClone(String id, List<Id<Volume>> volumes) throws IOException {
        Set<String> whole = readCompleteVolumes(id);
        for (Id<Volume> volume : findUnsaved(id, volumes)) {
            if (!whole.contains(volume.value())
                    || !new InheritedCopy(copies.incoming(volume, id)).hasRoomForRoundAndClone()) {
                return false;
            }
        }
        return whole.isEmpty() || !copies.standby(id).hasUnappliedRound();
    }

    /// Pulls the images that the services need after a failover, and returns `Failed` if any pull fails.
    private VolumeReports.OrderStatus pull(String id, Set<TaskImage> images) throws InterruptedException {
        VolumeReports.OrderStatus news = new VolumeReports.Released();
        for (TaskImage image : images) {
            try {
                host.pull(image);
            } catch (IOException failed) {
                news = new VolumeReports.Failed(
                        id, KeeperText.STANDBY_LACKS_IMAGE.format(image.reference(), failed.getMessage()));
            }
        }
        return news;
    }

    /// Returns whether a running job may write to the given directory, which is a path from
    /// [VolumeCopies#incoming].
    boolean uses(Path place) {
        return runs.entrySet().stream()
                .anyMatch(run -> !run.getValue().isOver()
                        && run.getValue().goal().volumes().stream()
                                .anyMatch(volume ->
                                        copies.incoming(volume, run.getKey()).equals(place)));
    }

    /// Returns whether any volume replica is being updated, promoted or deleted.
    boolean isBusy() {
        return runs.values().stream().anyMatch(run -> !run.isOver());
    }

    /// Interrupts all jobs and image pulls for volume replicas, without waiting.
    void cancel() {
        runs.values().forEach(run -> run.job().cancel());
        pulls.values().forEach(run -> run.job().cancel());
    }
}
