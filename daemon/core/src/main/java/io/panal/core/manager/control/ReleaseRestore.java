package io.panal.core.manager.control;

import io.panal.api.codec.Codec;
import io.panal.api.codec.HeapSize;
import io.panal.api.model.Config;
import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Network;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.Need;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.Stored;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.text.ImageNames;
import io.panal.core.access.NameClaims;
import io.panal.core.access.Stacks;
import io.panal.core.decision.Decision;
import io.panal.core.manager.orchestrator.HistoryWriter;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Mounts;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.volume.RollbackChecks;
import io.panal.core.volume.UnclaimedVolumes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Rolls a stack back to a recorded release, atomically. The rollback consists of ordinary commands, which are all
/// validated again. The commands run on a copy of the uncommitted cluster state, so a single rejection leaves the
/// state unchanged.
final class ReleaseRestore {
    /// Limits the leader's work for a deployer's stack rollback, because a rollback is a single Raft entry and
    /// cannot be split. The work is measured by the number of values ([HeapSize#values]) in the specs that are
    /// read.
    private static final long DEPLOYER_WORK_MAX = 8_000;

    /// Limits the leader's work for one stack rollback by an administrator. Work is measured as the number of
    /// values ([HeapSize#values]) in the specs that are read.
    private static final long ADMINISTRATOR_WORK_MAX = 150_000;
    /// The fixed amount that each command counts towards a rollback's work limit, in addition to the number of
    /// values in the command's spec.
    private static final long WORK_PER_COMMAND = 30;

    /// The stack's release history, as of before the rollback.
    private final StackHistory history;
    /// Identifies this rollback and the requesting user in the services that the rollback writes.
    private final Deployment deployment;
    /// A scratch copy of the leader's pending changes, which is adopted only if every command of the rollback
    /// succeeds.
    private final Turn trial;
    /// Validates and applies one command with the requesting user's permissions.
    private final BiFunction<Command, Turn, Response> commandHandler;
    /// The warnings of all commands so far, which are returned to the client.
    private final List<String> warnings = new ArrayList<>();

    /// The current networks, secrets and configs to use in the rollback, keyed by the IDs that the stack's earlier
    /// deployment recorded.
    private final Map<String, Stored<?>> successors = new TreeMap<>();

    /// Controls whether the services keep the secrets that have replaced the release's.
    private final boolean keepsSecrets;

    /// The remaining budget that limits the cost of one stack rollback, counted in the values of the restored
    /// specs (see [#estimateWork]). The rollback is rejected once the budget is negative.
    private long workLeft;

    private ReleaseRestore(
            Command.RollBackStack command, Turn turn, BiFunction<Command, Turn, Response> commandHandler) {
        this.history = new StackHistory(command.stack(), turn.view());
        this.deployment = command.deployment();
        this.keepsSecrets = command.keepsSecrets();
        this.trial = turn.trial();
        this.commandHandler = commandHandler;
        this.workLeft = deployment.isConfined() ? DEPLOYER_WORK_MAX : ADMINISTRATOR_WORK_MAX;
    }

    /// Rolls a stack back to the requested release, or changes nothing and returns the reason.
    ///
    /// @param commandHandler the callback that applies one command with the caller's permissions
    static Response apply(
            Command.RollBackStack command,
            Turn turn,
            UnclaimedVolumes unclaimed,
            BiFunction<Command, Turn, Response> commandHandler) {
        var restore = new ReleaseRestore(command, turn, commandHandler);
        Optional<Response> refusal =
                restore.restoreRelease(command.release()).or(() -> restore.validateVolumes(unclaimed));
        if (refusal.isPresent()) {
            String reason = ControlText.RELEASE_NOT_RESTORED.format(
                    command.stack(), command.release(), Responses.describe(refusal.get()));
            return refusal.get() instanceof Response.Denied
                    ? new Response.Denied(reason)
                    : new Response.Refused(reason);
        }
        View before = restore.history.view();
        restore.warnings.addAll(
                RollbackChecks.warnings(before.servicesOfStack(command.stack()), before, restore.trial.view()));
        turn.draft().adopt(restore.trial.draft());
        turn.decide(new Decision.StackRollback(command.stack(), command.release()));
        new HistoryWriter(command.stack(), turn)
                .beginRelease(command.deployment(), command.release(), restore.history.view());
        return new Response.Done(command.stack(), 0, restore.warnings);
    }

