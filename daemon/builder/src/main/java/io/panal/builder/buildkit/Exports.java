package io.panal.builder.buildkit;

import io.panal.api.text.Booleans;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.buildkit.control.Exporter;
import io.panal.containers.images.ArchiveSave;
import io.panal.containers.images.ImageForm;
import io.panal.containers.images.ImageForm.AnnotationTarget;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.FileArchive;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.TarWriter;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Exports a finished image: `docker build --tag`, `--push` and `--output`.
final class Exports {
    /// Matches the exporter options that this class reads or can safely ignore. Compose adds `load`.
    private static final Pattern KNOWN_OPTIONS = Pattern.compile(
            "name|push|context|dest|load|store|unpack|tar|platform-split|prefer-image-digest|dangling-name-prefix"
                    + "|name-canonical|oci-artifact|attestation-inline|buildinfo.*");
    /// Matches the `name=value` exporter options that would change the image in Docker, and that Panal rejects.
    /// Source: BuildKit's `exporter/containerimage`.
    private static final Pattern UNSUPPORTED_OPTIONS = Pattern.compile(
            "(?s)(push-by-digest|registry\\.insecure|rewrite-timestamp|prefer-nondist-layers)=(?!false$).*"
                    + "|tar=false");

    /// Gives access to an image's files for the `local` and `tar` outputs.
    private final Containers containers;
    /// Reads and pushes this host's images.
    private final LocalImages images;
    /// Tags built images and provides temporary directories.
    private final Builds builds;

    Exports(Containers containers, LocalImages images, Builds builds) {
        this.containers = containers;
        this.images = images;
        this.builds = builds;
    }

    /// Validates the exporters before the build begins, and warns about options that Docker ignores too.
    static void validate(List<Exporter> exporters, BuildProgress progress) throws BuildException {
        for (Exporter exporter : exporters) {
            String type = exporter.getType();
            boolean isImage = Set.of("moby", "image", "docker", "oci").contains(type);
            if (!isImage && !Set.of("local", "tar").contains(type)) {
                throw new BuildException("exporter \"%s\" could not be found".formatted(type));
            }
            if (isImage) {
                validateImageForm(exporter);
            }
            for (Map.Entry<String, String> option : new TreeMap<>(exporter.getAttrsMap()).entrySet()) {
                String text = "the option %s of the output %s".formatted(option, type);
                if (option.getKey().equals("source-date-epoch")) {
                    throw new BuildException(text + " is not supported: use --build-arg SOURCE_DATE_EPOCH");
                }
                if (isImage && UNSUPPORTED_OPTIONS.matcher(option.toString()).matches()) {
                    throw UnsupportedFeatures.requiresBuildkit(text);
                }
                if (!KNOWN_OPTIONS.matcher(option.getKey()).matches()
                        && !(isImage && OutputForms.isFormOption(option.getKey()))
                        && !option.getValue().equals("false")) {
                    progress.warn(text + " is ignored");
                }
            }
        }
    }

    /// Validates an exporter's compression and annotation options. Rejects index annotations for an image archive.
    private static void validateImageForm(Exporter exporter) throws BuildException {
        ImageForm form = OutputForms.of(exporter.getAttrsMap());
        if (isArchive(exporter)
                && (form.annotates(AnnotationTarget.INDEX) || form.annotates(AnnotationTarget.INDEX_DESCRIPTOR))) {
            throw new BuildException(
                    "index annotations not supported for single platform export: an archive has no index of its own; annotate the manifest, or push the image");
        }
    }

    /// Returns whether the exporter sends an image tarball to the client (type `docker` or `oci`).
    private static boolean isArchive(Exporter exporter) {
        return Set.of("docker", "oci").contains(exporter.getType());
    }

    /// Runs all exporters on a built image, and returns the metadata for the client's response, such as digests
    /// and names.
    Map<String, String> run(BuildProgress progress, BuildSession session, StoredImage image, List<Exporter> exporters)
            throws IOException, InterruptedException {
        Map<String, String> metadata = new TreeMap<>();
        for (int i = 0; i < exporters.size(); i++) {
            Exporter exporter = exporters.get(i);
            if (Set.of("local", "tar").contains(exporter.getType())) {
                boolean isLocal = exporter.getType().equals("local");
                exportFiles(progress, session, outputDirectories(image, exporter), isLocal, i);
            } else {
                metadata.putAll(exportImage(
                        progress,
                        session,
                        image,
                        new ImageOutput(i, exporter, OutputForms.of(exporter.getAttrsMap()))));
                metadata.put("image.name", exporter.getAttrsOrDefault("name", ""));
            }
        }
        return metadata;
    }

