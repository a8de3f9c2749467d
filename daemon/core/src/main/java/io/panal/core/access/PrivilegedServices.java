package io.panal.core.access;

import io.panal.api.model.Deployment;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.reason.RightsText;
import io.panal.api.text.Printable;
import io.panal.api.text.StackPatterns;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Warns an administrator about privileged services in stacks to which deployers deploy. These users could exploit
/// such a service to gain privileges beyond any grant.
public final class PrivilegedServices {
    /// The label that clients set on each service deployed from a compose file.
    private static final String STACK_IMAGE = "com.docker.stack.image";
    /// Limits the number of user names in a warning.
    private static final int NAMES_MAX = 5;

    private PrivilegedServices() {}

    /// Returns a privilege escalation warning if a service is privileged, and deployers may deploy to its stack.
    public static Optional<String> warning(ServiceSpec spec, View view) {
        String stack = Stacks.of(spec.labels());
        Stream<String> groups = view.identityProvider().stream()
                .flatMap(provider -> provider.roles().stream())
                .filter(role -> StackPatterns.matches(role.rights().deploy(), stack))
                .map(role -> "group " + role.group());
        List<String> deployers = Stream.concat(Stacks.deployersOf(stack, view).map(User::name), groups)
                .limit(NAMES_MAX)
                .toList();
        return deployers.isEmpty()
                ? Optional.empty()
                : describeEscalationRisk(spec, String.join(", ", deployers), view);
    }

    /// Warns about each privileged service in the stacks that are newly granted to a deployer.
    ///
    /// @param next the user after the update
    /// @param view the state before the update
    public static List<String> warnings(User next, View view) {
        if (next.isRemoved() || next.rights().admin()) {
            return List.of();
        }
        Optional<User> previous =
                view.users().find(next.id()).filter(user -> !user.rights().admin());
        return view.expandStacks(next.rights().deploy()).stream()
                .filter(stack ->
                        previous.stream().noneMatch(user -> user.rights().canDeploy(stack)))
                .flatMap(stack -> view.servicesOfStack(stack).stream())
                .map(Service::spec)
                .flatMap(spec -> describeEscalationRisk(spec, next.name(), view).stream())
                .toList();
    }

    /// Warns about each privileged service in the stacks that a group of the OIDC provider may deploy.
    public static List<String> warnings(IdentityProvider.GroupRole role, View view) {
        return view.expandStacks(role.rights().deploy()).stream()
                .flatMap(stack -> view.servicesOfStack(stack).stream())
                .flatMap(service -> describeEscalationRisk(service.spec(), "group " + role.group(), view).stream())
                .toList();
    }

    /// Turns a security warning about a new service into an error if the client is `docker stack deploy`, which
    /// does not print warnings. The warning is that deployers could exploit the service for privilege escalation
    /// or name hijacking.
    public static Optional<String> refusalToCreate(ServiceSpec spec, Optional<Deployment> deployment, View view) {
        boolean hidesWarnings = spec.labels().containsKey(STACK_IMAGE)
                && deployment.filter(Deployment::isListed).isEmpty();
        return hidesWarnings ? warning(spec, view).or(() -> NameClaims.ambiguityWarning(spec, view)) : Optional.empty();
    }

    /// Formats the warning that the named deployers could exploit a privileged service; empty if the service is
    /// unprivileged or accepts the risk by label.
    private static Optional<String> describeEscalationRisk(ServiceSpec spec, String deployers, View view) {
        if (spec.settings().value(Label.TRUST_DEPLOYERS)) {
            return Optional.empty();
        }
        return findPrivilege(spec, view)
                .map(privilege -> RightsText.PRIVILEGED_BESIDE_DEPLOYERS.format(
                        spec.name(), Printable.line(privilege, 200), deployers, Label.TRUST_DEPLOYERS));
    }

    /// Describes the first admin-only setting of a service, such as a bind mount or the host network.
    static Optional<String> findPrivilege(ServiceSpec spec, View view) {
        return AllowedFields.findForbiddenField(spec, AllowedFields.SERVICE_FIELDS)
                .or(() -> spec.extensions().taskExtensions().flatMap(ServiceRights::forbiddenExtension))
                .or(() -> spec.desiredNetworks().stream()
                        .map(network -> view.find("network", network.target())
                                .map(found -> Stacks.nameOf(found, view))
                                .orElse(network.target()))
                        .filter("host"::equals)
                        .findFirst()
                        .map("network "::concat));
    }
}
