package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineClient;
import io.panal.client.progress.ProgressDisplay;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.StandbyView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Shows the progress of a volume move, restore or failover, until the services run with the new copy.
final class TransferWatch {
    static final int INTERRUPTED_EXIT_CODE = 130;
    /// The operation name for promoting a volume's standby replica, which selects the failover messages.
    static final String FAILOVER_KIND = "failover";

    /// The time for which polling tolerates an unresponsive manager: long enough for a leader election or a daemon
    /// restart.
    static final Duration MANAGERS_TIMEOUT = Duration.ofSeconds(60);

    /// Limits the wait for the services to run after a volume's data has been transferred.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final Session session;
    /// The name of the transferred volume, for messages.
    private final String name;
    /// The IDs of the volume transfers to wait for.
    private final Set<String> ids;
    /// The operation's name in messages: `move`, `restore`, `failover` or `recovery`.
    private final String kind;
    private final ProgressDisplay display;
    /// The text last shown on each progress line, by volume name or `manager`, to avoid repeats.
    private final Map<String, String> lastStatusBySubject = new HashMap<>();
    /// The monotonic clock reading at the manager's last successful response.
    private Duration lastResponseAt;
    /// The start of the timeout for services to run again after a volume transfer: the monotonic time at which the
    /// transfer was last seen running.
    private Duration lastInProgressAt;

    /// Creates a progress display for volume transfers.
    ///
    /// @param ids the IDs of the transfers
    /// @param kind the operation's name in messages: `move`, `restore`, `failover` or `recovery`
    TransferWatch(Session session, String name, Set<String> ids, String kind, boolean quiet) {
        this.session = session;
        this.name = name;
        this.ids = ids;
        this.kind = kind;
        this.display = new ProgressDisplay(session.out(), session.isTerminal(), quiet);
        this.lastResponseAt = session.monotonicTime();
        this.lastInProgressAt = lastResponseAt;
    }

    /// Blocks until the transfers have completed and the volumes' services run.
    ///
    /// @throws CommandFailure if a transfer has failed, or the services do not start afterwards
    void await() throws CommandFailure, IOException {
        String cancel = kind.equals(FAILOVER_KIND) ? "" : ", and `panal volume cancel %s` ends it".formatted(name);
        ProgressPoller.pollUntil(
                session,
                this::poll,
                INTERRUPTED_EXIT_CODE,
                () -> session.err()
                        .println("\nThe %s continues in the background. `panal volume ls` shows it%s."
                                .formatted(kind, cancel)));
    }

    /// Polls the volume transfers once, and returns whether all are complete and in use. Tolerates an unreachable
    /// manager for [#MANAGERS_TIMEOUT].
    private boolean poll() throws CommandFailure {
        try {
            boolean isDone = poll(session.engine());
            lastResponseAt = session.monotonicTime();
            return isDone;
        } catch (IOException silent) {
            if (session.monotonicTime().minus(lastResponseAt).compareTo(MANAGERS_TIMEOUT) > 0) {
                throw CommandFailure.because(
                        "the manager does not respond (%s); the %s may still succeed: look at `panal volume ls` on another manager"
                                .formatted(silent.getMessage(), kind));
            }
            showIfChanged("manager", "waiting for the manager");
            return false;
        }
    }

    /// Fetches and displays the transfers' state, and returns whether all volumes are in use on the new nodes.
    private boolean poll(EngineClient engine) throws CommandFailure, IOException {
        List<VolumeView> watched = VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                .filter(volume -> ids.contains(volume.transferId())
                        || ids.contains(volume.lastTransfer().id()))
                .toList();
        if (watched.isEmpty()) {
            throw CommandFailure.because(
                    "volume %s was moved again or removed meanwhile: look at `panal volume ls`".formatted(name));
        }
        for (VolumeView volume : watched) {
            if (ids.contains(volume.lastTransfer().id())
                    && !volume.lastTransfer().error().isEmpty()) {
                String where = volume.hostname().isEmpty() || volume.state().equals("node removed")
                        ? ""
                        : "; volume %s stays on %s as it was".formatted(volume.name(), volume.hostname());
                throw CommandFailure.because("the %s failed: %s%s"
                        .formatted(kind, volume.lastTransfer().error(), where));
            }
        }
        if (watched.stream().anyMatch(volume -> ids.contains(volume.transferId()))) {
            watched.forEach(this::showProgress);
            lastInProgressAt = session.monotonicTime();
            return false;
        }
        return checkReadiness(watched);
    }

