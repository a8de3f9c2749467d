package io.panal.core.manager.orchestrator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.Need;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Stored;
import io.panal.api.model.TaskSpec;
import io.panal.api.reason.ControlText;
import io.panal.api.setting.Setting;
import io.panal.core.access.StackMemory;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Turn;
import io.panal.core.route.Routes;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.LogEntries;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Writes a stack's history of deployments (releases) to the leader's pending changes, and keeps the history
/// within the count and size limits.
public record HistoryWriter(String stack, Turn turn) {
    /// The maximum number of recorded deployments kept per stack.
    private static final int RELEASES_MAX = 20;
    /// The maximum serialized size of one stack's release history.
    private static final int HISTORY_BYTES_MAX = 8 << 20;

    /// Limits the history data that one request adds, because the data must fit in the same Raft log entry as the
    /// request.
    private static final int REQUEST_BYTES_MAX = 384 << 10;

    /// The number of ports from which a service's snapshot is not charged to [#REQUEST_BYTES_MAX].
    private static final int RANGE_PORTS_MIN = 1_000;

    /// Limits how many names of rejected services one recorded deployment lists.
    private static final int REJECTED_SERVICES_MAX = 20;

    /// Limits how long requests with the same deployment ID are grouped into one entry (release) of the stack's
    /// history. The limit is needed because a client may keep a connection, and thus the ID, for days.
    private static final Duration DEPLOYMENT_TIMEOUT = Duration.ofMinutes(10);

    /// Returns the stack's release history, including the uncommitted changes.
    private StackHistory history() {
        return new StackHistory(stack, turn.view());
    }

    /// Records in the stack's history that a deployment has created, updated or removed a service. The
    /// deployment's first change starts a new history entry.
    public void recordServiceWrite(String service, Deployment deployment, View before) {
        Optional<StackRelease> release = findOpenRelease(deployment);
        if (release.isEmpty()) {
            beginRelease(deployment, 0, before);
            return;
        }
        Map<String, Id<Revision>> services = new TreeMap<>(release.get().services());
        services.remove(service);
        services.putAll(
                storeServiceSnapshots(turn.view().serviceNamed(service).stream().toList()));
        List<String> fallbacks = new ArrayList<>(release.get().fallbacks());
        fallbacks.remove(service);
        fallbacks.addAll(
                ReleaseFallbacks.list(turn.view().serviceNamed(service).stream().toList(), before, turn));
        put(release.get()
                .withFallbacks(fallbacks)
                .withServices(
                        services,
                        release.get().refused().stream()
                                .filter(name -> !name.equals(service))
                                .toList()));
        trim();
    }

    /// Records in the stack's history that a deployment's change to a service was rejected. The aborted deployment
    /// then counts as failed, even if the services deployed so far run well.
    public void recordRejection(String service, Deployment deployment) {
        findOpenRelease(deployment)
                .ifPresent(release -> put(release.withServices(
                        release.services(),
                        Stream.concat(release.refused().stream(), Stream.of(service))
                                .distinct()
                                .limit(REJECTED_SERVICES_MAX)
                                .toList())));
    }

    /// Marks the newest release as rolled back, if a user's `service rollback` has undone that release's change.
    ///
    /// @param undone the service before the rollback
    public void recordServiceRollback(Service undone) {
        if (undone.previousSpec().equals(Optional.of(undone.spec()))) {
            return;
        }
        var outcome = new Outcome(
                Verdict.ROLLED_BACK, undone.spec().name(), ControlText.ROLLED_BACK_BY_SOMEBODY.format(), false);
        history().releases().stream()
                .findFirst()
                .filter(newest -> undone.deployment()
                        .map(Deployment::id)
                        .equals(Optional.of(newest.origin().deployment())))
                .ifPresent(newest -> put(newest.withOutcome(outcome)));
    }

    /// Returns the stack history entry (release) in which a running deployment records further changes; empty if
    /// the deployment needs a new entry. Concurrent deployments all write to the newest entry.
    private Optional<StackRelease> findOpenRelease(Deployment deployment) {
        List<StackRelease> all = history().releases();
        boolean isKnown = all.stream()
                .map(StackRelease::origin)
                .anyMatch(origin -> origin.deployment().equals(deployment.id())
                        && turn.adjustForClockJumps(origin.at())
                                .plus(DEPLOYMENT_TIMEOUT)
                                .isAfter(turn.now()));
        return isKnown ? Optional.of(all.getFirst()) : Optional.empty();
    }

