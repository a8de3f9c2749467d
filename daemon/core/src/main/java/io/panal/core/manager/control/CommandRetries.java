package io.panal.core.manager.control;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Stored;
import io.panal.api.reason.LeaderText;
import io.panal.core.store.Kind;
import io.panal.core.store.Table;
import io.panal.core.store.View;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides whether a command can be retried after a leader change, and derives the result of a retried command.
///
/// The sender chooses the IDs, and each update names the base version. A second execution is therefore rejected,
/// and the state shows whether the first execution succeeded.
public final class CommandRetries {
    /// The response to a retried command if the state does not show whether the first attempt succeeded. Passing
    /// on the retry's rejection would wrongly suggest that nothing has changed.
    public static final Response OUTCOME_UNKNOWN =
            new Response.Unavailable(LeaderText.LEADER_CHANGED_DURING_REQUEST.format());

    private CommandRetries() {}

    /// Returns true if retrying the command is safe even though the first attempt may have succeeded.
    public static boolean isIdempotent(Command command) {
        return switch (command) {
            case Command.CreateService _,
                    Command.UpdateService _,
                    Command.RemoveService _,
                    Command.RebalanceServices _,
                    Command.SetDashboard _,
                    Command.CheckVolumes _,
                    Command.CreateNetwork _,
                    Command.RemoveNetwork _,
                    Command.HostGuest _,
                    Command.DropGuests _,
                    Command.CreateSecret _,
                    Command.UpdateSecret _,
                    Command.RemoveSecret _,
                    Command.CreateConfig _,
                    Command.UpdateConfig _,
                    Command.RemoveConfig _,
                    Command.UpdateNode _,
                    Command.PutUser _,
                    Command.ChangeCredentials _,
                    Command.SyncAccount _,
                    Command.PutUserAuthority _,
                    Command.RemoveNode _ -> true;
            case Command.OfUser userCommand -> isIdempotent(userCommand.command());
            case Command.ChangeVolume(String _, VolumeRequest request) ->
                switch (request) {
                    case VolumeRequest.Move _,
                            VolumeRequest.Restore _,
                            VolumeRequest.Copy _,
                            VolumeRequest.BackUp _,
                            VolumeRequest.Verify _,
                            VolumeRequest.TakeOver _,
                            VolumeRequest.Carried _,
                            VolumeRequest.Adopt _ -> true;
                    case VolumeRequest.Cancel _, VolumeRequest.Forget _, VolumeRequest.Remove _ -> false;
                };
            case Command.CreateCluster _,
                    Command.ForceNewCluster _,
                    Command.UpdateCluster _,
                    Command.AdmitNode _,
                    Command.EnlistMember _,
                    Command.PartNode _,
                    Command.AnnounceStop _,
                    Command.FarewellNode _,
                    Command.CreateIssuer _,
                    Command.AddAddress _,
                    Command.RemoveAddress _,
                    Command.RollBackStack _,
                    Command.StoreCertificates _ -> false;
        };
    }

    /// Returns an error response if a retry would recreate an object that the first attempt created and a user has
    /// since removed.
    static Optional<Response> checkNotRemoved(Command command, View view) {
        boolean isRemoved = switch (command) {
            case Command.CreateService created -> view.isRemoved(Kind.SERVICE, created.id());
            case Command.CreateNetwork created ->
                view.isRemoved(Kind.NETWORK, created.id())
                        || view.networks()
                                .find(created.id())
                                .filter(Network::departing)
                                .isPresent();
            case Command.CreateSecret created -> view.isRemoved(Kind.SECRET, created.id());
            case Command.CreateConfig created -> view.isRemoved(Kind.CONFIG, created.id());
            default -> false;
        };
        return isRemoved
                ? Optional.of(Responses.alreadyExists(LeaderText.CREATED_AND_REMOVED.format()))
                : Optional.empty();
    }

