package io.panal.core.manager.control;

import io.panal.api.model.Config;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.PrunedFile;
import io.panal.core.store.View;
import io.panal.core.volume.BackupSecrets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Validates and applies the commands that create, relabel and remove secrets and configs.
final class FileControl {
    /// Matches a valid name of a secret or config.
    private static final Pattern VALID_NAME = Pattern.compile("^[a-zA-Z0-9]+(?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?$");
    /// Limits the length of the name of a secret or config.
    private static final int NAME_LENGTH_MAX = 64;

    /// Docker's size limit for a secret, which must be smaller than this number of bytes. The limit for a config
    /// is 1000 KiB (oracle: 605, 619).
    private static final long SECRET_BYTES_LIMIT = 512_000;

    /// Docker's exclusive upper bound for a config's decoded size.
    private static final long CONFIG_BYTES_LIMIT = 1_024_000;

    private FileControl() {}

    /// Stores a new secret, unless the name or size is invalid, or the name is taken.
    static Response create(Command.CreateSecret command, Turn turn) {
        Secret.SecretSpec spec = command.spec();
        return validateCreate(
                        "secret",
                        spec.name(),
                        turn.view().secretNamed(spec.name()).isPresent(),
                        spec.driver().isPresent() ? 1 : decodedBytes(spec.data()),
                        SECRET_BYTES_LIMIT)
                .orElseGet(() -> {
                    turn.countPayload(spec.data().length());
                    turn.put(Secret.create(command.id(), spec));
                    return Responses.success(command.id());
                });
    }

    /// Stores a new config, unless the name or size is invalid, or the name is taken.
    static Response create(Command.CreateConfig command, Turn turn) {
        Config.ConfigSpec spec = command.spec();
        return validateCreate(
                        "config",
                        spec.name(),
                        turn.view().configNamed(spec.name()).isPresent(),
                        decodedBytes(spec.data()),
                        CONFIG_BYTES_LIMIT)
                .orElseGet(() -> {
                    turn.countPayload(spec.data().length());
                    turn.put(Config.create(command.id(), spec));
                    return Responses.success(command.id());
                });
    }

    /// Returns an error response if a new secret or config has an invalid name or size, or the name is taken.
    private static Optional<Response> validateCreate(String kind, String name, boolean exists, long bytes, long limit) {
        if (name.length() > NAME_LENGTH_MAX || !VALID_NAME.matcher(name).matches()) {
            return Optional.of(
                    Responses.invalid("invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start"
                            + " and end character must be [a-zA-Z0-9]"));
        }
        if (bytes <= 0 || bytes >= limit) {
            return Optional.of(
                    Responses.invalid("%s data must be larger than 0 and less than %d bytes".formatted(kind, limit)));
        }
        return exists
                ? Optional.of(Responses.alreadyExists("%s %s already exists".formatted(kind, name)))
                : Optional.empty();
    }

    /// Computes the decoded size of a Base64 string, without decoding.
    private static long decodedBytes(String base64) {
        long padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
        return base64.length() / 4L * 3 - padding;
    }

    /// Updates the labels of a secret or config, or returns an error if the object is missing or has another
    /// version.
    ///
    /// @param put the callback that stores the object with the new labels
    static <T extends Stored<T>> Response relabel(
            String kind, Optional<T> found, Id<T> id, long version, Consumer<T> put) {
        if (found.isEmpty()) {
            return Responses.notFound(kind, id);
        }
        if (Responses.isOutOfSequence(found.get(), version)) {
            return Responses.OUT_OF_SEQUENCE;
        }
        put.accept(found.get());
        return Responses.success(id);
    }

    /// Returns the secret with the labels and records of an update.
    static Secret applyUpdate(Secret secret, Command.UpdateSecret update) {
        Secret next = update.alerts().map(secret::withAlerts).orElse(secret).withLabels(update.labels());
        return update.marksBackups() ? next.markHasBackups() : next;
    }

    /// Returns the services that mount a volume whose backup repository is defined by this secret.
    private static Stream<Service> servicesBackedUpTo(Id<?> secret, String name, View view) {
        return view.findSecretReferrers(Kind.VOLUME, name).stream()
                .filter(volume -> view.repositoryNamed(VolumeSettings.of(volume).repository(), volume.labels())
                        .filter(found -> found.id().equals(secret))
                        .isPresent())
                .flatMap(volume -> view.servicesMounting(volume.name()).stream());
    }