    /// An exporter that produces an image rather than plain files, with the requested compression and annotations.
    ///
    /// @param number the exporter's index in the client's request
    private record ImageOutput(int number, Exporter exporter, ImageForm form) {
        /// Returns whether a single-platform image must be wrapped in an OCI index to hold the requested
        /// annotations. Docker needs no such step, because Docker's builds already have an index for
        /// provenance.
        boolean needsIndex() {
            return !isArchive(exporter)
                    && form.annotations().stream()
                            .anyMatch(annotation -> annotation.place() != AnnotationTarget.MANIFEST);
        }
    }

    /// Converts an image to the requested compression and annotations, exports the result, and returns the
    /// metadata for the client. An image in the default form is compressed only when pushed.
    private Map<String, String> exportImage(
            BuildProgress progress, BuildSession session, StoredImage built, ImageOutput output)
            throws IOException, InterruptedException {
        boolean isMulti = Frontend.isMultiPlatform(built);
        if (isMulti && isArchive(output.exporter())) {
            throw UnsupportedFeatures.requiresBuildkit("an archive of an image for several platforms");
        }
        if (!isMulti && output.form().equals(ImageForm.DEFAULT)) {
            return publish(progress, session, built, output);
        }
        Map<Platform, StoredImage> members = new LinkedHashMap<>();
        for (StoredImage member : isMulti ? images.store().platformImages(built) : List.of(built)) {
            members.put(platform(member), member);
        }
        requirePlatforms(output.form(), members.keySet(), progress);
        String name = ImageStore.BUILD_RESULT + UUID.randomUUID();
        StoredImage converted = progress.runAsTask(
                "exporting layers",
                _ -> output.form().store(images.store(), members, isMulti || output.needsIndex(), name));
        try {
            return publish(progress, session, converted, output);
        } finally {
            // A prune may have removed it.
            if (images.store().has(name)) {
                images.store().remove(name);
            }
        }
    }

    private Platform platform(StoredImage image) throws IOException {
        return BuildPlatform.normalize(images.store().platform(image));
    }

    /// Rejects annotations for platforms that were not built. A single-platform build only warns, because Docker
    /// ignores such an annotation there.
    private static void requirePlatforms(ImageForm form, Set<Platform> built, BuildProgress progress)
            throws BuildException {
        for (ImageForm.Annotation annotation : form.annotations()) {
            Optional<Platform> missing = annotation.platform().filter(platform -> !built.contains(platform));
            if (missing.isPresent() && built.size() > 1) {
                throw new BuildException("invalid annotation: no platform %s found in source: add it to --platform"
                        .formatted(missing.get()));
            }
            missing.ifPresent(platform -> progress.warn(
                    "the annotation %s is ignored: the image is not for %s".formatted(annotation.name(), platform)));
        }
    }

    /// Sends the image to the client as an archive, or tags and optionally pushes the image. Returns the metadata
    /// for the client.
    private Map<String, String> publish(
            BuildProgress progress, BuildSession session, StoredImage image, ImageOutput output)
            throws IOException, InterruptedException {
        Exporter exporter = output.exporter();
        List<Reference> names = parseNames(exporter.getAttrsOrDefault("name", ""));
        Optional<Descriptor> pushed = Optional.empty();
        Map<String, String> annotations = isArchive(exporter)
                ? output.form().annotations(AnnotationTarget.MANIFEST_DESCRIPTOR, Optional.of(platform(image)))
                : output.form().annotations(AnnotationTarget.INDEX_DESCRIPTOR, Optional.empty());
        boolean isDefaultForm = output.form().equals(ImageForm.DEFAULT);
        if (isArchive(exporter)) {
            var tagged = new ArchiveSave.TaggedImage(image, names);
            boolean _ = progress.runAsTask("exporting to %s image format".formatted(exporter.getType()), _ -> {
                session.send(output.number(), out -> {
                    if (isDefaultForm) {
                        ArchiveSave.save(images.store(), List.of(tagged), out);
                    } else {
                        ArchiveSave.saveWithStoredLayers(images.store(), tagged, annotations, out);
                    }
                });
                return true;
            });
        } else {
            tagImage(progress, image, names);
            // Runs last, because clients that push by themselves expect the complete image in the store.
            if (Booleans.isTrue(exporter.getAttrsOrDefault("push", ""))) {
                pushed = Optional.of(push(progress, session, new Push(image, names, isDefaultForm)));
            }
        }
        return responseMetadata(image, pushed, annotations);
    }

    /// Parses comma-separated image names, adding the default tag where a tag is missing.
    private static List<Reference> parseNames(String text) throws IOException {
        List<Reference> names = new ArrayList<>();
        for (String name : text.isEmpty() ? List.<String>of() : List.of(text.split(",", -1))) {
            try {
                names.add(Reference.parse(name).withDefaultTag());
            } catch (InvalidReferenceException wrong) {
                throw new IOException("invalid name %s: %s".formatted(name, wrong.getMessage()), wrong);
            }
        }
        return names;
    }

