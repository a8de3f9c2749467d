package io.panal.core.store;

import io.panal.core.model.Id;
import io.panal.core.model.Revision;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.StackRecord;
import io.panal.core.model.StackRecord.Member;
import io.panal.core.model.StackRecord.StackRelease;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads a stack's recorded releases (deployments and rollbacks) from the cluster state.
public record StackHistory(String stack, View view) {
    /// The id prefix of the history entries that keep a pruned secret, config or network.
    static final String PRUNED = "pruned/";

    /// Returns the [Revision] objects that store the entries of this stack's history.
    public Collection<Revision> entryRevisions() {
        return view.revisionsOf(Revision.historyOwnerId(stack));
    }

    /// Returns the stack's recorded releases, newest first.
    public List<StackRelease> releases() {
        return entryRevisions().stream()
                .flatMap(carrier -> carrier.release().stream())
                .sorted(Comparator.comparingInt(StackRelease::number).reversed())
                .toList();
    }

    /// Returns the release with this number; empty if not in the history.
    public Optional<StackRelease> release(int number) {
        return find(idOf(number), StackRelease.class);
    }

    /// Returns the id of the history entry for a release number.
    public Id<Revision> idOf(int release) {
        return new Id<>("release/" + stack + "/" + release);
    }

    /// Returns the id under which the stack's history keeps an object that was pruned from the stack.
    ///
    /// @param object the pruned object's own id
    public Id<Revision> idOfPruned(String object) {
        return new Id<>(PRUNED + stack + "/" + object);
    }

    /// Returns the history entry with this id; empty if the entry is missing or has another type.
    public <T extends StackRecord> Optional<T> find(Id<Revision> id, Class<T> type) {
        return view.revisions()
                .find(id)
                .flatMap(Revision::history)
                .map(StackRecord.Sized::content)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /// Returns the recorded services of a release, sorted by name, without services that were too large to record.
    public List<Member> members(StackRelease release) {
        return release.services().values().stream()
                .flatMap(id -> find(id, Member.class).stream())
                .toList();
    }

    /// Returns the recorded deployment to which a stack rolls back by default: the last successful deployment
    /// before the newest. If the newest deployment has succeeded, earlier deployments with the same specs are
    /// skipped.
    public Optional<StackRelease> defaultRollbackTarget() {
        List<StackRelease> all = releases();
        return all.stream()
                .skip(1)
                .filter(StackRelease::hasSucceeded)
                .filter(release ->
                        !all.getFirst().hasSucceeded() || !specs(release).equals(specs(all.getFirst())))
                .findFirst();
    }

    /// Returns the service specs of a recorded deployment, sorted by service name.
    private List<ServiceSpec> specs(StackRelease release) {
        return members(release).stream().map(Member::spec).toList();
    }
}
