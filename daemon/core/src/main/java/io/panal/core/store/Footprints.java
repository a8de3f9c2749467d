package io.panal.core.store;

import io.panal.api.codec.HeapSize;
import io.panal.api.model.Config;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TemplateOutline;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Tracks the estimated heap usage ([Footprint]) of each object, of each stack and of the swarm. Immutable.
///
/// Each object is measured when changed, so that admission control only reads totals. The objects of a deployer
/// are also charged for the copies on a node, because that node may be the manager.
public final class Footprints {
    /// The heap estimates of an empty cluster state.
    static final Footprints NONE =
            new Footprints(PersistentStringMap.empty(), PersistentStringMap.empty(), Footprint.NONE);

    /// The kinds of cluster objects whose heap usage is estimated. Ordered so that each estimate depends only on
    /// earlier kinds. Tasks count toward their service.
    private static final List<Kind<?>> MEASURED_KINDS =
            List.of(Kind.SECRET, Kind.CONFIG, Kind.NETWORK, Kind.VOLUME, Kind.SERVICE, Kind.REVISION);

    /// The estimated fixed heap cost of an object: the record, and the entries in the indexes and in this class.
    private static final int OBJECT_BYTES = 768;
    /// The estimated heap cost of a replica slot: the current and historic tasks, and the tasks' desired state as
    /// sent to nodes.
    private static final int SLOT_BYTES = 4096;
    /// The estimated heap memory that one service replica needs for each attached network and each mounted volume.
    private static final int SLOT_LINK_BYTES = 256;
    /// The estimated heap cost of a volume's stored record, and of the volume's desired state as sent to nodes.
    private static final int VOLUME_BYTES = 2048;
    /// The factor for the heap estimate of data that is sent to a node. Such data exists three times: in the
    /// leader, in the message and in the node.
    private static final int COPIES_IN_TRANSIT = 3;
    /// The most tasks of one service that the heap estimate assumes on a single node. The estimate counts a copy
    /// of the service's spec for each such task.
    private static final int TASKS_OF_NODE_MAX = 100;

    /// The minimum size charged for the image name when a service's heap usage is estimated. Covers the name in
    /// the spec and the copy in the stack's image label.
    private static final int IMAGE_NAMES_BYTES = 400;

    /// The heap estimate of each stored object, keyed by kind and id.
    private final PersistentStringMap<Entry> byObject;
    /// The total heap estimate of each stack, by stack name.
    private final PersistentStringMap<Footprint> byStack;
    /// The estimated heap usage of all measured objects in the swarm.
    private final Footprint total;

    /// The cached heap measurement of an object.
    private sealed interface Entry {
        /// Returns the name of the stack that is charged for the object; empty for an object outside any
        /// stack.
        String stack();

        /// Returns the object's estimated heap usage.
        Footprint footprint();
    }

    /// The estimated heap usage of a service, network, volume or history entry. These objects need no further
    /// cached details.
    private record PlainEntry(String stack, Footprint footprint) implements Entry {}

    /// The estimated heap usage of a secret or config.
    ///
    /// @param readers the number of deployers' service revisions that use the secret or config
    private record FileEntry(
            String stack, HeapSize metadata, int dataBytes, Optional<TemplateOutline> outline, int readers)
            implements Entry {
        @Override
        public Footprint footprint() {
            long copies = readers > 0 ? COPIES_IN_TRANSIT : 1;
            return Footprint.ofRequested(OBJECT_BYTES + metadata.bytes() + copies * dataBytes, metadata.values());
        }
    }

    /// The estimated heap usage of one version of a service's spec.
    ///
    /// @param isOnNodes whether the copies sent to nodes count too, as they do for a deployer's service with
    ///     desired tasks
    private record RevisionEntry(String stack, long specBytes, TaskFileSizes files, boolean isOnNodes)
            implements Entry {
        @Override
        public Footprint footprint() {
            return Footprint.ofRetained(OBJECT_BYTES + specBytes * (isOnNodes ? COPIES_IN_TRANSIT : 1));
        }
    }

    private Footprints(PersistentStringMap<Entry> byObject, PersistentStringMap<Footprint> byStack, Footprint total) {
        this.byObject = byObject;
        this.byStack = byStack;
        this.total = total;
    }

    /// Estimates the heap usage of all objects of a cluster state from scratch, after a snapshot was loaded.
    static Footprints measure(View view) {
        List<Change> all = new ArrayList<>();
        MEASURED_KINDS.forEach(kind -> view.table(kind).all().forEach(object -> all.add(new Change.Put(object))));
        return NONE.after(all, View.EMPTY, view);
    }

    /// Returns the estimated heap usage of all measured objects in the swarm.
    public Footprint total() {
        return total;
    }