    /// Restores a stack's release in a scratch copy of the state: provides networks, secrets and configs, removes
    /// surplus services, and writes the recorded services.
    ///
    /// @return the error response, or empty on success, like the other steps of this class
    private Optional<Response> restoreRelease(int number) {
        Optional<StackRelease> release = history.release(number);
        List<Member> members = release.map(history::members).orElse(List.of());
        if (members.isEmpty()
                || members.size() < release.orElseThrow().services().size()) {
            return Optional.of(new Response.Refused(ControlText.HISTORY_LACKS_SERVICES.format()));
        }
        Optional<String> captured = NameClaims.refusalOfNetworks(history.stack(), members, history.view());
        if (captured.isPresent()) {
            return captured.map(Response.Refused::new);
        }
        if (keepsSecrets) {
            keepPresentSecrets(members);
        }
        // A service cannot change its mode.
        List<Service> surplus = history.view().servicesOfStack(history.stack()).stream()
                .filter(service -> members.stream()
                        .map(Member::spec)
                        .noneMatch(spec -> spec.name().equals(service.spec().name())
                                && spec.mode()
                                        .getClass()
                                        .equals(service.spec().mode().getClass())))
                .toList();
        return applyAllWithRetry(
                        members.stream()
                                .flatMap(member -> member.needs().stream())
                                .filter(need -> !successors.containsKey(need.id()))
                                .distinct()
                                .toList(),
                        this::restoreDependency)
                .or(() -> applyAllWithRetry(surplus, service -> execute(new Command.RemoveService(service.id()))))
                .or(() -> applyAllWithRetry(members, this::restoreService));
    }

    /// Lets the present secrets stand in for the release's, and says so.
    private void keepPresentSecrets(List<Member> members) {
        members.forEach(member -> successors.putAll(PresentSecrets.of(member, history)));
        successors.values().stream()
                .map(secret -> Stacks.nameOf(secret, history.view()))
                .distinct()
                .forEach(name -> warnings.add(ControlText.SECRET_NOT_RESTORED.format(name)));
    }

    /// Returns an error response if the current state of the volumes forbids the rollback of one of the stack's
    /// services.
    private Optional<Response> validateVolumes(UnclaimedVolumes unclaimed) {
        return trial.view().servicesOfStack(history.stack()).stream()
                .flatMap(service -> RollbackChecks.refusal(service, history.view(), unclaimed).stream())
                .findFirst()
                .map(Response.Refused::new);
    }

    /// Applies a stack rollback step to each object, and retries rejected objects as long as other objects
    /// succeed. Retries help because a service may need a port that another service releases.
    ///
    /// @return an error response; empty if all steps have succeeded
    private <T> Optional<Response> applyAllWithRetry(List<T> subjects, Function<T, Optional<Response>> step) {
        List<T> refused = new ArrayList<>();
        Optional<Response> refusal = Optional.empty();
        for (T subject : subjects) {
            Optional<Response> response = step.apply(subject);
            if (workLeft < 0) {
                return response;
            }
            if (response.isPresent()) {
                refused.add(subject);
                refusal = response;
            }
        }
        return refused.size() == subjects.size() ? refusal : applyAllWithRetry(refused.reversed(), step);
    }

    /// Estimates the cost of a command for the rollback's work limit. Includes the services that share volumes
    /// with the command's service, because the validation reads those services too.
    private long estimateWork(Command command) {
        View view = trial.view();
        Optional<ServiceSpec> spec = command instanceof Command.RemoveService remove
                ? view.services().find(remove.id()).map(Service::spec)
                : MixedReleases.findServiceSpec(command);
        long ofSharers = spec.stream()
                .flatMap(service -> service.mounts().stream())
                .flatMap(mount -> view.mounts().usersOf(mount.source()).stream())
                .map(Mounts.User::service)
                .distinct()
                .mapToLong(sharer ->
                        view.footprints().of(view.services().require(sharer)).values())
                .sum();
        HeapSize size = spec.map(ServiceSpec::measure).orElseGet(() -> HeapSize.of(command));
        return WORK_PER_COMMAND + size.values() + (size.bytes() >> 9) + ofSharers / 4;
    }

