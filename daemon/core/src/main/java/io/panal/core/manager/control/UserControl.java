package io.panal.core.manager.control;

import io.panal.api.model.Config;
import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Secret;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.LeaderText;
import io.panal.api.request.Operation;
import io.panal.core.access.Deployer;
import io.panal.core.access.GrantChecks;
import io.panal.core.access.LockedServices;
import io.panal.core.access.PrivilegedServices;
import io.panal.core.access.RevivedSecrets;
import io.panal.core.access.Stacks;
import io.panal.core.access.VolumeRights;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies the commands that store users and the user CA, and authorizes the commands of non-admin users.
final class UserControl {
    private UserControl() {}

    /// Creates or replaces a user, unless the version is stale or the name or key is taken. Also deletes up to 10
    /// removed local users whose keys have expired, or who had none.
    static Response put(Command.PutUser command, Turn turn) {
        User user = command.user();
        View view = turn.view();
        if (view.users()
                        .find(user.id())
                        .map(known -> known.meta().version().index())
                        .orElse(0L)
                != command.version()) {
            return Responses.OUT_OF_SEQUENCE;
        }
        if (view.userNamed(user.name())
                .filter(other -> !other.id().equals(user.id()))
                .isPresent()) {
            return new Response.Conflict(AccessText.USER_EXISTS.format(user.name()));
        }
        if (view.signIns()
                .userWithKey(user.key().fingerprint())
                .filter(other -> !other.id().equals(user.id()))
                .isPresent()) {
            return new Response.Conflict(AccessText.KEY_OF_OTHER_USER.format());
        }
        if (command.version() == 0 && !user.hasKey() && view.dashboard().isEmpty()) {
            return new Response.Conflict(AccessText.USER_NEEDS_DASHBOARD.format(CredentialControl.NO_DASHBOARD));
        }
        if (user.identity()
                .flatMap(view.signIns()::userWithIdentity)
                .filter(other -> !other.id().equals(user.id()))
                .isPresent()) {
            return new Response.Conflict(LeaderText.ACCOUNT_HAS_OTHER_USER.format());
        }
        List<String> warnings = new ArrayList<>(PrivilegedServices.warnings(user, view));
        warnings.addAll(LockedServices.warnings(user, view));
        CredentialControl.onUserChange(user, turn);
        if (!user.isRemoved()
                && !view.signIns()
                        .credentialsOf(user.id())
                        .all()
                        .equals(turn.view().signIns().credentialsOf(user.id()).all())) {
            warnings.add(LeaderText.CREDENTIALS_ENDED_WITH_KEY.format(user.name()));
        }
        view.users().all().stream()
                .filter(other -> other.isRemoved()
                        && other.identity().isEmpty()
                        && (!other.hasKey() || other.key().expiresAt().isBefore(turn.wallTime())))
                .limit(10)
                .forEach(other -> turn.delete(Kind.USER, other.id()));
        turn.put(user);
        return new Response.Done(user.id().value(), 0, warnings);
    }

    /// Stores the CA for user certificates, or adds hosts to the existing CA. Replaces the key if the command
    /// names the current certificate.
    static Response put(Command.PutUserAuthority command, Turn turn) {
        turn.put(turn.view()
                .userCa()
                .map(stored -> command.replaced().equals(Optional.of(stored.certificate()))
                        ? stored.withKeyOf(command.authority())
                        : stored)
                .orElse(command.authority())
                .withHosts(command.authority().hosts()));
        return Responses.success(UserAuthority.ID);
    }

