package io.panal.core.access;

import io.panal.core.model.Deployment;
import io.panal.core.model.Deployment.Author;
import io.panal.core.model.RouteLink;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Which services the labels of a deployer's service mean. A name leads out of its stack only if it was judged to.
public final class ServiceBindings {
    private ServiceBindings() {}

    /// Whether a service may have the other as its auth service, or depend on it.
    public static boolean reaches(Service asker, ServiceSpec other, View view) {
        String stack = Stacks.of(other.labels());
        String bound = of(asker).get(other.name());
        return !asker.isConfined()
                || stack.equals(Stacks.of(asker.spec().labels()))
                || stack.equals(bound)
                || Author.ANY_STACK.equals(bound)
                || (bound == null && wasJudged(asker, other, view));
    }

    /// Release 0.2.0 stored no bindings. It judged each service that existed, and let a deployer write the full
    /// name of another stack's service only then.
    private static boolean wasJudged(Service asker, ServiceSpec other, View view) {
        boolean isFullName = other.name().startsWith(Stacks.of(other.labels()) + "_")
                && !other.name().startsWith(Stacks.of(asker, view) + "_");
        boolean isOlder = view.serviceNamed(other.name()).stream()
                .anyMatch(stored ->
                        stored.meta().createdAt().isBefore(asker.meta().createdAt()));
        return (isFullName || isOlder) && names(asker.spec()).anyMatch(other.name()::equals);
    }

    /// The service that a full name in the asker's labels means.
    public static Optional<Service> find(Service asker, String name, View view) {
        return view.serviceNamed(name).filter(other -> reaches(asker, other.spec(), view));
    }

    /// The deployment to store with a service that has passed [Deployer]. An administrator vouches only for names
    /// that a change adds, so neither scaling nor a rollback opens a name that a deployer has written.
    ///
    /// @param next the service with its new spec and its previous deployment
    public static Deployment bound(Service next, Deployment request, boolean isRollback, View view) {
        if (!next.isConfined() && !request.isConfined()) {
            return request;
        }
        List<String> names = names(next.spec()).toList();
        List<String> previous = view.services().find(next.id()).stream()
                .flatMap(stored -> names(stored.spec()))
                .toList();
        Map<String, String> bindings = new TreeMap<>(of(next));
        bindings.keySet().removeIf(name -> !names.contains(name) && !previous.contains(name));
        for (String name : names) {
            if (request.isConfined()) {
                bindings.put(name, Stacks.of(view.serviceNamed(name).orElse(next), view));
            } else if (!isRollback && !previous.contains(name)) {
                bindings.put(name, Author.ANY_STACK);
            }
        }
        return request.withAuthor(new Author(request.author().map(Author::name).orElse(""), true, bindings));
    }

    private static Map<String, String> of(Service service) {
        return service.deployment()
                .flatMap(Deployment::author)
                .map(Author::bindings)
                .orElse(Map.of());
    }

    private static Stream<String> names(ServiceSpec spec) {
        return Stream.concat(RouteLink.ASKS.namesOf(spec), spec.extensions().dependsOn().keySet().stream());
    }
}
