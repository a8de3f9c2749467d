package io.panal.client.deploy;

import io.panal.api.Hashes;
import io.panal.api.model.Label;
import io.panal.api.model.StackRecord;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ReleaseView;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A compose file that the dashboard has deployed. The file is stored as a config of the stack, so `stack rm`
/// removes the file.
///
/// @param number the sequence number; config names are unique, so only one client can store each number
/// @param variables the variables in the format of `.env`
public record StoredComposeFile(long number, String text, String variables, String createdAt) {

    /// The longest stack name used unchanged in the config's name. A longer name is truncated and gets a hash.
    private static final int STACK_NAME_LENGTH_MAX = 40;

    /// The number of a stack's newest files that the swarm keeps, for a return to their releases.
    private static final int KEPT_MAX = 5;

    /// Returns the compose files among a stack's configs, the newest first.
    static List<StoredComposeFile> findAll(List<SecretView> configs) throws IOException {
        List<StoredComposeFile> files = new ArrayList<>();
        for (SecretView config : configs) {
            if (isComposeFile(config)) {
                JsonObject content = JsonObject.of(Json.read(Base64.getDecoder().decode(config.data())));
                files.add(new StoredComposeFile(
                        numberOf(config), content.text("File"), content.text("Variables"), config.createdAt()));
            }
        }
        files.sort(Comparator.comparingLong(StoredComposeFile::number).reversed());
        return files;
    }

    /// Returns the file of the release that runs: the newest one that no return and no rollback has undone. Empty
    /// if the stack has returned to a release from before all files.
    ///
    /// @param files the stack's files, the newest first
    /// @param releases the stack's releases, the newest first
    static Optional<StoredComposeFile> findInEffect(List<StoredComposeFile> files, List<ReleaseView> releases) {
        List<StoredComposeFile> left = files;
        for (int at = 0; at < releases.size() && !left.isEmpty(); at++) {
            ReleaseView release = releases.get(at);
            if (left.getFirst().isAfter(release)) {
                break;
            }
            boolean isRolledBack = release.verdict().equals(StackRecord.Verdict.ROLLED_BACK.word());
            if (release.returnsTo() > 0 || isRolledBack) {
                long restored = isRolledBack ? release.releaseNumber() - 1 : release.returnsTo();
                List<ReleaseView> earlier = releases.stream()
                        .filter(other -> other.releaseNumber() <= restored)
                        .toList();
                left = left.stream()
                        .filter(file -> !earlier.isEmpty() && !file.isAfter(earlier.getFirst()))
                        .toList();
                at = releases.size() - earlier.size() - 1;
            }
        }
        return left.stream().findFirst();
    }

    private boolean isAfter(ReleaseView release) {
        return Instant.parse(createdAt).isAfter(release.creationTime());
    }

    /// Stores this compose file as a swarm config, and deletes the stack's oldest files.
    ///
    /// @param spared the number of a file that stays whatever its age; 0 for none
    /// @return false if another client has already stored a file with the same or a higher version number
    public boolean store(EngineClient engine, String stack, long spared) throws IOException {
        String start =
                stack.length() <= STACK_NAME_LENGTH_MAX ? stack : "%.31s-%.8s".formatted(stack, Hashes.hex(stack));
        byte[] content =
                Json.plain(Map.of("File", text, "Variables", variables)).getBytes(StandardCharsets.UTF_8);
        List<SecretView> previous = listConfigs(engine, stack);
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
        for (SecretView config : previous) {
            if (numberOf(config) <= number - KEPT_MAX && numberOf(config) != spared) {
                engine.delete(Operation.CONFIG_REMOVE, config.id());
            }
        }
        return true;
    }

    /// Returns whether a swarm config holds a compose file that the dashboard stored.
    static boolean isComposeFile(SecretView config) {
        return numberOf(config) > 0;
    }

    /// Fetches the swarm configs that hold a stack's stored compose files.
    private static List<SecretView> listConfigs(EngineClient engine, String stack) throws IOException {
        return SecretView.listOf(engine.list(CurrentStack.listRequest(Operation.CONFIG_LIST, stack))).stream()
                .filter(StoredComposeFile::isComposeFile)
                .toList();
    }

    /// Returns the sequence number of the compose file stored in a config; zero for other configs.
    private static long numberOf(SecretView config) {
        String number = config.spec().labels().getOrDefault(Label.STACK_FILE.key(), "");
        return number.matches("[0-9]{1,9}") ? Long.parseLong(number) : 0;
    }
}