    /// Returns the estimated heap usage of a stack's objects; zero for an unknown stack.
    public Footprint ofStack(String stack) {
        return byStack.find(stack).orElse(Footprint.NONE);
    }

    /// Returns the estimated heap usage of a stored object; zero if the object is not measured.
    public Footprint of(Stored<?> object) {
        return byObject.find(keyOf(object)).map(Entry::footprint).orElse(Footprint.NONE);
    }

    /// Returns the sizes of the secrets and configs of one task of a revision.
    public TaskFileSizes filesOf(Id<Revision> revision) {
        return findRevision(revision).map(RevisionEntry::files).orElse(TaskFileSizes.NONE);
    }

    /// Returns the heap that a service revision takes in the desired state sent to a node, without secrets and
    /// configs; 0 for an unknown revision.
    public long specBytesOf(Id<Revision> revision) {
        return findRevision(revision).map(RevisionEntry::specBytes).orElse(0L);
    }

    /// Returns the cached heap estimate of a service revision, if any.
    private Optional<RevisionEntry> findRevision(Id<Revision> id) {
        return castEntry(RevisionEntry.class, byObject.find(keyOf(Kind.REVISION, id.value())));
    }

    /// Returns a cached summary of the Go template placeholders in a secret or config; empty if the content is not
    /// a template.
    public Optional<TemplateOutline> findOutline(Stored<?> file) {
        return castEntry(FileEntry.class, byObject.find(keyOf(file))).flatMap(FileEntry::outline);
    }

    /// Returns the expanded size, in bytes, of the templates in a spec's files and mounts, for all tasks together.
    public static long measureTemplates(ServiceSpec spec, TaskFileSizes files, int nodes) {
        long mountBytes = 0;
        boolean hasSlots = false;
        for (ContainerSpec.Mount mount : spec.mounts()) {
            hasSlots |= mount.source().contains("{{");
            mountBytes += measureGrowth(mount.source());
            for (String label : mount.volumeLabels().values()) {
                mountBytes += measureGrowth(label);
            }
        }
        long tasks = spec.peakTasks(nodes);
        return tasks * files.templateBytes() + (hasSlots ? tasks : 1) * mountBytes;
    }

    /// Estimates the size of a mount's source or label after template expansion; 0 for text without placeholders.
    ///
    /// Assumes the maximum allowed length, because a conditional template may be long for only one replica.
    private static int measureGrowth(String text) {
        return text.contains("{{") ? text.length() + VolumeUse.GROWTH_MAX : 0;
    }

    /// Returns the key of an object's heap estimate: the kind's name and the id.
    static String keyOf(Stored<?> object) {
        return keyOf(Kind.of(object), object.id().value());
    }

    /// Returns the map key under which an object's estimated heap usage is stored: the object's kind and id.
    private static String keyOf(Kind<?> kind, String id) {
        return kind.name() + " " + id;
    }

    /// Returns the entry as `type`; empty if the entry is absent or has another type.
    private static <T extends Entry> Optional<T> castEntry(Class<T> type, Optional<Entry> entry) {
        return entry.filter(type::isInstance).map(type::cast);
    }

    /// Estimates a spec's heap usage, counting a fixed size for any image reference of normal length. A stack at
    /// the memory quota can then still change a tag or digest.
    private static HeapSize measureWithAnyImage(ServiceSpec spec) {
        HeapSize size = spec.measure();
        int names = spec.taskTemplate().image().length()
                + spec.labels().getOrDefault("com.docker.stack.image", "").length();
        return new HeapSize(size.bytes() + Math.max(0, IMAGE_NAMES_BYTES - names), size.values());
    }

    /// Returns the stack name from an object's labels; empty outside a stack.
    private static String stackOf(Map<String, String> labels) {
        return labels.getOrDefault(Deployment.STACK, "");
    }

    /// Returns the estimated heap usage of the cluster state's objects after a batch of changes. Measures only the
    /// objects that differ between `previous` and `next`.
    Footprints after(List<Change> changes, View previous, View next) {
        var editor = new Editor(previous, next);
        for (Change change : changes) {
            if (change instanceof Change.Put(Stored<?> object) && !(object instanceof Task)) {
                editor.changedIds(Kind.of(object).name()).add(object.id().value());
            } else if (change instanceof Change.Delete(String kind, String id) && !kind.equals(Kind.TASK.name())) {
                editor.changedIds(kind).add(id);
            }
        }
        return editor.changed.isEmpty() ? this : editor.measureChanges();
    }

