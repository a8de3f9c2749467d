package io.panal.builder.buildkit;

import io.panal.api.text.Booleans;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.containers.images.ImageForm;
import io.panal.containers.images.ImageForm.Annotation;
import io.panal.containers.images.ImageForm.AnnotationTarget;
import io.panal.containers.images.LayerCompression;
import io.panal.containers.store.Compression;
import io.panal.images.manifest.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the exporter options that set an image's compression, media types and annotations.
///
/// Source: BuildKit's `exporter/containerimage`, as run by Docker 28.5 with the containerd image store.
final class OutputForms {
    /// Matches an exporter option `annotation[-TYPE][[PLATFORM]].KEY`, and captures the three parts.
    private static final Pattern ANNOTATION =
            Pattern.compile("annotation(?:-([a-z-]+))?(?:\\[([A-Za-z0-9_/-]+)])?\\.(\\S+)");
    /// The `--output` options that set layer compression and media types.
    private static final List<String> FORMAT_OPTIONS =
            List.of("compression", "compression-level", "force-compression", "oci-mediatypes");

    private OutputForms() {}

    /// Returns whether an exporter option sets compression, media types or an annotation, and so is parsed by
    /// [#of].
    static boolean isFormOption(String option) {
        return FORMAT_OPTIONS.contains(option) || ANNOTATION.matcher(option).matches();
    }

    /// Parses an image's compression, media types and annotations from the `--output` options.
    static ImageForm of(Map<String, String> options) throws BuildException {
        List<Annotation> annotations = new ArrayList<>();
        for (Map.Entry<String, String> option : options.entrySet()) {
            Matcher key = ANNOTATION.matcher(option.getKey());
            if (key.matches()) {
                annotations.add(annotation(key, option.getValue()));
            }
        }
        boolean needsOci = annotations.stream().anyMatch(annotation -> annotation.place() != AnnotationTarget.MANIFEST);
        return new ImageForm(
                new LayerCompression(
                        compression(options),
                        compressionLevel(options),
                        parseBoolean(options, "force-compression", false)),
                annotations,
                !parseBoolean(options, "oci-mediatypes", true) && !needsOci);
    }

    /// Converts a matched `annotation...` exporter option to an OCI annotation with target and platform.
    private static Annotation annotation(Matcher key, String value) throws BuildException {
        String type = key.group(1) == null ? "manifest" : key.group(1);
        Optional<Platform> platform = BuildPlatform.parse(key.group(2) == null ? "" : key.group(2));
        return switch (type) {
            case "manifest" -> new Annotation(AnnotationTarget.MANIFEST, platform, key.group(3), value);
            case "manifest-descriptor" ->
                new Annotation(AnnotationTarget.MANIFEST_DESCRIPTOR, platform, key.group(3), value);
            case "index" -> new Annotation(AnnotationTarget.INDEX, Optional.empty(), key.group(3), value);
            case "index-descriptor" ->
                new Annotation(AnnotationTarget.INDEX_DESCRIPTOR, Optional.empty(), key.group(3), value);
            default ->
                throw new BuildException(
                        "unrecognized annotation type %s: use manifest, manifest-descriptor, index or index-descriptor"
                                .formatted(type));
        };
    }

    /// Parses the exporter option `compression`, which defaults to gzip.
    private static Compression compression(Map<String, String> options) throws BuildException {
        String name = options.getOrDefault("compression", "gzip");
        return switch (name) {
            case "uncompressed" -> Compression.NONE;
            case "gzip" -> Compression.GZIP;
            case "zstd" -> Compression.ZSTD;
            case "estargz" -> throw UnsupportedFeatures.requiresBuildkit("compression=estargz");
            default ->
                throw new BuildException(
                        "unsupported compression type %s: use gzip, zstd or uncompressed".formatted(name));
        };
    }

    private static Optional<Integer> compressionLevel(Map<String, String> options) throws BuildException {
        Optional<String> level = Optional.ofNullable(options.get("compression-level"));
        if (level.isPresent() && !level.get().matches("[-+]?[0-9]{1,9}")) {
            throw new BuildException("non-integer value %s specified for compression-level".formatted(level.get()));
        }
        return level.map(Integer::valueOf);
    }

    /// Parses a boolean exporter option. An option with an empty value is true.
    private static boolean parseBoolean(Map<String, String> options, String name, boolean defaultValue)
            throws BuildException {
        String text = options.getOrDefault(name, String.valueOf(defaultValue));
        return text.isEmpty()
                || Booleans.parse(text)
                        .orElseThrow(
                                () -> new BuildException("non-bool value %s specified for %s".formatted(text, name)));
    }
}
