package io.panal.builder.dockerfile;

import io.panal.api.codec.Codec;
import io.panal.api.host.ContainerConfig;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Creates an image from a container (`docker commit`) or from an archive (`docker import`), without a Dockerfile.
///
/// @param changes the Dockerfile instructions to apply, which must not change files
/// @param names the names for the image in the store
public record Commit(String comment, String author, List<String> changes, List<String> names) {
    /// The Dockerfile instructions that `--change` accepts in `docker commit` and `docker import`.
    private static final Set<String> ALLOWED_INSTRUCTIONS = Set.of(
            "CMD",
            "ENTRYPOINT",
            "ENV",
            "EXPOSE",
            "HEALTHCHECK",
            "LABEL",
            "ONBUILD",
            "STOPSIGNAL",
            "USER",
            "VOLUME",
            "WORKDIR");

    /// Creates an image from a container's files and settings.
    ///
    /// @param settings the settings to apply; later entries win, and empty fields change nothing
    public StoredImage fromContainer(Containers containers, Container container, List<ContainerConfig> settings)
            throws IOException {
        // The image's name may belong to another image now.
        StoredImage image = containers.images().describe(container.image());
        ImageDraft draft = ImageDraft.of(containers.images(), image);
        draft.recordParent(image.configuration().id());
        container.plan().labels().forEach(draft::setLabel);
        settings.forEach(config -> applySettings(draft, config));
        applyChanges(
                draft, String.join(" ", container.plan().process().command().orElse(List.of())));
        try (var imageImport = containers.images().beginImport()) {
            ImageLayer layer = containers.files().diffToLayer(container.id(), imageImport);
            List<ImageLayer> layers =
                    ImageLayer.withTopLayer(containers.images().layers(image), layer);
            return imageImport.createImage(layers, draft.document(), names);
        }
    }

    /// Creates a single-layer image from an uncompressed tar archive.
    ///
    /// @param platform the platform of the programs in the archive
    public StoredImage fromArchive(Containers containers, Path archive, Platform platform) throws IOException {
        ImageDraft draft = ImageDraft.scratch();
        draft.setPlatform(platform);
        applyChanges(draft, "");
        try (var making = containers.images().beginImport()) {
            return making.createImage(List.of(making.addLayer(archive)), draft.document(), names);
        }
    }

    /// Applies the `--change` instructions and the author to the image configuration, and adds a history entry.
    private void applyChanges(ImageDraft draft, String createdBy) throws BuildException {
        Metadata metadata = new Metadata();
        var budget = new TextBudget();
        for (String change : changes) {
            String word = change.strip().split("\\s+", 2)[0];
            if (!ALLOWED_INSTRUCTIONS.contains(word.toUpperCase(Locale.ROOT))) {
                throw new BuildException(word + " is not a valid change command");
            }
            String _ = metadata.apply(Dockerfile.parseInstruction(change, budget), draft, draft.environment());
        }
        if (!author.isEmpty()) {
            draft.setAuthor(author);
        }
        draft.addHistoryEntry(createdBy, comment, false, Instant.now());
    }

    /// Copies a container's non-empty settings, such as command, environment and labels, into the image
    /// configuration.
    private static void applySettings(ImageDraft draft, ContainerConfig settings) {
        ContainerConfig.Command process = settings.command();
        List<String> entrypoint = process.entrypoint().orElse(List.of());
        if (process.entrypoint().isPresent()) {
            draft.setConfigList("Entrypoint", entrypoint.equals(List.of("")) ? List.of() : entrypoint);
        }
        if (!entrypoint.isEmpty()) {
            draft.setConfigList("Cmd", List.of());
        }
        if (!process.cmd().isEmpty()) {
            draft.setConfigList("Cmd", process.cmd());
        }
        for (String pair : process.env()) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                draft.setEnvironmentVariables(Map.of(parts[0], parts[1]));
            }
        }
        replaceUnlessEmpty(draft, "WorkingDir", process.workingDir());
        replaceUnlessEmpty(draft, "User", process.user());
        replaceUnlessEmpty(draft, "StopSignal", process.stopSignal());
        settings.labels().forEach(draft::setLabel);
        settings.exposedPorts().keySet().forEach(port -> draft.addToConfigSet("ExposedPorts", port));
        settings.volumes().keySet().forEach(path -> draft.addToConfigSet("Volumes", path));
        settings.healthcheck().ifPresent(check -> draft.merge("Healthcheck", Codec.JSON.tree(check)));
    }

    /// Sets a string field of the image configuration, unless `text` is empty.
    private static void replaceUnlessEmpty(ImageDraft draft, String key, String text) {
        if (!text.isEmpty()) {
            draft.setConfigString(key, text);
        }
    }
}
