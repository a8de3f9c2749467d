package io.panal.core.manager.control;

import io.panal.api.model.Deployment;
import io.panal.api.model.OneOff;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.core.access.Stacks;
import io.panal.core.manager.orchestrator.HistoryWriter;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.Optional;

/// Updates a stack's deployment history after each command that writes or removes a service, or prunes a secret,
/// config or network.
final class ReleaseControl {
    private ReleaseControl() {}

    /// Updates the stack's release history after a command that writes or removes a service, or prunes a secret,
    /// config or network.
    static void record(Command command, Response response, View before, Turn turn) {
        boolean isDone = response instanceof Response.Done;
        switch (command) {
            case Command.OfUser userCommand when !mayWriteHistory(userCommand, before) -> {}
            case Command.OfUser userCommand -> record(userCommand.command(), response, before, turn);
            case Command.CreateService create ->
                recordServiceWrite(create.spec(), create.deployment(), response, before, turn);
            case Command.UpdateService update
            when !update.rollback() -> recordServiceWrite(update.spec(), update.deployment(), response, before, turn);
            case Command.UpdateService rollback
            when isDone -> {
                Service undone = before.services().require(rollback.id());
                new HistoryWriter(Stacks.of(undone, before), turn).recordServiceRollback(undone);
            }
            case Command.RemoveService remove
            when isDone -> {
                ServiceSpec spec = before.services().require(remove.id()).spec();
                recordServiceWrite(spec, remove.deployment(), response, before, turn);
            }
            case Command.RemoveSecret remove
            when isDone && remove.isPruned() -> recordPrune(before.secrets().require(remove.id()), turn);
            case Command.RemoveConfig remove
            when isDone && remove.isPruned() -> recordPrune(before.configs().require(remove.id()), turn);
            case Command.RemoveNetwork remove
            when isDone -> recordPrune(before.networks().require(remove.id()), turn);
            case Command _ -> {}
        }
    }

    /// Returns false if the command's spec names a stack that the user may not deploy. The rejection of such a
    /// command must not mark that stack's release as failed.
    private static boolean mayWriteHistory(Command.OfUser request, View view) {
        return MixedReleases.findServiceSpec(request).stream()
                .allMatch(spec -> view.users()
                        .find(request.user())
                        .filter(user -> user.rights().canDeploy(Stacks.of(spec.labels())))
                        .isPresent());
    }

    /// Records in the stack's release history that a deployment has changed a service, or that the change was
    /// rejected. Erases the history when the stack's last service is removed outside a deployment.
    private static void recordServiceWrite(
            ServiceSpec spec, Optional<Deployment> origin, Response response, View before, Turn turn) {
        var writer = new HistoryWriter(Stacks.of(spec.labels()), turn);
        // Another deployment has won a race, or a retry conflicts with the first attempt.
        boolean isOvertaken = response instanceof Response.OutOfSequence
                || (response instanceof Response.NameTaken
                        && before.serviceNamed(spec.name())
                                .map(holder -> Stacks.of(holder, before))
                                .equals(Optional.of(writer.stack())));
        if (writer.stack().isEmpty() || isOvertaken || OneOff.isOneOff(spec.labels())) {
            return;
        }
        Optional<Deployment> run = origin.filter(deployment -> !deployment.id().isEmpty());
        if (!(response instanceof Response.Done)) {
            run.ifPresent(deployment -> writer.recordRejection(spec.name(), deployment));
        } else if (run.isPresent()) {
            writer.recordServiceWrite(spec.name(), run.get(), before);
        } else if (turn.view().servicesOfStack(writer.stack()).isEmpty()) {
            writer.erase();
        }
    }

    /// Records a pruned secret, config or network in the stack's release history, so that a rollback can recreate
    /// the object.
    private static void recordPrune(Stored<?> object, Turn turn) {
        new HistoryWriter(Stacks.of(object, turn.view()), turn).recordPrune(object);
    }
}
