package io.panal.images.debian;

import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.debian.Packages.Archive;
import io.panal.images.layout.LayoutWriter;
import io.panal.images.layout.OciLayout;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Pusher;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Builds substitutes for public images from Debian's packages: the same programs, with labels that name the
/// source.
///
/// Needs apt-get, dpkg-deb and tar on the host, and runs no containers. Each image is built once and kept in the
/// cache directory. Two processes may build at the same time, and no image waits for another image to be packed.
public final class DebianImages {
    /// The key of the OCI annotation with the packaged software's version.
    private static final String VERSION_ANNOTATION = "org.opencontainers.image.version";

    private DebianImages() {}

    /// Returns an image of Debian's nginx, from the cache or newly built. The container serves the welcome page on
    /// port 80, and logs to stdout and stderr.
    ///
    /// @param progress a callback that receives a short line for each step
    /// @throws IOException if a package is not available, with apt's reason
    public static OciLayout nginx(Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.nginx(), cache, progress);
    }

    /// Returns an image of Debian's static busybox, from the cache or newly built: a shell and a web server in two
    /// megabytes.
    ///
    /// @param progress a callback that receives a short line for each step
    /// @throws IOException if the package is not available, with apt's reason
    public static OciLayout busybox(Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.busybox(), cache, progress);
    }

    /// Returns a Debian image that contains `packages` but not apt, from the cache or newly built. The
    /// playground's image uses the result as the first layer.
    ///
    /// @param progress a callback that receives a short line for each step
    /// @throws IOException if a package is not available, with apt's reason
    public static OciLayout system(List<String> packages, Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.system(packages), cache, progress);
    }

    /// Returns a substitute for an image of Docker Hub, from the cache or newly built. Recipes exist for busybox,
    /// debian, eclipse-temurin, etcd, mariadb, nginx, patroni, postgres, redis, registry and wordpress.
    ///
    /// @param path the repository's path, such as `library/nginx`
    /// @param tag the requested tag: `latest`, or a version prefix
    /// @param progress a callback that receives a short line for each step
    /// @return empty if no recipe exists for `path`
    /// @throws IOException if a package is not available, with apt's reason, or if the available version does not
    ///     match the tag
    public static Optional<OciLayout> find(String path, String tag, Path cache, Consumer<String> progress)
            throws IOException {
        Optional<Recipe> recipe = Recipes.find(path, tag);
        if (recipe.isEmpty()) {
            return Optional.empty();
        }
        OciLayout image = openOrBuild(recipe.get(), cache, progress);
        String version = image.image().descriptor().annotations().getOrDefault(VERSION_ANNOTATION, "");
        String requested = tag.replaceFirst("-?(jdk|jre|bookworm|trixie|slim|stable)\\b.*", "");
        if (requested.isEmpty()
                || requested.equals("latest")
                || version.matches(Pattern.quote(requested) + "([^0-9].*)?")) {
            return Optional.of(image);
        }
        throw new IOException("no public registry responds, and for %s only version %s is available here, not %s"
                .formatted(recipe.get().name(), version, tag));
    }

    /// Pushes an image anonymously to a registry, and skips layers that the registry already has.
    ///
    /// @return the manifest that the tag now refers to
    public static Descriptor push(OciLayout image, Reference name, RegistryClient client) throws IOException {
        Pusher.Order order = new Pusher.Order(name, image.manifest(), RegistryCredentials.anonymous());
        return new Pusher(client, image).push(order, _ -> {});
    }

    /// Returns the recipe's image from the cache directory, after building the image under a lock if missing.
    private static OciLayout openOrBuild(Recipe recipe, Path cache, Consumer<String> progress) throws IOException {
        // A changed recipe gives another image.
        String fingerprint =
                Digest.of(recipe.text().getBytes(StandardCharsets.UTF_8)).brief();
        Path imageDirectory = cache.resolve(recipe.name() + "-" + fingerprint);
        // An image is moved into place atomically and never changes, so reading needs no lock.
        if (!Files.exists(imageDirectory.resolve("index.json"))) {
            try (var _ = CacheLock.acquire(cache, recipe.name(), () -> progress.accept("another pull is making it"))) {
                if (!Files.exists(imageDirectory.resolve("index.json"))) {
                    build(recipe, cache, imageDirectory, progress);
                }
            }
        }
        return OciLayout.open(imageDirectory);
    }

    /// Downloads and unpacks a recipe's packages, packs the files as a single-layer image, and moves the image
    /// atomically to `imageDirectory`.
    private static void build(Recipe recipe, Path cache, Path imageDirectory, Consumer<String> progress)
            throws IOException {
        List<Archive> archives;
        try (var _ = CacheLock.acquire(cache, "packages", () -> progress.accept("apt is fetching for another image"))) {
            archives = new Packages(cache.resolve("packages")).fetch(recipe, progress);
        }
        Path draft = cache.resolve("draft-" + UUID.randomUUID());
        try {
            progress.accept("unpacking %d packages".formatted(archives.size()));
            RootDirectory root = RootDirectory.unpack(archives, draft.resolve("root"));
            long newest = root.latestModificationSeconds();
            root.configure(recipe.steps());
            progress.accept("packing the image " + recipe.name());
            LayoutWriter writer = new LayoutWriter(draft.resolve("layout"));
            AtomicReference<LayoutWriter.Layer> layer = new AtomicReference<>();
            root.pack(newest, tar -> layer.set(writer.writeLayer(tar)));
            Map<String, String> labels = labels(recipe, main(recipe, archives));
            Map<String, Object> config = imageConfiguration(recipe, archives, Instant.ofEpochSecond(newest));
            writer.finish(layer.get(), config, labels);
            FileTrees.delete(imageDirectory);
            Files.move(draft.resolve("layout"), imageDirectory, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            FileTrees.delete(draft);
        }
    }

    /// Returns the recipe's main package among the downloaded packages, or throws if the package is missing.
    private static Archive main(Recipe recipe, List<Archive> archives) throws IOException {
        return archives.stream()
                .filter(one -> one.name().equals(recipe.mainPackage()))
                .findFirst()
                .orElseThrow(() -> new IOException("apt-get left out " + recipe.mainPackage()));
    }

    /// Returns the OCI labels with a built image's title, version and Debian origin. `main` is the image's main
    /// package.
    private static Map<String, String> labels(Recipe recipe, Archive main) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("org.opencontainers.image.title", recipe.name());
        labels.put(VERSION_ANNOTATION, version(recipe, main));
        labels.put("org.opencontainers.image.vendor", "Debian");
        labels.put("org.opencontainers.image.source", "deb:" + main.name() + "=" + main.version());
        labels.put(
                "org.opencontainers.image.description",
                recipe.version().isEmpty()
                        ? "Made from Debian's %s package version %s; not the official %s image"
                                .formatted(main.name(), main.version(), recipe.name())
                        : "Made from this host's Java %s and Debian's packages; not the official %s image"
                                .formatted(recipe.version(), recipe.name()));
        return labels;
    }

    /// Returns the image's version: the recipe's explicit version, or else the main package's upstream version.
    private static String version(Recipe recipe, Archive main) {
        return recipe.version().isEmpty() ? main.upstream() : recipe.version();
    }

    /// Builds the OCI image configuration, without `rootfs`, from the recipe and the included Debian packages.
    private static Map<String, Object> imageConfiguration(Recipe recipe, List<Archive> archives, Instant created)
            throws IOException {
        Archive main = main(recipe, archives);
        Recipe.Run run = recipe.run();
        Map<String, Object> inner = new LinkedHashMap<>();
        if (!run.ports().isEmpty()) {
            Map<String, Object> ports = new LinkedHashMap<>();
            run.ports().forEach(port -> ports.put(port, Map.of()));
            inner.put("ExposedPorts", ports);
        }
        if (!run.volumes().isEmpty()) {
            Map<String, Object> volumes = new LinkedHashMap<>();
            run.volumes().forEach(volume -> volumes.put(volume, Map.of()));
            inner.put("Volumes", volumes);
        }
        inner.put(
                "Env",
                run.environment().entrySet().stream()
                        .map(one -> one.getKey() + "="
                                + one.getValue()
                                        .formatted(
                                                main.upstream(), main.upstream().replaceFirst("\\D.*", "")))
                        .toList());
        if (!run.entrypoint().isEmpty()) {
            inner.put("Entrypoint", run.entrypoint());
        }
        inner.put("Cmd", run.command());
        inner.put("Labels", labels(recipe, main));
        if (!run.stopSignal().isEmpty()) {
            inner.put("StopSignal", run.stopSignal());
        }
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("created", created.toString());
        config.put("architecture", Packages.architecture(archives));
        config.put("os", "linux");
        config.put("config", inner);
        String packages = String.join(
                " ",
                archives.stream().map(one -> one.name() + "=" + one.version()).toList());
        Map<String, Object> history = new LinkedHashMap<>();
        history.put("created", created.toString());
        history.put("created_by", "panal: packages of Debian: " + packages);
        config.put("history", List.of(history));
        return config;
    }
}
