package io.panal.containers.lifecycle;

import io.panal.api.text.ImageNames;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.HostFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Writes `config.v2.json` beside a container's log, from which log collectors identify the container.
///
/// The file has the few fields of dockerd's file that collectors read, under the same names. The daemon never
/// reads these fields.
final class CollectorFile {
    /// The name of dockerd's container metadata file, which log collectors read.
    private static final String NAME = "config.v2.json";

    private CollectorFile() {}

    /// Writes a container's `config.v2.json` atomically, unless the content is unchanged.
    ///
    /// @param directory the container's own directory
    static void write(Path directory, ContainerPlan plan, String image, Instant createdAt) throws IOException {
        ObjectNode file = JsonMapper.shared().createObjectNode();
        file.put("ID", plan.id());
        file.put("Created", createdAt.toString());
        file.put("Name", "/" + plan.name());
        file.put("Image", image);
        file.put("LogPath", directory.resolve(plan.id() + "-json.log").toString());
        ObjectNode configuration = file.putObject("Config");
        configuration.put("Hostname", plan.host().names().hostname());
        // The name as users write it.
        configuration.put("Image", ImageNames.familiar(plan.image()));
        ObjectNode labels = configuration.putObject("Labels");
        new TreeMap<>(plan.labels()).forEach(labels::put);
        String text = file.toString();
        if (HostFiles.hasContent(directory.resolve(NAME), text)) {
            return;
        }
        Path fresh = directory.resolve(NAME + ".new");
        Files.writeString(fresh, text);
        Files.move(fresh, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    }
}
