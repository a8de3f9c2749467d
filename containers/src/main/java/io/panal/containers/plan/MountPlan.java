package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A mount in a container.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = MountPlan.Bind.class, name = "bind"),
    @JsonSubTypes.Type(value = MountPlan.Volume.class, name = "volume"),
    @JsonSubTypes.Type(value = MountPlan.Image.class, name = "image"),
    @JsonSubTypes.Type(value = MountPlan.Memory.class, name = "memory")
})
public sealed interface MountPlan {
    /// The absolute path in the container.
    String target();

    /// Mounts in the order in which they must be made: those inside others follow. Docker's client sends them
    /// in any order.
    static List<MountPlan> outerFirst(List<MountPlan> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingInt(mount -> Path.of(mount.target()).getNameCount()))
                .toList();
    }

    /// Whether the container cannot write to the mount.
    static boolean isReadOnly(MountPlan mount) {
        return switch (mount) {
            case Bind bind -> bind.readOnly();
            case Volume volume -> volume.readOnly();
            case Image _ -> true;
            case Memory memory -> memory.options().contains("ro");
        };
    }

    /// A file or directory of the host. It must exist.
    ///
    /// @param propagation the user's choice, as mount(8) names it; empty for none
    /// @param below how to treat file systems that are mounted below the source; empty for [Submounts#SAME]
    /// @param overlapsDaemon whether the source contains the daemon's data root, or lies in it
    record Bind(
            String source,
            String target,
            boolean readOnly,
            String propagation,
            Optional<Submounts> below,
            Optional<Boolean> overlapsDaemon)
            implements MountPlan {
        public Bind(String source, String target, boolean readOnly, String propagation) {
            this(source, target, readOnly, propagation, Optional.empty(), Optional.empty());
        }

        /// The propagation in force. A private copy of the daemon's own mounts would keep them busy for
        /// ever, so such a mount follows the host.
        public String effectivePropagation() {
            String defaultMode = overlapsDaemon.orElse(false) ? "rslave" : "rprivate";
            return propagation.isEmpty() ? defaultMode : propagation;
        }

        public Bind asReadOnly() {
            return new Bind(source, target, true, propagation, below, overlapsDaemon);
        }
    }

    /// How to treat file systems that are mounted below the source.
    enum Submounts {
        /// They are read-only if the mount is, provided that the kernel supports it (5.12 and later).
        SAME,
        /// They are writable, even if the mount is read-only.
        WRITABLE,
        /// They are not in the container.
        ABSENT
    }

    /// A volume.
    ///
    /// @param source the volume's directory on the host
    /// @param copy whether an empty volume receives the image's files at the target
    /// @param subpath the part of the volume to mount; empty for all of it
    /// @param anonymous whether the daemon chose its name; such a volume can be removed with its container
    record Volume(
            String source, String target, boolean readOnly, boolean copy, Optional<String> subpath, boolean anonymous)
            implements MountPlan {
        /// A relative path; empty for the whole volume.
        public String subpathOrEmpty() {
            return subpath.orElse("");
        }
    }

    /// The files of an image, read-only.
    ///
    /// @param name the name as the user wrote it
    /// @param digest the digest of the manifest, or of the index that the image was pulled by
    /// @param chain id of the topmost layer's snapshot; empty for an image without layers
    /// @param subpath the part of the image to mount; empty for all of it
    record Image(String name, String digest, String chain, String target, Optional<String> subpath)
            implements MountPlan {}

    /// A file system in memory (tmpfs).
    ///
    /// @param sizeBytes zero for the kernel's default
    /// @param mode permission bits; zero for 1777
    /// @param options the user's options, as mount(8) names them; they replace the defaults
    record Memory(String target, long sizeBytes, int mode, List<String> options) implements MountPlan {
        public Memory {
            options = options == null ? List.of() : List.copyOf(options);
        }

        public Memory(String target, long sizeBytes, int mode) {
            this(target, sizeBytes, mode, List.of());
        }
    }
}
