package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.control.Exporter;
import io.panal.containers.images.ArchiveSave;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.FileArchive;
import io.panal.containers.store.StoredImage;
import io.panal.core.text.Booleans;
import io.panal.images.archive.TarWriter;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/// Exports a finished image: `docker build --tag`, `--push` and `--output`.
final class Exports {
    /// Options that are read in this class, or that need no effect here. Compose adds `load`.
    private static final Pattern KNOWN = Pattern.compile(
            "name|push|context|dest|load|store|unpack|tar|platform-split|prefer-image-digest|dangling-name-prefix"
                    + "|name-canonical|oci-mediatypes|oci-artifact|attestation-inline|buildinfo.*|compression");
    /// Options, with their values, that change Docker's images. Source: BuildKit's `exporter/containerimage`.
    private static final Pattern REFUSED = Pattern.compile(
            "(?s)(push-by-digest|registry\\.insecure|force-compression|rewrite-timestamp|prefer-nondist-layers)=(?!false$).*"
                    + "|compression=(?!gzip$).*|(compression-level|annotation[-.\\[].*)=.*|tar=false");

    private final Containers containers;
    private final LocalImages images;
    private final Builds builds;

    Exports(Containers containers, LocalImages images, Builds builds) {
        this.containers = containers;
        this.images = images;
        this.builds = builds;
    }

    /// Checks the exporters before the build begins, and warns about options that Docker ignores too.
    static void require(List<Exporter> exporters, BuildProgress progress) throws BuildException {
        for (Exporter exporter : exporters) {
            String type = exporter.getType();
            boolean isImage = Set.of("moby", "image", "docker", "oci").contains(type);
            if (!isImage && !Set.of("local", "tar").contains(type)) {
                throw new BuildException("exporter \"%s\" could not be found".formatted(type));
            }
            for (Map.Entry<String, String> option : new TreeMap<>(exporter.getAttrsMap()).entrySet()) {
                String text = "the option %s of the output %s".formatted(option, type);
                if (option.getKey().equals("source-date-epoch")) {
                    throw new BuildException(text + " is not supported: use --build-arg SOURCE_DATE_EPOCH");
                }
                if (isImage && REFUSED.matcher(option.toString()).matches()) {
                    throw RealBuildkit.needed(text);
                }
                if (!KNOWN.matcher(option.getKey()).matches()
                        && !option.getValue().equals("false")) {
                    progress.warn(text + " is ignored");
                }
            }
        }
    }

    /// @return facts about the image for the client
    Map<String, String> run(BuildProgress progress, BuildSession session, StoredImage image, List<Exporter> exporters)
            throws IOException, InterruptedException {
        Map<String, String> told = new TreeMap<>();
        for (int i = 0; i < exporters.size(); i++) {
            Exporter exporter = exporters.get(i);
            List<Reference> names = names(exporter.getAttrsOrDefault("name", ""));
            int output = i;
            Optional<Descriptor> pushed = Optional.empty();
            switch (exporter.getType()) {
                case "moby", "image" -> {
                    keep(progress, image, names);
                    // Runs last, because clients that push by themselves expect the complete image in the store.
                    if (Booleans.isTrue(exporter.getAttrsOrDefault("push", ""))) {
                        pushed = Optional.of(push(progress, session, image, names));
                    }
                }
                case "docker", "oci" -> {
                    if (Frontend.isMultiPlatform(image)) {
                        throw RealBuildkit.needed("an archive of an image for several platforms");
                    }
                    var wanted = List.of(new ArchiveSave.Wanted(image, names));
                    boolean _ = progress.show("exporting to %s image format".formatted(exporter.getType()), _ -> {
                        session.send(output, out -> ArchiveSave.save(images.store(), wanted, out));
                        return true;
                    });
                }
                default ->
                    files(
                            progress,
                            session,
                            parts(image, exporter),
                            exporter.getType().equals("local"),
                            output);
            }
            if (!Set.of("local", "tar").contains(exporter.getType())) {
                told.putAll(facts(image, pushed));
                told.put("image.name", exporter.getAttrsOrDefault("name", ""));
            }
        }
        return told;
    }

