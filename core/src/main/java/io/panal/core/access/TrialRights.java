package io.panal.core.access;

import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Meta;
import io.panal.core.model.Service;
import io.panal.core.model.User;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Prevents non-admin users from reaching other users' services during a test restore of a backup. The rules apply
/// regardless of how the test was started.
///
/// In such a test, a service may start without its data, and so without passwords. A non-admin user's code may
/// therefore connect only to services into which that user could exec anyway. An instance caches its decisions for
/// a single cluster state.
public final class TrialRights {
    /// The cluster state from which users and services are read.
    private final View view;
    /// Caches the non-admin users who control each service's code.
    private final Map<Id<Service>, List<Deployer>> controllingDeployers = new TreeMap<>();
    /// Caches whether a user may change or exec into a service.
    private final Map<Id<User>, Map<Id<Service>, Boolean>> mayUseCache = new TreeMap<>();

    /// Creates the access checks for backup verifications in a given cluster state, with empty caches.
    public TrialRights(View view) {
        this.view = view;
    }

    /// Returns whether a service has opted in, by label, to run alongside non-admin users' code in a backup
    /// verification.
    static boolean isOpenToDeployers(Service service) {
        return service.spec().settings().value(Label.BACKUP_CHECK_WITH_DEPLOYERS);
    }

    /// Returns whether the source service may connect to the target during a backup verification.
    public boolean mayReach(Service source, Service target) {
        List<Deployer> deployers = controllingDeployers.computeIfAbsent(source.id(), _ -> findControllers(source));
        return deployers.isEmpty()
                || isOpenToDeployers(target)
                || deployers.stream().anyMatch(deployer -> mayUse(deployer, target));
    }

    /// Returns the non-admin users who can run code in a service. If a non-admin user deployed the service,
    /// returns that user. Otherwise returns every non-admin user who may exec into the service.
    private List<Deployer> findControllers(Service service) {
        String stack = Stacks.of(service, view);
        Optional<User> author = service.deployment()
                .flatMap(Deployment::author)
                .filter(Deployment.Author::isConfined)
                .flatMap(known -> view.userNamed(known.name()))
                .filter(user -> isDeployerOf(stack, user));
        if (author.isPresent()) {
            return List.of(new Deployer(author.get(), view));
        }
        List<Deployer> deployers = view.users().all().stream()
                .filter(user -> isDeployerOf(stack, user))
                .map(user -> new Deployer(user, view))
                .filter(deployer -> mayUse(deployer, service))
                .toList();
        return deployers.isEmpty() && service.isConfined() ? List.of(placeholderDeployer(stack)) : deployers;
    }

    /// Returns whether a user is an active non-admin user who may deploy to the stack.
    private static boolean isDeployerOf(String stack, User user) {
        return !user.isRemoved() && !user.rights().admin() && user.rights().canDeploy(stack);
    }

    /// Returns a dummy non-admin user with rights to only this stack, for authorizing a backup verification. Used
    /// when the user who deployed a service has since lost the rights to the stack.
    private Deployer placeholderDeployer(String stack) {
        var grants = new User.Grants(List.of(), List.of(), List.of(), List.of(), List.of());
        var rights = new User.Rights(false, List.of(), List.of(stack), grants, 0);
        return new Deployer(
                new User(new Id<>("of-" + stack), Meta.UNSTAMPED, stack, rights, new User.Key("", Instant.EPOCH), true),
                view);
    }

    /// Returns whether a non-admin user may change or exec into a service, and caches the result.
    private boolean mayUse(Deployer deployer, Service service) {
        return mayUseCache
                .computeIfAbsent(deployer.user().id(), _ -> new TreeMap<>())
                .computeIfAbsent(
                        service.id(), _ -> deployer.refusalToUse(service).isEmpty());
    }
}
