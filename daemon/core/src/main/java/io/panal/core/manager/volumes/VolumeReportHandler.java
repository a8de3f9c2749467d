package io.panal.core.manager.volumes;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Applies a node's volume reports to the cluster state. Ignores reports whose ownership version (epoch) differs
/// from the volume's, and reports about operations that the node was not assigned.
public final class VolumeReportHandler {
    /// Guards against overflow from an implausible epoch, the counter of a volume's ownership changes. A node's
    /// reported epoch may exceed the stored epoch by at most this much, which no real copy reaches.
    private static final long EPOCHS_AHEAD_MAX = 1_000_000;

    private VolumeReportHandler() {}

    /// Applies one node's volume reports to the cluster state of the current turn.
    ///
    /// @return false if the Raft batch had no room for all reports
    public static boolean apply(Id<Node> node, List<VolumeReports.Report> reports, Turn turn) {
        // Querying the draft after each report would index each volume separately.
        View before = turn.view();
        Map<Id<Volume>, Volume> changed = new LinkedHashMap<>();
        for (VolumeReports.Report report : reports) {
            if (turn.isFull()) {
                return false;
            }
            before.volumes()
                    .find(report.volume())
                    .map(known -> changed.getOrDefault(known.id(), known))
                    .ifPresent(volume -> {
                        Volume next = applyReport(volume, node, report, turn);
                        if (!next.equals(volume)) {
                            changed.put(next.id(), next);
                            turn.put(next);
                            turn.countPayload(VolumeSteps.CHANGE_BYTES);
                        }
                        if (!next.backups().lastGood().equals(volume.backups().lastGood())) {
                            volume.backups()
                                    .current()
                                    .flatMap(run -> before.secrets().find(run.repository()))
                                    .ifPresent(secret -> BackupRuns.markSecret(secret, turn));
                        }
                    });
        }
        return true;
    }

    /// Returns whether a node's reports show all its copies. They do not while the node still follows the orders of
    /// the lost leader, which may be ahead of this state.
    public static boolean isConclusive(List<VolumeReports.Report> reports, View view) {
        return reports.stream()
                .allMatch(report -> report.news() instanceof VolumeReports.Unordered
                        || view.volumes()
                                .find(report.volume())
                                .filter(volume ->
                                        report.epoch() <= volume.home().epoch())
                                .isPresent());
    }

    /// Applies a node's status report to a volume, and returns the updated volume. A node that reports a newer
    /// ownership version (epoch) becomes the owner only if the swarm's state was restored from a backup.
    private static Volume applyReport(Volume volume, Id<Node> node, VolumeReports.Report report, Turn turn) {
        long ahead = report.epoch() - volume.home().epoch();
        if (report.news() instanceof VolumeReports.Unordered
                && volume.home().isRestored()
                && ahead > 0
                && ahead < EPOCHS_AHEAD_MAX) {
            Volume still = volume.transfer().isEmpty()
                    ? volume
                    : volume.withTransferEnded(VolumeCommandText.OTHER_NODE_HAS_NEWER_DATA.format(), turn.now());
            return turn.view()
                    .nodes()
                    .find(node)
                    .map(owner -> still.withNewerCopyOn(owner, report.epoch()))
                    .orElse(volume);
        }
        if (ahead != 0) {
            return volume;
        }
        Volume next = applyEvent(volume, node, report.news(), turn.now());
        boolean isAboutCopy = report.news() instanceof VolumeReports.Kept
                || report.news() instanceof VolumeReports.Waiting
                || report.news() instanceof VolumeReports.Missing;
        if (isAboutCopy && next.isOwnedBy(node)) {
            return next.withCondition(next.condition().withDiskFault(report.diskFault()));
        }
        if (isAboutCopy) {
            boolean isIntact = report.diskFault().isEmpty()
                    && report.news() instanceof VolumeReports.Kept kept
                    && kept.ownEpoch() == report.epoch() - 1;
            next = next.withFallback(
                    next.fallback().map(copy -> copy.node().equals(node) ? copy.withOffered(isIntact) : copy));
        }
        if (isAboutCopy
                && next.standbys().failback().map(Standbys.Failback::node).equals(Optional.of(node))) {
            boolean isOffered = report.news() instanceof VolumeReports.Kept
                    && report.diskFault().isEmpty();
            return next.withStandbys(next.standbys().withFailback(Optional.of(new Standbys.Failback(node, isOffered))));
        }
        return next;
    }

    /// Applies a node's status report, such as transfer progress or a finished replication pass, and returns the
    /// updated volume. The report must belong to the volume's current ownership epoch.
    private static Volume applyEvent(Volume volume, Id<Node> node, VolumeReports.OrderStatus event, Instant now) {
        Optional<Volume.Transfer> received = volume.transfer()
                .filter(transfer -> transfer.isFailback()
                        ? volume.isOwnedBy(node)
                        : transfer.target().equals(node));
        return switch (event) {
            case VolumeReports.Released _ -> volume.withoutPreviousOwner(node);
            case VolumeReports.Inherited(String id) -> applyInheritance(node, id, volume);
            case VolumeReports.Copied copied ->
                received.filter(transfer ->
                                transfer.id().equals(copied.transfer()) && transfer.phase() == copied.phase())
                        .map(transfer -> volume.withTransfer(transfer.withProgress(copied.progress())))
                        .orElse(volume);
            case VolumeReports.Failed(String work, String reason, boolean _)
            when received.filter(transfer -> transfer.id().equals(work)).isPresent() ->
                volume.withTransferEnded(reason, now);
            case VolumeReports.RoundDone done ->
                standbyOn(node, done.standby(), volume)
                        .filter(standby -> standby.isRunningRound(done.round()))
                        .map(standby -> volume.withStandby(
                                standby.withRoundSucceeded(done.capturedAfter(), done.pause(), done.notice(), now)
                                        .withEmptyCopy(done.isEmpty())))
                        .orElse(volume);
            case VolumeReports.RoundFailed failed ->
                standbyOn(node, failed.standby(), volume)
                        .filter(standby -> standby.isRunningRound(failed.round()))
                        .map(standby -> volume.withStandby(standby.withRoundFailed(failed.reason(), failed.isFull())))
                        .orElse(volume);
            case VolumeReports.NoStandby(String id) -> applyMissingStandby(node, id, volume);
            case VolumeReports.OrderStatus other ->
                volume.isOwnedBy(node) ? applyOwnerEvent(volume, node, other, now) : volume;
        };
    }

