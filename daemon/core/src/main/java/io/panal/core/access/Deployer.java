package io.panal.core.access;

import io.panal.api.codec.Codec;
import io.panal.api.codec.HeapSize;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Revision;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.api.text.Printable;
import io.panal.api.text.StackPatterns;
import io.panal.core.expansion.ExpansionBudget;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Authorizes the changes of a deployer, a user who is not an administrator. Each check returns the reason for a
/// denial, or empty if the change is allowed.
public final class Deployer {
    /// The maximum length of a stack name. A longer name can neither be granted to a user nor prefix a service
    /// name.
    private static final int STACK_CHARACTERS_MAX = 64;

    /// The deployer whose request is being authorized.
    private final User user;
    /// The cluster state against which the request is authorized.
    private final View view;
    /// Caches why each stored service exceeds the user's rights; empty if allowed. A request may reach the same
    /// service through hundreds of volumes.
    private final Map<Id<Service>, Optional<String>> serviceRefusals = new LinkedHashMap<>();

    /// Caches, by volume name, whether the volume and all services that mount it belong to the user's stacks.
    private final Map<String, Boolean> ownedVolumes = new LinkedHashMap<>();

    /// Creates the authorization checks for a single request of a deployer. Not thread-safe.
    public Deployer(User user, View view) {
        this.user = user;
        this.view = view;
    }

    /// Returns the user whose request is being authorized.
    public User user() {
        return user;
    }

    /// Returns the cluster state against which the request is checked.
    public View view() {
        return view;
    }

    /// Returns the user's rights in a stack. Of an OIDC account's groups only those count that deploy the stack,
    /// because its other deployers could read what another group's grant has put there.
    User.Rights rightsIn(String stack) {
        if (user.identity().isEmpty() || user.rights().admin()) {
            return user.rights();
        }
        return view.identityProvider()
                .map(provider ->
                        provider.rightsIn(stack, user.identity().orElseThrow().groups()))
                .filter(rights -> rights.canDeploy(stack))
                .orElse(user.rights());
    }

    /// Returns whether the object belongs to a stack to which this user may deploy.
    boolean owns(Stored<?> object) {
        return user.rights().canDeploy(Stacks.of(object, view));
    }

    /// Returns the denial message for a feature that only an administrator may use.
    String adminOnlyMessage(String feature) {
        return AccessText.NEEDS_ADMINISTRATOR.format(user.name(), Printable.line(feature, 300));
    }

    /// Returns a denial message that names the `panal user update` option with which an administrator can grant
    /// the right.
    String missingGrantMessage(String feature, String option) {
        return AccessText.NEEDS_GRANT.format(user.name(), Printable.line(feature, 300), Printable.line(option, 300));
    }

    /// Returns a denial unless this user may deploy to the stack.
    ///
    /// @param stack the stack's name; empty for an object outside any stack
    public Optional<String> refusalOfStack(String stack) {
        if (user.rights().canDeploy(stack)) {
            return Optional.empty();
        }
        return Optional.of(
                stack.isEmpty()
                        ? RightsText.ADD_STACK_LABEL.format(
                                adminOnlyMessage(RightsText.OBJECT_WITHOUT_LABEL.format(Deployment.STACK)),
                                Deployment.STACK)
                        : missingGrantMessage(
                                AccessText.USE_OF_ROLE.format(stack), AccessText.GRANT_DEPLOY.format(stack)));
    }

