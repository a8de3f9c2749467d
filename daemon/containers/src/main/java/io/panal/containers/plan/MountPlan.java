package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A mount in a container: a bind mount, a volume, an image or a tmpfs.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = MountPlan.Bind.class, name = "bind"),
    @JsonSubTypes.Type(value = MountPlan.Volume.class, name = "volume"),
    @JsonSubTypes.Type(value = MountPlan.Image.class, name = "image"),
    @JsonSubTypes.Type(value = MountPlan.Memory.class, name = "memory")
})
public sealed interface MountPlan {
    /// Returns the absolute path of the mount point in the container.
    String target();

    /// Sorts mounts by path depth, so that a nested mount follows its parent. Docker's client sends mounts in any
    /// order.
    static List<MountPlan> outerFirst(List<MountPlan> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingInt(mount -> Path.of(mount.target()).getNameCount()))
                .toList();
    }

    /// Returns whether the container cannot write to the mount. Image mounts are always read-only.
    static boolean isReadOnly(MountPlan mount) {
        return switch (mount) {
            case Bind bind -> bind.readOnly();
            case Volume volume -> volume.readOnly();
            case Image _ -> true;
            case Memory memory -> memory.options().contains("ro");
        };
    }

    /// A bind mount of an existing host file or directory.
    ///
    /// @param propagation the user's propagation mode, as named by mount(8); empty for the default
    /// @param below the treatment of submounts of the source; empty for [Submounts#SAME]
    /// @param overlapsDaemon whether the source contains, or lies within, the daemon's data root
    record Bind(
            String source,
            String target,
            boolean readOnly,
            String propagation,
            Optional<Submounts> below,
            Optional<Boolean> overlapsDaemon)
            implements MountPlan {
        /// Creates a bind mount outside the daemon's data root, with the default treatment of submounts.
        public Bind(String source, String target, boolean readOnly, String propagation) {
            this(source, target, readOnly, propagation, Optional.empty(), Optional.empty());
        }

        /// Returns the mount's propagation mode. The default is `rprivate`, or `rslave` for a source that
        /// overlaps the data root, because a private copy would keep the daemon's mounts busy forever.
        public String effectivePropagation() {
            String defaultMode = overlapsDaemon.orElse(false) ? "rslave" : "rprivate";
            return propagation.isEmpty() ? defaultMode : propagation;
        }

        /// Returns a read-only copy of this bind mount.
        public Bind asReadOnly() {
            return new Bind(source, target, true, propagation, below, overlapsDaemon);
        }
    }

    /// The treatment of file systems that are mounted below a bind mount's source.
    enum Submounts {
        /// Makes the submounts of a read-only mount read-only too, if the kernel supports this (5.12 and
        /// later).
        SAME,
        /// Leaves submounts writable, even if the bind mount is read-only.
        WRITABLE,
        /// Excludes submounts from the container, by a non-recursive bind mount.
        ABSENT
    }

    /// A mount of a named or anonymous volume.
    ///
    /// @param source the volume's directory on the host
    /// @param copy whether an empty volume receives the image's files at the target
    /// @param subpath the part of the volume to mount; empty for the whole volume
    /// @param anonymous whether the daemon chose the name; such a volume can be removed with the container
    record Volume(
            String source, String target, boolean readOnly, boolean copy, Optional<String> subpath, boolean anonymous)
            implements MountPlan {
        /// Returns the relative path to mount from the volume; an empty string for the whole volume.
        public String subpathOrEmpty() {
            return subpath.orElse("");
        }
    }

    /// A read-only mount of an image's files.
    ///
    /// @param name the image's name as written by the user
    /// @param digest the digest of the manifest, or of the index by which the image was pulled
    /// @param chain the ID of the topmost layer's snapshot; empty for an image without layers
    /// @param subpath the part of the image to mount; empty for the whole image
    record Image(String name, String digest, String chain, String target, Optional<String> subpath)
            implements MountPlan {}

    /// A tmpfs mount, which is a file system in memory.
    ///
    /// @param sizeBytes the size limit; zero for the kernel's default
    /// @param mode the permission bits; zero for 1777
    /// @param options the user's mount(8) options, which replace the defaults
    record Memory(String target, long sizeBytes, int mode, List<String> options) implements MountPlan {
        public Memory {
            options = options == null ? List.of() : List.copyOf(options);
        }

        /// Creates a tmpfs mount with the default mount options.
        public Memory(String target, long sizeBytes, int mode) {
            this(target, sizeBytes, mode, List.of());
        }
    }
}
