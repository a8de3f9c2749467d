package io.panal.core.access;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Network;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteLink;
import io.panal.core.model.Secret;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Settings;
import io.panal.core.model.TaskExtensions;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.User;
import io.panal.core.model.VolumeUse;
import io.panal.core.setting.LabelPlace;
import io.panal.core.setting.Setting;
import io.panal.core.store.View;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Judges the whole spec of a service for a deployer: at create, update and rollback, and before it enters a task.
///
/// @param stack the service's stack
record ServiceRights(Deployer deployer, View view, String stack) {
    private static final Pattern OF_KERNEL =
            Pattern.compile("(?s)[/.]*(/|^)(dev(?!/shm/?$)|proc|sys)(/.*)?|(.*/)?\\.\\.(/.*)?");

    /// @return why it is refused, with the field and who can grant it
    Optional<String> refusal(ServiceSpec spec) {
        return AllowedFields.forbidden(spec, AllowedFields.OF_SERVICE)
                .or(() -> AllowedFields.forbidden(spec.labels()))
                .or(() -> spec.extensions()
                        .schedule()
                        .filter(schedule -> schedule.whileItRuns() == ServiceExtensions.Overlap.ALLOW)
                        .map(_ -> "a schedule whose runs overlap"))
                .map(deployer::onlyAdministrators)
                .or(() -> extensions(spec.extensions().ofTask()))
                .or(() -> spec.taskTemplate().containerSpec().flatMap(this::container))
                .or(() -> first(
                        Stream.concat(spec.networks().stream(), spec.taskTemplate().networks().stream()),
                        target -> network(target).or(() -> aliases(spec, target))))
                .or(() -> first(spec.ports().stream(), this::port))
                .or(() -> traefik(spec))
                .or(() -> routes(spec))
                .or(() ->
                        first(spec.extensions().dependsOn().keySet().stream(), name -> service(Label.DEPENDS_ON, name)))
                .or(() -> new GrantChecks(deployer).refusal(spec));
    }

    private static <T> Optional<String> first(Stream<T> all, Function<T, Optional<String>> rule) {
        return all.flatMap(each -> rule.apply(each).stream()).findFirst();
    }

    private User.Grants grants() {
        return deployer.user().rights().grants();
    }

    Optional<String> extensions(Optional<TaskExtensions> requested) {
        return requested
                .flatMap(ServiceRights::forbiddenExtension)
                .map(field -> deployer.onlyAdministrators("the label " + field));
    }

    /// Returns the first label and field of the extensions that only an administrator may set.
    static Optional<String> forbiddenExtension(TaskExtensions task) {
        return AllowedFields.forbidden(task.hooks(), AllowedFields.OF_HOOKS)
                .map(field -> Label.HOOKS + " with " + field)
                .or(() -> AllowedFields.forbidden(task.host(), AllowedFields.OF_HOST)
                        .map(field -> Label.HOST + " with " + field));
    }