    /// Returns a denial unless this user may change, remove or exec into an existing object.
    ///
    /// The object's current spec must be within the user's rights: a new image under an administrator's bind mount
    /// would give root access.
    public Optional<String> refusalToUse(Stored<?> object) {
        String stack = Stacks.of(object, view);
        return refusalOfStack(stack).or(() -> switch (object) {
            case Service service ->
                findExcess(service)
                        .map(reason -> AccessText.SERVICE_EXCEEDS_RIGHTS.format(
                                service.spec().name(), reason));
            case Task task -> refusalOfTask(task, new ServiceRights(this, view, stack));
            case Volume volume
            when !ownsVolume(volume.name()) ->
                Optional.of(adminOnlyMessage(RightsText.VOLUME_MOUNTED_OUTSIDE.format(volume.name())));
            case Volume volume ->
                view.servicesMounting(volume.name()).stream()
                        .flatMap(service -> refusalToUse(service).stream())
                        .findFirst();
            case Secret secret
            when !secret.isOfDeployer()
                    && ReceiverRights.hasReceiverLabel(secret.spec().labels()) ->
                Optional.of(adminOnlyMessage(RightsText.RECEIVER_OF_ADMINISTRATOR.format()));
            case Secret secret ->
                AllowedFields.findForbiddenLabel(secret.spec().labels()).map(this::adminOnlyMessage);
            case Stored<?> _ -> Optional.empty();
        });
    }

    /// Returns the reason why a stored service exceeds this user's rights, if any, and caches the result.
    Optional<String> findExcess(Service service) {
        var rights = new ServiceRights(this, view, Stacks.of(service, view));
        Optional<String> refusal =
                Objects.requireNonNullElseGet(serviceRefusals.get(service.id()), () -> rights.refusal(service.spec()));
        serviceRefusals.put(service.id(), refusal);
        return refusal;
    }

    /// Returns whether a volume and all services that mount it belong to this user's stacks.
    public boolean ownsVolume(String name) {
        return ownedVolumes.computeIfAbsent(
                name,
                _ -> view.volumeNamed(name).stream().allMatch(this::owns)
                        && view.servicesMounting(name).stream().allMatch(this::owns));
    }

    /// Checks whether this deployer may access a task, and returns the reason for a denial. Checks both the
    /// service's spec and the task's own spec, because the task may predate a service update.
    private Optional<String> refusalOfTask(Task task, ServiceRights rights) {
        Optional<Service> service = view.services().find(task.serviceId());
        if (service.isEmpty()) {
            return Optional.of(adminOnlyMessage(RightsText.TASK_OF_REMOVED_SERVICE.format()));
        }
        Revision revision = view.revisionOf(task);
        var asService = new ServiceSpec(
                service.get().spec().name(),
                Map.of(),
                revision.spec(),
                ServiceSpec.Mode.REPLICATED_ONCE,
                Optional.empty(),
                Optional.empty(),
                task.networksAttachments().stream()
                        .map(Task.Attachment::network)
                        .filter(id -> !view.ingress().map(Network::id).equals(Optional.of(id)))
                        .map(id -> new TaskSpec.NetworkTarget(id.value(), List.of(), Map.of()))
                        .toList(),
                Optional.empty());
        return refusalToUse(service.get())
                .or(() -> rights.refusal(asService))
                .or(() -> rights.refusalOfExtensions(revision.extensions()));
    }

    /// Returns a denial unless a new object's name has the prefix of the user's stack, and of no foreign stack.
    /// The stock Docker client finds a stack's objects by name.
    private Optional<String> refusalOfName(String name, Map<String, String> labels) {
        String stack = Stacks.of(labels);
        return refusalOfStack(stack).or(() -> {
            boolean isOwn = name.startsWith(stack + "_") && !hasForeignStackPrefix(name, stack.length() + 1);
            return isOwn
                    ? Optional.empty()
                    : Optional.of(RightsText.NAMES_BEGIN_WITH_STACK.format(
                            adminOnlyMessage(RightsText.THE_NAME.format(name)), stack));
        });
    }

    /// Returns whether a name begins with `STACK_` for a stack to which this user may not deploy. Also tries lower
    /// case, because DNS ignores case.
    ///
    /// @param minLength the minimum length of the stack names to consider
    boolean hasForeignStackPrefix(String name, int minLength) {
        return IntStream.range(minLength, Math.min(name.length(), STACK_CHARACTERS_MAX + 1))
                .filter(at -> name.charAt(at) == '_')
                .mapToObj(at -> name.substring(0, at))
                .flatMap(start -> Stream.of(start, start.toLowerCase(Locale.ROOT)))
                .anyMatch(start -> !user.rights().canDeploy(start) && isStack(start));
    }

