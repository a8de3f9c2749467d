package io.panal.node.work;

import io.panal.api.codec.PackedFiles;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.ContainerSpec.FileTarget;
import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.reason.PullText;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.core.agent.Assignment;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// Writes the secrets and configs of tasks to files in memory, and deletes the files with the task.
///
/// @param directory a directory on a tmpfs
record TaskFiles(Path directory) {
    /// The default file permissions of a secret or config.
    private static final int DEFAULT_MODE = 0444;
    /// The permission bits of a file mode, including setuid, setgid and sticky.
    private static final int MODE_MASK = 07777;

    /// Writes a task's secrets and configs. Each reference gets a separate file, because two references to one
    /// secret may differ in owner and mode.
    ///
    /// @return the read-only bind mounts for the container
    /// @throws ContainersException if a UID or GID is not a number
    List<MountPlan> write(Assignment order, ContainerSpec spec) throws IOException {
        List<MountPlan> mounts = new ArrayList<>();
        for (ContainerSpec.SecretReference secret : spec.secrets()) {
            FileTarget target = secret.file().orElseGet(() -> defaultTarget(secret.secretName()));
            write(mounts, order, secret.secretId(), target, "/run/secrets/");
        }
        for (ContainerSpec.ConfigReference config : spec.configs()) {
            FileTarget target = config.file().orElseGet(() -> defaultTarget(config.configName()));
            write(mounts, order, config.configId(), target, "/");
        }
        return mounts;
    }

    /// Returns the default file settings of a secret or config: owned by root, and readable by all.
    private static FileTarget defaultTarget(String name) {
        return new FileTarget(name, "", "", DEFAULT_MODE);
    }

    /// Writes the secret or config with this ID, and appends a read-only bind mount to `mounts`.
    ///
    /// @param parent the container directory for a relative target
    private void write(List<MountPlan> mounts, Assignment order, String id, FileTarget target, String parent)
            throws IOException {
        Optional<String> content = Optional.ofNullable(order.files().get(id));
        if (content.isEmpty()) {
            return;
        }
        Path taskDirectory =
                Files.createDirectories(directory.resolve(order.task().value()));
        Files.setPosixFilePermissions(taskDirectory, PosixFilePermissions.fromString("rwx--x--x"));
        Path path = taskDirectory.resolve("%d-%s".formatted(mounts.size(), id));
        FileTrees.delete(path);
        byte[] bytes = Base64.getDecoder().decode(content.get());
        Optional<PackedFiles> packed = PackedFiles.of(bytes);
        Path source = packed.isPresent() ? PackedTrees.unpack(packed.get(), path) : write(bytes, target, path);
        String place = target.name().startsWith("/") ? target.name() : parent + target.name();
        mounts.add(new MountPlan.Bind(source.toString(), place, true, ""));
    }

    /// Creates a secret or config file with the target's owner and mode, and returns the path.
    private static Path write(byte[] content, FileTarget target, Path path) throws IOException {
        Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(path, content);
        Files.setAttribute(path, "unix:uid", parseOwnerId(target.uid()));
        Files.setAttribute(path, "unix:gid", parseOwnerId(target.gid()));
        Files.setAttribute(path, "unix:mode", target.mode() & MODE_MASK);
        return path;
    }

    /// Parses a numeric UID or GID; an empty string means root.
    private static int parseOwnerId(String text) throws ContainersException {
        try {
            return text.isEmpty() ? 0 : Integer.parseUnsignedInt(text);
        } catch (NumberFormatException _) {
            throw ContainersException.invalid(PullText.FILE_OWNER_IS_NO_NUMBER.format(text));
        }
    }

    /// Deletes a task's secret and config files.
    void remove(Id<Task> task) throws IOException {
        FileTrees.delete(directory.resolve(task.value()));
    }
}
