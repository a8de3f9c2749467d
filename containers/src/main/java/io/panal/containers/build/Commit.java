package io.panal.containers.build;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Creates an image from a container or from an archive, without a Dockerfile.
///
/// @param changes instructions of a Dockerfile that change no files
/// @param names for the image in the store
public record Commit(String comment, String author, List<String> changes, List<String> names) {
    private static final Set<String> CHANGES = Set.of(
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
    public StoredImage of(Containers containers, Container container) throws IOException {
        // The image's name may belong to another image now.
        StoredImage image = containers.images().describe(container.image());
        ImageDraft draft = ImageDraft.of(containers.images(), image);
        take(draft, container);
        change(draft, String.join(" ", container.plan().process().command().orElse(List.of())));
        try (var making = containers.images().begin()) {
            ImageLayer layer = containers.changes(container.id(), making);
            List<ImageLayer> layers = ImageLayer.appended(containers.images().layers(image), layer);
            return making.compose(layers, draft.document(), names);
        }
    }

    /// Creates an image from an uncompressed archive.
    ///
    /// @param architecture of the files, in Go's form: `amd64`
    public StoredImage of(Containers containers, Path archive, String architecture) throws IOException {
        ImageDraft draft = ImageDraft.scratch();
        draft.architecture(architecture);
        change(draft, "");
        try (var making = containers.images().begin()) {
            return making.compose(List.of(making.layer(archive)), draft.document(), names);
        }
    }

    private void change(ImageDraft draft, String by) throws BuildException {
        Metadata metadata = new Metadata();
        var budget = new TextBudget();
        for (String change : changes) {
            String word = change.strip().split("\\s+", 2)[0];
            if (!CHANGES.contains(word.toUpperCase(Locale.ROOT))) {
                throw new BuildException(word + " is not a valid change command");
            }
            String _ = metadata.apply(Dockerfile.instruction(change, budget), draft, draft.environment());
        }
        if (!author.isEmpty()) {
            draft.author(author);
        }
        draft.step(by, comment, false, Instant.now());
    }

    private static void take(ImageDraft draft, Container container) {
        ProcessPlan process = container.plan().process();
        process.entrypoint().ifPresent(words -> {
            draft.words("Entrypoint", words);
            draft.words("Cmd", List.of());
        });
        process.command().ifPresent(words -> draft.words("Cmd", words));
        for (String pair : process.environment()) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                draft.environment(parts[0], parts[1]);
            }
        }
        process.directory().ifPresent(directory -> draft.text("WorkingDir", directory));
        process.user().ifPresent(user -> draft.text("User", user));
        process.stopSignal().ifPresent(signal -> draft.text("StopSignal", signal));
        container.plan().labels().forEach(draft::label);
    }
}