    /// Returns whether a stack of this name has services, or is granted to a user.
    private boolean isStack(String name) {
        return !view.servicesOfStack(name).isEmpty()
                || !view.usersDeploying(name).isEmpty();
    }

    /// Returns the reason why this user may not create the service; empty if allowed.
    public Optional<String> refusalToCreate(Id<Service> id, ServiceSpec spec, UnclaimedVolumes unclaimed) {
        return refusalOfName(spec.name(), spec.labels()).or(() -> refusalOfNewSpec(id, spec, unclaimed));
    }

    /// Returns the reason why this user may not update the service; empty if allowed.
    ///
    /// @param next the new spec, or the spec that a rollback restores
    public Optional<String> refusalToChange(Service service, ServiceSpec next, UnclaimedVolumes unclaimed) {
        return refusalToUse(service)
                .or(() -> refusalOfStackChange(service, next.labels()))
                .or(() -> refusalOfNewSpec(service.id(), next, unclaimed));
    }

    /// Returns a denial if the new labels would move an object to another stack.
    private Optional<String> refusalOfStackChange(Stored<?> object, Map<String, String> labels) {
        return Stacks.of(labels).equals(Stacks.of(object, view))
                ? Optional.empty()
                : Optional.of(adminOnlyMessage(RightsText.OTHER_LABEL_VALUE.format(Deployment.STACK)));
    }

    /// Returns a denial if a service with this spec would exceed a quota of this user.
    public Optional<String> refusalOfQuotas(Id<Service> id, ServiceSpec spec) {
        return Stream.of(Quota.values())
                .flatMap(quota -> quota.refusal(this, id, spec).stream())
                .findFirst();
    }

    /// Checks a new or updated service spec against this user's rights, quotas, name claims and stack limits, and
    /// returns the first denial.
    private Optional<String> refusalOfNewSpec(Id<Service> id, ServiceSpec spec, UnclaimedVolumes unclaimed) {
        String stack = Stacks.of(spec.labels());
        return refusalOfSize(spec)
                .or(() -> new ServiceRights(this, view, stack).refusal(spec))
                .or(() -> ForeignImages.refusalOfPromotion(this, spec))
                .or(() -> refusalOfQuotas(id, spec))
                .or(() -> refusalOfAuthName(id, spec, stack))
                .or(() -> NameClaims.refusalOfService(this, spec))
                .or(() -> NameClaims.refusalOfMiddlewares(this, spec))
                .or(() -> refusalOfRouteCount(id, spec, stack))
                .or(() -> ExpansionBudget.excessOfStack(spec, stack, view).map(this::adminOnlyMessage))
                .or(() -> refusalOfVolumeCount(spec, stack))
                .or(() -> VolumeUse.of(
                                Service.create(id, spec.withScaledCount(0), new Id<>("none"), Instant.EPOCH),
                                spec.taskTemplate(),
                                1)
                        .stream()
                        .flatMap(use -> refusalOfVolume(use, unclaimed).stream())
                        .findFirst())
                .or(() -> new VolumeRights(this).refusal(id, spec));
    }

    /// Returns a denial if a spec has too many bytes or values. The labels are parsed only if the spec passes the
    /// byte limit.
    public Optional<String> refusalOfSize(Object spec) {
        if (Codec.BINARY.write(spec).length > StackLimit.SPEC_BYTES.max()) {
            return Optional.of(adminOnlyMessage(RightsText.SPEC_TOO_LARGE.format(StackLimit.SPEC_BYTES.max() >> 10)));
        }
        long values = (spec instanceof ServiceSpec service ? service.measure() : HeapSize.of(spec)).values();
        return values > StackLimit.SPEC_VALUES.max()
                ? Optional.of(
                        adminOnlyMessage(RightsText.SPEC_WITH_TOO_MANY_VALUES.format(StackLimit.SPEC_VALUES.max())))
                : Optional.empty();
    }