    /// Records the stack's current services as a new release, and finalizes the outcome of the previous release.
    ///
    /// @param returnsTo the number of the release that a rollback restores; 0 for a normal deployment
    /// @param before the cluster state before the request
    public void beginRelease(Deployment deployment, int returnsTo, View before) {
        if (returnsTo == 0 && before.servicesOfStack(stack).isEmpty()) {
            erase();
        }
        Optional<StackRelease> last = history().releases().stream().findFirst();
        last.filter(release -> release.judgement().isOpen())
                .ifPresent(release -> put(release.withOutcome(
                        release.judgement().symptom().isPresent()
                                        || release.judgement().verdict() == Verdict.ROLLED_BACK
                                ? release.judgement().asFinal()
                                : ReleaseVerdicts.evaluate(release, before, turn)
                                        .asFinal())));
        put(new StackRelease(
                last.map(StackRelease::number).orElse(0) + 1,
                new StackRecord.Origin(
                        stack, deployment.id(), deployment.caller(), turn.now(), returnsTo, deployment.source()),
                storeServiceSnapshots(turn.view().servicesOfStack(stack)),
                List.of(),
                Outcome.PENDING,
                ReleaseFallbacks.list(turn.view().servicesOfStack(stack), before, turn)));
        trim();
    }

    /// Stores a history entry for each service, reusing identical entries, and returns the entry IDs by service
    /// name.
    private Map<String, Id<Revision>> storeServiceSnapshots(Collection<Service> services) {
        StackHistory history = history();
        List<StackRelease> releases = history.releases();
        Map<String, Id<Revision>> ids = new TreeMap<>();
        int room = REQUEST_BYTES_MAX;
        for (Service service : services) {
            Member member = snapshotService(service, history.view());
            Optional<Id<Revision>> known = releases.stream()
                    .flatMap(release -> Stream.ofNullable(
                            release.services().get(service.spec().name())))
                    .filter(id -> history.find(id, Member.class).equals(Optional.of(member)))
                    .findFirst();
            Id<Revision> id = known.orElseGet(turn::newId);
            ids.put(service.spec().name(), id);
            if (known.isEmpty()) {
                if (hasRoomForRange(id, member)) {
                    int _ = put(id, member, HISTORY_BYTES_MAX);
                } else {
                    room -= put(id, member, room);
                }
            }
        }
        return ids;
    }

    /// Returns the history entry from which a rollback can restore a service: the spec, registry credentials, and
    /// the needed secrets, configs and networks.
    private static Member snapshotService(Service service, View view) {
        ServiceSpec spec = service.spec();
        List<Need> needs = new ArrayList<>();
        spec.taskTemplate().containerSpec().ifPresent(container -> {
            container.secrets().forEach(file -> needs.add(new Need("secret", file.secretId(), file.secretName(), "")));
            container.configs().forEach(file -> needs.add(new Need("config", file.configId(), file.configName(), "")));
        });
        for (Setting<String> label : Settings.SERVICE_SECRETS) {
            Routes.secret(label, spec, view)
                    .ifPresent(secret -> needs.add(new Need(
                            "secret", secret.id().value(), secret.spec().name(), label.key())));
        }
        for (TaskSpec.NetworkTarget target : spec.desiredNetworks()) {
            Attachments.resolve(target.target(), view)
                    .ifPresent(network -> needs.add(new Need(
                            "network", network.id().value(), network.spec().name(), "")));
        }
        Revision revision = view.revisions().require(service.revision());
        Deployment last = service.deployment().orElse(Deployment.NONE);
        var lasting = new Deployment(
                "",
                last.companions(),
                last.neighbours(),
                true,
                last.author().filter(Deployment.Author::isConfined),
                "",
                Optional.empty());
        return new Member(spec.withScaledCount(1), revision.registryAuth(), revision.managerDigest(), lasting, needs);
    }

    /// Keeps a copy of a removed secret, config or network in the history, as long as a recorded release needs the
    /// object.
    public void recordPrune(Stored<?> object) {
        Id<Revision> id = history().idOfPruned(object.id().value());
        if (listEntries(history().releases(), true).contains(id)) {
            int _ = put(id, new StackRecord.Pruned(object), HISTORY_BYTES_MAX);
            trim();
        }
    }

