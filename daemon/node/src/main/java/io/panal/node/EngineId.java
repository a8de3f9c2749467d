package io.panal.node;

import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/// Stores the engine's unique ID, which `docker info` shows and which survives restarts.
final class EngineId {
    private EngineId() {}

    /// Reads the engine's ID from the data root, or generates and stores a UUID at the first start.
    static String loadOrCreate(Path data) throws IOException {
        DurableFile file = new DurableFile(data.resolve("engine-id"));
        Optional<byte[]> kept = file.read();
        if (kept.isPresent()) {
            return new String(kept.get(), StandardCharsets.UTF_8).strip();
        }
        String fresh = UUID.randomUUID().toString();
        file.write(fresh.getBytes(StandardCharsets.UTF_8));
        return fresh;
    }
}