    /// Returns why a non-admin user may not run a command; empty if the command is permitted. A command on a
    /// missing object is permitted, because the command fails anyway.
    static Optional<String> authorize(Command.OfUser userCommand, Turn turn, UnclaimedVolumes unclaimed) {
        View view = turn.view();
        Optional<User> user = view.users()
                .find(userCommand.user())
                .filter(stored -> stored.refusal(turn.wallTime()).isEmpty());
        if (user.isEmpty()) {
            return Optional.of(AccessText.KEY_INVALID.format());
        }
        var deployer = new Deployer(user.get(), view);
        return switch (userCommand.command()) {
            case Command.CreateService create -> deployer.refusalToCreate(create.id(), create.spec(), unclaimed);
            case Command.UpdateService update ->
                view.services()
                        .find(update.id())
                        .flatMap(service -> deployer.refusalToChange(
                                service,
                                update.rollback() ? service.previousSpec().orElse(service.spec()) : update.spec(),
                                unclaimed));
            case Command.CheckVolumes check ->
                view.services()
                        .find(check.id())
                        .map(service -> deployer.refusalToChange(service, check.spec(), unclaimed))
                        .orElseGet(() -> deployer.refusalToCreate(check.id(), check.spec(), unclaimed));
            case Command.RemoveService remove ->
                view.services().find(remove.id()).flatMap(deployer::refusalToUse);
            case Command.RollBackStack back ->
                deployer.refusalOfStack(back.stack())
                        .or(() -> RevivedSecrets.refusal(deployer, back.stack(), back.release()));
            case Command.CreateNetwork create -> deployer.refusalToCreate(create.spec());
            case Command.RemoveNetwork remove ->
                view.networks().find(remove.id()).flatMap(deployer::refusalToUse);
            case Command.CreateSecret create ->
                deployer.refusalToCreate(create.spec())
                        .or(() -> new GrantChecks(
                                        deployer, Stacks.of(create.spec().labels()))
                                .refusalOfFile(
                                        create.spec().name(), create.spec().templating()));
            case Command.CreateConfig create ->
                deployer.refusalToCreateFile(
                                create.spec().name(),
                                create.spec().labels(),
                                create.spec().data())
                        .or(() -> new GrantChecks(
                                        deployer, Stacks.of(create.spec().labels()))
                                .refusalOfFile(
                                        create.spec().name(), create.spec().templating()));
            case Command.UpdateSecret update ->
                view.secrets().find(update.id()).flatMap(secret -> deployer.refusalToRelabel(secret, update.labels()));
            case Command.UpdateConfig update ->
                view.configs().find(update.id()).flatMap(config -> deployer.refusalToRelabel(config, update.labels()));
            case Command.RemoveSecret remove
            when remove.isForced() -> Optional.of(ControlText.FORCE_NEEDS_ADMINISTRATOR.format());
            case Command.RemoveSecret remove ->
                FileControl.findWithPruned(Kind.SECRET, Secret.class, remove.id(), view)
                        .flatMap(deployer::refusalToUse);
            case Command.RemoveConfig remove ->
                FileControl.findWithPruned(Kind.CONFIG, Config.class, remove.id(), view)
                        .flatMap(deployer::refusalToUse);
            case Command.ChangeVolume(String name, VolumeRequest.Copy copy) ->
                deployer.refusalToCopy(copy.source(), name, copy.stack(), unclaimed);
            case Command.ChangeVolume(String name, VolumeRequest.Restore restore) ->
                authorizeRestore(name, restore, new VolumeRights(deployer), unclaimed);
            case Command.ChangeVolume(String name, VolumeRequest request)
            when isForDeployers(request) ->
                new GrantChecks(
                                deployer,
                                view.volumeNamed(name)
                                        .map(volume -> Stacks.of(volume, view))
                                        .orElse(""))
                        .refusal(operationOf(request))
                        .or(() -> view.volumeNamed(name).flatMap(deployer::refusalToUse))
                        .or(() -> VolumeControl.authorizeAffectedVolumes(name, request, deployer));
            case Command.ChangeVolume change
            when change.request() instanceof VolumeRequest.BackUp || change.request() instanceof VolumeRequest.Verify ->
                Optional.of(ControlText.REPOSITORY_NEEDS_ADMINISTRATOR.format(Label.BACKUP_TO));
            case Command _ -> Optional.of(AccessText.ADMINISTRATORS_ONLY.format());
        };
    }