    private void tagImage(BuildProgress progress, StoredImage image, List<Reference> names)
            throws IOException, InterruptedException {
        boolean _ = progress.runAsTask("exporting to image", task -> {
            builds.tag(image, names);
            task.reportProgress("writing image " + image.configuration().id(), 0, 0, true);
            for (Reference name : names) {
                task.reportProgress("naming to " + name, 0, 0, true);
            }
            return true;
        });
    }

    /// An image and the names to push the image under.
    ///
    /// @param isDefaultForm whether uncompressed layers get the default compression
    private record Push(StoredImage image, List<Reference> names, boolean isDefaultForm) {}

    /// Pushes an image under each name, and returns the image's descriptor in the registry.
    private Descriptor push(BuildProgress progress, BuildSession session, Push push)
            throws IOException, InterruptedException {
        if (push.names().isEmpty()) {
            throw new BuildException("tag is needed when pushing to registry");
        }
        Descriptor pushed = images.descriptor(push.image());
        for (Reference name : push.names()) {
            pushed = progress.runAsTask("pushing " + name, task -> {
                Consumer<PullProgress> onProgress = line -> line.id()
                        .ifPresent(layer -> line.amount()
                                .ifPresent(amount -> task.reportProgress(
                                        layer, amount.current(), amount.total(), amount.current() >= amount.total())));
                return push.isDefaultForm()
                        ? images.push(name, push.image(), session.credentials(name), onProgress)
                        : images.pushUnchanged(name, push.image(), session.credentials(name), onProgress);
            });
        }
        return pushed;
    }

    /// A directory of a `local` or `tar` output, and the image whose files are exported there.
    private record OutputDirectory(String directory, StoredImage image) {}

    /// Returns the directories of a `local` or `tar` output: one per platform with `platform-split`, otherwise
    /// only `.`.
    private List<OutputDirectory> outputDirectories(StoredImage image, Exporter exporter) throws IOException {
        boolean isMulti = Frontend.isMultiPlatform(image);
        boolean isSplit = Booleans.isTrue(exporter.getAttrsOrDefault("platform-split", String.valueOf(isMulti)));
        List<OutputDirectory> parts = new ArrayList<>();
        for (StoredImage member : isMulti ? images.store().platformImages(image) : List.of(image)) {
            // A base image may name any platform.
            String platform = images.store().platform(member).toString().replaceAll("[^A-Za-z0-9.-]", "_");
            parts.add(new OutputDirectory(isSplit ? platform : ".", member));
        }
        if (parts.size() > 1 && !isSplit) {
            throw UnsupportedFeatures.requiresBuildkit("platform-split=false with several platforms");
        }
        return parts;
    }

    /// Sends the root file systems of built images to the client.
    ///
    /// @param isDirectory whether the client receives a directory instead of a tarball
    /// @param output the exporter's index in the client's request
    private void exportFiles(
            BuildProgress progress, BuildSession session, List<OutputDirectory> parts, boolean isDirectory, int output)
            throws IOException, InterruptedException {
        try (Builds.TemporaryDirectory temporary = builds.temporaryDirectory()) {
            Path archive = temporary.directory().resolve("files.tar");
            boolean _ = progress.runAsTask(
                    isDirectory ? "exporting to client directory" : "exporting to client tarball", _ -> {
                        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive), 1 << 16)) {
                            TarWriter tar = new TarWriter(out);
                            for (OutputDirectory part : parts) {
                                containers.files().accessImageFiles(Optional.of(part.image()), () -> {
                                    FileArchive.write(tar, Path.of("/"), part.directory());
                                    return true;
                                });
                            }
                            tar.finish();
                        }
                        if (isDirectory) {
                            session.send(output, archive);
                        } else {
                            session.send(output, out -> Files.copy(archive, out));
                        }
                        return true;
                    });
        }
    }

    /// Returns the image's digests and descriptor for the exporter response. Source of the keys: BuildKit's
    /// `exporter/containerimage/exptypes`.
    ///
    /// An image that was not pushed reports the image ID as digest, because compose compares that value with the
    /// output of `docker inspect`.
    ///
    /// @param pushed the image's descriptor in a registry
    /// @param annotations the annotations of the descriptor
    private Map<String, String> responseMetadata(
            StoredImage image, Optional<Descriptor> pushed, Map<String, String> annotations) throws IOException {
        Descriptor descriptor = pushed.isPresent() ? pushed.get() : images.descriptor(image);
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("mediaType", descriptor.mediaType())
                .put("digest", descriptor.digest().toString())
                .put("size", descriptor.size());
        annotations.forEach(
                (name, value) -> json.withObjectProperty("annotations").put(name, value));
        return Map.of(
                "containerimage.config.digest",
                image.configuration().id(),
                "containerimage.digest",
                pushed.map(manifest -> manifest.digest().toString())
                        .orElse(image.configuration().id()),
                "containerimage.descriptor",
                Base64.getEncoder().encodeToString(json.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
