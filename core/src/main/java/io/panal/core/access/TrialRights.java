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

/// Decides which services may run together during a backup verification, regardless of how the verification was
/// started.
///
/// A service may start there without its data, and so without passwords. Code that a deployer controls may
/// therefore connect only to services into which that deployer could exec anyway. An instance caches results for a
/// single view.
public final class TrialRights {
    private final View view;
    private final Map<Id<Service>, List<Deployer>> controllingDeployers = new TreeMap<>();
    private final Map<Id<User>, Map<Id<Service>, Boolean>> mayUseCache = new TreeMap<>();

    /// Creates the checks for a given cluster state, with empty caches.
    public TrialRights(View view) {
        this.view = view;
    }

    /// Returns whether a service's label allows the service to run alongside deployers' code in a backup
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

    /// Returns the deployers who control a service's code: the author if the author is a deployer, and otherwise
    /// all deployers who may exec into the service.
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

    private static boolean isDeployerOf(String stack, User user) {
        return !user.isRemoved() && !user.rights().admin() && user.rights().canDeploy(stack);
    }

    /// Returns a placeholder deployer without grants, for a service whose author has since lost the rights to the
    /// stack.
    private Deployer placeholderDeployer(String stack) {
        var grants = new User.Grants(List.of(), List.of(), List.of(), List.of(), List.of());
        var rights = new User.Rights(false, List.of(), List.of(stack), grants, 0);
        return new Deployer(
                new User(new Id<>("of-" + stack), Meta.UNSTAMPED, stack, rights, new User.Key("", Instant.EPOCH), true),
                view);
    }

    private boolean mayUse(Deployer deployer, Service service) {
        return mayUseCache
                .computeIfAbsent(deployer.user().id(), _ -> new TreeMap<>())
                .computeIfAbsent(
                        service.id(), _ -> deployer.refusalToUse(service).isEmpty());
    }
}
