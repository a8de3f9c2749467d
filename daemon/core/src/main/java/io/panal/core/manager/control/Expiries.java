package io.panal.core.manager.control;

import io.panal.api.model.Config;
import io.panal.api.model.Meta;
import io.panal.api.model.OneOff;
import io.panal.api.model.Service;
import io.panal.api.model.StackSetting;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.access.Deployer;
import io.panal.core.access.Stacks;
import io.panal.core.manager.orchestrator.HistoryWriter;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Removes the one-off jobs that nobody needs any longer, and the previews whose time is over.
///
/// The regular sweeps of services and volumes bring the turns in which something becomes due.
public final class Expiries {
    /// The time for which the client of an attached job may read its result, and for which such a job may wait
    /// for a node.
    private static final Duration CLIENT_TIMEOUT = Duration.ofMinutes(1);
    /// The time for which a detached job shows its result.
    private static final Duration RESULT_LIFETIME = Duration.ofHours(1);

    private Expiries() {}

    /// Removes what is due. A preview takes several turns, because its volumes wait for its tasks to end.
    public static void reconcile(Turn turn, UnclaimedVolumes unclaimed) {
        for (Config expiry : List.copyOf(turn.view().stackSettings(StackSetting.EXPIRY))) {
            String stack = Stacks.of(expiry, turn.view());
            if (turn.view()
                    .findStackSetting(stack, StackSetting.EXPIRY)
                    .flatMap(StackSetting::parseExpiry)
                    .filter(turn.wallTime()::isAfter)
                    .isPresent()) {
                removeStack(stack, turn, unclaimed);
            }
        }
        for (Service job : List.copyOf(turn.view().oneOffJobs())) {
            if (!turn.isFull() && isAbandoned(job, turn)) {
                turn.delete(Kind.SERVICE, job.id());
            }
        }
    }

    private static boolean isAbandoned(Service job, Turn turn) {
        View view = turn.view();
        String stack = Stacks.of(job, view);
        if (!stack.isEmpty() && view.servicesOfStack(stack).isEmpty()) {
            return true;
        }
        boolean isAttached = OneOff.ATTACHED.isKindOf(job.spec().labels());
        Collection<Task> tasks = view.tasksOf(job.id());
        if (job.meta().equals(Meta.UNSTAMPED)
                || tasks.stream().anyMatch(task -> task.isLive() && (task.isAssigned() || !isAttached))) {
            return false;
        }
        Instant since = tasks.stream()
                .filter(task -> !task.isLive())
                .map(task -> task.meta().equals(Meta.UNSTAMPED)
                        ? turn.now()
                        : task.meta().updatedAt())
                .max(Comparator.naturalOrder())
                .orElse(job.meta().createdAt());
        return turn.adjustForClockJumps(since)
                .plus(isAttached ? CLIENT_TIMEOUT : RESULT_LIFETIME)
                .isBefore(turn.now());
    }

    /// Removes a stack's services, then its volumes, and last the rest with the expiry itself.
    private static void removeStack(String stack, Turn turn, UnclaimedVolumes unclaimed) {
        List<Service> services = listRemovable(Kind.SERVICE, stack, turn.view());
        for (Service service : services) {
            if (!turn.isFull()) {
                var _ = ServiceControl.remove(new Command.RemoveService(service.id()), turn);
            }
        }
        if (!services.isEmpty() || !turn.view().oneOffJobsOf(stack).isEmpty()) {
            return;
        }
        List<Volume> volumes = listRemovable(Kind.VOLUME, stack, turn.view()).stream()
                .filter(volume -> !volume.nodes().isEmpty()
                        && turn.view().servicesMounting(volume.name()).isEmpty())
                .toList();
        for (Volume volume : volumes) {
            if (!turn.isFull() && volume.condition().state() != Volume.State.REMOVING) {
                var _ = VolumeControl.apply(
                        new Command.ChangeVolume(volume.name(), new VolumeRequest.Remove()), turn, unclaimed);
            }
        }
        if (volumes.isEmpty()) {
            removeRest(stack, turn);
        }
    }

    private static void removeRest(String stack, Turn turn) {
        View view = turn.view();
        if (view.servicesOfStack(stack).isEmpty()) {
            new HistoryWriter(stack, turn).erase();
        }
        List<Runnable> removals = new ArrayList<>();
        listRemovable(Kind.NETWORK, stack, view)
                .forEach(network ->
                        removals.add(() -> NetworkControl.remove(new Command.RemoveNetwork(network.id()), turn)));
        listRemovable(Kind.SECRET, stack, view)
                .forEach(secret -> removals.add(() -> FileControl.remove(new Command.RemoveSecret(secret.id()), turn)));
        listRemovable(Kind.CONFIG, stack, view).stream()
                .sorted(Comparator.comparing(
                        config -> StackSetting.of(config.spec().labels()).equals(Optional.of(StackSetting.EXPIRY))))
                .forEach(config -> removals.add(() -> FileControl.remove(new Command.RemoveConfig(config.id()), turn)));
        for (Runnable removal : removals) {
            if (!turn.isFull()) {
                removal.run();
            }
        }
    }

    /// Lists a stack's objects of a kind. A deployer may have set the expiry, so in a stack with deployers only
    /// the objects count that one of them may remove.
    private static <T extends Stored<T>> List<T> listRemovable(Kind<T> kind, String stack, View view) {
        List<Deployer> deployers = view.usersDeploying(stack).stream()
                .filter(user -> !user.rights().admin())
                .map(user -> new Deployer(user, view))
                .toList();
        return view.inStack(kind, stack).stream()
                .filter(object -> deployers.isEmpty()
                        || deployers.stream()
                                .anyMatch(deployer ->
                                        deployer.refusalToUse(object).isEmpty()))
                .toList();
    }
}
