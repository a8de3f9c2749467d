package io.panal.core.manager.volumes;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.core.access.Stacks;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the other services that a volume's services depend on, and that must therefore also run in a backup
/// check.
///
/// Docker's client drops `depends_on`, so a service name that appears as a network address in the settings also
/// counts as a dependency.
final class NeededServices {
    /// The maximum number of dependency services that are started to verify one backup. Also limits the number of
    /// services that are searched for dependencies.
    private static final int SERVICES_MAX = 16;

    /// Limits the text that is searched for other services' host names, per service: the environment variables,
    /// commands and configs together.
    private static final int CHARACTERS_MAX = 1 << 16;

    /// Matches a name that is used as a network address: `db` in `DB_HOST=db`, `//db`, `user@db` and `db:5432`,
    /// but not in `DB_NAME=db`.
    private static final Pattern ADDRESS = Pattern.compile(
            "(?i)(?:(?:host|hostname|server|addr|address|url|uri|endpoint)s?\\W{1,6}|@|//|-h\\s?)(?=([\\w.-]{1,100}+))|(?<![\\w.-])([\\w.-]{1,100}+)[: ]\\d");

    /// The snapshot of the cluster state in which dependencies are searched.
    private final View view;
    /// The dependencies already discovered, which prevents duplicates and cycles.
    private final Set<Id<Service>> visited = new TreeSet<>();
    /// The dependencies found so far, in start order.
    private final List<Service> found = new ArrayList<>();

    private NeededServices(View view) {
        this.view = view;
    }

    /// Returns the dependencies of the services that mount a volume, with each service after the service's own
    /// dependencies. Includes only services of the same stack on a shared network, and no jobs.
    static List<Service> of(String volume, View view) {
        var search = new NeededServices(view);
        String stack = Stacks.of(view.volumeNamed(volume).orElseThrow(), view);
        // A deployer's check must not reveal another stack.
        view.servicesMounting(volume).stream()
                .filter(service -> stack.isEmpty() || stack.equals(Stacks.of(service, view)))
                .limit(SERVICES_MAX)
                .forEach(search::collectDependencies);
        return search.found;
    }

    /// Recursively collects the services that `dependent` refers to by name, within the same stack and on a shared
    /// overlay network.
    private void collectDependencies(Service dependent) {
        Set<String> names = referencedHostNames(dependent);
        for (Id<Network> id : Attachments.namedBy(dependent.spec(), view)) {
            Network network = view.networks().require(id);
            for (Service other : view.servicesIn(network)) {
                boolean isNeeded = !network.isNodeLocal()
                        && !other.id().equals(dependent.id())
                        && other.jobStatus().isEmpty()
                        && Stacks.of(other, view).equals(Stacks.of(dependent, view))
                        && (names.contains(other.spec().name())
                                || Attachments.aliases(other.spec(), network).stream()
                                        .anyMatch(names::contains));
                if (isNeeded && visited.size() < SERVICES_MAX && visited.add(other.id())) {
                    collectDependencies(other);
                    found.add(other);
                }
            }
        }
    }

    /// Returns the service's `depends_on` names, and the host names that appear in the environment, commands and
    /// configs.
    private Set<String> referencedHostNames(Service service) {
        Set<String> names =
                new TreeSet<>(service.spec().extensions().dependsOn().keySet());
        Matcher address = ADDRESS.matcher(service.spec()
                .taskTemplate()
                .containerSpec()
                .map(this::searchableText)
                .orElse(""));
        while (address.find()) {
            names.add(address.group(address.start(1) < 0 ? 2 : 1).replaceFirst("^tasks\\.", ""));
        }
        return names;
    }

    /// Returns the container's environment, commands, health check and configs as one size-limited text, for
    /// finding host names.
    private String searchableText(ContainerSpec spec) {
        var text = new StringBuilder(String.join("\n", spec.env()));
        List<String> check =
                spec.healthcheck().map(ContainerSpec.HealthConfig::test).orElse(List.of());
        for (List<String> words : List.of(spec.command(), spec.args(), check)) {
            text.append('\n').append(String.join(" ", words));
        }
        for (ContainerSpec.ConfigReference reference : spec.configs()) {
            view.configs()
                    .find(new Id<>(reference.configId()))
                    .map(config -> config.spec().data())
                    .filter(data -> text.length() + data.length() < CHARACTERS_MAX)
                    .ifPresent(data -> text.append('\n')
                            .append(new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8)));
        }
        return text.substring(0, Math.min(text.length(), CHARACTERS_MAX));
    }
}
