package io.panal.compose.stack;

import io.panal.api.codec.PackedFiles;
import io.panal.api.model.ContainerSpec.ConfigReference;
import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.ContainerSpec.Mount.BindOptions;
import io.panal.api.model.ContainerSpec.SecretReference;
import io.panal.api.model.Node;
import io.panal.api.reason.ComposeText;
import io.panal.api.reason.PlanText;
import io.panal.api.request.Constraint;
import io.panal.api.text.Sizes;
import io.panal.api.volume.SystemPaths;
import io.panal.compose.reading.SopsFormat;
import io.panal.compose.stack.ClientHost.Files;
import io.panal.compose.stack.ClientHost.Sharing;
import io.panal.compose.stack.CopiedFiles.Copy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Plans the bind mounts of one compose service, so that no mount silently becomes an empty directory.
///
/// An absolute source is a path on whichever node runs the task. A relative source is a path on the client's host:
/// the files are copied to the nodes, or the service is pinned to the node that has the files, or the mount is
/// rejected. If the service's constraints exclude that node, the source is a path on the other nodes, as in
/// Docker.
final class BindMounts {
    private static final String INODES_LABEL = "internal.panal.inodes";

    /// The service's name in the swarm, with the stack's prefix.
    private final String serviceName;
    /// The service's definition in the compose file.
    private final ProjectPart service;
    /// The whole compose project, with access to the client's files.
    private final Project project;
    /// The project's refused mounts, which are reported together.
    private final MountReplacements replacements;
    /// The generated configs and secrets that replace this service's read-only bind mounts.
    private final List<Copy> copies = new ArrayList<>();
    /// The inode of each single file that the tasks mount from the client's host, by target.
    private final Map<String, Long> inodes = new TreeMap<>();
    /// The constraint that ties the service to the node with a bind mount's files; empty if not needed.
    private Optional<StackPlan.Pin> pin = Optional.empty();

    /// Creates the planner for the bind mounts of one service.
    ///
    /// @param name the service's name in the swarm, with the stack's prefix
    BindMounts(String name, ProjectPart service, Project project, MountReplacements replacements) {
        this.serviceName = name;
        this.service = service;
        this.project = project;
        this.replacements = replacements;
    }

    /// Plans one bind mount, and records any file copy or node constraint that the mount needs.
    ///
    /// @return the mount; empty if a config or secret with a copy of the files replaces the mount
    Optional<Mount> plan(ProjectPart mount) {
        if (mount.relativePath("source").isEmpty()) {
            return Optional.of(planAbsoluteMount(mount));
        }
        if (project.client().exists(source(mount))
                || (createsHostPath(mount)
                        && findOverlappingWritableMount(mount).isPresent())) {
            tryCopy(mount).ifPresent(obstacle -> pinToNode(mount, obstacle));
        } else {
            replacements.addMissing(mount);
        }
        boolean isCopied = copies.stream().anyMatch(copy -> copy.target().name().equals(target(mount)));
        boolean runsElsewhere = pin.isPresent() && pin.get().constraint().isEmpty();
        return isCopied ? Optional.empty() : Optional.of(toBindMount(mount, createsHostPath(mount) && !runsElsewhere));
    }

    /// Plans a bind mount with an absolute source, and warns if written data would differ from node to node.
    private Mount planAbsoluteMount(ProjectPart mount) {
        // The short syntax implies `create_host_path`, but Docker Swarm ignores that. The path may be on an
        // unmounted network share, where a new directory would become an empty database.
        boolean isExplicit = !mount.part("bind").place("create_host_path").equals(mount.place("source"));
        boolean isCreatedAndWritable =
                createsHostPath(mount) && findOverlappingWritableMount(mount).isPresent();
        boolean isOnOneNode = constraints().stream().anyMatch(BindMounts::namesOneNode);
        if (isCreatedAndWritable && !isOnOneNode && !isGlobal() && !SystemPaths.isSystemPath(source(mount))) {
            mount.warn(
                    "source",
                    PlanText.EACH_NODE_HAS_OWN_PATH.format(
                            source(mount),
                            isExplicit
                                    ? PlanText.STARTS_WITH_EMPTY_DIRECTORY.format()
                                    : PlanText.REJECTS_THE_TASK.format()));
        }
        return toBindMount(mount, (createsHostPath(mount) && isExplicit) || (isCreatedAndWritable && isOnOneNode));
    }

    /// The reason why a bind mount's files cannot be copied to the nodes. The advice is shown if the service
    /// cannot run on the node with the files either.
    private record CopyFailure(String reason, String advice) {}