    /// Updates the progress line titled `subject`, unless the line already shows this text.
    private void showIfChanged(String subject, String text) {
        if (!text.equals(lastStatusBySubject.put(subject, text))) {
            display.updateLine(subject, text);
        }
    }

    /// Displays the phase and copied bytes of a volume's transfer.
    private void showProgress(VolumeView volume) {
        String volumeName = volume.name();
        if (volume.hasWaitsFor()) {
            showIfChanged(volumeName, "waiting for " + volume.waitsFor());
            return;
        }
        long total = volume.transfer().totalBytes();
        long done = volume.transfer().doneBytes();
        String step = switch (volume.transfer().phase()) {
            case "copying" ->
                (kind.equals("move") ? "copying to " : "restoring on ")
                        + volume.transfer().hostname();
            case "stopping" -> "stopping its services";
            default -> "copying the last changes, and verifying";
        };
        showIfChanged(
                volumeName,
                total > 0
                        ? "%s: %s of %s".formatted(step, Sizes.decimal(Math.min(done, total)), Sizes.decimal(total))
                        : step);
    }

    /// Returns whether the transferred volumes are ready and the services run, and then prints a summary. Fails on
    /// a volume problem or a timeout.
    private boolean checkReadiness(List<VolumeView> volumes) throws CommandFailure {
        Optional<String> open = Optional.empty();
        for (VolumeView volume : volumes) {
            String where = "volume %s is on %s now".formatted(volume.name(), volume.hostname());
            if (!volume.problem().isEmpty()) {
                throw CommandFailure.because("the %s was completed, but %s".formatted(kind, volume.problem()));
            }
            Optional<String> awaited = findWaitReason(volume);
            showIfChanged(volume.name(), awaited.orElse("ready on " + volume.hostname()));
            open = open.or(() -> awaited.map(reason -> "%s, but not in use yet (%s)".formatted(where, reason)));
        }

        if (open.isPresent() && session.monotonicTime().minus(lastInProgressAt).compareTo(START_TIMEOUT) > 0) {
            throw CommandFailure.because(open.get() + ": `panal service why SERVICE` says more");
        }
        if (open.isEmpty()) {
            for (VolumeView volume : volumes) {
                String volumeName = volume.name();
                String previous = kind.equals("move")
                        ? " Its previous node keeps a copy for a day, as %s.moved-*.".formatted(volumeName)
                        : volume.epoch() > 1 && !kind.equals("recovery")
                                ? " Its previous files stay on their node as %1$s.replaced-*: see `panal volume copies %1$s`."
                                        .formatted(volumeName)
                                : "";
                String loss = kind.equals(FAILOVER_KIND) && volume.hasLastTakeoverLossSeconds()
                        ? " It lacks %s.".formatted(VolumeFailover.describeLoss(new StandbyView(volume.lastTakeover())))
                        : "";
                session.out()
                        .println("Volume %s is on %s.%s%s".formatted(volumeName, volume.hostname(), loss, previous));
            }
        }
        return open.isEmpty();
    }

    /// Returns the reason why a transferred volume is not in use yet; empty if the volume is ready and the
    /// services run.
    private static Optional<String> findWaitReason(VolumeView volume) throws CommandFailure {
        if (!volume.state().equals("ready") || !volume.notice().isEmpty()) {
            return Optional.of(volume.notice().isEmpty() ? "waiting for " + volume.hostname() : volume.notice());
        }
        for (VolumeView.Task task : volume.tasks()) {
            String state = task.state();
            if (task.isBlocked()) {
                throw CommandFailure.because("volume %s is on %s now, but service %s cannot start: %s"
                        .formatted(volume.name(), volume.hostname(), task.service(), task.error()));
            }
            if (!state.equals("running") && !state.equals("complete")) {
                return Optional.of("starting " + task.service());
            }
        }
        return Optional.empty();
    }
}