    private Optional<String> container(ContainerSpec spec) {
        Stream<String> targets = Stream.concat(
                spec.mounts().stream().map(ContainerSpec.Mount::target),
                Stream.concat(
                                spec.secrets().stream().map(ContainerSpec.SecretReference::file),
                                spec.configs().stream().map(ContainerSpec.ConfigReference::file))
                        .flatMap(Optional::stream)
                        .map(ContainerSpec.FileTarget::name));
        return AllowedFields.forbidden(spec.labels())
                .or(() -> spec.labels().keySet().stream()
                        .filter(ServiceRights::isOfTraefik)
                        .findFirst())
                .or(() -> spec.labels().getOrDefault(Deployment.STACK, stack).equals(stack)
                        ? Optional.empty()
                        : Optional.of("another " + Deployment.STACK))
                .map(label -> label + " in ContainerSpec.Labels")
                .or(() -> targets.filter(OF_KERNEL.asMatchPredicate())
                        .findFirst()
                        .map("a mount's or file's Target "::concat))
                .map(deployer::onlyAdministrators)
                .or(() -> first(spec.mounts().stream(), this::mount))
                .or(() -> first(
                        spec.secrets().stream()
                                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream()),
                        secret -> secret("ContainerSpec.Secrets", secret)))
                .or(() -> spec.configs().stream()
                        .filter(reference -> view.configs()
                                .find(new Id<>(reference.configId()))
                                .filter(config -> !deployer.owns(config))
                                .isPresent())
                        .findFirst()
                        .map(reference ->
                                deployer.onlyAdministrators("another stack's config in ContainerSpec.Configs (%s)"
                                        .formatted(reference.configName()))));
    }

    private Optional<String> mount(ContainerSpec.Mount mount) {
        Map<String, String> labels = mount.volumeLabels();
        String name = mount.source();
        if (mount.type().isEmpty() || (name + mount.target() + Stacks.of(labels)).contains("{{")) {
            return Optional.of(deployer.onlyAdministrators("a template, or no Type, in ContainerSpec.Mounts"));
        }
        if (mount.volumeOptions()
                .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                .filter(driver -> !driver.options().isEmpty())
                .isPresent()) {
            return Optional.of(deployer.onlyAdministrators("Mounts.VolumeOptions.DriverConfig.Options"));
        }
        if (mount.type().equals("volume") && !name.isEmpty()) {
            boolean isOwn = VolumeUse.isName(name)
                    && name.startsWith(stack + "_")
                    && Stacks.of(labels).equals(stack);
            if (isOwn && !deployer.ownsVolume(name)) {
                return Optional.of(deployer.onlyAdministrators(
                        "volume %s in ContainerSpec.Mounts, which another stack owns or mounts too".formatted(name)));
            }
            if (!isOwn) {
                return Optional.of(deployer.onlyAdministrators("volume %s in ContainerSpec.Mounts".formatted(name))
                        + ". A stack's own volume is named %1$s_..., is mounted with the label %2$s=%1$s, and by no other stack"
                                .formatted(stack, Deployment.STACK));
            }
        }
        return AllowedFields.forbidden(labels)
                .map(deployer::onlyAdministrators)
                .or(() -> new VolumeRights(deployer).refusalOfCopy(name))
                .or(() -> Settings.of(labels, LabelPlace.VOLUME)
                        .find(Label.BACKUP_TO)
                        .flatMap(this::repository));
    }

    /// A deployer's own repository could be a directory of the host.
    private Optional<String> repository(String name) {
        String field = "repository %s in the label %s".formatted(name, Label.BACKUP_TO);
        if (secretsCalled(name).anyMatch(secret -> !Stacks.of(secret, view).isEmpty())) {
            return Optional.of(deployer.onlyAdministrators("a stack's secret as " + field));
        }
        return grants().repositories().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.grantable(field, "--backup-to " + name));
    }

    /// Both meanings of a name in a label, because the second holds once the first is removed.
    private Stream<Secret> secretsCalled(String name) {
        return Stream.of(stack + "_" + name, name).flatMap(each -> view.secretNamed(each).stream());
    }

    private Optional<String> secret(String field, Secret secret) {
        String name = secret.spec().name();
        return deployer.owns(secret) || grants().secrets().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.grantable("secret %s in %s".formatted(name, field), "--secrets " + name));
    }

    private Optional<String> network(TaskSpec.NetworkTarget requested) {
        Optional<Network> found =
                view.networks().find(new Id<>(requested.target())).or(() -> view.networkNamed(requested.target()));
        String name = found.map(network -> network.spec().name()).orElse(requested.target());
        String field = "network %s in Networks".formatted(name);
        if (found.filter(network -> !network.isOfNode() && !network.isPredefined())
                .isEmpty()) {
            return Optional.of(deployer.onlyAdministrators(field));
        }
        return deployer.owns(found.get()) || grants().networks().contains(name)
                ? Optional.empty()
                : Optional.of(deployer.grantable(field, "--networks " + name));
    }

    /// In a network of others, an alias would get a share of the requests to their names.
    private Optional<String> aliases(ServiceSpec spec, TaskSpec.NetworkTarget requested) {
        if (!requested.driverOpts().isEmpty()) {
            return Optional.of(deployer.onlyAdministrators("Networks.DriverOpts"));
        }
        Predicate<String> isOwn = alias -> spec.name().equals(stack + "_" + alias)
                && !alias.contains(".")
                && !deployer.namesOtherStack(alias, 0)
                && view.serviceNamed(alias).stream()
                        .flatMap(other -> other.spec().desiredNetworks().stream())
                        .noneMatch(target -> target.target().equals(requested.target()));
        return view.networks()
                .find(new Id<>(requested.target()))
                .filter(network -> !deployer.owns(network))
                .flatMap(
                        _ -> requested.aliases().stream().filter(isOwn.negate()).findFirst())
                .map(alias -> deployer.onlyAdministrators("%s among the Aliases in a shared network".formatted(alias)));
    }

    private Optional<String> port(PortConfig port) {
        String number = Integer.toString(port.publishedPort());
        if (port.publishedPort() == 0) {
            return Optional.of(deployer.onlyAdministrators("EndpointSpec.Ports without a PublishedPort"));
        }
        return grants().ports().contains(number)
                ? Optional.empty()
                : Optional.of(
                        deployer.grantable("port %s in EndpointSpec.Ports".formatted(number), "--ports " + number));
    }

    private static boolean isOfTraefik(String label) {
        return label.toLowerCase(Locale.ROOT).startsWith("traefik.");
    }

    /// These count whether or not the swarm reads them now. All services share the names of middlewares.
    private Optional<String> traefik(ServiceSpec spec) {
        long rules = spec.labels().keySet().stream()
                .filter(label ->
                        isOfTraefik(label) && label.toLowerCase(Locale.ROOT).endsWith(".rule"))
                .count();
        if (rules > spec.routeClaim().routers().size()) {
            return Optional.of(
                    deployer.onlyAdministrators("a rule in Traefik's labels from which Panal takes no route"));
        }
        return Stream.concat(
                        RouteLink.DEFINES.namesOf(spec),
                        spec.routeClaim().routers().stream().flatMap(router -> router.middlewares().stream()))
                .filter(name -> !name.replace('-', '_').startsWith(stack.replace('-', '_') + "_")
                        || !view.servicesLinked(RouteLink.DEFINES, name).stream()
                                .allMatch(deployer::owns))
                .findFirst()
                .map(name -> deployer.onlyAdministrators("the middleware %s in Traefik's labels".formatted(name))
                        + ". A stack's own are named %s-...".formatted(stack));
    }

    private Optional<String> routes(ServiceSpec spec) {
        RouteClaim claim = spec.routeClaim();
        if (claim.hosts().contains(Route.DEFAULT_CERTIFICATE_HOST)) {
            return Optional.of(deployer.onlyAdministrators("the host name " + Route.DEFAULT_CERTIFICATE_HOST));
        }
        if (claim.hosts().contains(Route.ANY_HOST)) {
            return Optional.of(deployer.onlyAdministrators("a rule without Host in Traefik's labels"));
        }
        return Stream.concat(
                        claim.routes().stream(), claim.routers().stream().flatMap(router -> router.routes().stream()))
                .map(Route::host)
                .filter(host -> !host.equals(Route.ANY_HOST) && !grants().hasName(host))
                .findFirst()
                .map(host -> deployer.grantable(
                        "the host name %s in %s"
                                .formatted(host, claim.isOfTraefik() ? "Traefik's labels" : "the label " + Label.HTTPS),
                        "--names '%s'".formatted(host)))
                .or(() -> first(
                        Settings.SERVICE_SECRETS.stream(),
                        label -> first(
                                spec.settings().find(label).stream().flatMap(this::secretsCalled),
                                secret -> secret("the label " + label, secret))))
                .or(() -> first(RouteLink.ASKS.namesOf(spec), name -> service(Label.HTTPS_AUTH, name)));
    }

    /// It may not exist yet, so its name must not be one that another stack could take.
    private Optional<String> service(Setting<?> label, String name) {
        boolean isOwn = (name.startsWith(stack + "_")
                        || !name.contains("_")
                        || view.serviceNamed(name).isPresent())
                && Stream.of(stack + "_" + name, name)
                        .flatMap(each -> view.serviceNamed(each).stream())
                        .allMatch(deployer::owns);
        return isOwn
                ? Optional.empty()
                : Optional.of(deployer.onlyAdministrators(
                        "another stack's service %s in the label %s".formatted(name, label)));
    }
}