    /// Applies one command of the rollback to the scratch copy of the state, unless the work limit is exceeded.
    /// Returns the error response, or empty on success.
    private Optional<Response> execute(Command command) {
        workLeft -= estimateWork(command);
        if (workLeft < 0) {
            return Optional.of(new Response.Refused(ServiceCheckText.RESTORE_TOO_COSTLY.format()));
        }
        Response response = commandHandler.apply(command, trial);
        if (response instanceof Response.Done done) {
            warnings.addAll(done.warnings());
            return Optional.empty();
        }
        return Optional.of(response);
    }

    /// Ensures that a network, secret or config that a stack's rollback needs exists. Recreates a removed object
    /// from the stack's history. Returns the error response, or empty on success.
    private Optional<Response> restoreDependency(Need need) {
        View view = trial.view();
        Optional<? extends Stored<?>> present =
                need.kind().equals("network") ? view.networkNamed(need.name()) : view.find(need.kind(), need.id());
        if (present.isPresent()) {
            successors.put(need.id(), present.get());
            return Optional.empty();
        }
        Optional<StackRecord.Pruned> kept = history.find(history.idOfPruned(need.id()), StackRecord.Pruned.class);
        if (kept.isEmpty()) {
            return Optional.of(
                    new Response.Refused(ControlText.NEEDED_OBJECT_REMOVED.format(need.kind(), need.name())));
        }
        return switch (kept.get().object()) {
            case Network network ->
                execute(new Command.CreateNetwork(trial.newId(), network.spec()))
                        .or(() -> restoreDependency(need));
            case Secret secret ->
                restore(secret, need.name(), secret.spec().labels())
                        .flatMap(_ -> restore(
                                secret,
                                fallbackName(need),
                                withVersionOfLabel(need, secret.spec().labels())));
            case Config config ->
                restore(config, need.name(), config.spec().labels())
                        .flatMap(_ -> restore(
                                config,
                                fallbackName(need),
                                withVersionOfLabel(need, config.spec().labels())));
            case Stored<?> other -> throw new IllegalStateException("a history keeps " + other.id());
        };
    }

    /// Returns an alternative name for a restored secret or config, because a later version may have taken the
    /// original name.
    private static String fallbackName(Need need) {
        return "%.55s_%.8s".formatted(need.name(), need.id());
    }

    /// Returns the labels plus [Label#VERSION_OF], which records the original name of a secret or config that is
    /// restored under another name.
    private static Map<String, String> withVersionOfLabel(Need need, Map<String, String> labels) {
        Map<String, String> next = new TreeMap<>(labels);
        next.putIfAbsent(Label.VERSION_OF.key(), need.name());
        return next;
    }

    /// Recreates a pruned secret under `name`, unless an identical secret exists. Returns the error response, or
    /// empty on success.
    private Optional<Response> restore(Secret pruned, String name, Map<String, String> labels) {
        var spec = new Secret.SecretSpec(
                name,
                labels,
                pruned.spec().data(),
                pruned.spec().driver(),
                pruned.spec().templating());
        boolean exists = trial.view().secretNamed(name).map(Secret::spec).equals(Optional.of(spec));
        Optional<Response> refusal = exists ? Optional.empty() : execute(new Command.CreateSecret(trial.newId(), spec));
        if (refusal.isEmpty()) {
            Secret secret = trial.view().secretNamed(name).orElseThrow();
            successors.put(pruned.id().value(), secret);
            if (pruned.isOfDeployer() && !exists) {
                trial.put(secret.markCreatedByDeployer());
            }
        }
        return refusal;
    }

    /// Recreates a pruned config under `name`, unless an identical config exists. Returns the error response, or
    /// empty on success.
    private Optional<Response> restore(Config pruned, String name, Map<String, String> labels) {
        var spec = new Config.ConfigSpec(
                name, labels, pruned.spec().data(), pruned.spec().templating());
        boolean exists = trial.view().configNamed(name).map(Config::spec).equals(Optional.of(spec));
        Optional<Response> refusal = exists ? Optional.empty() : execute(new Command.CreateConfig(trial.newId(), spec));
        if (refusal.isEmpty()) {
            successors.put(pruned.id().value(), trial.view().configNamed(name).orElseThrow());
        }
        return refusal;
    }

