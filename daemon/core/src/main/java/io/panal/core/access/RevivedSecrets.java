package io.panal.core.access;

import io.panal.api.model.Secret;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.core.store.StackHistory;
import java.util.List;
import java.util.Optional;

/// Prevents a deployer from recovering an administrator's pruned secret by rolling a stack back. The secret may
/// predate the user's access to the stack.
public final class RevivedSecrets {
    private RevivedSecrets() {}

    /// Prevents a deployer from recovering an administrator's pruned secret through a stack rollback. Returns a
    /// denial if the target release needs such a secret and the user has no grant for the secret.
    public static Optional<String> refusal(Deployer deployer, String stack, int release) {
        var history = new StackHistory(stack, deployer.view());
        List<String> granted = deployer.rightsIn(stack).grants().secrets();
        return history.release(release).map(history::members).orElse(List.of()).stream()
                .flatMap(member -> member.needs().stream())
                .filter(need -> need.kind().equals("secret"))
                .flatMap(need -> history.find(history.idOfPruned(need.id()), StackRecord.Pruned.class).stream())
                .map(kept -> (Secret) kept.object())
                .filter(secret -> !secret.isOfDeployer())
                .map(Secret::spec)
                .filter(spec -> !granted.contains(spec.name()))
                .filter(spec -> !deployer.view()
                        .secretNamed(spec.name())
                        .map(Secret::spec)
                        .equals(Optional.of(spec)))
                .findFirst()
                .map(spec -> deployer.missingGrantMessage(
                        RightsText.PRUNED_SECRET.format(spec.name(), release),
                        AccessText.GRANT_SECRETS.format(spec.name())));
    }
}
