package io.panal.core.store;

import io.panal.api.model.Config;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.StackRecord;
import io.panal.api.model.Stored;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A secret or config that a deployment has pruned, and that the stack's history keeps for rollbacks.
///
/// @param data the content in Base64
public record PrunedFile(Stored<?> object, String name, Map<String, String> labels, String data) {
    /// Wraps a secret or config; returns empty for any other object.
    public static Optional<PrunedFile> of(Stored<?> object) {
        return switch (object) {
            case Secret secret ->
                Optional.of(new PrunedFile(
                        secret,
                        secret.spec().name(),
                        secret.spec().labels(),
                        secret.spec().data()));
            case Config config ->
                Optional.of(new PrunedFile(
                        config,
                        config.spec().name(),
                        config.spec().labels(),
                        config.spec().data()));
            case Stored<?> _ -> Optional.empty();
        };
    }

    /// Returns the secrets or the configs that deployments have removed, and that the stacks' histories keep for
    /// rollbacks.
    public static <T> Stream<T> all(Class<T> type, View view) {
        return prunedObjectsWithPrefix(StackHistory.PRUNED, view)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /// Returns the pruned objects kept for rollbacks, from the history entries whose id starts with `prefix`.
    private static Stream<Stored<?>> prunedObjectsWithPrefix(String prefix, View view) {
        return view.revisions().findByIdPrefix(prefix).stream()
                .flatMap(carrier -> carrier.history().stream())
                .map(entry -> ((StackRecord.Pruned) entry.content()).object());
    }

    /// Returns the name of the stack that the file belongs to; empty if there is no stack label.
    public String stack() {
        return labels.getOrDefault(Deployment.STACK, "");
    }

    /// Returns the ids of the stack history entries that keep a copy of this secret or config for rollbacks. A
    /// copy has the same name, or is the same version.
    public Stream<Id<Revision>> copies(View view) {
        var history = new StackHistory(stack(), view);
        return prunedObjectsWithPrefix(history.idOfPruned("").value(), view)
                .filter(object.getClass()::isInstance)
                .flatMap(kept -> of(kept).stream())
                .filter(kept -> kept.stack().equals(stack()) && (kept.name.equals(name) || isSameVersion(kept)))
                .map(kept -> history.idOfPruned(kept.object.id().value()));
    }

    /// Returns whether both secrets or configs have the same content and the same logical name in the stack.
    ///
    /// The object names may differ: a rollback renames a file if the original name is taken.
    private boolean isSameVersion(PrunedFile other) {
        return nameInStack().equals(other.nameInStack()) && data.equals(other.data);
    }

    /// Returns the logical name that all versions of this secret or config share.
    private String nameInStack() {
        return labels.getOrDefault(Label.VERSION_OF.key(), name);
    }
}
