package io.panal.core.access;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Network;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.User;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.core.store.View;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Validates a whole service spec against a deployer's rights: on create, update and rollback, and before the user
/// accesses a task's container.
///
/// @param stack the service's stack
record ServiceRights(Deployer deployer, View view, String stack) {
    /// Matches mount targets in `/dev` (except `/dev/shm`), `/proc` or `/sys`, and targets that contain `..`.
    private static final Pattern FORBIDDEN_TARGET =
            Pattern.compile("(?s)[/.]*(/|^)(dev(?!/shm/?$)|proc|sys)(/.*)?|(.*/)?\\.\\.(/.*)?");

    /// Returns the reason why the deployer may not use a spec, naming the field and any applicable grant; empty if
    /// allowed.
    Optional<String> refusal(ServiceSpec spec) {
        return AllowedFields.findForbiddenField(spec, AllowedFields.SERVICE_FIELDS)
                .or(() -> AllowedFields.findForbiddenLabel(spec.labels()))
                .or(() -> spec.extensions()
                        .schedule()
                        .filter(schedule -> schedule.overlapPolicy() == ServiceExtensions.Overlap.ALLOW)
                        .map(_ -> RightsText.OVERLAPPING_SCHEDULE.format()))
                .map(deployer::adminOnlyMessage)
                .or(() -> refusalOfExtensions(spec.extensions().taskExtensions()))
                .or(() -> spec.taskTemplate().containerSpec().flatMap(this::refusalOfContainer))
                .or(() -> firstRefusal(
                        Stream.concat(spec.networks().stream(), spec.taskTemplate().networks().stream()),
                        target -> refusalOfNetwork(target).or(() -> refusalOfAliases(spec, target))))
                .or(() -> firstRefusal(spec.ports().stream(), this::refusalOfPort))
                .or(() -> refusalOfTraefikLabels(spec))
                .or(() -> refusalOfRoutes(spec))
                .or(() -> firstRefusal(
                        spec.extensions().dependsOn().keySet().stream(),
                        name -> refusalOfServiceReference(Label.DEPENDS_ON, name)))
                .or(() -> new GrantChecks(deployer, stack).refusal(spec));
    }

    /// Applies an authorization rule to each element, and returns the first denial.
    private static <T> Optional<String> firstRefusal(Stream<T> candidates, Function<T, Optional<String>> rule) {
        return candidates.flatMap(candidate -> rule.apply(candidate).stream()).findFirst();
    }

    /// Returns the shared resources that the user may use, such as ports, networks and secrets.
    private User.Grants grants() {
        return deployer.rightsIn(stack).grants();
    }

    /// Returns a denial if a task's hooks or host options, set through labels, use an admin-only field.
    Optional<String> refusalOfExtensions(Optional<TaskExtensions> requested) {
        return requested
                .flatMap(ServiceRights::forbiddenExtension)
                .map(field -> deployer.adminOnlyMessage(AccessText.USE_OF_LABEL.format(field)));
    }

    /// Names the first admin-only field in a task's hooks or host options, with the label that sets the field.
    static Optional<String> forbiddenExtension(TaskExtensions task) {
        return AllowedFields.findForbiddenField(task.hooks(), AllowedFields.HOOK_FIELDS)
                .map(field -> RightsText.LABEL_WITH_FIELD.format(Label.HOOKS, field))
                .or(() -> AllowedFields.findForbiddenField(task.host(), AllowedFields.HOST_CONFIG_FIELDS)
                        .map(field -> RightsText.LABEL_WITH_FIELD.format(Label.HOST, field)));
    }