    private static List<Reference> names(String text) throws IOException {
        List<Reference> names = new ArrayList<>();
        for (String name : text.isEmpty() ? List.<String>of() : List.of(text.split(",", -1))) {
            try {
                names.add(Reference.parse(name).taggedByDefault());
            } catch (InvalidReferenceException wrong) {
                throw new IOException("invalid name %s: %s".formatted(name, wrong.getMessage()), wrong);
            }
        }
        return names;
    }

    private void keep(BuildProgress progress, StoredImage image, List<Reference> names)
            throws IOException, InterruptedException {
        boolean _ = progress.show("exporting to image", task -> {
            builds.name(image, names);
            task.reached("writing image " + image.configuration().id(), 0, 0, true);
            for (Reference name : names) {
                task.reached("naming to " + name, 0, 0, true);
            }
            return true;
        });
    }

    /// @return the image's descriptor in the registry
    private Descriptor push(BuildProgress progress, BuildSession session, StoredImage image, List<Reference> names)
            throws IOException, InterruptedException {
        if (names.isEmpty()) {
            throw new BuildException("tag is needed when pushing to registry");
        }
        Descriptor pushed = images.descriptor(image);
        for (Reference name : names) {
            pushed = progress.show(
                    "pushing " + name,
                    task -> images.push(
                            name,
                            image,
                            session.credentials(name),
                            line -> line.id()
                                    .ifPresent(layer -> line.amount()
                                            .ifPresent(amount -> task.reached(
                                                    layer,
                                                    amount.current(),
                                                    amount.total(),
                                                    amount.current() >= amount.total())))));
        }
        return pushed;
    }

    /// An image whose files go into a directory of the output.
    private record Part(String directory, StoredImage image) {}

    private List<Part> parts(StoredImage image, Exporter exporter) throws IOException {
        boolean isMulti = Frontend.isMultiPlatform(image);
        boolean isSplit = Booleans.isTrue(exporter.getAttrsOrDefault("platform-split", String.valueOf(isMulti)));
        List<Part> parts = new ArrayList<>();
        for (StoredImage each : isMulti ? images.store().members(image) : List.of(image)) {
            // A base image may name any platform.
            String platform = images.store().platform(each).toString().replaceAll("[^A-Za-z0-9.-]", "_");
            parts.add(new Part(isSplit ? platform : ".", each));
        }
        if (parts.size() > 1 && !isSplit) {
            throw RealBuildkit.needed("platform-split=false with several platforms");
        }
        return parts;
    }

    private void files(BuildProgress progress, BuildSession session, List<Part> parts, boolean isDirectory, int output)
            throws IOException, InterruptedException {
        try (Builds.TemporaryDirectory temporary = builds.temporaryDirectory()) {
            Path archive = temporary.directory().resolve("files.tar");
            boolean _ =
                    progress.show(isDirectory ? "exporting to client directory" : "exporting to client tarball", _ -> {
                        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive), 1 << 16)) {
                            TarWriter tar = new TarWriter(out);
                            for (Part part : parts) {
                                containers.filesOf(Optional.of(part.image()), () -> {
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

    /// Source of the names: BuildKit's `exporter/containerimage/exptypes`.
    ///
    /// An image that was not pushed is identified by its id, because compose compares that with the output of
    /// `docker inspect`.
    ///
    /// @param pushed the image's descriptor in a registry
    private Map<String, String> facts(StoredImage image, Optional<Descriptor> pushed) throws IOException {
        Descriptor descriptor = pushed.isPresent() ? pushed.get() : images.descriptor(image);
        String json = JsonMapper.shared()
                .createObjectNode()
                .put("mediaType", descriptor.mediaType())
                .put("digest", descriptor.digest().toString())
                .put("size", descriptor.size())
                .toString();
        return Map.of(
                "containerimage.config.digest",
                image.configuration().id(),
                "containerimage.digest",
                pushed.map(own -> own.digest().toString())
                        .orElse(image.configuration().id()),
                "containerimage.descriptor",
                Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8)));
    }
}