    /// Returns the volume's current standby replica, if that replica is on this node and has this ID.
    private static Optional<Standby> standbyOn(Id<Node> node, String id, Volume volume) {
        return volume.standby()
                .filter(standby -> standby.node().equals(node) && standby.id().equals(id));
    }

    /// Records that a previous owner has turned its copy into the standby, as the leader has ordered.
    private static Volume applyInheritance(Id<Node> node, String id, Volume volume) {
        return volume.fallback()
                .filter(fallback -> fallback.standby().equals(id))
                .flatMap(fallback ->
                        standbyOn(node, id, volume).map(standby -> standby.withInheritedCopy(fallback.until())))
                .map(standby -> volume.withStandby(standby).withoutPreviousOwner(node))
                .orElse(volume);
    }

    /// Handles a node's report that a volume's standby replica does not exist: forgets a retired replica, or marks
    /// the current replica as having no data.
    private static Volume applyMissingStandby(Id<Node> node, String id, Volume volume) {
        Optional<Standby> current = standbyOn(node, id, volume);
        if (current.isEmpty()) {
            return volume.withStandbys(volume.standbys()
                    .without(standby ->
                            standby.node().equals(node) && standby.id().equals(id)));
        }
        return current.get().copy().isEmpty()
                ? volume
                : volume.withStandby(current.get().withoutCopy());
    }

    /// Returns the volume updated by a report of the owning node: the state and size of the files, or a backup's
    /// result.
    private static Volume applyOwnerEvent(Volume volume, Id<Node> node, VolumeReports.OrderStatus event, Instant now) {
        Volume.Condition condition = volume.condition();
        boolean isRemoving = condition.state() == Volume.State.REMOVING;
        return switch (event) {
            case VolumeReports.Kept(long epoch, long bytes, String notice) ->
                isRemoving || epoch > volume.home().epoch() + EPOCHS_AHEAD_MAX
                        ? volume
                        : volume.withEpochAtLeast(epoch)
                                .withCondition(new Volume.Condition(
                                        Volume.State.PRESENT, bytes < 0 ? condition.sizeBytes() : bytes, notice));
            case VolumeReports.Waiting(String reason) ->
                volume.withCondition(new Volume.Condition(condition.state(), condition.sizeBytes(), reason));
            case VolumeReports.Missing _ ->
                isRemoving
                        ? volume
                        : volume.withCondition(new Volume.Condition(Volume.State.MISSING, condition.sizeBytes(), ""));
            case VolumeReports.Gone _ -> volume.withoutOwner().withoutPreviousOwner(node);
            case VolumeReports.Saved saved -> endMatchingBackupRun(volume, backupOutcome(volume, saved, now));
            case VolumeReports.Failed failed -> endMatchingBackupRun(volume, failureOutcome(volume, failed, now));
            case VolumeReports.Released _,
                    VolumeReports.Inherited _,
                    VolumeReports.Copied _,
                    VolumeReports.Unordered _,
                    VolumeReports.RoundDone _,
                    VolumeReports.RoundFailed _,
                    VolumeReports.NoStandby _ -> volume;
        };
    }

    /// Converts a node's report of a failed backup or check to the stored outcome, which names the snapshot that
    /// has failed a check.
    private static Volume.Outcome failureOutcome(Volume volume, VolumeReports.Failed failed, Instant now) {
        Optional<Volume.Check> check = volume.backups().current().flatMap(Volume.Run::check);
        String snapshot =
                failed.isInconclusive() ? "" : check.map(Volume.Check::snapshot).orElse("");
        return new Volume.Outcome(failed.work(), now, failed.why(), snapshot);
    }

    /// Converts a node's report of a successful backup to the stored outcome, with the snapshot ID and size.
    private static Volume.Outcome backupOutcome(Volume volume, VolumeReports.Saved saved, Instant now) {
        boolean isDump = VolumeSettings.of(volume).isDump();
        long plausible = volume.backups().plausibleBytes();
        boolean isMeant = !VolumeSettings.of(volume).repository().isEmpty()
                || volume.backups()
                        .current()
                        .filter(run -> run.origin().equals(volume.name()))
                        .isPresent();
        Optional<Volume.Size> size = saved.sizeBytes().map(bytes -> new Volume.Size(bytes, plausible, isMeant, isDump));
        return new Volume.Outcome(saved.run(), now, Volume.Ending.GOOD, "", saved.snapshot(), saved.warning(), size);
    }

    /// Returns the volume with the running backup or check ended by `outcome`; unchanged if the outcome belongs to
    /// another run.
    private static Volume endMatchingBackupRun(Volume volume, Volume.Outcome outcome) {
        return volume.backups()
                        .current()
                        .filter(run -> run.id().equals(outcome.id()))
                        .isPresent()
                ? volume.withBackups(volume.backups().withRunEnded(outcome))
                : volume;
    }
}