    /// Removes an unused secret. Unless a deployment is pruning the secret, the copies in the stack's history are
    /// deleted too.
    static Response remove(Command.RemoveSecret command, Turn turn) {
        Optional<Secret> file = command.isPruned()
                ? Optional.empty()
                : findWithPruned(Kind.SECRET, Secret.class, command.id(), turn.view());
        Optional<String> name = turn.view()
                .secrets()
                .find(command.id())
                .map(secret -> secret.spec().name());
        boolean opensBackups = !command.isForced()
                && turn.view()
                        .secrets()
                        .find(command.id())
                        .filter(secret -> BackupSecrets.isNeeded(secret, turn.view()))
                        .isPresent();
        if (opensBackups) {
            return findUse("secret", name.orElseThrow(), command.id(), turn.view())
                    .orElseGet(() -> new Response.Conflict(
                            ServiceCheckText.SECRET_HAS_BACKUP_PASSWORD.format(name.orElseThrow())));
        }
        return deleteCopies(
                file.flatMap(PrunedFile::of), remove("secret", name, command.id(), Kind.SECRET, turn), turn);
    }

    /// Removes an unused config. Unless a deployment is pruning the config, the copies in the stack's history are
    /// deleted too.
    static Response remove(Command.RemoveConfig command, Turn turn) {
        Optional<Config> file = command.isPruned()
                ? Optional.empty()
                : findWithPruned(Kind.CONFIG, Config.class, command.id(), turn.view());
        Optional<String> name = turn.view()
                .configs()
                .find(command.id())
                .map(config -> config.spec().name());
        return deleteCopies(
                file.flatMap(PrunedFile::of), remove("config", name, command.id(), Kind.CONFIG, turn), turn);
    }

    /// Deletes a secret or config, unless a service, a backup, a route or a moving address uses the object.
    ///
    /// @param name the name of the object to remove; empty if the object does not exist
    private static <T extends Stored<T>> Response remove(
            String kind, Optional<String> name, Id<T> id, Kind<T> table, Turn turn) {
        if (name.isEmpty()) {
            return Responses.notFound(kind, id);
        }
        Optional<Response> use = findUse(kind, name.get(), id, turn.view());
        if (use.isPresent()) {
            return use.get();
        }
        turn.delete(table, id);
        return Responses.success(id);
    }

    /// Returns the refusal to remove a secret or config that is in use; empty if nothing uses the object.
    private static Optional<Response> findUse(String kind, String name, Id<?> id, View view) {
        List<String> users = Stream.of(
                        view.servicesUsingFile(id).stream(),
                        servicesBackedUpTo(id, name, view),
                        RouteControl.servicesUsingSecret(id, view))
                .flatMap(services -> services)
                .map(service -> service.spec().name())
                .distinct()
                .sorted()
                .toList();
        if (!users.isEmpty()) {
            return Optional.of(Responses.invalid("%s '%s' is in use by the following service%s: %s"
                    .formatted(
                            kind,
                            name,
                            users.size() == 1 ? "" : "s",
                            users.stream().collect(Collectors.joining(", ")))));
        }
        if (kind.equals("secret") && view.httpsSettings().secrets().contains(name)) {
            return Optional.of(Responses.invalid(ServiceCheckText.SECRET_OF_ROUTE_SETTINGS.format(name)));
        }
        if (kind.equals("secret")
                && view.movingAddresses().stream()
                        .anyMatch(address -> address.hook().equals(name))) {
            return Optional.of(Responses.invalid(ServiceCheckText.SECRET_OF_ADDRESS_HOOK.format(name)));
        }
        if (kind.equals("secret")
                && view.dashboard().map(Dashboard::certificate).equals(Optional.of(name))) {
            return Optional.of(Responses.invalid(ServiceCheckText.SECRET_OF_DASHBOARD.format(name)));
        }
        return Optional.empty();
    }

    /// Finds a secret or config by ID, including a pruned object that remains only in a stack's history.
    static <T extends Stored<T>> Optional<T> findWithPruned(Kind<T> table, Class<T> type, Id<T> id, View view) {
        return view.table(table)
                .find(id)
                .or(() -> PrunedFile.all(type, view)
                        .filter(file -> file.id().equals(id))
                        .findFirst());
    }

    /// Deletes a removed secret or config from the stack's history too, so that no rollback restores the object.
    ///
    /// @param file the secret or config; empty if unknown, or if pruned by a deployment
    /// @param removal the result of removing the live object
    private static Response deleteCopies(Optional<PrunedFile> file, Response removal, Turn turn) {
        boolean isGone = removal instanceof Response.Done || removal instanceof Response.Missing;
        if (file.isEmpty() || !isGone) {
            return removal;
        }
        file.get().copies(turn.view()).toList().forEach(copy -> turn.delete(Kind.REVISION, copy));
        return Responses.success(file.get().object().id());
    }
}
