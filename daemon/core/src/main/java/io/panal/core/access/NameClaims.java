package io.panal.core.access;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Label;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.StackRecord;
import io.panal.api.model.Stored;
import io.panal.api.model.TraefikMiddleware;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.api.reason.RightsText;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Prevents name squatting: a deployer must not create an object under a name to which another user's service
/// already refers.
///
/// A name does not identify a stack: `shop_sso_login` fits both `shop` and `shop_sso`. If the reference comes
/// first, the deployer's object is rejected. If the object comes first, the author of the reference gets a
/// warning.
public final class NameClaims {
    private NameClaims() {}

    /// Returns a denial if a deployer's new service would hijack the name of another user's auth service or
    /// dependency.
    static Optional<String> refusalOfService(Deployer deployer, ServiceSpec spec) {
        View view = deployer.view();
        String name = spec.name();
        if (view.serviceNamed(name).isPresent()) {
            return Optional.empty();
        }
        boolean hidesAlias = view.servicesLinked(RouteLink.IS_CALLED, name).stream()
                .anyMatch(other -> !other.isConfined() && !deployer.owns(other));
        boolean isClaimed = view.servicesLinked(RouteLink.NEEDS, name).stream()
                .filter(dependent ->
                        hidesAlias || !expectedStack(dependent, name).equals(Stacks.of(spec.labels())))
                .filter(dependent -> ServiceBindings.mayReference(dependent, spec, view))
                .anyMatch(dependent -> deployer.refusalToUse(dependent).isPresent());
        return isClaimed
                ? Optional.of(RightsText.CHOOSE_ANOTHER_NAME.format(
                        deployer.adminOnlyMessage(RightsText.NAME_CALLED_BY_OTHERS.format(name))))
                : Optional.empty();
    }

    /// Returns a denial if a deployer defines a Traefik middleware used by an administrator's service in the same
    /// stack. Such a user's middlewares never apply to other stacks.
    static Optional<String> refusalOfMiddlewares(Deployer deployer, ServiceSpec spec) {
        View view = deployer.view();
        List<String> added = RouteLink.DEFINES
                .namesOf(spec)
                .filter(name -> view.servicesLinked(RouteLink.DEFINES, name).isEmpty())
                .toList();
        if (added.isEmpty()) {
            return Optional.empty();
        }
        for (Service other : view.servicesOfStack(Stacks.of(spec.labels()))) {
            Optional<String> used =
                    usedMiddlewares(other.spec()).filter(added::contains).findFirst();
            if (used.isPresent() && deployer.refusalToUse(other).isPresent()) {
                return Optional.of(deployer.adminOnlyMessage(RightsText.GUARDING_MIDDLEWARE.format(used.get())));
            }
        }
        return Optional.empty();
    }

    /// Returns the names of the Traefik middlewares that a service's routers and chains refer to.
    private static Stream<String> usedMiddlewares(ServiceSpec spec) {
        return Stream.concat(
                spec.routeClaim().routers().stream().flatMap(router -> router.middlewares().stream()),
                TraefikMiddleware.allOf(spec.labels()).values().stream()
                        .flatMap(chain -> chain.chainMembers().stream()));
    }

    /// Prevents another stack from taking over a removed service's name while other services still refer to that
    /// name. Records the removed service's stack in each referring service.
    ///
    /// Most references need no such record, because the stack can be derived from the name.
    ///
    /// @return the updated copies of the referring services
    public static List<Service> bindToRemoved(Service removed, View view) {
        String name = removed.spec().name();
        String stack = Stacks.of(removed, view);
        return view.servicesLinked(RouteLink.NEEDS, name).stream()
                .filter(dependent -> name.contains("_") && !dependent.id().equals(removed.id()))
                .filter(dependent -> !expectedStack(dependent, name).equals(stack))
                .filter(dependent -> ServiceBindings.mayReference(dependent, removed.spec(), view))
                .flatMap(dependent -> ServiceBindings.bind(dependent, name, stack).stream())
                .toList();
    }

    /// Returns the stack that a referenced service must belong to, so that no other stack can squat on the name.
    /// `name` is the reference in the labels of `dependent`.
    ///
    /// The result is the stack that was recorded for the reference, if any. Otherwise the result is the
    /// dependent's own stack if the name has that prefix, or else the name up to the last underscore.
    private static String expectedStack(Service dependent, String name) {
        String stack = Stacks.of(dependent.spec().labels());
        return ServiceBindings.boundStack(dependent, name)
                .orElse(name.startsWith(stack + "_") ? stack : longestStackPrefix(name));
    }