    /// Updates the heap usage estimates for the objects that a Raft batch changes, and recomputes the totals.
    private final class Editor {
        /// The cluster state before the changes whose heap usage is being estimated.
        private final View previous;
        /// The cluster state after the changes being measured.
        private final View view;
        /// The ids of the objects whose heap usage must be measured again, by kind name.
        private final Map<String, Set<String>> changed = new LinkedHashMap<>();
        /// The new heap estimates, by object key; an empty value marks a deleted object.
        private final Map<String, Optional<Entry>> entries = new LinkedHashMap<>();
        /// The updated heap usage estimate of each stack that this editor has changed, by stack name.
        private final Map<String, Footprint> stacks = new LinkedHashMap<>();
        /// The estimated heap usage of the whole cluster state, including the changes that this editor has
        /// processed so far.
        private Footprint newTotal = total;

        Editor(View previous, View view) {
            this.previous = previous;
            this.view = view;
        }

        /// Returns the mutable set of IDs of the changed objects of one kind, whose heap usage must be
        /// estimated again.
        Set<String> changedIds(String kind) {
            return changed.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
        }

        /// Measures all changed objects in dependency order, and returns the updated heap estimates.
        Footprints measureChanges() {
            for (Kind<?> kind : MEASURED_KINDS) {
                for (String id : changed.getOrDefault(kind.name(), Set.of())) {
                    replace(keyOf(kind, id), view.find(kind.name(), id).map(this::measure));
                }
            }
            return new Footprints(
                    byObject.with(entries, entry -> entry),
                    byStack.with(stacks, stack -> stack.equals(Footprint.NONE) ? Optional.empty() : Optional.of(stack)),
                    newTotal);
        }

        /// Returns the estimated heap usage of the stored object with this key, including this editor's
        /// pending changes.
        private Optional<Entry> find(String key) {
            return Objects.requireNonNullElseGet(entries.get(key), () -> byObject.find(key));
        }

        /// Sets an object's heap estimate, or removes the estimate if `next` is empty, and adjusts the totals.
        private void replace(String key, Optional<Entry> next) {
            Optional<Entry> known = find(key);
            if (!known.equals(next)) {
                entries.put(key, next);
                known.ifPresent(entry -> adjustTotals(entry, -1));
                next.ifPresent(entry -> adjustTotals(entry, 1));
            }
        }

        /// Adds an object's estimated heap usage to the totals of the stack and the swarm (`sign` 1), or
        /// subtracts the usage (`sign` -1). For a service revision, also updates the reference counts of the
        /// revision's secrets and configs.
        private void adjustTotals(Entry entry, int sign) {
            Footprint footprint = entry.footprint();
            newTotal = newTotal.add(footprint, sign);
            stacks.put(
                    entry.stack(),
                    stacks.computeIfAbsent(entry.stack(), Footprints.this::ofStack)
                            .add(footprint, sign));
            if (entry instanceof RevisionEntry revision && revision.isOnNodes()) {
                for (String key : revision.files().files().keySet()) {
                    replace(
                            key,
                            castEntry(FileEntry.class, find(key))
                                    .map(file -> new FileEntry(
                                            file.stack(),
                                            file.metadata(),
                                            file.dataBytes(),
                                            file.outline(),
                                            file.readers() + sign)));
                }
            }
        }

        /// Estimates the heap usage of a secret, config, network, volume, service or revision.
        private Entry measure(Stored<?> object) {
            return switch (object) {
                case Secret secret -> measureFile(StoredFile.of(secret), secret.spec());
                case Config config -> measureFile(StoredFile.of(config), config.spec());
                case Network network -> {
                    HeapSize spec = HeapSize.of(network.spec());
                    yield new PlainEntry(
                            stackOf(network.spec().labels()),
                            Footprint.ofRequested(OBJECT_BYTES + COPIES_IN_TRANSIT * spec.bytes(), spec.values()));
                }
                case Volume volume ->
                    new PlainEntry(
                            stackOf(volume.labels()),
                            Footprint.ofRetained(VOLUME_BYTES
                                    + COPIES_IN_TRANSIT
                                            * HeapSize.of(volume.labels()).bytes()));
                case Service service ->
                    hasSameFootprint(service) ? find(keyOf(service)).orElseThrow() : measureService(service);
                case Revision carrier
                when carrier.isStackHistory() ->
                    new PlainEntry(
                            carrier.historyStack(),
                            Footprint.ofHistory(OBJECT_BYTES
                                    + HeapSize.of(carrier.history()).bytes()));
                case Revision revision -> measureRevision(revision);
                case Stored<?> other -> throw new IllegalStateException("no footprint for " + other.id());
            };
        }

        /// Estimates the heap usage of a secret or config, and caches the placeholders of a template.
        private Entry measureFile(StoredFile file, Record spec) {
            Optional<FileEntry> known = castEntry(FileEntry.class, find(keyOf(file.object())));
            Optional<TemplateOutline> outline = known.flatMap(FileEntry::outline)
                    .or(() -> file.isTemplate() ? Optional.of(TemplateOutline.parse(file.data())) : Optional.empty());
            HeapSize size = HeapSize.of(spec, outline);
            int dataBytes = file.data().length();
            return new FileEntry(
                    stackOf(file.labels()),
                    new HeapSize(size.bytes() - dataBytes, size.values()),
                    dataBytes,
                    outline,
                    known.map(FileEntry::readers).orElse(0));
        }

