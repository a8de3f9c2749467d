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

/// Reads the recorded releases of a stack.
public record StackHistory(String stack, View view) {
    /// Begins the id of each entry that keeps a pruned object.
    static final String PRUNED = "pruned/";

    public Collection<Revision> entryRevisions() {
        return view.revisionsOf(Revision.historyOwnerId(stack));
    }

    /// The newest first.
    public List<StackRelease> releases() {
        return entryRevisions().stream()
                .flatMap(carrier -> carrier.release().stream())
                .sorted(Comparator.comparingInt(StackRelease::number).reversed())
                .toList();
    }

    public Optional<StackRelease> release(int number) {
        return find(idOf(number), StackRelease.class);
    }

    public Id<Revision> idOf(int release) {
        return new Id<>("release/" + stack + "/" + release);
    }

    public Id<Revision> idOfPruned(String object) {
        return new Id<>(PRUNED + stack + "/" + object);
    }

    public <T extends StackRecord> Optional<T> find(Id<Revision> id, Class<T> type) {
        return view.revisions()
                .find(id)
                .flatMap(Revision::history)
                .map(StackRecord.Sized::content)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /// In the order of their names, without those that were too large to record.
    public List<Member> members(StackRelease release) {
        return release.services().values().stream()
                .flatMap(id -> find(id, Member.class).stream())
                .toList();
    }

    /// Where a rollback leads if it names no release: to the last good one, not counting repetitions of the
    /// newest.
    public Optional<StackRelease> defaultRollbackTarget() {
        List<StackRelease> all = releases();
        return all.stream()
                .skip(1)
                .filter(StackRelease::hasSucceeded)
                .filter(release ->
                        !all.getFirst().hasSucceeded() || !specs(release).equals(specs(all.getFirst())))
                .findFirst();
    }

    private List<ServiceSpec> specs(StackRelease release) {
        return members(release).stream().map(Member::spec).toList();
    }
}