    /// Returns the longest stack name that could be the prefix of an object's name: the text before the last
    /// underscore.
    private static String longestStackPrefix(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('_')));
    }

    /// Returns a denial if a stack's rollback would attach services to a network controlled by other deployers.
    /// This happens if the original network was replaced under the same name.
    public static Optional<String> refusalOfNetworks(String stack, List<StackRecord.Member> members, View view) {
        return members.stream()
                .flatMap(member -> member.needs().stream())
                .filter(need -> need.kind().equals("network"))
                .distinct()
                .flatMap(need ->
                        view
                                .networkNamed(need.name())
                                .filter(network -> !network.id().value().equals(need.id()))
                                .stream())
                .filter(network -> isOfOtherDeployers(network, stack, view))
                .findFirst()
                .map(network ->
                        RightsText.NETWORK_WAS_REPLACED.format(network.spec().name(), Stacks.of(network, view)));
    }

    /// Warns about each referenced object, such as a network or secret, that is controlled by another stack's
    /// deployers.
    public static List<String> warnings(ServiceSpec spec, View view) {
        return foreignObjects(spec, view)
                .map(object -> describeUse(spec, object, view))
                .distinct()
                .toList();
    }

    /// Returns a warning about possible name squatting on an object that a service spec refers to. Reports the
    /// first object that another stack's deployers control, and whose name could belong to several stacks.
    static Optional<String> ambiguityWarning(ServiceSpec spec, View view) {
        return foreignObjects(spec, view)
                .filter(object -> Stacks.nameOf(object, view)
                                .chars()
                                .filter(letter -> letter == '_')
                                .count()
                        > 1)
                .findFirst()
                .map(object -> describeUse(spec, object, view));
    }

    /// Finds the objects that a service refers to but cannot trust, because another stack's deployers control
    /// those objects. Returns nothing if a label of the service accepts this risk.
    private static Stream<Stored<?>> foreignObjects(ServiceSpec spec, View view) {
        return spec.settings().value(Label.TRUST_DEPLOYERS)
                ? Stream.empty()
                : referencedObjects(spec, view).stream()
                        .filter(object -> isOfOtherDeployers(object, Stacks.of(spec.labels()), view));
    }

    /// Formats the warning that a service relies on an object controlled by another stack's deployers.
    private static String describeUse(ServiceSpec spec, Stored<?> object, View view) {
        return (object instanceof Volume ? RightsText.DEPLOYERS_CONTROL_VOLUME : RightsText.DEPLOYERS_CONTROL_OBJECT)
                .format(spec.name(), Stacks.nameOf(object, view), Stacks.of(object, view), Label.TRUST_DEPLOYERS);
    }

    /// Returns the existing services, networks, volumes, secrets and configs that a service spec refers to.
    private static List<Stored<?>> referencedObjects(ServiceSpec spec, View view) {
        List<Stored<?>> objects = new ArrayList<>();
        for (String name : RouteLink.NEEDS.namesOf(spec).toList()) {
            view.serviceNamed(name).ifPresent(objects::add);
        }
        for (var network : spec.desiredNetworks()) {
            view.find("network", network.target()).ifPresent(objects::add);
        }
        for (var label : Settings.SERVICE_SECRETS) {
            spec.settings()
                    .find(label)
                    .flatMap(name -> view.secretOfLabel(name, spec.labels()))
                    .ifPresent(objects::add);
        }
        for (ContainerSpec.Mount mount : spec.mounts()) {
            view.volumeNamed(mount.source()).ifPresent(objects::add);
        }
        spec.taskTemplate().containerSpec().ifPresent(container -> {
            container
                    .secrets()
                    .forEach(file -> view.find("secret", file.secretId()).ifPresent(objects::add));
            container
                    .configs()
                    .forEach(file -> view.find("config", file.configId()).ifPresent(objects::add));
        });
        return objects;
    }

    /// Returns whether an object is controlled by someone whom `stack` cannot trust. This holds if the object is
    /// in another stack, and a deployer may deploy that stack but not `stack`.
    private static boolean isOfOtherDeployers(Stored<?> object, String stack, View view) {
        String owner = Stacks.of(object, view);
        return !owner.isEmpty()
                && !owner.equals(stack)
                && Stacks.deployersOf(owner, view).map(User::rights).anyMatch(rights -> !rights.canDeploy(stack));
    }
}