        /// Measures the secrets and configs that a task mounts, with templates expanded.
        private TaskFileSizes measureFiles(TaskSpec spec, Map<String, String> labels) {
            return TaskFileSizes.measure(
                    spec,
                    labels,
                    view,
                    file -> castEntry(FileEntry.class, find(keyOf(file))).flatMap(FileEntry::outline));
        }

        /// Returns whether a changed service's previous heap usage estimate can be reused. Reuse is common,
        /// because most changes affect only the service's status.
        private boolean hasSameFootprint(Service service) {
            return previous.services()
                    .find(service.id())
                    .filter(known -> known.spec().equals(service.spec())
                            && known.previousSpec().equals(service.previousSpec())
                            && known.deployment().equals(service.deployment())
                            && known.automaticRollbackSpec().isPresent()
                                    == service.automaticRollbackSpec().isPresent())
                    .isPresent();
        }

        /// Estimates a service's heap usage, including the extra memory that an automatic rollback would need.
        /// Also marks the service's revisions (task templates) for a new estimate, if the change to the
        /// service affects the revisions' sizes.
        private Entry measureService(Service service) {
            boolean changesRevisions = previous.services()
                    .find(service.id())
                    .filter(known -> isOnNodes(known) != isOnNodes(service)
                            || !known.spec().labels().equals(service.spec().labels()))
                    .isPresent();
            if (changesRevisions) {
                view.revisionsOf(service.id())
                        .forEach(revision -> changedIds(Kind.REVISION.name())
                                .add(revision.id().value()));
            }
            Footprint present = measureSpec(service.spec(), service.isConfined());
            // A failed update brings the previous spec back without an admission.
            long fallbackBytes = service.automaticRollbackSpec()
                    .map(spec -> Math.max(
                            0, measureSpec(spec, service.isConfined()).requestedBytes() - present.requestedBytes()))
                    .orElse(0L);
            long keptBytes =
                    HeapSize.of(service.previousSpec(), service.deployment()).bytes();
            return new PlainEntry(
                    stackOf(service.spec().labels()), present.add(Footprint.ofRetained(fallbackBytes + keptBytes), 1));
        }

        /// Estimates the heap usage of a service spec, and the size of the spec's templates after expansion.
        ///
        /// @param isConfined whether a deployer has written the service; the estimate then includes the tasks
        private Footprint measureSpec(ServiceSpec spec, boolean isConfined) {
            HeapSize size = measureWithAnyImage(spec);
            TaskFileSizes files = measureFiles(spec.taskTemplate(), spec.labels());
            long fixedTemplates = measureTemplates(spec, files, 0);
            long templates = measureTemplates(spec, files, 1);
            long tasks = spec.peakTasks(1);
            long links = (long) spec.desiredNetworks().size() + spec.mounts().size();
            long taskBytes = Math.min(tasks, TASKS_OF_NODE_MAX) * size.bytes()
                    + tasks * (SLOT_BYTES + links * SLOT_LINK_BYTES)
                    + COPIES_IN_TRANSIT * templates;
            return new Footprint(
                    OBJECT_BYTES + size.bytes() + (isConfined ? taskBytes : 0),
                    0,
                    0,
                    size.values() + files.placeholders(),
                    fixedTemplates,
                    templates - fixedTemplates);
        }

        /// Estimates the heap usage of a service revision, and the sizes of the mounted secrets and configs.
        private Entry measureRevision(Revision revision) {
            Optional<Service> service = view.services().find(revision.serviceId());
            Map<String, String> labels = service.map(owner -> owner.spec().labels())
                    .or(() -> revision.spec().containerSpec().map(ContainerSpec::labels))
                    .orElse(Map.of());
            // The order for each volume's standby repeats the image and its login.
            long imageBytes = (long) revision.spec().mounts().size()
                    * (revision.imageName().length() + revision.registryAuth().length());
            long specBytes = imageBytes
                    + HeapSize.of(revision.spec(), revision.extensions(), revision.registryAuth(), labels)
                            .bytes();
            return new RevisionEntry(
                    stackOf(labels),
                    specBytes,
                    measureFiles(revision.spec(), labels),
                    service.filter(Editor::isOnNodes).isPresent());
        }

        /// Returns whether a service's estimated memory usage must include the service's data that is sent to the
        /// nodes. True for a deployer's service that may have tasks.
        private static boolean isOnNodes(Service service) {
            return service.isConfined() && service.spec().peakTasks(1) > 0;
        }
    }
}
