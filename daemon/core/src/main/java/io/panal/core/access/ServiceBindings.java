package io.panal.core.access;

import io.panal.api.model.Deployment;
import io.panal.api.model.Deployment.Author;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Controls which services a deployer's service may reference in labels, for example as a dependency. A reference
/// into another stack resolves only if a stored record, called a binding, shows that the reference was authorized.
public final class ServiceBindings {
    private ServiceBindings() {}

    /// Returns whether a service may use another service as an auth service or dependency.
    public static boolean mayReference(Service dependent, ServiceSpec target, View view) {
        String stack = Stacks.of(target.labels());
        String bound = bindingsOf(dependent).get(target.name());
        return !dependent.isConfined()
                || stack.equals(Stacks.of(dependent.spec().labels()))
                || stack.equals(bound)
                || Author.ANY_STACK.equals(bound)
                || (bound == null && wasAuthorizedBeforeBindings(dependent, target, view));
    }

    /// Infers whether a reference to another stack's service was authorized under Panal 0.2.0, which kept no
    /// record of such authorizations.
    ///
    /// That version checked each referenced service that existed, and accepted the full name of another stack's
    /// service only if the service existed.
    private static boolean wasAuthorizedBeforeBindings(Service dependent, ServiceSpec target, View view) {
        boolean isFullName = target.name().startsWith(Stacks.of(target.labels()) + "_")
                && !target.name().startsWith(Stacks.of(dependent, view) + "_");
        boolean isOlder = view.serviceNamed(target.name()).stream()
                .anyMatch(stored ->
                        stored.meta().createdAt().isBefore(dependent.meta().createdAt()));
        return (isFullName || isOlder) && referencedNames(dependent.spec()).anyMatch(target.name()::equals);
    }

    /// Resolves a full service name from a dependent service's labels; empty if the target is missing or the
    /// reference is not allowed.
    public static Optional<Service> find(Service dependent, String name, View view) {
        return view.serviceNamed(name).filter(other -> mayReference(dependent, other.spec(), view));
    }

    /// Records which other services a service may refer to, after [Deployer] has authorized the service. The
    /// returned deployment record maps each referenced service name to the stack in which the name may resolve.
    ///
    /// An administrator's change authorizes only newly added names. Neither scaling nor a rollback therefore
    /// grants a deployer more access.
    ///
    /// @param next the service with the new spec and the previous deployment
    public static Deployment withUpdatedBindings(Service next, Deployment request, boolean isRollback, View view) {
        boolean isConfined = next.isConfined() || request.isConfined();
        if (!isConfined && bindingsOf(next).isEmpty()) {
            return request;
        }
        List<String> names = referencedNames(next.spec()).toList();
        List<String> previous = view.services().find(next.id()).stream()
                .flatMap(stored -> referencedNames(stored.spec()))
                .toList();
        Map<String, String> bindings = new TreeMap<>(bindingsOf(next));
        bindings.keySet().removeIf(name -> !names.contains(name) && !previous.contains(name));
        for (String name : names) {
            if (request.isConfined()) {
                bindings.put(name, Stacks.of(view.serviceNamed(name).orElse(next), view));
            } else if (!isRollback && !previous.contains(name)) {
                bindings.put(name, Author.ANY_STACK);
            }
        }
        return request.withAuthor(new Author(request.author().map(Author::name).orElse(""), isConfined, bindings));
    }

    /// Returns the stack in which a service is authorized to refer to the service `name` through labels. Empty if
    /// no authorization is recorded, or if the authorization covers any stack.
    static Optional<String> boundStack(Service dependent, String name) {
        return Optional.ofNullable(bindingsOf(dependent).get(name)).filter(stack -> !stack.equals(Author.ANY_STACK));
    }

    /// Records that a service is authorized to reference the service `name` in `stack`, and returns the updated
    /// service. Returns empty for a service from release 0.1.0, which has no deployment record to hold the
    /// authorization.
    static Optional<Service> bind(Service dependent, String name, String stack) {
        Map<String, String> bindings = new TreeMap<>(bindingsOf(dependent));
        bindings.put(name, stack);
        return dependent
                .deployment()
                .map(last -> last.withAuthor(
                        new Author(last.author().map(Author::name).orElse(""), last.isConfined(), bindings)))
                .map(dependent::withDeployment);
    }

    /// Returns the references to other services that were authorized for this service's labels. Maps each
    /// referenced service name to the stack that the referenced service must belong to.
    private static Map<String, String> bindingsOf(Service service) {
        return service.deployment()
                .flatMap(Deployment::author)
                .map(Author::bindings)
                .orElse(Map.of());
    }

    /// Returns the names of the auth services and dependencies in a service's labels.
    private static Stream<String> referencedNames(ServiceSpec spec) {
        return RouteLink.NEEDS.namesOf(spec);
    }
}
