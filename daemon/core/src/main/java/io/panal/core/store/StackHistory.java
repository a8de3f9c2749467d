package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import java.util.ArrayList;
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

    /// Returns the stack's newest release, if any.
    public Optional<StackRelease> newest() {
        return entryRevisions().stream()
                .flatMap(carrier -> carrier.release().stream())
                .max(Comparator.comparingInt(StackRelease::number));
    }

    /// Returns a service as a release has recorded it; empty if the release lacks it.
    public Optional<Member> member(StackRelease release, String service) {
        return Optional.ofNullable(release.services().get(service)).flatMap(id -> find(id, Member.class));
    }

    /// Returns whether a release has had this spec in a service that no deployer had written.
    public boolean hasUnconfined(ServiceSpec spec) {
        return releases().stream()
                .flatMap(release -> member(release, spec.name()).stream())
                .anyMatch(member ->
                        !member.deployment().isConfined() && member.spec().equals(spec.withScaledCount(1)));
    }

    /// Returns whether a service has had this image in one of the releases.
    public boolean hasImage(String image) {
        return releases().stream()
                .flatMap(release -> members(release).stream())
                .anyMatch(member -> member.spec().taskTemplate().image().equals(image));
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

    /// Returns the release to which a stack rolls back by default: the last successful release before the newest.
    ///
    /// Skips the releases that somebody has rolled back from, and earlier copies of these. Also skips copies of
    /// the newest release if the stack runs that release, because the rollback would change nothing.
    public Optional<StackRelease> defaultRollbackTarget() {
        List<StackRelease> all = releases();
        List<StackRelease> rejected = new ArrayList<>();
        for (StackRelease release : all) {
            boolean isNewest = release.number() == all.getFirst().number();
            if (isNewest ? isInEffect(release) : isAbandoned(release)) {
                rejected.add(release);
            } else if (!isNewest
                    && release.hasSucceeded()
                    && rejected.stream().noneMatch(other -> isCopy(release, other))) {
                return Optional.of(release);
            }
        }
        return Optional.empty();
    }

    /// Returns whether the stack's services have exactly the specs of a release, as they do after the swarm has
    /// rolled back each service that a later release changed.
    public boolean hasSpecsOf(StackRelease release) {
        return view.servicesOfStack(stack).stream()
                .map(service -> service.spec().withScaledCount(1))
                .sorted(Comparator.comparing(ServiceSpec::name))
                .toList()
                .equals(specs(release));
    }

    /// Returns whether the newest release's tasks have all started, or are being restored by a rollback.
    private static boolean isInEffect(StackRelease newest) {
        boolean isRestoring =
                newest.origin().returnsTo() > 0 && newest.judgement().verdict() == Verdict.DEPLOYING;
        return isRestoring
                || newest.hasSucceeded()
                || newest.judgement().symptom().isPresent();
    }

    /// Returns whether somebody has rolled the stack back from this release to an older deployment. A return to a
    /// newer deployment says nothing against this release.
    public boolean isAbandoned(StackRelease release) {
        return originalNumber(release.number() + 1) < originalNumber(release.number());
    }

    /// Returns the number of the deployment that a release repeats, by following rollbacks.
    private int originalNumber(int number) {
        int target = release(number).map(found -> found.origin().returnsTo()).orElse(0);
        return target > 0 && target < number ? originalNumber(target) : number;
    }

    /// Returns whether two releases deploy the same. Specs alone do not tell, as restored configs get new IDs.
    private boolean isCopy(StackRelease one, StackRelease other) {
        return originalNumber(one.number()) == originalNumber(other.number())
                || specs(one).equals(specs(other));
    }

    /// Returns the service specs of a recorded deployment, sorted by service name.
    private List<ServiceSpec> specs(StackRelease release) {
        return members(release).stream().map(Member::spec).toList();
    }
}