    /// Prepares a service spec from the stack's history for a rollback. Updates the references to networks,
    /// secrets and configs that now have other IDs.
    private ServiceSpec remapReferences(Member member) {
        if (member.needs().stream()
                .allMatch(need -> Objects.requireNonNull(successors.get(need.id()))
                        .id()
                        .value()
                        .equals(need.id()))) {
            return member.spec();
        }
        JsonNode tree = Codec.JSON.tree(member.spec());
        for (Need need : new LinkedHashSet<>(member.needs())) {
            Stored<?> successor = Objects.requireNonNull(successors.get(need.id()));
            if (successor.id().value().equals(need.id())) {
                continue;
            }
            String name = Stacks.nameOf(successor, trial.view());
            String kind = successor instanceof Secret ? "Secret" : "Config";
            if (successor instanceof Network) {
                findReferences(tree, "Target", need)
                        .forEach(target -> target.put("Target", successor.id().value()));
            } else if (need.label().isEmpty()) {
                findReferences(tree, kind + "ID", need)
                        .forEach(file ->
                                file.put(kind + "ID", successor.id().value()).put(kind + "Name", name));
            } else if (!name.equals(need.name())) {
                tree.withObjectProperty("Labels").put(need.label(), name);
            }
        }
        return Codec.JSON.bind(tree, ServiceSpec.class);
    }

    /// Returns the JSON objects in a service spec whose `field` holds the ID of the needed network, secret or
    /// config.
    private static Stream<ObjectNode> findReferences(JsonNode spec, String field, Need need) {
        return spec.findParents(field).stream()
                .filter(parent -> parent.path(field).asString("").equals(need.id()))
                .map(ObjectNode.class::cast);
    }

    /// Creates or updates a service to match the recorded release. Returns the error response, or empty on
    /// success.
    private Optional<Response> restoreService(Member member) {
        ServiceSpec spec = remapReferences(member);
        Optional<Deployment> by = Optional.of(deployment.withSharers(
                member.deployment().companions(), member.deployment().neighbours()));
        Optional<Service> present = trial.view()
                .serviceNamed(spec.name())
                .filter(service -> Stacks.of(service.spec().labels()).equals(history.stack()));
        if (present.isEmpty()) {
            return writeService(
                    member,
                    new Command.CreateService(trial.newId(), spec, member.registryAuth(), member.managerDigest(), by));
        }
        Service service = present.get();
        if (service.spec().withScaledCount(1).equals(spec) && !service.isRolledBack() && !service.isPaused()) {
            return Optional.empty();
        }
        if (service.isConfined() && !member.deployment().isConfined() && !deployment.isConfined()) {
            trial.put(service.asUnconfined());
            service = trial.view().services().require(service.id());
        }
        // The recorded login may have expired since.
        Revision revision = trial.view().revisions().require(service.revision());
        boolean hasLogin = !revision.registryAuth().isEmpty()
                && ImageNames.domain(revision.imageName())
                        .equals(ImageNames.domain(spec.taskTemplate().image()));
        String login = hasLogin ? "" : member.registryAuth();
        return writeService(
                member,
                new Command.UpdateService(
                        service.id(),
                        service.meta().version().index(),
                        spec,
                        false,
                        login,
                        member.managerDigest(),
                        by,
                        false));
    }

    /// Restores one service during a stack rollback, by running the create or update command. A spec written by a
    /// deployer keeps that user's restrictions, even if an administrator requested the rollback.
    private Optional<Response> writeService(Member member, Command command) {
        Optional<Response> refusal = execute(command);
        if (refusal.isEmpty() && member.deployment().isConfined() && !deployment.isConfined()) {
            Service service = trial.view().serviceNamed(member.spec().name()).orElseThrow();
            var author = new Deployment.Author(
                    deployment.caller(),
                    true,
                    member.deployment().author().orElseThrow().bindings());
            trial.put(service.withDeployment(service.deployment().orElseThrow().withAuthor(author)));
        }
        return refusal;
    }
}