    /// Plans to copy a read-only mount's files to the nodes as a config or secret.
    ///
    /// @return the reason why copying is impossible; empty on success
    private Optional<CopyFailure> tryCopy(ProjectPart mount) {
        if (!mount.isTrue("read_only")) {
            return Optional.of(new CopyFailure(PlanText.MOUNTED_WRITABLE.format(), PlanText.ADD_READ_ONLY.format()));
        }
        Optional<ProjectPart> writer = findOverlappingWritableMount(mount);
        if (writer.isPresent()) {
            return Optional.of(new CopyFailure(
                    PlanText.OTHER_MOUNT_WRITES.format(writer.get().path()), PlanText.ADD_READ_ONLY_THERE.format()));
        }
        Files found = project.client().readFiles(source(mount), Contents.CONFIG_BYTES_LIMIT);
        Optional<String> reason = switch (found) {
            case Files.NotCopyable(String unfit) -> Optional.of(unfit);
            case Files.Whole(PackedFiles files) -> addCopy(mount, files);
        };
        return reason.map(text -> new CopyFailure(text, PlanText.MOUNT_LESS.format()));
    }

    /// Replaces a bind mount with a config or secret that contains a copy of the mounted files. Fails if the files
    /// exceed the size limit.
    ///
    /// @return the error message; empty on success
    private Optional<String> addCopy(ProjectPart mount, PackedFiles files) {
        boolean isSecret = CopiedFiles.arePrivate(files);
        int limit = isSecret ? Contents.SECRET_BYTES_LIMIT : Contents.CONFIG_BYTES_LIMIT;
        if (CopiedFiles.content(files).length >= limit) {
            return Optional.of(
                    (isSecret ? PlanText.PRIVATE_AND_LARGER_THAN : PlanText.LARGER_THAN).format(Sizes.binary(limit)));
        }
        if (files.root().kind() == PackedFiles.Kind.DIRECTORY && files.entries().size() == 1) {
            mount.warn("source", PlanText.DIRECTORY_IS_EMPTY.format());
        }
        if (files.entries().stream()
                        .anyMatch(entry -> SopsFormat.of(entry.content()).isPresent())
                && !Contents.staysEncrypted(mount)) {
            mount.warn("source", PlanText.MOUNT_DOES_NOT_DECRYPT.format() + "; " + ComposeText.KEEP_ENCRYPTED.format());
        }
        copies.add(project.copies().add(serviceName, mount, files, project));
        return Optional.empty();
    }

    /// Finds a writable bind mount, in any service, of the same host path or of an ancestor or descendant. System
    /// paths such as `/` do not count as ancestors.
    private Optional<ProjectPart> findOverlappingWritableMount(ProjectPart mount) {
        String hostPath = source(mount);
        return Stream.of("services", "jobs")
                .flatMap(kind -> project.root().partsByName(kind).values().stream())
                .flatMap(other -> other.parts("volumes").stream())
                .filter(other -> other.text("type").orElse("").equals("bind") && !other.isTrue("read_only"))
                .filter(other -> isInside(source(other), hostPath)
                        || (isInside(hostPath, source(other)) && !SystemPaths.ALL.contains(source(other))))
                .findFirst();
    }

    /// Finds the relative mount through which all of a mount's files can be written: the mount itself, or another
    /// one of the same or a parent path.
    private Optional<ProjectPart> findRelativeWriter(ProjectPart mount) {
        return mount.isTrue("read_only")
                ? findOverlappingWritableMount(mount)
                        .filter(writer -> !relativeSource(writer).isEmpty() && isInside(source(mount), source(writer)))
                : Optional.of(mount);
    }

    /// Constrains the service to the node that has the mount's files, because the files cannot be copied.
    ///
    /// Only warns if the service's own constraints exclude that node. Reports an error if no node has the files,
    /// or if the node cannot run all tasks.
    private void pinToNode(ProjectPart mount, CopyFailure obstacle) {
        String path = relativeSource(mount);
        switch (project.client().findSharingNode(source(mount))) {
            case Sharing.NotChecked _ ->
                mount.warn("source", PlanText.UNCOPIED_AND_UNCHECKED.format(path, obstacle.reason()));
            case Sharing.None(String reason) ->
                findRelativeWriter(mount)
                        .ifPresentOrElse(
                                writer -> replacements.add(new MountReplacements.Refusal(mount, writer, reason)),
                                () -> mount.reportError(
                                        "source",
                                        PlanText.UNCOPIED_AND_UNSHARED.format(
                                                path, obstacle.reason(), reason, obstacle.advice())));
            case Sharing.WithNode shared
            when !Constraint.allMatch(constraints(), shared.node()) -> {
                mount.warn(
                        "source",
                        PlanText.UNCOPIED_AND_EXCLUDED.format(
                                path, obstacle.reason(), shared.node().hostname(), source(mount), obstacle.advice()));
                recordPin(mount, Optional.empty());
            }
            case Sharing.WithNode with -> {
                String node = with.node().hostname();
                findPlacementConflict(with)
                        .ifPresent(reason -> mount.reportError(
                                "source",
                                PlanText.UNCOPIED_AND_MISPLACED.format(
                                        path, obstacle.reason(), node, reason, obstacle.advice())));
                String empty = project.client().exists(source(mount)) ? "" : "; " + PlanText.NEW_AND_EMPTY.format();
                mount.warn(
                        "source",
                        PlanText.UNCOPIED_AND_PINNED.format(serviceName, node, path, obstacle.reason()) + empty);
                project.client().findInode(source(mount)).ifPresent(inode -> inodes.put(target(mount), inode));
                recordPin(mount, Optional.of("node.id==" + with.node().id().value()));
            }
        }
    }

