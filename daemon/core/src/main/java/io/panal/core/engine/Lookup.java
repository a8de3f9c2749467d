package io.panal.core.engine;

import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Operation;
import io.panal.core.access.Stacks;
import io.panal.core.store.PrunedFile;
import io.panal.core.store.Table;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Resolves a user's reference to a cluster object: by ID, otherwise by name, otherwise by ID prefix.
public final class Lookup {
    private Lookup() {}

    /// Resolves the object that a route's path parameter names; empty if nothing matches or the name is ambiguous.
    public static Optional<Stored<?>> find(Operation.Subject subject, String name, View view) {
        try {
            return switch (subject) {
                case NONE -> Optional.empty();
                case NODE -> Optional.of(node(view, name));
                case SERVICE -> Optional.of(service(view, name));
                case TASK -> Optional.of(task(view, name));
                case CONTAINER -> TaskNames.find(view, name).map(TaskNames.Found::task);
                case SECRET -> Optional.of(secretOrPruned(view, name));
                case CONFIG -> Optional.of(configOrPruned(view, name));
                case NETWORK -> Optional.of(network(view, name));
                case VOLUME -> view.volumeNamed(name).map(volume -> volume);
            };
        } catch (ApiRefusal _) {
            return Optional.empty();
        }
    }

    /// Returns the service with this ID, name or ID prefix.
    ///
    /// @throws ApiRefusal 404 if nothing matches, 400 if ambiguous
    public static Service service(View view, String name) {
        return require(
                "service", view.services(), name, service -> service.spec().name());
    }

    /// Returns the node with this ID, hostname or ID prefix.
    ///
    /// @throws ApiRefusal 404 if nothing matches, 400 if ambiguous
    public static Node node(View view, String name) {
        return require("node", view.nodes(), name, Node::hostname);
    }

    /// Returns the task with this ID, full name or ID prefix.
    ///
    /// @throws ApiRefusal 404 if nothing matches, 400 if ambiguous
    public static Task task(View view, String name) {
        // A task's name ends with its id.
        Optional<Task> named = Optional.of(name.substring(name.lastIndexOf('.') + 1))
                .filter(id -> !id.isEmpty())
                .flatMap(id -> view.tasks().find(new Id<>(id)))
                .filter(task -> task.id().value().equals(name)
                        || ApiJson.taskName(view, task).equals(name));
        return named.orElseGet(() -> requireSingleMatch(
                "task", name, name.isEmpty() ? List.of() : view.tasks().findByIdPrefix(name)));
    }

    /// Returns the secret with this ID, name or ID prefix; throws if missing or ambiguous.
    static Secret secret(View view, String name) {
        return require("secret", view.secrets(), name, secret -> secret.spec().name());
    }

    /// Returns the config with this ID, name or ID prefix; throws if missing or ambiguous.
    static Config config(View view, String name) {
        return require("config", view.configs(), name, config -> config.spec().name());
    }

    /// Resolves a secret, falling back to the pruned secrets that the stacks' release histories retain.
    static Secret secretOrPruned(View view, String name) {
        List<Secret> live =
                findMatches(view.secrets(), name, secret -> secret.spec().name());
        return requireSingleMatch("secret", name, live.isEmpty() ? findPruned(Secret.class, name, view) : live);
    }

    /// Looks up a config by ID, name or ID prefix. Falls back to the removed configs that stacks keep for
    /// rollbacks.
    static Config configOrPruned(View view, String name) {
        List<Config> live =
                findMatches(view.configs(), name, config -> config.spec().name());
        return requireSingleMatch("config", name, live.isEmpty() ? findPruned(Config.class, name, view) : live);
    }

    /// Returns the swarm network with this ID, name or ID prefix; throws if missing or ambiguous.
    static Network network(View view, String name) {
        return findNetwork(view, name).orElseThrow(() -> ApiRefusal.notFound("network", name));
    }

    /// Finds a swarm network by ID, name or ID prefix; empty if nothing matches or the name is ambiguous.
    public static Optional<Network> findNetwork(View view, String name) {
        List<Network> found = findMatches(
                        view.networks(), name, network -> network.spec().name())
                .stream()
                .filter(network -> !network.departing())
                .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /// Returns the object with this ID, name or ID prefix; throws 404 if missing, or 400 if ambiguous.
    private static <T extends Stored<T>> T require(
            String kind, Table<T> table, String name, Function<T, String> nameOf) {
        return requireSingleMatch(kind, name, findMatches(table, name, nameOf));
    }

    /// Returns the only result of a name lookup; throws 404 without a result, or 400 for several.
    private static <T> T requireSingleMatch(String kind, String name, Collection<T> found) {
        if (found.isEmpty()) {
            throw ApiRefusal.notFound(kind, name);
        }
        if (found.size() > 1) {
            throw new ApiRefusal(400, "%s %s is ambiguous (%d matches found)".formatted(kind, name, found.size()));
        }
        return found.iterator().next();
    }

    /// Returns the objects that match by exact ID, otherwise by name, otherwise by ID prefix.
    private static <T extends Stored<T>> List<T> findMatches(Table<T> table, String name, Function<T, String> nameOf) {
        if (name.isEmpty()) {
            return List.of();
        }
        Optional<T> byId = table.find(new Id<>(name));
        if (byId.isPresent()) {
            return List.of(byId.get());
        }
        List<T> named = table.all().stream()
                .filter(object -> nameOf.apply(object).equals(name))
                .toList();
        return named.isEmpty() ? List.copyOf(table.findByIdPrefix(name)) : named;
    }

    /// Finds pruned secrets or configs in the stacks' deployment histories, by ID or name.
    ///
    /// Returns one match per stack, because a removal deletes all versions of the name from that stack's history.
    private static <T extends Stored<T>> Collection<T> findPruned(Class<T> type, String name, View view) {
        Comparator<T> byStack = Comparator.comparing(file -> Stacks.of(file, view));
        return PrunedFile.all(type, view)
                .filter(file -> file.id().value().equals(name)
                        || Stacks.nameOf(file, view).equals(name))
                .collect(Collectors.toCollection(() -> new TreeSet<>(byStack)));
    }
}