    /// Returns why a deployer may not restore a volume and those that the request restores with it. The manager
    /// that has read the repository has checked whose the snapshots are.
    private static Optional<String> authorizeRestore(
            String name, VolumeRequest.Restore restore, VolumeRights rights, UnclaimedVolumes unclaimed) {
        List<VolumeRequest.Restore> parts =
                Stream.concat(Stream.of(restore), restore.others().stream()).toList();
        if (parts.stream()
                .anyMatch(part -> !part.repository().isEmpty() || part.target().isPresent())) {
            return Optional.of(ControlText.RESTORE_NEEDS_ADMINISTRATOR.format());
        }
        return rights.refusalToRestore(restore.source(), name, unclaimed)
                .or(() -> parts.stream()
                        .flatMap(VolumeRequest.Restore::sources)
                        .flatMap(source -> rights.refusalToRestore(source, source, unclaimed).stream())
                        .findFirst());
    }

    /// Marks what a non-admin user's command has created: a secret as that of a deployer, and the new volume of a
    /// restore as one of its source's stack. Returns `response` unchanged.
    static Response markCreatedObject(Command.OfUser userCommand, Response response, Turn turn) {
        if (userCommand.command() instanceof Command.ChangeVolume(String name, VolumeRequest.Restore restore)
                && response instanceof Response.Done) {
            View view = turn.view();
            String stack = Stacks.of(view.volumeNamed(restore.source()).orElseThrow(), view);
            User.Rights rights = view.users().require(userCommand.user()).rights();
            view.volumeNamed(name)
                    .filter(volume -> !rights.canDeploy(Stacks.of(volume, view)))
                    .ifPresent(volume -> turn.put(volume.withLabels(Map.of(Deployment.STACK, stack))));
        }
        if (userCommand.command() instanceof Command.CreateSecret create && response instanceof Response.Done) {
            turn.view()
                    .secrets()
                    .find(create.id())
                    .map(Secret::markCreatedByDeployer)
                    .ifPresent(turn::put);
        }
        return response;
    }

    /// Returns true if a non-admin user may make this kind of volume request. The other kinds can import another
    /// volume's data, or export this volume's data.
    private static boolean isForDeployers(VolumeRequest request) {
        return switch (request) {
            case VolumeRequest.Move _, VolumeRequest.TakeOver _, VolumeRequest.Cancel _, VolumeRequest.Remove _ -> true;
            case VolumeRequest.BackUp backup -> backup.repository().isEmpty();
            case VolumeRequest.Verify check -> check.repository().isEmpty();
            case VolumeRequest.Restore _,
                    VolumeRequest.Adopt _,
                    VolumeRequest.Copy _,
                    VolumeRequest.Forget _,
                    VolumeRequest.Carried _ -> false;
        };
    }

    /// Returns the permission that a user needs for a volume request.
    private static Operation operationOf(VolumeRequest request) {
        return switch (request) {
            case VolumeRequest.Move _ -> Operation.VOLUME_MOVE;
            case VolumeRequest.TakeOver _ -> Operation.VOLUME_TAKEOVER;
            case VolumeRequest.Cancel _ -> Operation.VOLUME_CANCEL;
            case VolumeRequest.Remove _ -> Operation.VOLUME_REMOVE;
            case VolumeRequest.BackUp _ -> Operation.VOLUME_BACKUP;
            case VolumeRequest.Verify _ -> Operation.VOLUME_VERIFY;
            case VolumeRequest.Restore _ -> Operation.VOLUME_RESTORE;
            case VolumeRequest.Copy _ -> Operation.VOLUME_COPY;
            case VolumeRequest.Adopt _ -> Operation.VOLUME_ADOPT;
            case VolumeRequest.Forget _ -> Operation.VOLUME_FORGET;
            case VolumeRequest.Carried _ -> Operation.VOLUME_CARRY;
        };
    }
}
