package io.panal.volumes.keeper;

import io.panal.api.codec.Since;
import io.panal.api.model.Volume.Content;
import io.panal.containers.specification.Volumes;
import io.panal.core.manager.mounts.DataLocation;
import io.panal.core.manager.mounts.DataProbe;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.MountProbes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Tells a manager whether volumes and host paths have files at this moment. The periodic reports are seconds
/// old, and a pipeline changes a stack faster than that.
public record DataProbes(Volumes volumes) {
    /// The message type of these questions on a connection between nodes.
    public static final String KIND = "data-probes";

    /// A manager's questions.
    @Since("0.5.0")
    public record Request(List<DataProbe> probes) {}

    /// What the node has found, in the order of the questions.
    @Since("0.5.0")
    public record Response(List<Content> contents) {}

    /// Looks at each location. One that cannot be read counts as having files.
    public Response respond(Request request) {
        return new Response(request.probes().stream().map(this::inspect).toList());
    }

    private Content inspect(DataProbe probe) {
        DataLocation location = probe.location();
        try {
            return location.kind() == DataLocation.Kind.HOST_PATH
                    ? inspectHostPath(location.name(), probe.successor())
                    : inspectVolume(location.name(), location.path());
        } catch (IOException | InvalidPathException _) {
            return Content.FILLED;
        }
    }

    private Content inspectVolume(String name, String subpath) throws IOException {
        Content content = Volumes.isValidName(name) ? VolumeCopies.content(volumes, name) : Content.NOTHING;
        if (subpath.isEmpty() || content != Content.FILLED) {
            return content;
        }
        // The volume's containers control its symbolic links.
        try (FileHandle file = FileHandle.resolveBeneath(VolumeCopies.data(volumes, name), subpath)) {
            return contentOf(file.path());
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.ENOENT);
            return Content.NOTHING;
        }
    }

    private Content inspectHostPath(String source, Optional<String> successor) throws IOException {
        Path path = resolve(source);
        if (Files.notExists(path)) {
            return Content.NOTHING;
        }
        if (successor.isPresent()) {
            Path next = resolve(successor.get());
            if (Files.exists(next) && Files.isSameFile(path, next)) {
                return Content.NOTHING;
            }
        }
        return contentOf(path);
    }

    private Path resolve(String source) throws IOException {
        Path path = volumes.resolveBindSource(source);
        MountProbes.requireResponsive(path);
        return path;
    }

    private static Content contentOf(Path path) throws IOException {
        boolean isEmpty = Files.isDirectory(path)
                ? Directories.isEmpty(path)
                : Files.isRegularFile(path) && Files.size(path) == 0;
        return isEmpty ? Content.EMPTY : Content.FILLED;
    }
}
