package io.panal.core.access;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.Service;
import io.panal.api.model.User;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Prevents deployers from reaching other users' services during a test restore of a backup. The rules apply
/// regardless of how the test was started.
///
/// In such a test, a service may start without its data, and so without passwords. A deployer's code may therefore
/// connect only to services into which that user could exec anyway. An instance caches its decisions for a single
/// cluster state.
public final class TrialRights {
    /// The cluster state from which users and services are read.
    private final View view;
    /// Caches the deployers who control each service's code.
    private final Map<Id<Service>, List<Deployer>> controllingDeployers = new TreeMap<>();
    /// Caches whether a user may change or exec into a service.
    private final Map<Id<User>, Map<Id<Service>, Boolean>> mayUseCache = new TreeMap<>();

    /// Creates the access checks for backup verifications in a given cluster state, with empty caches.
    public TrialRights(View view) {
        this.view = view;
    }

    /// Returns whether a service has opted in, by label, to run alongside deployers' code in a backup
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

    /// Returns the deployers who can run code in a service. If a deployer deployed the service, returns that user.
    /// Otherwise returns every deployer who may exec into the service.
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

    /// Returns whether a user is an active deployer who may deploy to the stack.
    private static boolean isDeployerOf(String stack, User user) {
        return !user.isRemoved() && !user.rights().admin() && user.rights().canDeploy(stack);
    }

    /// Returns a dummy deployer with rights to only this stack, for authorizing a backup verification. Used when
    /// the user who deployed a service has since lost the rights to the stack.
    private Deployer placeholderDeployer(String stack) {
        var grants = new User.Grants(List.of(), List.of(), List.of(), List.of(), List.of());
        var rights = new User.Rights(false, List.of(), List.of(stack), grants, 0);
        return new Deployer(
                new User(new Id<>("of-" + stack), Meta.UNSTAMPED, stack, rights, new User.Key("", Instant.EPOCH), true),
                view);
    }

    /// Returns whether a deployer may change or exec into a service, and caches the result.
    private boolean mayUse(Deployer deployer, Service service) {
        return mayUseCache
                .computeIfAbsent(deployer.user().id(), _ -> new TreeMap<>())
                .computeIfAbsent(
                        service.id(), _ -> deployer.refusalToUse(service).isEmpty());
    }
}
