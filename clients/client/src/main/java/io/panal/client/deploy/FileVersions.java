package io.panal.client.deploy;

import io.panal.api.Hashes;
import io.panal.api.model.Label;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Maps each file of a stack to the secret or config that has the file's current content.
///
/// Secrets and configs are immutable, so a changed file becomes a new object. The first version has the plain name
/// that the docker client also uses; later versions have a content hash appended.
///
/// @param versions the versions by kind and by the name in the compose file
record FileVersions(Map<ObjectKind, Map<String, FileVersion>> versions) {

    /// The maximum length of a secret's or config's name, including the hash suffix.
    private static final int NAME_LENGTH_MAX = 64;
    /// The length of the content hash appended to the name of a changed secret or config.
    private static final int HASH_DIGITS = 8;

    /// The existing or future secret or config that holds a file's current content.
    sealed interface FileVersion {
        /// Returns the name of the secret or config in the swarm.
        String name();

        /// A secret or config that already exists with the desired content.
        record Existing(String name, SecretView object) implements FileVersion {}

        /// A secret or config that must be created.
        ///
        /// @param previous the newest version with other content; empty if there is none
        record ToCreate(String name, JsonObject body, SecretView previous) implements FileVersion {}
    }

    /// A stack's present secrets or configs, by their names with and without the version suffix.
    ///
    /// @param compared whether a secret has its file's content, by ID, as far as that is known in advance
    private record Stored(
            Map<String, JsonObject> byName, Map<String, List<SecretView>> byBaseName, Map<String, Boolean> compared) {
        Stored(Map<String, JsonObject> byName) {
            this(
                    byName,
                    byName.values().stream()
                            .map(SecretView::new)
                            .collect(Collectors.groupingBy(FileVersions::baseName, TreeMap::new, Collectors.toList())),
                    Map.of());
        }

        /// Compares these secrets with their files, because a request for each secret is slow.
        Stored compareSecrets(ParallelRequests requests, TargetStack target) throws IOException {
            List<SecretContents.Comparison> comparisons = new ArrayList<>();
            for (SecretView.Spec file : SecretView.Spec.listOf(target.of(ObjectKind.SECRET))) {
                List<SecretView> versions = byBaseName.getOrDefault(file.name(), List.of());
                if (!file.data().isEmpty()
                        && StackSettings.findNewestStored(versions).isEmpty()) {
                    versions.forEach(secret -> comparisons.add(new SecretContents.Comparison(secret, file.data())));
                }
            }
            ParallelRequests.EngineCall<Map<String, Boolean>> call =
                    engine -> SecretContents.compareAll(engine, comparisons);
            return new Stored(byName, byBaseName, requests.runAll(List.of(call)).getFirst());
        }

        /// Returns whether an existing secret or config has the data and drivers of the desired file.
        boolean hasSameContent(EngineClient engine, ObjectKind kind, SecretView object, SecretView.Spec file)
                throws IOException {
            boolean sameDrivers = object.spec().templatingName().equals(file.templatingName())
                    && object.spec().driverName().equals(file.driverName());
            if (!sameDrivers || kind == ObjectKind.CONFIG) {
                return sameDrivers && object.data().equals(file.data());
            }
            Boolean isEqual = compared.get(object.id());
            return file.data().isEmpty()
                    || (isEqual == null ? SecretContents.isEqual(engine, object, file.data()) : isEqual);
        }
    }

    /// Determines for each secret and config of a stack whether an existing version has the desired content, or a
    /// new version is needed.
    static FileVersions read(ParallelRequests requests, TargetStack target, CurrentStack present) throws IOException {
        List<ParallelRequests.EngineCall<FileVersion>> works = new ArrayList<>();
        for (ObjectKind kind : ObjectKind.FILES) {
            var stored = new Stored(present.of(kind));
            Stored existing = kind == ObjectKind.SECRET ? stored.compareSecrets(requests, target) : stored;
            for (SecretView.Spec file : SecretView.Spec.listOf(target.of(kind))) {
                works.add(engine -> resolveVersion(engine, kind, file, existing));
            }
        }
        List<FileVersion> found = requests.runAll(works);
        Map<ObjectKind, Map<String, FileVersion>> held = new EnumMap<>(ObjectKind.class);
        int at = 0;
        for (ObjectKind kind : ObjectKind.FILES) {
            Map<String, FileVersion> named = new TreeMap<>();
            for (SecretView.Spec file : SecretView.Spec.listOf(target.of(kind))) {
                named.put(file.name(), found.get(at));
                at++;
            }
            held.put(kind, named);
        }
        return new FileVersions(held);
    }

    /// Returns the chosen version of each secret or each config, by unversioned name.
    Map<String, FileVersion> of(ObjectKind kind) {
        return versions.getOrDefault(kind, Map.of());
    }

    /// Returns the name of a secret or config without the version suffix.
    static String baseName(SecretView object) {
        String file = object.spec().labels().getOrDefault(Label.VERSION_OF.key(), "");
        return file.isEmpty() ? object.spec().name() : file;
    }

    /// Finds the existing secret or config with the file's content, or plans a new object, with a hash suffix if
    /// the name is taken.
    private static FileVersion resolveVersion(
            EngineClient engine, ObjectKind kind, SecretView.Spec file, Stored existing) throws IOException {
        String name = file.name();
        List<SecretView> versions = existing.byBaseName().getOrDefault(name, List.of());
        SecretView stored = kind == ObjectKind.SECRET
                ? StackSettings.findNewestStored(versions).get(name)
                : null;
        if (stored != null) {
            return new FileVersion.Existing(stored.name(), stored);
        }
        SecretView previous = new SecretView(JsonObject.empty());
        for (SecretView object : versions) {
            if (object.createdAt().compareTo(previous.createdAt()) > 0) {
                previous = object;
            }
            if (existing.hasSameContent(engine, kind, object, file)) {
                return new FileVersion.Existing(object.spec().name(), object);
            }
        }
        if (!existing.byName().containsKey(name)) {
            return new FileVersion.ToCreate(name, file, previous);
        }
        String hash = hash(kind == ObjectKind.SECRET ? engine.swarm().id() : "", file);
        String version = name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX - HASH_DIGITS - 1)) + "_" + hash;
        JsonObject body = file.copy().put("Name", version);
        body.make("Labels").put(Label.VERSION_OF.key(), name);
        return new FileVersion.ToCreate(version, body, previous);
    }

    /// Returns the content hash for a version's name. A secret's hash is salted with the swarm's ID, so that the
    /// name alone cannot confirm a guessed content.
    private static String hash(String swarm, SecretView.Spec file) {
        String all = String.join("\n", swarm, Json.plain(file.at("Templating")), file.name(), file.data());
        return Hashes.hex(all).substring(0, HASH_DIGITS);
    }
}
