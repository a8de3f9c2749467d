package io.panal.core.access;

import io.panal.api.model.Service;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the locked services of a deployer: services in that user's stacks whose specs exceed the user's rights.
///
/// The deployer can neither change, roll back nor enter such a service, and should know that before an outage.
public final class LockedServices {
    /// Limits the warnings about one user.
    private static final int WARNINGS_MAX = 5;

    private LockedServices() {}

    /// Returns the reason for each locked service, by the service's name; empty for an administrator.
    public static Map<String, String> find(User user, View view) {
        var deployer = new Deployer(user, view);
        Map<String, String> reasons = new TreeMap<>();
        for (Service service : listDeployedServices(user, view).toList()) {
            deployer.findExcess(service)
                    .ifPresent(reason -> reasons.put(service.spec().name(), reason));
        }
        return reasons;
    }

    /// Warns the administrator who stores a user about locked services. Omits [PrivilegedServices], which no grant
    /// unlocks, and the accounts of an OIDC provider, which no administrator stores.
    public static List<String> warnings(User user, View view) {
        if (user.isRemoved() || user.identity().isPresent()) {
            return List.of();
        }
        var deployer = new Deployer(user, view);
        return listDeployedServices(user, view)
                .filter(service -> deployer.findExcess(service).isPresent())
                .filter(service ->
                        PrivilegedServices.findPrivilege(service.spec(), view).isEmpty())
                .limit(WARNINGS_MAX)
                .map(service -> AccessText.SERVICE_LOCKED.format(
                        user.name(),
                        service.spec().name(),
                        deployer.findExcess(service).orElseThrow()))
                .toList();
    }

    /// Lists the services of the stacks in which a user is only a deployer.
    private static Stream<Service> listDeployedServices(User user, View view) {
        return user.rights().admin()
                ? Stream.empty()
                : view.expandStacks(user.rights().deploy()).stream()
                        .flatMap(stack -> view.servicesOfStack(stack).stream());
    }
}
