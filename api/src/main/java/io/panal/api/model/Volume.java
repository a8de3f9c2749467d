package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.KeeperText;
import io.panal.api.setting.LabelPlace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A pinned volume: a named local volume that a single node owns. Tasks that mount the volume run only on that
/// node.
///
/// @param name the volume's name on the node, unique in the swarm
/// @param labels the labels from the volume's mounts; kept when the services are removed
/// @param condition the volume's condition, as reported by the owner node
/// @param addresses the overlay addresses reserved for the slots that write to the volume
public record Volume(
        Id<Volume> id,
        Meta meta,
        String name,
        Map<String, String> labels,
        Ownership home,
        Condition condition,
        Transfers transfers,
        Backups backups,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<SlotAddress> addresses)
        implements Stored<Volume> {

    public Volume {
        labels = Labels.of(labels, LabelPlace.VOLUME);
        addresses = List.copyOf(addresses);
    }

    /// Records which node holds the authoritative data of a volume.
    ///
    /// @param node the owner; empty after a user has abandoned the data, until a task needs the volume again
    /// @param hostname the owner's host name, for messages after the node's removal from the swarm
    /// @param epoch a number from 1 that grows whenever another copy becomes the volume. No task starts on a copy
    ///     of a lower epoch
    /// @param arrival the id of the transfer that produced this epoch's data; empty if the owner creates the data
    /// @param former the previous owners, which may still have a copy of a lower epoch under the volume's name
    /// @param isRestored whether this record comes from a backup of the swarm's state, or from a manager that
    ///     may have been behind, so that a node may have a later epoch
    public record Ownership(
            Optional<Id<Node>> node,
            String hostname,
            long epoch,
            String arrival,
            List<PreviousOwner> former,
            boolean isRestored) {
        /// Marks a volume that has returned to the original owner node's retained copy, because a failover was
        /// undone. Stored in `arrival` in place of a transfer id.
        public static final String FAILBACK = "failback";

        public Ownership {
            former = List.copyOf(former);
        }

        /// Returns the ownership after the volume passes to `owner`. Increments the epoch (the data's
        /// generation number), and lists the current owner as a previous owner.
        ///
        /// @param isMoved whether the new owner has a verified copy of all data
        Ownership nextEpoch(Optional<Node> owner, String transfer, boolean isMoved) {
            Optional<Id<Node>> at = owner.map(Node::id);
            List<PreviousOwner> all = Stream.concat(
                            former.stream()
                                    .map(holder -> new PreviousOwner(holder.node(), holder.isMoved() && isMoved)),
                            node.stream().map(holder -> new PreviousOwner(holder, isMoved)))
                    .filter(holder -> !at.equals(Optional.of(holder.node())))
                    .toList();
            return new Ownership(at, owner.map(Node::hostname).orElse(""), epoch + 1, transfer, all, false);
        }
    }

    /// A node that owned a volume earlier and may still have a stale copy.
    ///
    /// @param isMoved whether all data has moved to a verified copy, so that the node may delete the stale copy
    ///     later
    public record PreviousOwner(Id<Node> node, boolean isMoved) {}

    /// The status of a volume, as reported by the owner node.
    ///
    /// @param sizeBytes the size of the files at the last measurement
    /// @param notice a message on what the owner still waits for; empty if nothing
    /// @param diskFault the reason why the volume's file system accepts no writes; empty if writes work
    public record Condition(State state, long sizeBytes, String notice, Optional<DiskFault> diskFault) {
        /// Creates a volume status without a disk fault.
        public Condition(State state, long sizeBytes, String notice) {
            this(state, sizeBytes, notice, Optional.empty());
        }

        /// Returns a copy with the result of the last test write; empty means that writes work.
        public Condition withDiskFault(Optional<DiskFault> next) {
            return new Condition(state, sizeBytes, notice, next);
        }
    }

    /// The way in which a test write to a volume's file system has failed: with an error, or by hanging.
    public enum DiskFault {
        /// A test write to the volume's file system returned an error.
        FAILED,
        /// A test write to the volume's file system hangs.
        STALLED
    }

    /// The status of a volume's data on the node that currently owns the volume: expected, present, missing or
    /// being removed.
    public enum State {
        /// The owner node has not yet confirmed having the data.
        EXPECTED,
        /// The owner node has confirmed having the volume's current data.
        PRESENT,
        /// The owner node cannot find the volume's current data.
        MISSING,
        /// A user has removed the volume, and the owner has not deleted its files yet.
        REMOVING
    }

    /// Classifies the data that a node has under a volume's name.
    public enum Content {
        /// The node has no volume of this name.
        NOTHING,
        /// The volume exists on the node, and has no files.
        EMPTY,
        /// The volume exists on the node, and has files.
        FILLED,
        /// The volume mounts a separate file system.
        SHARED
    }

    /// The state of a volume's moves, restores and standby replicas.
    ///
    /// @param last the outcome of the last move, restore or failover
    /// @param standbys the replication state; empty for a volume without standbys
    public record Transfers(Optional<Transfer> current, Optional<Outcome> last, Optional<Standbys> standbys) {}

    /// A move or restore of a volume in progress. The target node builds a copy, and a single Raft entry then
    /// switches the volume to that copy.
    ///
    /// @param id an id shared by all volumes that move together
    /// @param backup the source of a restore; empty for a move
    /// @param handover the state of a switch to a replica already on the target; empty otherwise
    public record Transfer(
            String id,
            Id<Node> target,
            Optional<RestoreSource> backup,
            Phase phase,
            Progress progress,
            Optional<Handover> handover) {
        /// Creates a transfer in the copying phase.
        ///
        /// @param backup the source of a restore; empty for a move
        public static Transfer start(String id, Id<Node> target, Optional<RestoreSource> backup) {
            return new Transfer(id, target, backup, Phase.COPYING, Progress.NONE, Optional.empty());
        }

        /// Returns the transfer in another phase, with the progress reset.
        public Transfer withPhase(Phase next) {
            return new Transfer(id, target, backup, next, Progress.NONE, handover);
        }

        /// Returns the transfer with the target node's latest progress.
        public Transfer withProgress(Progress next) {
            return new Transfer(id, target, backup, phase, next, handover);
        }

        /// Returns the transfer with a new handover state. A handover moves a volume by switching to a replica
        /// already on the target node.
        public Transfer withHandover(Handover next) {
            return new Transfer(id, target, backup, phase, progress, Optional.of(next));
        }

        /// Returns whether the transfer returns the volume to the node that was the owner before a failover.
        public boolean isFailback() {
            return handover.map(Handover::cause).equals(Optional.of(Handover.Cause.FAILBACK));
        }
    }

    /// The phases of a volume transfer, in order. The owner stays the same until the transfer ends.
    public enum Phase {
        /// The target node copies the data while the tasks run.
        COPYING,
        /// The tasks that mount the volume are being stopped.
        STOPPING,
        /// No task uses the volume. The target node copies the rest, verifies the copy, and syncs the copy to
        /// disk.
        FINISHING
    }

    /// The progress of the current phase of a volume transfer.
    ///
    /// @param totalBytes the bytes to copy; 0 if unknown
    /// @param isDone whether the target node has finished the current phase
    public record Progress(long doneBytes, long totalBytes, boolean isDone) {
        /// The progress at the start of a transfer phase: nothing copied, and the total unknown.
        public static final Progress NONE = new Progress(0, 0, false);
    }

    /// The source of a restore: a snapshot in a restic repository, or a local copy on the target node.
    ///
    /// @param repository the secret with the repository's address and password; empty for a local copy
    /// @param volume the name under which the volume was saved, or the name of the copy
    /// @param snapshot the snapshot's id; empty for a local copy
    /// @param isAlone whether the user has accepted that the service's other volumes stay unchanged
    /// @param together all volumes of a restore that has several transfers; otherwise empty
    public record RestoreSource(
            Optional<Id<Secret>> repository, String volume, String snapshot, boolean isAlone, List<String> together) {
        /// Stands in place of a snapshot's id for a local volume whose tasks go on running.
        public static final String IN_USE = "in-use";

        public RestoreSource {
            together = List.copyOf(together);
        }
    }

    /// The final status of a volume transfer or backup.
    public enum Ending {
        /// The transfer or backup succeeded.
        GOOD,
        /// The transfer or backup ended with an error.
        FAILED,
        /// The transfer or backup was cancelled, which does not count as a failure.
        CANCELLED
    }

    /// The result of a finished volume transfer or backup.
    ///
    /// @param error the error message; empty on success
    /// @param result the id of a transfer's target node, or of a backup's snapshot
    /// @param warning a failure that followed a successful backup; empty if there is none
    /// @param size the size of a backup's files
    public record Outcome(
            String id, Instant at, Ending ending, String error, String result, String warning, Optional<Size> size) {
        /// The error message of a cancelled transfer or backup. Also identifies cancellations in records of
        /// release 0.2.0.
        private static final String CANCELLATION = KeeperText.TRANSFER_CANCELLED.format();

        /// Converts records of release 0.2.0, which have no `ending` and append the warning to `result`.
        public Outcome {
            if (ending == null) {
                Ending bad = error.equals(CANCELLATION) ? Ending.CANCELLED : Ending.FAILED;
                ending = error.isEmpty() ? Ending.GOOD : bad;
            }
            int blank = result.indexOf(' ');
            if (blank >= 0) {
                warning = result.substring(blank + 1);
                result = result.substring(0, blank);
            }
        }

        /// Creates an outcome that is successful if `error` is empty, and failed otherwise.
        public Outcome(String id, Instant at, String error, String result) {
            this(id, at, error.isEmpty() ? Ending.GOOD : Ending.FAILED, error, result, "", Optional.empty());
        }

        /// Creates the outcome of a transfer or backup that was cancelled.
        public static Outcome ofCancellation(String id, Instant at, String result) {
            return new Outcome(id, at, Ending.CANCELLED, CANCELLATION, result, "", Optional.empty());
        }

        /// Returns a copy with another node's or snapshot's id.
        Outcome withResult(String next) {
            return new Outcome(id, at, ending, error, next, warning, size);
        }

        /// Returns whether the transfer or backup has succeeded.
        public boolean isGood() {
            return ending == Ending.GOOD;
        }

        /// Returns whether the transfer or backup has failed. A cancellation is not a failure.
        public boolean isFailed() {
            return ending == Ending.FAILED;
        }
    }

    /// The size of a backup, with a baseline for detecting a suspiciously small backup.
    ///
    /// @param formerBytes the size of the previous plausible backup; 0 if there was none
    /// @param isMeant whether this volume's backup was requested, rather than only made together with another
    ///     volume's
    /// @param isDump whether the backup holds a dump command's output
    public record Size(long bytes, long formerBytes, boolean isMeant, boolean isDump) {
        /// Returns whether a requested backup is empty, or any backup has shrunk below a hundredth of the
        /// previous size.
        public boolean isSuspiciouslySmall() {
            return (bytes == 0 && isMeant) || isShrunken(bytes, formerBytes);
        }

        /// Returns whether a backup is suspiciously small: newly empty, or less than a hundredth of the
        /// expected size `plausibleBytes`.
        public static boolean isShrunken(long bytes, long plausibleBytes) {
            return bytes == 0 ? plausibleBytes > 0 : bytes < plausibleBytes / 100;
        }
    }

    /// The backup state of a volume: the current run, the last results, and the progress through the schedule.
    ///
    /// @param current the running backup or verification
    /// @param settledUntil the wall-clock time up to which scheduled backups were started; empty without a
    ///     schedule
    public record Backups(
            Optional<Run> current,
            Optional<Outcome> last,
            Optional<Outcome> lastGood,
            Optional<Instant> settledUntil,
            Optional<Checks> checks) {
        /// The backup state of a new volume: no run, no results and no schedule.
        static final Backups NONE =
                new Backups(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        /// Returns a copy with `run` as the backup or verification in progress.
        public Backups withRun(Run run) {
            return new Backups(Optional.of(run), last, lastGood, settledUntil, checks);
        }

        /// Returns the expected backup size, for detecting a suspiciously small backup; 0 if any size is
        /// accepted.
        public long plausibleBytes() {
            if (current.filter(Run::acceptsSize).isPresent()) {
                return 0;
            }
            return lastGood.flatMap(Outcome::size)
                    .map(size -> size.isSuspiciouslySmall() ? size.formerBytes() : size.bytes())
                    .orElse(0L);
        }

        /// Returns a copy with no current run, and with `outcome` recorded as the last backup or the last
        /// verification.
        public Backups withRunEnded(Outcome outcome) {
            return current.flatMap(Run::check).isPresent()
                    ? withCheckEnded(outcome)
                    : new Backups(
                            Optional.empty(),
                            Optional.of(outcome),
                            outcome.isGood() ? Optional.of(outcome) : lastGood,
                            settledUntil,
                            checks);
        }

        /// Returns the ID of the snapshot that has last passed a check.
        public Optional<String> provenSnapshot() {
            return checks.flatMap(Checks::lastGood).map(Outcome::result);
        }

        /// Returns the ID of the snapshot that has failed the last conclusive check; empty if that check has
        /// passed, or there was none. The ID is an empty string if release 0.4.0 has checked an earlier one.
        public Optional<String> failedSnapshot() {
            Optional<Outcome> check = checks.flatMap(Checks::last).filter(outcome -> !outcome.isGood());
            if (check.isEmpty() || !check.get().result().isEmpty()) {
                return check.map(Outcome::result).filter(id -> !id.equals(Checks.NO_SNAPSHOT));
            }
            // Release 0.4.0 stored no ID, but always checked the last good backup.
            return check.filter(Outcome::isFailed)
                    .map(failure -> lastGood.filter(backup -> !backup.at().isAfter(failure.at()))
                            .map(Outcome::result)
                            .orElse(""));
        }

        /// Returns a copy with no current run, and with `outcome` recorded as the last verification. An outcome
        /// that names no snapshot is inconclusive, and keeps the snapshot of an earlier failure.
        public Backups withCheckEnded(Outcome outcome) {
            String snapshot =
                    outcome.result().isEmpty() ? failedSnapshot().orElse(Checks.NO_SNAPSHOT) : outcome.result();
            var next = new Checks(
                    Optional.of(outcome.withResult(snapshot)),
                    outcome.isGood() ? Optional.of(outcome) : checks.flatMap(Checks::lastGood),
                    checks.flatMap(Checks::settledUntil));
            return new Backups(Optional.empty(), last, lastGood, settledUntil, Optional.of(next));
        }

        /// Returns a copy that marks the backup schedule as processed up to `until`, so that earlier scheduled
        /// backups are no longer due. Empty means that there is no schedule.
        public Backups withSettledUntil(Optional<Instant> until) {
            return new Backups(current, last, lastGood, until, checks);
        }

        /// Returns a copy that records how far the schedule of backup verifications has been handled.
        /// Verifications scheduled up to `until` count as started; empty means no schedule.
        public Backups withChecksSettledUntil(Optional<Instant> until) {
            return until.equals(checks.flatMap(Checks::settledUntil))
                    ? this
                    : new Backups(
                            current,
                            last,
                            lastGood,
                            settledUntil,
                            Optional.of(
                                    new Checks(checks.flatMap(Checks::last), checks.flatMap(Checks::lastGood), until)));
        }
    }

    /// The status of a volume's backup verifications (`panal volume verify`): the last results, and how far the
    /// schedule has been processed. The fields have the same meaning as in [Backups].
    public record Checks(Optional<Outcome> last, Optional<Outcome> lastGood, Optional<Instant> settledUntil) {
        /// The result of an inconclusive check that follows no failed one. Stored in place of a snapshot's id.
        static final String NO_SNAPSHOT = "none";
    }

    /// A backup that the volume's owner node is making or verifying.
    ///
    /// @param id an id shared by all volumes that are saved together
    /// @param repository the secret with the repository's address and password
    /// @param origin the volume whose backup was requested, and whose labels apply to accompanying volumes without
    ///     labels
    /// @param acceptsSize whether the user has accepted the size, however small
    /// @param awaitsBudget whether a disruption budget currently forbids pausing the tasks
    public record Run(
            String id,
            Id<Secret> repository,
            Instant startedAt,
            String origin,
            Optional<Check> check,
            boolean acceptsSize,
            boolean awaitsBudget) {
        /// Returns a copy that records whether the backup waits for a disruption budget to allow pausing the
        /// tasks.
        public Run withAwaitsBudget(boolean awaits) {
            return new Run(id, repository, startedAt, origin, check, acceptsSize, awaits);
        }
    }

    /// The plan for verifying a backup, by running services on the restored snapshot.
    ///
    /// @param command the command for `sh -c` in the service's container; empty to use the health check
    /// @param revisions the revisions of the services that may run on the restored volumes, as of the request's
    ///     validation
    /// @param partners the services that these services need, in start order; only for the run's origin
    /// @param gaps the reasons why services were left out; only a message, which older releases may ignore
    public record Check(
            String snapshot,
            String command,
            List<Id<Revision>> revisions,
            List<Id<Revision>> partners,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> gaps) {
        public Check {
            gaps = List.copyOf(gaps);
            partners = List.copyOf(partners);
            revisions = List.copyOf(revisions);
        }

        /// Returns whether this backup verification may run the service's current revision on the restored
        /// volumes.
        public boolean admits(Service service) {
            // Release 0.2.0 stored no revisions.
            return (command.isEmpty() && revisions.isEmpty()) || revisions.contains(service.revision());
        }
    }

    /// Creates a volume that has no owner node yet.
    public static Volume create(Id<Volume> id, String name, Map<String, String> labels) {
        return new Volume(
                id,
                Meta.UNSTAMPED,
                name,
                labels,
                new Ownership(Optional.empty(), "", 0, "", List.of(), false),
                new Condition(State.EXPECTED, 0, ""),
                new Transfers(Optional.empty(), Optional.empty(), Optional.empty()),
                Backups.NONE,
                List.of());
    }

    /// Returns the node that holds the volume's data; empty if the volume is not pinned to a node at present.
    public Optional<Id<Node>> owner() {
        return home.node();
    }

    /// Returns whether `node` holds the volume's authoritative data.
    public boolean isOwnedBy(Id<Node> node) {
        return owner().filter(node::equals).isPresent();
    }

    /// Returns the move or restore in progress, if any.
    public Optional<Transfer> transfer() {
        return transfers.current();
    }

    /// Returns the state of the running handover, if any. A handover moves the volume by switching to a replica
    /// already on the target node.
    public Optional<Handover> handover() {
        return transfer().flatMap(Transfer::handover);
    }

    /// Returns the state of the volume's standby replicas on other nodes; has no entries if the volume is not
    /// replicated.
    public Standbys standbys() {
        return transfers.standbys().orElse(Standbys.NONE);
    }

    /// Returns the volume's current replica on another node, if any.
    public Optional<Standby> standby() {
        return standbys().current();
    }

    /// Returns the replication pass that is now sending changes to the volume's standby replica, if any.
    public Optional<Standby.Round> runningRound() {
        return standby().map(Standby::round).filter(Standby.Round::isRunning);
    }

    /// Returns whether a transfer has reached a phase in which all tasks that mount the volume must be stopped.
    public boolean isHeld() {
        return transfer().filter(transfer -> transfer.phase() != Phase.COPYING).isPresent();
    }

    /// Returns the running backup if that backup may pause the volume's tasks.
    ///
    /// The pause is not certain: the owner node may be able to use a file system snapshot instead.
    public Optional<Run> pausingBackup() {
        return backups.current()
                .filter(run -> run.check().isEmpty()
                        && VolumeSettings.of(this).method().stream().allMatch(VolumeSettings.Method.PAUSE::equals));
    }

    /// Returns whether the owner node may pause the volume's tasks at any moment, for a backup or a replication
    /// round.
    public boolean mayPause() {
        return pausingBackup().filter(run -> !run.awaitsBudget()).isPresent()
                || runningRound().isPresent();
    }

    /// Returns all nodes involved with the volume: the owner, previous owners, a transfer's target, and the nodes
    /// with standby replicas. The leader sends the volume's desired state to these nodes.
    public List<Id<Node>> nodes() {
        return Stream.of(
                        owner().stream(),
                        home.former().stream().map(PreviousOwner::node),
                        transfer().stream().map(Transfer::target),
                        standbys().all().map(Standby::node))
                .flatMap(nodeIds -> nodeIds)
                .distinct()
                .toList();
    }

    /// Returns the volume with `node` as the owner, which uses an existing local volume of this name or creates an
    /// empty volume.
    ///
    /// @throws IllegalStateException if the volume already has an owner
    public Volume pinnedTo(Node node) {
        if (owner().isPresent()) {
            throw new IllegalStateException("volume %s belongs to %s".formatted(name, owner().get()));
        }
        return withNewEpoch(home.nextEpoch(Optional.of(node), "", false), 0);
    }

    /// Returns the volume with the data abandoned and no owner. The previous owner keeps the old copy under
    /// another name.
    public Volume withoutOwner() {
        return withNewEpoch(home.nextEpoch(Optional.empty(), "", false), 0);
    }

    /// Returns the volume after a successful move or restore. The copy on `target` becomes the authoritative data,
    /// under a new ownership version (epoch).
    public Volume completeTransfer(Node target, Instant now) {
        Transfer done = transfer().orElseThrow();
        Ownership next =
                home.nextEpoch(Optional.of(target), done.id(), done.backup().isEmpty());
        return withNewEpoch(next, condition.sizeBytes())
                .withStandbys(standbys().forNewEpoch(next.node(), done.backup().isEmpty()))
                .withTransferEnded("", now);
    }

    /// Returns the volume after a failover, which promotes the standby replica on `target`. The previous owner
    /// keeps the old copy under another name.
    ///
    /// @param request the id of the user's request; empty for an automatic failover
    /// @param loss the data loss window: the time from the replica's copy to the last possible write
    public Volume failOverTo(Node target, String request, Duration loss, Instant now) {
        Standby used = standby().orElseThrow();
        var failover = new Standby.Failover(
                now,
                used.copy().orElseThrow().at(),
                home.hostname(),
                target.hostname(),
                request.isEmpty(),
                Optional.of(loss));
        return withNewEpoch(home.nextEpoch(Optional.of(target), used.id(), false), condition.sizeBytes())
                .withStandbys(new Standbys(
                        Optional.empty(),
                        standbys().previous(),
                        Optional.of(failover),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .withTransferEnded(new Outcome(
                        request.isEmpty() ? used.id() : request,
                        now,
                        "",
                        target.id().value()));
    }

    /// Returns the volume after a planned, lossless switch to the fully synchronized standby replica on `target`.
    public Volume completeHandover(Node target, Instant now) {
        Standby used = standby().orElseThrow();
        Ownership next = home.nextEpoch(Optional.of(target), used.id(), true);
        return withNewEpoch(next, condition.sizeBytes())
                .withStandbys(standbys().without(used::equals).forNewEpoch(next.node(), true))
                .withTransferEnded("", now);
    }

    /// Returns the volume after undoing a failover: the copy that the previous owner has kept becomes the data
    /// again.
    public Volume failBackTo(Node target, String transfer, Instant now) {
        return withNewEpoch(home.nextEpoch(Optional.of(target), Ownership.FAILBACK, false), condition.sizeBytes())
                .withTransferEnded(new Outcome(transfer, now, "", target.id().value()));
    }

    /// Returns a copy with the failback ended. A failback is an attempt to return the volume to the previous node
    /// after a failover. Records no outcome, because no user waits for the result.
    ///
    /// @param next the previous owner to which a later failback is still possible; empty makes the failover final
    public Volume withFailbackEnded(Optional<Standbys.Failback> next) {
        return withTransfers(new Transfers(
                        transfer().filter(transfer -> !transfer.isFailback()), transfers.last(), transfers.standbys()))
                .withStandbys(standbys().withFailback(next));
    }

    /// Returns a copy with the time of the last possible write to the volume. `next` is empty while a task may
    /// still write.
    public Volume withLastWriteAt(Optional<Instant> next) {
        return withStandbys(standbys().withLastWriteAt(next));
    }

    /// Returns a copy for a change of the volume's owner node. The new owner has yet to confirm having the volume,
    /// and all standby replicas become invalid.
    private Volume withNewEpoch(Ownership next, long sizeBytes) {
        return withHome(next)
                .withCondition(new Condition(State.EXPECTED, sizeBytes, ""))
                .withStandbys(standbys().forNewEpoch(next.node(), false));
    }

    /// Returns the volume with the epoch (the data's generation number) raised to at least `epoch`.
    ///
    /// The owner's copy can be ahead after the swarm's state was restored from an older backup.
    public Volume withEpochAtLeast(long epoch) {
        long latest = Math.max(epoch, home.epoch());
        return withHome(
                new Ownership(home.node(), home.hostname(), latest, home.arrival(), home.former(), home.isRestored()));
    }

    /// Returns a copy marked as restored from a backup of the swarm's state. The recorded owner may be stale,
    /// because the volume may have moved since that backup.
    public Volume markStateRestored() {
        return withHome(new Ownership(home.node(), home.hostname(), home.epoch(), home.arrival(), home.former(), true));
    }

    /// Returns the volume after a user has declared the owner's files to be current (see [#markStateRestored]).
    public Volume markOwnerAccepted() {
        return withHome(
                new Ownership(home.node(), home.hostname(), home.epoch(), home.arrival(), home.former(), false));
    }

    /// Returns the volume reassigned to `node`, which has reported newer data than the restored cluster state
    /// records (see [#markStateRestored]). The current owner keeps the old copy under another name.
    public Volume withNewerCopyOn(Node node, long epoch) {
        return withNewEpoch(home.nextEpoch(Optional.of(node), "", false), condition.sizeBytes())
                .withEpochAtLeast(epoch)
                .markStateRestored();
    }

    /// Returns the volume with `node` removed from the previous owners. Used once that node has set the stale copy
    /// aside or left the swarm.
    public Volume withoutPreviousOwner(Id<Node> node) {
        List<PreviousOwner> rest = home.former().stream()
                .filter(owner -> !owner.node().equals(node))
                .toList();
        return withHome(new Ownership(
                        home.node(), home.hostname(), home.epoch(), home.arrival(), rest, home.isRestored()))
                .withFallback(fallback().filter(copy -> !copy.node().equals(node)));
    }

    /// Returns the previous owner's copy, as long as the volume may need that copy.
    public Optional<Standbys.Fallback> fallback() {
        return standbys().fallback();
    }

    /// Returns a copy with another record of the previous owner's copy.
    public Volume withFallback(Optional<Standbys.Fallback> next) {
        return withStandbys(standbys().withFallback(next));
    }

    /// Returns a copy with another record of which node owns the volume's data.
    private Volume withHome(Ownership next) {
        return new Volume(id, meta, name, labels, next, condition, transfers, backups, addresses);
    }

    /// Returns a copy with `next` as the move or restore in progress.
    public Volume withTransfer(Transfer next) {
        return withTransfers(new Transfers(Optional.of(next), transfers.last(), transfers.standbys()));
    }

    /// Returns the volume with the running transfer ended and the outcome recorded.
    ///
    /// @param error the error message; empty if the transfer has succeeded
    public Volume withTransferEnded(String error, Instant now) {
        Transfer over = transfer().orElseThrow();
        return withTransferEnded(
                new Outcome(over.id(), now, error, over.target().value()));
    }

    /// Returns the volume with no running transfer and `outcome` as the last result. An unsuccessful failback
    /// records no outcome, and makes the failover final.
    public Volume withTransferEnded(Outcome outcome) {
        if (!outcome.isGood() && transfer().filter(Transfer::isFailback).isPresent()) {
            return withFailbackEnded(Optional.empty());
        }
        return withTransfers(new Transfers(Optional.empty(), Optional.of(outcome), transfers.standbys()));
    }

    /// Returns the volume with the current standby replica updated or replaced.
    public Volume withStandby(Standby next) {
        return withStandbys(standbys().withCurrent(next));
    }

    /// Returns a copy with another replication state. A state without entries is not stored.
    public Volume withStandbys(Standbys next) {
        Optional<Standbys> stored = next.equals(Standbys.NONE) ? Optional.empty() : Optional.of(next);
        return withTransfers(new Transfers(transfers.current(), transfers.last(), stored));
    }

    /// Returns a copy with another state of the volume's moves, restores and standby replicas.
    private Volume withTransfers(Transfers next) {
        return new Volume(id, meta, name, labels, home, condition, next, backups, addresses);
    }

    /// Returns a copy with another status of the data on the owner node.
    public Volume withCondition(Condition next) {
        return new Volume(id, meta, name, labels, home, next, transfers, backups, addresses);
    }

    /// Returns a copy with another state of the volume's backups and verifications.
    public Volume withBackups(Backups next) {
        return new Volume(id, meta, name, labels, home, condition, transfers, next, addresses);
    }

    /// Returns a copy with another list of the overlay addresses reserved for the volume's writers.
    public Volume withAddresses(List<SlotAddress> next) {
        return new Volume(id, meta, name, labels, home, condition, transfers, backups, next);
    }

    /// Returns a copy with all labels replaced.
    public Volume withLabels(Map<String, String> next) {
        return new Volume(id, meta, name, next, home, condition, transfers, backups, addresses);
    }

    @Override
    public Volume withMeta(Meta stamp) {
        return new Volume(id, stamp, name, labels, home, condition, transfers, backups, addresses);
    }
}