    /// Returns a denial if a container's labels, mounts, secrets or configs exceed the user's rights.
    private Optional<String> refusalOfContainer(ContainerSpec spec) {
        Stream<String> targets = Stream.concat(
                spec.mounts().stream().map(ContainerSpec.Mount::target),
                Stream.concat(
                                spec.secrets().stream().map(ContainerSpec.SecretReference::file),
                                spec.configs().stream().map(ContainerSpec.ConfigReference::file))
                        .flatMap(Optional::stream)
                        .map(ContainerSpec.FileTarget::name));
        return AllowedFields.findForbiddenLabel(spec.labels())
                .or(() -> spec.labels().keySet().stream()
                        .filter(ServiceRights::isTraefikLabel)
                        .findFirst())
                .or(() -> spec.labels().getOrDefault(Deployment.STACK, stack).equals(stack)
                        ? Optional.empty()
                        : Optional.of(RightsText.ANOTHER_LABEL_VALUE.format(Deployment.STACK)))
                .map(label -> RightsText.IN_CONTAINER_LABELS.format(label))
                .or(() -> targets.filter(FORBIDDEN_TARGET.asMatchPredicate())
                        .findFirst()
                        .map(RightsText.TARGET_OF_MOUNT::format))
                .map(deployer::adminOnlyMessage)
                .or(() -> firstRefusal(spec.mounts().stream(), this::refusalOfMount))
                .or(() -> firstRefusal(
                        spec.secrets().stream()
                                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream()),
                        secret -> refusalOfSecret("ContainerSpec.Secrets", secret)))
                .or(() -> spec.configs().stream()
                        .filter(reference -> view.configs()
                                .find(new Id<>(reference.configId()))
                                .filter(config -> !deployer.owns(config))
                                .isPresent())
                        .findFirst()
                        .map(reference -> deployer.adminOnlyMessage(
                                RightsText.CONFIG_OF_OTHER_STACK.format(reference.configName()))));
    }

    /// Returns a denial if a mount exceeds the user's rights, for example by driver options or another stack's
    /// volume.
    private Optional<String> refusalOfMount(ContainerSpec.Mount mount) {
        Map<String, String> labels = mount.volumeLabels();
        String name = mount.source();
        if (mount.type().isEmpty() || (name + mount.target() + Stacks.of(labels)).contains("{{")) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.MOUNT_WITH_TEMPLATE.format()));
        }
        if (mount.volumeOptions()
                .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                .filter(driver -> !driver.options().isEmpty())
                .isPresent()) {
            return Optional.of(deployer.adminOnlyMessage("Mounts.VolumeOptions.DriverConfig.Options"));
        }
        if (mount.type().equals("volume") && !name.isEmpty()) {
            boolean isOwn = VolumeUse.isValidName(name)
                    && name.startsWith(stack + "_")
                    && Stacks.of(labels).equals(stack);
            if (isOwn && !deployer.ownsVolume(name)) {
                return Optional.of(deployer.adminOnlyMessage(RightsText.VOLUME_OF_OTHER_STACK.format(name)));
            }
            if (!isOwn) {
                return Optional.of(RightsText.OWN_VOLUMES_ARE_NAMED.format(
                        deployer.adminOnlyMessage(RightsText.VOLUME_IN_MOUNTS.format(name)), stack, Deployment.STACK));
            }
        }
        return AllowedFields.findForbiddenLabel(labels)
                .map(deployer::adminOnlyMessage)
                .or(() -> new VolumeRights(deployer).refusalOfCopy(name))
                .or(() -> Settings.of(labels, LabelPlace.VOLUME)
                        .find(Label.BACKUP_TO)
                        .flatMap(this::refusalOfRepository));
    }

    /// Returns a denial unless a backup repository is granted to the user. A repository defined by a stack's
    /// secret is always denied, because a deployer could point it to a host directory.
    private Optional<String> refusalOfRepository(String name) {
        String field = AccessText.USE_OF_REPOSITORY.format(name, Label.BACKUP_TO);
        if (candidateSecrets(name).anyMatch(secret -> !Stacks.of(secret, view).isEmpty())) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.STACK_SECRET_AS.format(field)));
        }
        return grants().repositories().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.missingGrantMessage(field, AccessText.GRANT_BACKUP_TO.format(name)));
    }

    /// Returns the secrets that a name in a label may refer to: `STACK_NAME` and `NAME`. Both matter, because the
    /// label falls back to `NAME` once `STACK_NAME` is removed.
    private Stream<Secret> candidateSecrets(String name) {
        return Stream.of(stack + "_" + name, name).flatMap(fullName -> view.secretNamed(fullName).stream());
    }

    /// Returns a denial unless a secret belongs to the user's stacks, or is granted to the user.
    private Optional<String> refusalOfSecret(String field, Secret secret) {
        String name = secret.spec().name();
        return deployer.owns(secret) || grants().secrets().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.missingGrantMessage(
                        AccessText.USE_OF_SECRET.format(name, field), AccessText.GRANT_SECRETS.format(name)));
    }

    /// Returns a denial unless the target is a swarm network that belongs to the user's stacks, or is granted to
    /// the user.
    private Optional<String> refusalOfNetwork(TaskSpec.NetworkTarget requested) {
        Optional<Network> found =
                view.networks().find(new Id<>(requested.target())).or(() -> view.networkNamed(requested.target()));
        String name = found.map(network -> network.spec().name()).orElse(requested.target());
        String field = AccessText.USE_OF_NETWORK.format(name);
        if (found.filter(network -> !network.isNodeLocal() && !network.isPredefined())
                .isEmpty()) {
            return Optional.of(deployer.adminOnlyMessage(field));
        }
        return deployer.owns(found.get()) || grants().networks().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.missingGrantMessage(field, AccessText.GRANT_NETWORKS.format(name)));
    }

    /// Returns a denial if a network attachment has driver options or a forbidden alias.
    ///
    /// In a shared network, only the service's unambiguous short name is allowed. Other aliases could divert
    /// traffic from other users' services.
    private Optional<String> refusalOfAliases(ServiceSpec spec, TaskSpec.NetworkTarget requested) {
        if (!requested.driverOpts().isEmpty()) {
            return Optional.of(deployer.adminOnlyMessage("Networks.DriverOpts"));
        }
        Predicate<String> isOwn = alias -> spec.name().equals(stack + "_" + alias)
                && !alias.contains(".")
                && !deployer.hasForeignStackPrefix(alias, 0)
                && view.serviceNamed(alias).stream()
                        .flatMap(other -> other.spec().desiredNetworks().stream())
                        .noneMatch(target -> target.target().equals(requested.target()));
        return view.networks()
                .find(new Id<>(requested.target()))
                .filter(network -> !deployer.owns(network))
                .flatMap(
                        _ -> requested.aliases().stream().filter(isOwn.negate()).findFirst())
                .map(alias -> deployer.adminOnlyMessage(RightsText.ALIAS_IN_SHARED_NETWORK.format(alias)));
    }

    /// Returns a denial unless a published port has an explicit number that is granted to the user.
    private Optional<String> refusalOfPort(PortConfig port) {
        String number = Integer.toString(port.publishedPort());
        if (port.publishedPort() == 0) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.PORT_WITHOUT_NUMBER.format()));
        }
        return grants().ports().contains(number)
                ? Optional.empty()
                : Optional.of(deployer.missingGrantMessage(
                        AccessText.USE_OF_PORT.format(number), AccessText.GRANT_PORTS.format(number)));
    }

    private static boolean isTraefikLabel(String label) {
        return label.toLowerCase(Locale.ROOT).startsWith("traefik.");
    }

    /// Returns a denial if a Traefik rule yields no route, or a middleware is outside the user's stack.
    ///
    /// Middleware names are global. The labels are checked even if the swarm currently ignores Traefik labels.
    private Optional<String> refusalOfTraefikLabels(ServiceSpec spec) {
        long rules = spec.labels().keySet().stream()
                .filter(label ->
                        isTraefikLabel(label) && label.toLowerCase(Locale.ROOT).endsWith(".rule"))
                .count();
        if (rules > spec.routeClaim().routers().size()) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.UNUSABLE_TRAEFIK_RULE.format()));
        }
        return Stream.concat(
                        RouteLink.DEFINES.namesOf(spec),
                        spec.routeClaim().routers().stream().flatMap(router -> router.middlewares().stream()))
                .filter(name -> !name.replace('-', '_').startsWith(stack.replace('-', '_') + "_")
                        || !view.servicesLinked(RouteLink.DEFINES, name).stream()
                                .allMatch(deployer::owns))
                .findFirst()
                .map(name -> RightsText.OWN_MIDDLEWARES_ARE_NAMED.format(
                        deployer.adminOnlyMessage(RightsText.TRAEFIK_MIDDLEWARE.format(name)), stack));
    }

    /// Returns a denial if a service's HTTPS routes use a hostname, secret or auth service outside the user's
    /// rights.
    private Optional<String> refusalOfRoutes(ServiceSpec spec) {
        RouteClaim claim = spec.routeClaim();
        if (claim.hosts().contains(Route.DEFAULT_CERTIFICATE_HOST)) {
            return Optional.of(
                    deployer.adminOnlyMessage(RightsText.THE_HOST_NAME.format(Route.DEFAULT_CERTIFICATE_HOST)));
        }
        if (claim.hosts().contains(Route.ANY_HOST)) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.TRAEFIK_RULE_WITHOUT_HOST.format()));
        }
        return Stream.concat(
                        claim.routes().stream(), claim.routers().stream().flatMap(router -> router.routes().stream()))
                .map(Route::host)
                .filter(host -> !host.equals(Route.ANY_HOST) && !grants().allowsHost(host))
                .findFirst()
                .map(host -> deployer.missingGrantMessage(
                        AccessText.USE_OF_HOST.format(
                                host,
                                claim.isOfTraefik()
                                        ? RightsText.TRAEFIK_LABELS.format()
                                        : AccessText.USE_OF_LABEL.format(Label.HTTPS)),
                        AccessText.GRANT_NAMES.format(host)))
                .or(() -> firstRefusal(
                        Settings.SERVICE_SECRETS.stream(),
                        label -> firstRefusal(
                                spec.settings().find(label).stream().flatMap(this::candidateSecrets),
                                secret -> refusalOfSecret(AccessText.USE_OF_LABEL.format(label), secret))))
                .or(() -> firstRefusal(
                        RouteLink.ASKS.namesOf(spec), name -> refusalOfServiceReference(Label.HTTPS_AUTH, name)));
    }

    /// Returns a denial if a label refers to another stack's service. The target may not exist yet, so a name that
    /// another stack could take is denied too.
    private Optional<String> refusalOfServiceReference(Setting<?> label, String name) {
        boolean isOwn = (name.startsWith(stack + "_")
                        || !name.contains("_")
                        || view.serviceNamed(name).isPresent())
                && Stream.of(stack + "_" + name, name)
                        .flatMap(fullName -> view.serviceNamed(fullName).stream())
                        .allMatch(deployer::owns);
        return isOwn
                ? Optional.empty()
                : Optional.of(deployer.adminOnlyMessage(RightsText.SERVICE_OF_OTHER_STACK.format(name, label)));
    }
}