    /// Returns whether a service has a large range of ports, and its snapshot still fits into the request's entry.
    /// Such a range takes more than a request's share, but compresses well.
    private boolean hasRoomForRange(Id<Revision> id, Member member) {
        if (member.spec().ports().size() < RANGE_PORTS_MIN) {
            return false;
        }
        List<Change> changes = new ArrayList<>(turn.draft().changes());
        changes.add(new Change.Put(Revision.forStackHistory(id, stack, new StackRecord.Sized(member, 0))));
        return LogEntries.fits(changes, REQUEST_BYTES_MAX, turn.view());
    }

    /// Deletes the stack's whole release history.
    public void erase() {
        history().entryRevisions().forEach(carrier -> turn.delete(Kind.REVISION, carrier.id()));
    }

    /// Stores a release in the stack's history, replacing any release with the same number.
    void put(StackRelease release) {
        int _ = put(history().idOf(release.number()), release, HISTORY_BYTES_MAX);
    }

    /// Stores a history entry, unless the serialized entry is larger than `bytesMax`.
    ///
    /// @return the number of bytes stored; 0 if the entry is too large
    private int put(Id<Revision> id, StackRecord entry, int bytesMax) {
        int bytes = Codec.BINARY.write(entry).length;
        if (bytes > bytesMax) {
            return 0;
        }
        turn.countPayload(bytes);
        turn.put(Revision.forStackHistory(id, stack, new StackRecord.Sized(entry, bytes)));
        return bytes;
    }

    /// Deletes the oldest entries of a stack's deployment history until the count and size limits are met. The
    /// last successful deployment is kept in preference to all but the newest, so that a series of failures cannot
    /// evict that deployment.
    private void trim() {
        StackHistory history = history();
        List<StackRelease> releases = new ArrayList<>(history.releases());
        history.defaultRollbackTarget().ifPresent(good -> {
            releases.remove(good);
            releases.add(1, good);
        });
        View view = history.view();
        long heapBytesMax = view.usersDeploying(stack).isEmpty()
                ? Long.MAX_VALUE
                : StackMemory.of(view).historyBytes();
        Set<Id<Revision>> kept = new LinkedHashSet<>();
        long bytes = 0;
        long heapBytes = 0;
        boolean hasPruned = history.entryRevisions().stream()
                .anyMatch(carrier ->
                        history.find(carrier.id(), StackRecord.Pruned.class).isPresent());
        for (Id<Revision> id : listEntries(releases.stream().limit(RELEASES_MAX).toList(), hasPruned)) {
            Optional<Revision> carrier = view.revisions().find(id);
            if (carrier.isPresent()) {
                bytes += carrier.flatMap(Revision::history)
                        .map(StackRecord.Sized::bytes)
                        .orElse(0);
                heapBytes += view.footprints().of(carrier.get()).historyBytes();
            }
            if (bytes <= HISTORY_BYTES_MAX && heapBytes <= heapBytesMax) {
                kept.add(id);
            }
        }
        for (Revision carrier : history.entryRevisions()) {
            if (!kept.contains(carrier.id())) {
                turn.delete(Kind.REVISION, carrier.id());
            }
        }
    }

    /// Returns the IDs of the stored records that make up the given deployments in a stack's history, in the
    /// deployments' order. A service record that several deployments share is read once.
    ///
    /// @param includesPruned whether to include the IDs under which removed secrets, configs and networks would be
    ///     kept
    private Set<Id<Revision>> listEntries(List<StackRelease> releases, boolean includesPruned) {
        StackHistory history = history();
        Set<Id<Revision>> entries = new LinkedHashSet<>();
        Set<String> needed = new LinkedHashSet<>();
        for (StackRelease release : releases) {
            entries.add(history.idOf(release.number()));
            List<Id<Revision>> members =
                    release.services().values().stream().filter(entries::add).toList();
            if (includesPruned) {
                members.stream()
                        .flatMap(id -> history.find(id, Member.class).stream())
                        .flatMap(member -> member.needs().stream())
                        .map(Need::id)
                        .filter(needed::add)
                        .map(history::idOfPruned)
                        .forEach(entries::add);
            }
        }
        return entries;
    }
}