    /// Returns a denial if this user may not mount a volume.
    ///
    /// For example, a volume that exists on a node but is not yet managed by the swarm is denied. Mounting would
    /// give that volume to the user's stack, and only the node has a record of the current owner.
    private Optional<String> refusalOfVolume(VolumeUse use, UnclaimedVolumes unclaimed) {
        Collection<Service> mounting = view.servicesMounting(use.name());
        if (view.volumeNamed(use.name()).isEmpty()
                && mounting.stream()
                        .allMatch(service -> view.countOf(service.id()).running() == 0)
                && use.isPinned()
                && unclaimed.isKnown(use.name())) {
            return Optional.of(adminOnlyMessage(RightsText.VOLUME_FROM_BEFORE.format(use.name())));
        }
        return mounting.isEmpty() && view.volumeNamed(use.name()).isEmpty()
                ? refusalOfName(use.name(), use.labels())
                : mounting.stream()
                        .flatMap(service -> refusalToUse(service).stream())
                        .findFirst();
    }

    /// Returns why this user may not create the volume `name` of a stack as a copy of `source`; empty if allowed.
    public Optional<String> refusalToCopy(String source, String name, String stack, UnclaimedVolumes unclaimed) {
        Optional<Volume> original = view.volumeNamed(source);
        String owner = original.map(volume -> Stacks.of(volume, view)).orElse("");
        boolean mayRead = original.filter(
                        volume -> StackPatterns.matches(user.rights().grants().sources(), owner)
                                || refusalToUse(volume).isEmpty())
                .isPresent();
        if (!mayRead) {
            return Optional.of(
                    missingGrantMessage(AccessText.USE_OF_DATA.format(source), AccessText.GRANT_COPY_FROM.format()));
        }
        if (unclaimed.isKnown(name)
                || !ownsVolume(name)
                || !view.servicesMounting(name).isEmpty()) {
            return Optional.of(adminOnlyMessage(RightsText.VOLUME_EXISTS_ALREADY.format(name)));
        }
        if (view.inStack(Kind.VOLUME, stack).size() >= StackLimit.VOLUMES.max()) {
            return Optional.of(adminOnlyMessage(RightsText.TOO_MANY_STACK_VOLUMES.format(StackLimit.VOLUMES.max())));
        }
        return refusalOfName(name, Map.of(Deployment.STACK, stack))
                .or(() -> new VolumeRights(this).refusalOfDerivedNames(List.of(name), stack));
    }

    /// Returns a denial if a spec would raise the stack's number of volumes above the limit. Volumes count even
    /// before being assigned to a node, because a single spec can name hundreds.
    private Optional<String> refusalOfVolumeCount(ServiceSpec spec, String stack) {
        if (spec.mounts().isEmpty()) {
            return Optional.empty();
        }
        Set<String> names = Stream.concat(
                        inStack(Kind.VOLUME, spec.labels()).map(Volume::name),
                        view.servicesOfStack(stack).stream()
                                .flatMap(service -> view.mounts().namesOf(service.id())))
                .collect(Collectors.toCollection(TreeSet::new));
        boolean grows = names.addAll(spec.mounts().stream()
                .filter(mount ->
                        mount.type().equals("volume") && !mount.source().isEmpty())
                .map(ContainerSpec.Mount::source)
                .toList());
        return grows && names.size() > StackLimit.VOLUMES.max()
                ? Optional.of(adminOnlyMessage(RightsText.TOO_MANY_STACK_VOLUMES.format(StackLimit.VOLUMES.max())))
                : Optional.empty();
    }