    /// Returns the response for a command that was sent more than once. Converts the retry's error to a success if
    /// the state shows that an earlier attempt succeeded.
    ///
    /// @param last the response to the last attempt; the results of earlier attempts are unknown
    /// @param view a cluster state that is at least as new as that response
    public static Response resolveOutcome(Command command, Response last, View view) {
        return switch (command) {
            case Command.CreateService created -> resolveCreate(last, view, Kind.SERVICE, created.id());
            case Command.CreateNetwork created -> resolveCreate(last, view, Kind.NETWORK, created.id());
            case Command.CreateSecret created -> resolveCreate(last, view, Kind.SECRET, created.id());
            case Command.CreateConfig created -> resolveCreate(last, view, Kind.CONFIG, created.id());
            case Command.RemoveService removed -> resolveRemove(last, removed.id(), view);
            case Command.RemoveNetwork removed -> resolveRemove(last, removed.id(), view);
            case Command.RemoveSecret removed -> resolveRemove(last, removed.id(), view);
            case Command.RemoveConfig removed -> resolveRemove(last, removed.id(), view);
            case Command.RemoveNode removed -> resolveRemove(last, removed.id(), view);
            case Command.UpdateService changed ->
                resolveUpdate(
                        last,
                        view.services(),
                        changed.id(),
                        // A rollback's command contains the spec that the service should leave.
                        found -> changed.rollback()
                                ? found.previousSpec()
                                        .filter(previous ->
                                                previous.equals(changed.spec().withScaledCount(previous.replicas())))
                                        .isPresent()
                                : found.spec()
                                        .equals(changed.spec()
                                                .withScaledCount(found.spec().replicas())));
            case Command.UpdateNode changed ->
                resolveUpdate(
                        last, view.nodes(), changed.id(), found -> found.spec().equals(changed.spec()));
            case Command.UpdateSecret changed ->
                resolveUpdate(
                        last,
                        view.secrets(),
                        changed.id(),
                        found -> found.spec().labels().equals(changed.labels()));
            case Command.UpdateConfig changed ->
                resolveUpdate(
                        last,
                        view.configs(),
                        changed.id(),
                        found -> found.spec().labels().equals(changed.labels()));
            case Command.OfUser userCommand -> resolveOutcome(userCommand.command(), last, view);
            case Command.PutUser put ->
                resolveUpdate(
                        last,
                        view.users(),
                        put.user().id(),
                        found -> found.equals(put.user().withMeta(found.meta())));
            case Command.HostGuest _,
                    Command.ChangeVolume _,
                    Command.ChangeCredentials _,
                    Command.SyncAccount _,
                    Command.PutUserAuthority _,
                    Command.RebalanceServices _,
                    Command.DropGuests _,
                    Command.CreateCluster _,
                    Command.ForceNewCluster _,
                    Command.UpdateCluster _,
                    Command.AdmitNode _,
                    Command.EnlistMember _,
                    Command.PartNode _,
                    Command.AnnounceStop _,
                    Command.FarewellNode _,
                    Command.CreateIssuer _,
                    Command.AddAddress _,
                    Command.RemoveAddress _,
                    Command.RollBackStack _,
                    Command.SetDashboard _,
                    Command.CheckVolumes _,
                    Command.StoreCertificates _ -> last;
        };
    }

    /// Makes a retried create command idempotent. A conflict counts as success if an object with the command's ID
    /// exists or existed.
    private static <T extends Stored<T>> Response resolveCreate(Response last, View view, Kind<T> kind, Id<T> id) {
        if (last instanceof Response.Conflict && view.isRemoved(kind, id)) {
            return Responses.success(id, view.version());
        }
        Optional<T> found = view.table(kind).find(id);
        boolean exists = last instanceof Response.Conflict || last instanceof Response.NameTaken;
        return exists && found.isPresent()
                ? Responses.success(id, found.get().meta().version().index())
                : last;
    }

    /// Makes a retried remove command idempotent, by treating "not found" as success.
    private static Response resolveRemove(Response last, Id<?> id, View view) {
        return last instanceof Response.Missing ? Responses.success(id, view.version()) : last;
    }

    /// Determines the result of a retried update, whose first attempt may have succeeded. A version conflict
    /// becomes a success if the object already matches the request, and otherwise an unknown outcome.
    private static <T extends Stored<T>> Response resolveUpdate(
            Response last, Table<T> objects, Id<T> id, Predicate<T> matchesRequest) {
        Optional<T> found = objects.find(id).filter(matchesRequest);
        if (!(last instanceof Response.OutOfSequence)) {
            return last;
        }
        // The first attempt may have succeeded, and another update followed it.
        return found.isPresent()
                ? Responses.success(id, found.get().meta().version().index())
                : OUTCOME_UNKNOWN;
    }
}
