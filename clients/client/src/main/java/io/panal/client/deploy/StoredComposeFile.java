package io.panal.client.deploy;

import io.panal.api.Hashes;
import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The compose file that the dashboard deployed last. The file is stored as a config of the stack, so `stack rm`
/// removes the file.
///
/// @param number the sequence number; config names are unique, so only one client can store each number
/// @param variables the variables in the format of `.env`
public record StoredComposeFile(long number, String text, String variables, String createdAt) {

    /// The longest stack name used unchanged in the config's name. A longer name is truncated and gets a hash.
    private static final int STACK_NAME_LENGTH_MAX = 40;

    /// Fetches the newest stored compose file of a stack; empty if there is none.
    public static Optional<StoredComposeFile> read(EngineClient engine, String stack) throws IOException {
        Optional<JsonObject> newest =
                listConfigs(engine, stack).stream().max(Comparator.comparingLong(StoredComposeFile::numberOf));
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        SecretView config = new SecretView(newest.get());
        JsonObject content = JsonObject.of(Json.read(Base64.getDecoder().decode(config.data())));
        return Optional.of(new StoredComposeFile(
                numberOf(config), content.text("File"), content.text("Variables"), config.createdAt()));
    }

    /// Stores this compose file as a swarm config, and deletes the stack's previous files.
    ///
    /// @return false if another client has already stored a file with the same or a higher version number
    public boolean store(EngineClient engine, String stack) throws IOException {
        String start =
                stack.length() <= STACK_NAME_LENGTH_MAX ? stack : "%.31s-%.8s".formatted(stack, Hashes.hex(stack));
        byte[] content =
                Json.plain(Map.of("File", text, "Variables", variables)).getBytes(StandardCharsets.UTF_8);
        List<JsonObject> previous = listConfigs(engine, stack);
        if (previous.stream().anyMatch(config -> numberOf(config) >= number)) {
            return false;
        }
        try {
            engine.post(
                    Operation.CONFIG_CREATE,
                    Map.of(
                            "Name", start + "_compose-file_" + number,
                            "Labels", Map.of(CurrentStack.LABEL, stack, Label.STACK_FILE.key(), Long.toString(number)),
                            "Data", Base64.getEncoder().encodeToString(content)));
        } catch (RefusedException refused) {
            if (FailureKind.of(refused) == FailureKind.OVERTAKEN) {
                return false;
            }
            throw refused;
        }
        for (JsonObject config : previous) {
            engine.delete(Operation.CONFIG_REMOVE, config.text("ID"));
        }
        return true;
    }

    /// Returns whether a swarm config holds a compose file that the dashboard stored.
    static boolean isComposeFile(JsonObject config) {
        return numberOf(config) > 0;
    }

    /// Fetches the swarm configs that hold a stack's stored compose files.
    private static List<JsonObject> listConfigs(EngineClient engine, String stack) throws IOException {
        return engine.list(CurrentStack.listRequest(Operation.CONFIG_LIST, stack)).stream()
                .filter(StoredComposeFile::isComposeFile)
                .toList();
    }

    /// Returns the sequence number of the compose file stored in a config; zero for other configs.
    private static long numberOf(JsonObject config) {
        String number = config.strings("Spec.Labels").getOrDefault(Label.STACK_FILE.key(), "");
        return number.matches("[0-9]{1,9}") ? Long.parseLong(number) : 0;
    }
}
