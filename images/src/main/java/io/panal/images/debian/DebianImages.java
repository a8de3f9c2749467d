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

/// Builds images from Debian's packages: the same programs as in the public images, with a label that says where
/// they come from.
///
/// Needs apt-get, dpkg-deb and tar on the host, and runs no containers. Each image is built once and kept in the
/// given directory. Two programs may build at the same time, and no image waits for another to be packed.
public final class DebianImages {
    private static final String VERSION_ANNOTATION = "org.opencontainers.image.version";

    private DebianImages() {}

    /// Debian's nginx. It serves its welcome page on port 80 and logs to the container's output.
    ///
    /// @param progress gets a short line for each step
    /// @throws IOException if a package is not available, with apt's reason
    public static OciLayout nginx(Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.nginx(), cache, progress);
    }

    /// Debian's static busybox: a shell and a web server in two megabytes.
    ///
    /// @param progress gets a short line for each step
    /// @throws IOException if the package is not available, with apt's reason
    public static OciLayout busybox(Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.busybox(), cache, progress);
    }

    /// A Debian without apt that has these packages: the first layer of the playground's image.
    ///
    /// @param progress gets a short line for each step
    /// @throws IOException if a package is not available, with apt's reason
    public static OciLayout system(List<String> packages, Path cache, Consumer<String> progress) throws IOException {
        return openOrBuild(Recipes.system(packages), cache, progress);
    }

    /// The replacement for an image of the public registry, if one can be built: busybox, debian, eclipse-temurin,
    /// mariadb, nginx, postgres, redis, registry, wordpress.
    ///
    /// @param path such as `library/nginx`
    /// @param tag `latest`, or the beginning of a version
    /// @param progress gets a short line for each step
    /// @return empty for other names
    /// @throws IOException if a package is not available, with apt's reason, or only in another version than the
    /// tag's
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

    /// Pushes an image to a registry without login, except layers that the registry has.
    ///
    /// @return the tag's new target
    public static Descriptor push(OciLayout image, Reference name, RegistryClient client) throws IOException {
        Pusher.Order order = new Pusher.Order(name, image.manifest(), RegistryCredentials.anonymous());
        return new Pusher(client, image).push(order, _ -> {});
    }

    private static OciLayout openOrBuild(Recipe recipe, Path cache, Consumer<String> progress) throws IOException {
        // A changed recipe gives another image.
        String fingerprint =
                Digest.of(recipe.text().getBytes(StandardCharsets.UTF_8)).brief();
        Path imageDirectory = cache.resolve(recipe.name() + "-" + fingerprint);
        // An image appears at once and never changes, so it is read without a lock.
        if (!Files.exists(imageDirectory.resolve("index.json"))) {
            try (var _ = CacheLock.acquire(cache, recipe.name(), () -> progress.accept("another pull is making it"))) {
                if (!Files.exists(imageDirectory.resolve("index.json"))) {
                    build(recipe, cache, imageDirectory, progress);
                }
            }
        }
        return OciLayout.open(imageDirectory);
    }

    private static void build(Recipe recipe, Path cache, Path imageDirectory, Consumer<String> progress) throws IOException {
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

    private static Archive main(Recipe recipe, List<Archive> archives) throws IOException {
        return archives.stream()
                .filter(one -> one.name().equals(recipe.mainPackage()))
                .findFirst()
                .orElseThrow(() -> new IOException("apt-get left out " + recipe.mainPackage()));
    }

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

    private static String version(Recipe recipe, Archive main) {
        return recipe.version().isEmpty() ? main.upstream() : recipe.version();
    }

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
