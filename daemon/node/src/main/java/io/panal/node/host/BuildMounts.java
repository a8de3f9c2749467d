package io.panal.node.host;

import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.containers.plan.MountPlan;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Holds the `RUN --mount` mounts of one build command, and releases the caches and secrets when the command ends.
/// Not thread-safe.
public final class BuildMounts implements AutoCloseable {
    /// The tmpfs directory for the build command's secret files.
    private final Path secrets;
    /// The mounts for the build command's container.
    private final List<MountPlan> plans = new ArrayList<>();
    /// The acquired cache directories, by cache ID.
    private final Map<String, BuildCaches.Handle> caches = new HashMap<>();

    /// Prepares the requested mounts. Blocks while another build uses a requested cache exclusively.
    ///
    /// @param secrets the directory for this command's secret files
    static BuildMounts of(List<Build.Mount> requested, BuildCaches caches, Path secrets, BuildScope scope)
            throws IOException, InterruptedException {
        BuildMounts mounts = new BuildMounts(secrets);
        try {
            mounts.acquireCaches(requested, caches, scope);
            for (Build.Mount mount : requested) {
                mounts.plans.add(mounts.plan(mount));
            }
            return mounts;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            mounts.close();
            throw failed;
        }
    }

    private BuildMounts(Path secrets) {
        this.secrets = secrets;
    }

    /// Returns the mounts for the build command's container.
    List<MountPlan> plans() {
        return List.copyOf(plans);
    }

    /// Acquires the requested caches, sorted by ID. All builds lock caches in the same order, which prevents
    /// deadlocks.
    private void acquireCaches(List<Build.Mount> requested, BuildCaches caches, BuildScope scope)
            throws IOException, InterruptedException {
        List<Build.Mount.Cache> sorted = new ArrayList<>();
        for (Build.Mount mount : requested) {
            if (mount instanceof Build.Mount.Cache cache) {
                sorted.add(cache);
            }
        }
        // If a cache is mounted twice, the stricter sharing mode applies.
        sorted.sort(Comparator.comparing(Build.Mount.Cache::id)
                .thenComparing(Build.Mount.Cache::sharing, Comparator.reverseOrder()));
        for (Build.Mount.Cache cache : sorted) {
            if (!this.caches.containsKey(cache.id())) {
                this.caches.put(cache.id(), caches.acquire(cache, scope));
            }
        }
    }

    /// Converts a `RUN --mount` option to a container mount, and writes the file for a secret.
    private MountPlan plan(Build.Mount requested) throws IOException {
        return switch (requested) {
            case Build.Mount.Files(Path source, String target, boolean readOnly) ->
                new MountPlan.Bind(source.toString(), target, readOnly, "");
            case Build.Mount.Tmpfs(String target, long sizeBytes) -> new MountPlan.Memory(target, sizeBytes, 0);
            case Build.Mount.Cache cache -> {
                BuildCaches.Handle use = caches.get(cache.id());
                if (use == null) {
                    throw new IllegalStateException("not taken: " + cache.id());
                }
                yield new MountPlan.Bind(use.directory().toString(), cache.target(), cache.readOnly(), "");
            }
            case Build.Mount.Secret secret ->
                new MountPlan.Bind(writeSecret(secret).toString(), secret.target(), true, "");
        };
    }

    /// Writes a build secret to a private tmpfs, and returns the file.
    private Path writeSecret(Build.Mount.Secret secret) throws IOException {
        if (!Files.exists(secrets)) {
            // Secrets must never be written to a disk, and all users may write to /dev/shm.
            HostMounts.mount(
                    "tmpfs", "tmpfs", Files.createDirectories(secrets), List.of("mode=700", "nosuid", "nodev"));
        }
        Path file = Files.createTempFile(secrets, "secret-", "");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer content = secret.content().duplicate();
            while (content.hasRemaining()) {
                int _ = out.write(content);
            }
        }
        Files.setAttribute(file, "unix:uid", (int) secret.access().user());
        Files.setAttribute(file, "unix:gid", (int) secret.access().group());
        Files.setAttribute(file, "unix:mode", secret.access().mode());
        return file;
    }

    @Override
    public void close() throws IOException {
        caches.values().forEach(BuildCaches.Handle::close);
        removeSecrets(secrets);
    }

    /// Unmounts and deletes the secrets directory of one build command, if the directory exists.
    static void removeSecrets(Path secrets) throws IOException {
        if (Files.exists(secrets)) {
            HostMounts.unmount(secrets.toRealPath());
            FileTrees.delete(secrets);
        }
    }
}
