package io.panal.images.debian;

import io.panal.api.reason.PullText;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.debian.Packages.Archive;
import io.panal.images.layout.LayoutWriter;
import io.panal.images.layout.OciLayout;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Pusher;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// Builds substitutes for public images from Debian's packages: the same programs, with labels that name the
/// source.
///
/// Needs apt-get, dpkg-deb and tar on the host, and runs no containers. Each image is built once and kept in the
/// cache directory. Two processes may build at the same time, and no image waits for another image to be packed.
public final class DebianImages {
    /// The key of the OCI annotation with the packaged software's version.
    private static final String VERSION_ANNOTATION = "org.opencontainers.image.version";

    /// The parts of a tag that name no version, and whose images have the programs of the recipes. Those of
    /// `alpine` or `fpm` have not.
    private static final List<String> COMPATIBLE_TAG_PARTS = List.of(
            "latest",
            "stable",
            "jdk",
            "jre",
            "apache",
            "glibc",
            "slim",
            "bookworm",
            "trixie",
            "jammy",
            "noble",
            "resolute");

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
    /// @throws IOException if a package is not available, with apt's reason; if the tag names another version or
    ///     variant than the available one; or if the image needs a JDK, and this host has none
    public static Optional<OciLayout> find(String path, String tag, Path cache, Consumer<String> progress)
            throws IOException {
        Optional<Recipe> recipe = Recipes.find(path, tag);
        if (recipe.isEmpty()) {
            return Optional.empty();
        }
        String requested = Stream.of(tag.split("-"))
                .filter(part -> !COMPATIBLE_TAG_PARTS.contains(part))
                .collect(Collectors.joining("-"));
        if (!requested.matches("[0-9.]*")) {
            throw new IOException(
                    PullText.VARIANT_UNAVAILABLE.format(recipe.get().name(), tag));
        }
        OciLayout image = openOrBuild(recipe.get(), cache, progress);
        String version = image.image().descriptor().annotations().getOrDefault(VERSION_ANNOTATION, "");
        if (requested.isEmpty() || version.matches(Pattern.quote(requested) + "([^0-9].*)?")) {
            return Optional.of(image);
        }
        throw new IOException(PullText.VERSION_UNAVAILABLE.format(recipe.get().name(), version, tag));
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
        String sameFiles = recipe.name() + "-" + fingerprint(recipe.describeFiles()) + "-";
        Path imageDirectory = cache.resolve(sameFiles + fingerprint(recipe.run().toString()));
        // An image is moved into place atomically and never changes, so reading needs no lock.
        if (Files.exists(imageDirectory.resolve("index.json"))) {
            return OciLayout.open(imageDirectory);
        }
        Path draft = cache.resolve("draft-" + UUID.randomUUID());
        try (var _ = CacheLock.acquire(cache, recipe.name(), () -> progress.accept("another pull is making it"))) {
            if (!Files.exists(imageDirectory.resolve("index.json"))) {
                Optional<Path> sibling = Directories.list(cache).stream()
                        .filter(image -> String.valueOf(image.getFileName()).startsWith(sameFiles))
                        .filter(image -> Files.exists(image.resolve("index.json")))
                        .findFirst();
                OciLayout image = sibling.isPresent()
                        ? reconfigure(OciLayout.open(sibling.get()), recipe.run(), draft)
                        : build(recipe, cache, draft, progress);
                FileTrees.delete(imageDirectory);
                Files.move(image.directory(), imageDirectory, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            FileTrees.delete(draft);
        }
        return OciLayout.open(imageDirectory);
    }

    /// Returns a short checksum of a text, for the name of a directory.
    private static String fingerprint(String text) {
        return Digest.of(text.getBytes(StandardCharsets.UTF_8)).brief();
    }

    /// Downloads and unpacks a recipe's packages, and packs the files as a single-layer image below `draft`.
    private static OciLayout build(Recipe recipe, Path cache, Path draft, Consumer<String> progress)
            throws IOException {
        List<Archive> archives;
        try (var _ = CacheLock.acquire(cache, "packages", () -> progress.accept("apt is fetching for another image"))) {
            archives = new Packages(cache.resolve("packages")).fetch(recipe, progress);
        }
        progress.accept("unpacking %d packages".formatted(archives.size()));
        RootDirectory root = RootDirectory.unpack(archives, draft.resolve("root"));
        long newest = root.latestModificationSeconds();
        root.configure(recipe.steps(), recipe.original());
        progress.accept("packing the image " + recipe.name());
        LayoutWriter writer = new LayoutWriter(draft.resolve("layout"));
        AtomicReference<LayoutWriter.Layer> layer = new AtomicReference<>();
        root.pack(newest, tar -> layer.set(writer.writeLayer(tar)));
        Map<String, String> labels = labels(recipe, main(recipe, archives));
        Map<String, Object> config = imageConfiguration(archives, Instant.ofEpochSecond(newest));
        config.put("config", containerSettings(recipe.run(), labels));
        return writer.finish(layer.get(), config, labels);
    }

    /// Writes an image with the files of another one and new settings to `draft`. Needs no packages, so the
    /// playground has `postgres:17` without internet, although it bundles only `postgres:latest`.
    private static OciLayout reconfigure(OciLayout sibling, Recipe.Run run, Path draft) throws IOException {
        Manifest.Image image = sibling.image();
        Map<String, String> labels = new TreeMap<>(image.descriptor().annotations());
        try (InputStream json = sibling.open(image.config().digest(), 0);
                InputStream tar = new GZIPInputStream(
                        sibling.open(image.layers().getFirst().digest(), 0))) {
            Map<String, Object> config = JsonMapper.shared().readValue(json, new TypeReference<>() {});
            config.remove("rootfs");
            config.put("config", containerSettings(run, labels));
            LayoutWriter writer = new LayoutWriter(draft);
            return writer.finish(writer.writeLayer(tar), config, labels);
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
        Map<String, String> labels = new TreeMap<>();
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

    /// Builds the field `config` of the OCI image configuration.
    private static Map<String, Object> containerSettings(Recipe.Run run, Map<String, String> labels) {
        String version = labels.getOrDefault(VERSION_ANNOTATION, "");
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
                                + one.getValue().formatted(version, version.replaceFirst("\\D.*", "")))
                        .toList());
        if (!run.entrypoint().isEmpty()) {
            inner.put("Entrypoint", run.entrypoint());
        }
        if (!run.command().isEmpty()) {
            inner.put("Cmd", run.command());
        }
        if (!run.workingDirectory().isEmpty()) {
            inner.put("WorkingDir", run.workingDirectory());
        }
        inner.put("Labels", labels);
        if (!run.stopSignal().isEmpty()) {
            inner.put("StopSignal", run.stopSignal());
        }
        return inner;
    }

    /// Builds the OCI image configuration, without `config` and `rootfs`, from the included Debian packages.
    private static Map<String, Object> imageConfiguration(List<Archive> archives, Instant created) {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("created", created.toString());
        config.put("architecture", Packages.architecture(archives));
        config.put("os", "linux");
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