    /// Returns a denial if a service spec would raise the stack's number of HTTPS routes above the limit.
    private Optional<String> refusalOfRouteCount(Id<Service> id, ServiceSpec spec, String stack) {
        int routes = spec.routeClaim().routes().size();
        boolean isTooMany = routes > 0
                && routes
                                + view.servicesOfStack(stack).stream()
                                        .filter(other -> !other.id().equals(id))
                                        .mapToInt(other -> other.spec()
                                                .routeClaim()
                                                .routes()
                                                .size())
                                        .sum()
                        > StackLimit.ROUTES.max();
        return isTooMany
                ? Optional.of(adminOnlyMessage(RightsText.TOO_MANY_STACK_ROUTES.format(StackLimit.ROUTES.max())))
                : Optional.empty();
    }

    /// Prevents a deployer from impersonating an authentication service. Returns a denial if a service's new name
    /// or alias would receive the forward-auth requests of another service that this user may not change.
    private Optional<String> refusalOfAuthName(Id<Service> id, ServiceSpec spec, String stack) {
        List<String> previous = view.services().find(id).stream()
                .flatMap(service -> RouteLink.IS_CALLED.namesOf(service.spec()))
                .toList();
        return RouteLink.IS_CALLED
                .namesOf(spec)
                .filter(name -> !previous.contains(name))
                .filter(name -> view.servicesLinked(RouteLink.ASKS, name).stream()
                        .anyMatch(asker -> Stacks.of(asker, view).equals(stack)
                                && refusalToUse(asker).isPresent()))
                .findFirst()
                .map(name -> adminOnlyMessage(RightsText.NAME_OF_AUTH_SERVICE.format(name)));
    }

    /// Returns all objects of a kind in the stack that the labels name.
    private <T extends Stored<T>> Stream<T> inStack(Kind<T> kind, Map<String, String> labels) {
        return view.inStack(kind, Stacks.of(labels)).stream();
    }

    /// Returns the reason why this user may not create the network; empty if allowed.
    public Optional<String> refusalToCreate(Network.NetworkSpec spec) {
        return refusalOfName(spec.name(), spec.labels())
                .or(() -> refusalOfSize(spec))
                .or(() -> AllowedFields.findForbiddenField(spec, AllowedFields.NETWORK_FIELDS)
                        .or(() -> AllowedFields.findForbiddenLabel(spec.labels()))
                        .or(() -> forbiddenPart(spec))
                        .map(this::adminOnlyMessage));
    }

    /// Returns why a deployer may not create a network: a forbidden driver or option, or too many networks in the
    /// stack. Empty if allowed.
    private Optional<String> forbiddenPart(Network.NetworkSpec spec) {
        if (!spec.driver().equals("overlay")) {
            return Optional.of(RightsText.DRIVER_OTHER_THAN_OVERLAY.format());
        }
        for (String key : spec.options().keySet()) {
            if (!key.equals("encrypted")) {
                return Optional.of(RightsText.NETWORK_OPTION.format(key));
            }
        }
        boolean isFull = inStack(Kind.NETWORK, spec.labels()).count() >= StackLimit.NETWORKS.max();
        return isFull
                ? Optional.of(RightsText.TOO_MANY_STACK_NETWORKS.format(StackLimit.NETWORKS.max()))
                : Optional.empty();
    }

    /// Returns the reason why this user may not create the secret; empty if allowed.
    public Optional<String> refusalToCreate(Secret.SecretSpec spec) {
        return refusalToCreateFile(spec.name(), spec.labels(), spec.data())
                .or(() -> new ReceiverRights(this)
                        .refusal(Secret.create(new Id<>("new"), spec).markCreatedByDeployer()))
                .or(() -> view.secretNamed(spec.name()).isEmpty() && isReferencedByForeignLabel(spec.name())
                        ? Optional.of(adminOnlyMessage(RightsText.NAME_IN_FOREIGN_LABEL.format(spec.name())))
                        : Optional.empty());
    }

