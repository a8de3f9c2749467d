package io.panal.core.manager.control;

import io.panal.api.model.Deployment;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.core.access.Deployer;
import io.panal.core.access.StackMemory;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.util.Optional;

/// Validates commands on the leader, and applies the changes to the uncommitted cluster state. A rejected command
/// changes nothing.
public final class Control {
    private Control() {}

    /// Validates a command, applies the command to the uncommitted cluster state, and updates the stack's
    /// deployment history.
    ///
    /// @param members the current Raft members
    /// @return the response to send after the Raft commit
    public static Response apply(Command command, Turn turn, Voters members, UnclaimedVolumes unclaimed) {
        View before = turn.view();
        Response response = ServiceControl.validatePrivileges(command, before)
                .orElseGet(() -> command instanceof Command.OfUser request
                        ? applyWithinShare(request, turn, members, unclaimed)
                        : validateAndDispatch(command, turn, members, unclaimed));
        ReleaseControl.record(command, response, before, turn);
        return response;
    }

    /// Returns why a service cannot return to an earlier spec: what the spec names may be gone, and its ports,
    /// routes and quota may be taken.
    public static Optional<String> findRefusal(Service target, Turn turn) {
        View view = turn.view();
        return ServiceControl.validateEarlierSpec(target.spec(), target.id(), turn)
                .map(Responses::describe)
                .or(() -> target.deployment()
                        .flatMap(Deployment::author)
                        .filter(Deployment.Author::isConfined)
                        .flatMap(author -> view.userNamed(author.name()))
                        .filter(user -> !user.rights().admin())
                        .flatMap(user -> new Deployer(user, view).refusalOfQuotas(target.id(), target.spec())));
    }

    /// Applies a non-admin user's command tentatively, and keeps the result only if the user's stacks stay within
    /// their share of the managers' heap.
    private static Response applyWithinShare(
            Command.OfUser request, Turn turn, Voters members, UnclaimedVolumes unclaimed) {
        Turn trial = turn.trial();
        Response response = turn.view()
                .users()
                .find(request.user())
                .flatMap(user -> CommandSize.validate(request.command(), user, turn.view()))
                .orElseGet(() -> validateAndDispatch(request, trial, members, unclaimed));
        Optional<String> excess = turn.view()
                .users()
                .find(request.user())
                .flatMap(user -> StackMemory.refusal(
                        user,
                        request.command() instanceof Command.UpdateService update && update.rollback(),
                        turn.view(),
                        trial.view()));
        if (excess.isPresent()) {
            return new Response.Denied(excess.get());
        }
        turn.adopt(trial);
        return response;
    }

    /// Rejects a repeated command or invalid labels, and otherwise passes the command to the matching handler.
    private static Response validateAndDispatch(
            Command command, Turn turn, Voters members, UnclaimedVolumes unclaimed) {
        return CommandRetries.checkNotRemoved(command, turn.view())
                .or(() -> SizeChecks.validate(command, turn.view()))
                .or(() -> LabelChecks.validate(command, turn.view()))
                .orElseGet(() -> dispatch(command, turn, members, unclaimed));
    }

    /// Calls the handler for the command's type. Authorizes a non-admin user's command first.
    private static Response dispatch(Command command, Turn turn, Voters members, UnclaimedVolumes unclaimed) {
        return switch (command) {
            case Command.CreateCluster create -> ClusterControl.create(create, turn);
            case Command.ForceNewCluster anew -> ClusterControl.forceNew(anew, turn);
            case Command.UpdateCluster update -> ClusterControl.update(update, turn);
            case Command.AdmitNode admit -> NodeControl.admit(admit, turn);
            case Command.EnlistMember enlist -> NodeControl.recordManagerAddress(enlist, turn);
            case Command.PartNode part -> NodeControl.onHostShutdown(part, turn);
            case Command.AnnounceStop stop -> NodeControl.announceStop(stop, turn);
            case Command.FarewellNode farewell -> NodeControl.onNodeLeft(farewell, turn, members);
            case Command.UpdateNode update -> NodeControl.update(update, turn, members);
            case Command.RemoveNode remove -> NodeControl.remove(remove, turn, members);
            case Command.CreateService create -> ServiceControl.create(create, turn, unclaimed);
            case Command.UpdateService update -> ServiceControl.update(update, turn, unclaimed);
            case Command.RemoveService remove -> ServiceControl.remove(remove, turn);
            case Command.RebalanceServices rebalance -> ServiceControl.rebalance(rebalance, turn);
            case Command.CheckVolumes check -> VolumeChecks.check(check, turn, unclaimed);
            case Command.CreateNetwork create -> NetworkControl.create(create, turn);
            case Command.RemoveNetwork remove -> NetworkControl.remove(remove, turn);
            case Command.HostGuest host -> GuestControl.attach(host, turn);
            case Command.DropGuests drop -> GuestControl.detach(drop, turn);
            case Command.ChangeVolume change -> VolumeControl.apply(change, turn, unclaimed);
            case Command.ChangeCredentials change -> CredentialControl.apply(change, turn);
            case Command.SyncAccount sync -> ProviderControl.sync(sync, turn);
            case Command.PutUser put -> UserControl.put(put, turn);
            case Command.PutUserAuthority put -> UserControl.put(put, turn);
            case Command.RollBackStack back ->
                ReleaseRestore.apply(
                        back, turn, unclaimed, (step, trial) -> validateAndDispatch(step, trial, members, unclaimed));
            case Command.OfUser userCommand
            when userCommand.command() instanceof Command.RollBackStack back ->
                UserControl.authorize(userCommand, turn, unclaimed)
                        .<Response>map(Response.Denied::new)
                        .orElseGet(() -> ReleaseRestore.apply(
                                back,
                                turn,
                                unclaimed,
                                (step, trial) -> validateAndDispatch(
                                        new Command.OfUser(userCommand.user(), step), trial, members, unclaimed)));
            case Command.OfUser userCommand ->
                UserControl.authorize(userCommand, turn, unclaimed)
                        .<Response>map(Response.Denied::new)
                        .orElseGet(() -> UserControl.markCreatedObject(
                                userCommand,
                                validateAndDispatch(userCommand.command(), turn, members, unclaimed),
                                turn));
            case Command.AddAddress add -> AddressControl.add(add, turn);
            case Command.RemoveAddress remove -> AddressControl.remove(remove, turn);
            case Command.SetDashboard set -> DashboardControl.set(set, turn);
            case Command.CreateIssuer create -> RouteControl.create(create, turn);
            case Command.StoreCertificates store -> RouteControl.store(store, turn);
            case Command.CreateSecret create -> FileControl.create(create, turn);
            case Command.CreateConfig create -> FileControl.create(create, turn);
            case Command.UpdateSecret update ->
                FileControl.relabel(
                        "secret",
                        turn.view().secrets().find(update.id()),
                        update.id(),
                        update.version(),
                        secret -> turn.put(FileControl.applyUpdate(secret, update)));
            case Command.UpdateConfig update ->
                FileControl.relabel(
                        "config",
                        turn.view().configs().find(update.id()),
                        update.id(),
                        update.version(),
                        config -> turn.put(config.withLabels(update.labels())));
            case Command.RemoveSecret remove -> FileControl.remove(remove, turn);
            case Command.RemoveConfig remove -> FileControl.remove(remove, turn);
        };
    }
}