    /// Records the bind mount that ties the service to one node. Among several mounts, a mount with a writable
    /// source takes precedence.
    ///
    /// @param constraint the placement constraint to add; empty if the service's constraints exclude the node with
    ///     the files
    private void recordPin(ProjectPart mount, Optional<String> constraint) {
        boolean hasData = findOverlappingWritableMount(mount).isPresent();
        if (pin.isEmpty() || hasData) {
            pin = Optional.of(new StackPlan.Pin(
                    serviceName,
                    constraint,
                    hasData ? Optional.of(target(mount)) : Optional.empty(),
                    mount.place("source")));
        }
    }

    /// Checks whether all of the service's tasks can run on the only node that has a bind mount's files. Returns
    /// the obstacle, `max_replicas_per_node` or global mode, or empty if there is none.
    private Optional<String> findPlacementConflict(Sharing.WithNode shared) {
        ProjectPart deploy = service.part("deploy");
        List<Constraint> constraints = constraints();
        long maxPerNode =
                deploy.part("placement").number("max_replicas_per_node").orElse(0L);
        long replicas =
                deploy.number("replicas").or(() -> service.number("scale")).orElse(1L);
        if (maxPerNode > 0 && replicas > maxPerNode) {
            return Optional.of(PlanText.TOO_FEW_PER_NODE.format(maxPerNode, replicas));
        }
        return shared.others().stream()
                .filter(other -> isGlobal() && Constraint.allMatch(constraints, other))
                .map(Node::hostname)
                .findFirst()
                .map(other -> PlanText.GLOBAL_ELSEWHERE.format(other));
    }

    /// Returns the service's placement constraints from the compose file.
    private List<Constraint> constraints() {
        return DeploySection.constraints(service.part("deploy").part("placement"));
    }

    /// Returns whether the constraint selects a single node by id or hostname.
    private static boolean namesOneNode(Constraint constraint) {
        return constraint.equal() && List.of("node.id", "node.hostname").contains(constraint.key());
    }

    /// Returns whether the service's mode is `global` or `global-job`.
    private boolean isGlobal() {
        return service.part("deploy").text("mode").orElse("").startsWith("global");
    }

    /// Returns whether `path` equals the directory `top` or lies below `top`.
    private static boolean isInside(String path, String top) {
        return path.equals(top) || path.startsWith(top + "/");
    }

    /// Returns the bind mount's absolute path on the host.
    static String source(ProjectPart mount) {
        return mount.text("source").orElse("");
    }

    /// Returns the mount's source as written in the compose file; an empty string if the source is absolute.
    static String relativeSource(ProjectPart mount) {
        return mount.relativePath("source").orElse("");
    }

    /// Returns the bind mount's path in the container.
    static String target(ProjectPart mount) {
        return mount.text("target").orElse("");
    }

    /// Returns whether the mount sets `bind.create_host_path`, which creates a missing source directory.
    private static boolean createsHostPath(ProjectPart mount) {
        return mount.part("bind").isTrue("create_host_path");
    }

    /// Converts a compose bind mount to the Engine API's form.
    private Mount toBindMount(ProjectPart mount, boolean shouldCreateSource) {
        ProjectPart bind = mount.part("bind");
        String recursive = bind.text("recursive").orElse("enabled");
        var options = new BindOptions(
                bind.text("propagation").orElse(""),
                recursive.equals("disabled"),
                shouldCreateSource,
                recursive.equals("writable"),
                recursive.equals("readonly"));
        return new Mount(
                "bind",
                mount.relativePath("source").isPresent()
                        ? project.client().resolveSource(source(mount))
                        : source(mount),
                target(mount),
                mount.isTrue("read_only"),
                "",
                mount.has("bind") ? Optional.of(options) : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Returns the container labels that make a deployment replace the tasks after an editor or git has replaced a
    /// mounted file. A running container keeps the previous file.
    Map<String, String> labels() {
        return inodes.isEmpty() ? Map.of() : Map.of(INODES_LABEL, inodes.toString());
    }

    /// Returns the node constraint that the mounts planned so far require; empty if none is needed.
    Optional<StackPlan.Pin> pin() {
        return pin;
    }

    /// Returns references to the configs that hold the copied files of the mounts planned so far.
    Stream<ConfigReference> configs() {
        return copies.stream()
                .filter(copy -> !copy.isSecret())
                .map(copy -> new ConfigReference(Optional.of(copy.target()), "", copy.name()));
    }

    /// Returns references to the generated secrets that replace this service's bind mounts with copies of the
    /// files. Covers the mounts planned so far.
    Stream<SecretReference> secrets() {
        return copies.stream()
                .filter(Copy::isSecret)
                .map(copy -> new SecretReference(Optional.of(copy.target()), "", copy.name()));
    }
}