    /// Returns whether this user could hijack another user's service by creating a secret that the service's
    /// labels name. Specs that this user may deploy anyway do not count.
    ///
    /// Previous specs are included, because a rollback may restore a label whose secret was removed.
    private boolean isReferencedByForeignLabel(String secret) {
        return view.findSecretReferrers(Kind.SERVICE, secret).stream()
                .anyMatch(service -> Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())
                        .anyMatch(spec -> wouldReferToSecret(spec, secret) && !mayHaveWritten(service, spec)));
    }

    /// Returns whether a label of the service would resolve to a new secret with this name.
    private boolean wouldReferToSecret(ServiceSpec spec, String secret) {
        return Settings.SERVICE_SECRETS.stream()
                .flatMap(label -> spec.settings().find(label).stream())
                .anyMatch(name -> secret.equals(Stacks.of(spec.labels()) + "_" + name)
                        || (secret.equals(name)
                                && view.secretOfLabel(name, spec.labels()).isEmpty()));
    }

    /// Returns whether this user's permissions would have sufficed to deploy the service with this spec. Always
    /// false for a service that an administrator has deployed.
    private boolean mayHaveWritten(Service service, ServiceSpec spec) {
        return service.isConfined()
                && refusalToUse(service).isEmpty()
                && new ServiceRights(this, view, Stacks.of(service, view))
                        .refusal(spec)
                        .isEmpty();
    }

    /// Returns the reason why this user may not create the secret or config; empty if allowed.
    public Optional<String> refusalToCreateFile(String name, Map<String, String> labels, String data) {
        var files = Stream.concat(
                        inStack(Kind.SECRET, labels).map(secret -> secret.spec().data()),
                        inStack(Kind.CONFIG, labels).map(config -> config.spec().data()))
                .mapToLong(String::length)
                .summaryStatistics();
        boolean isTooMuch = files.getCount() >= StackLimit.FILES.max()
                || files.getSum() + data.length() > StackLimit.FILE_BYTES.max();
        return refusalOfName(name, labels)
                .or(() -> refusalOfSize(labels))
                .or(() -> AllowedFields.findForbiddenLabel(labels)
                        .or(() -> isTooMuch
                                ? Optional.of(RightsText.TOO_MANY_STACK_FILES.format(
                                        StackLimit.FILES.max(), StackLimit.FILE_BYTES.max() >> 20))
                                : Optional.empty())
                        .or(() -> isBackupRepositoryName(name, Stacks.of(labels))
                                ? Optional.of(RightsText.NAME_OF_REPOSITORY.format(name))
                                : Optional.empty())
                        .map(this::adminOnlyMessage));
    }

    /// Returns whether a secret name is reserved, because a volume's labels use the name for the backup
    /// repository. A deployer's secret of that name could pass for the repository's definition.
    private boolean isBackupRepositoryName(String name, String stack) {
        Stream<Map<String, String>> mounted = view.findSecretReferrers(Kind.SERVICE, name).stream()
                .filter(service -> Stacks.of(service, view).equals(stack))
                .flatMap(service -> Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())
                        .flatMap(spec -> VolumeUse.of(service, spec.taskTemplate(), 1).stream()))
                .map(VolumeUse::labels);
        return Stream.concat(
                        mounted,
                        view.findSecretReferrers(Kind.VOLUME, name).stream().map(Volume::labels))
                .anyMatch(labels -> {
                    String named = VolumeSettings.of(labels).repository();
                    return name.equals(named) || name.equals(Stacks.of(labels) + "_" + named);
                });
    }

    /// Returns the reason why this user may not set these labels on a secret or config; empty if allowed.
    public Optional<String> refusalToRelabel(Stored<?> file, Map<String, String> labels) {
        return refusalToUse(file)
                .or(() -> refusalOfStackChange(file, labels))
                .or(() -> refusalOfSize(labels))
                .or(() -> AllowedFields.findForbiddenLabel(labels).map(this::adminOnlyMessage))
                .or(() -> file instanceof Secret secret
                        ? new ReceiverRights(this).refusal(secret.withLabels(labels))
                        : Optional.empty());
    }
}
