package io.panal.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.codec.Codec;
import io.panal.api.codec.Feature;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.OneOff;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.RequestText;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.RunRequest;
import io.panal.api.request.ServiceRules;
import io.panal.api.volume.SystemPaths;
import io.panal.core.access.Stacks;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import io.panal.core.volume.SoleWrite;
import io.panal.core.volume.VolumeWriters;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `POST /panal/services/{id}/run`, which derives a one-off job from a service. The leader validates the
/// job like any new service.
final class OneOffCalls {
    /// The service labels that a one-off job keeps. Without the others it has no route, hook or dependency.
    private static final List<String> KEPT_LABELS =
            List.of(Deployment.STACK, Label.HOST.key(), Label.TRUST_DEPLOYERS.key(), Label.FENCE.key());

    private record Created(@JsonProperty("ID") String id, String name, List<String> warnings) {}

    /// Limits the part of a job's name that comes from the service, so that the name has at most 63 characters.
    private static final int NAME_START_MAX = 50;

    private final Service source;
    private final View view;
    private final Id<Service> id;
    private final List<String> warnings = new ArrayList<>();

    private OneOffCalls(Service source, View view, Id<Service> id) {
        this.source = source;
        this.view = view;
        this.id = id;
    }

    /// Returns the command that creates the job, and responds with its `ID`, `Name` and `Warnings`.
    static ApiResult run(RequestContext context, String name) {
        View view = context.view();
        if (!view.supports(Feature.ONE_OFF_JOBS)) {
            throw new ApiRefusal(501, RequestText.NEEDS_RELEASE_EVERYWHERE.format(Feature.ONE_OFF_JOBS.release()));
        }
        RunRequest request = Codec.JSON.readStrict(context.request().body().getBytes(UTF_8), RunRequest.class);
        Service source = Lookup.service(view, name);
        var calls = new OneOffCalls(source, view, new Id<>(context.freshName().get()));
        ServiceSpec spec = calls.derive(request);
        ServiceRules.check(spec);
        Revision revision = view.revisions().require(source.revision());
        return new ApiResult.Submit(
                new Command.CreateService(
                        calls.id,
                        spec,
                        revision.registryAuth(),
                        revision.managerDigest(),
                        Optional.of(calls.listSharers())),
                done -> ApiResult.HttpResult.json(201, new Created(done.id(), spec.name(), calls.warnings)));
    }

    private ServiceSpec derive(RunRequest request) {
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(source.spec());
        spec.retain("Labels", "TaskTemplate")
                .put(
                        "Name",
                        ("%." + NAME_START_MAX + "s-run-%.6s")
                                .formatted(source.spec().name(), id.value()));
        spec.withObjectProperty("Labels")
                .retain(KEPT_LABELS)
                .put(Label.ONE_OFF.key(), (request.detached() ? OneOff.DETACHED : OneOff.ATTACHED).word());
        spec.putObject("Mode")
                .putObject("ReplicatedJob")
                .put("MaxConcurrent", 1)
                .put("TotalCompletions", 1);
        ObjectNode task = spec.withObjectProperty("TaskTemplate");
        task.putObject("RestartPolicy").put("Condition", "none");
        if (!request.detached()) {
            // The output may be a dump or a console, and viewers may read logs.
            task.putObject("LogDriver").put("Name", "none");
        }
        // Without aliases, no request for the service reaches the job.
        ArrayNode networks = task.putArray("Networks");
        source.spec().desiredNetworks().forEach(network -> networks.addObject().put("Target", network.target()));
        ObjectNode container = task.withObjectProperty("ContainerSpec");
        applyRequest(request, container);
        container.putArray("Mounts");
        ServiceSpec unmounted = Codec.JSON.bind(spec, ServiceSpec.class);
        for (ContainerSpec.Mount mount : source.spec().mounts()) {
            deriveMount(mount, unmounted).ifPresent(container.withArrayProperty("Mounts")::add);
        }
        return Codec.JSON.bind(spec, ServiceSpec.class);
    }

    private static void applyRequest(RunRequest request, ObjectNode container) {
        container.put("TTY", request.terminal()).put("OpenStdin", request.input());
        container.putObject("Healthcheck").putArray("Test").add("NONE");
        if (!request.entrypoint().isEmpty()) {
            container.set("Command", Codec.JSON.tree(request.entrypoint()));
        }
        if (!request.args().isEmpty() || !request.entrypoint().isEmpty()) {
            container.set("Args", Codec.JSON.tree(request.args()));
        }
        if (!request.user().isEmpty()) {
            container.put("User", request.user());
        }
        if (!request.dir().isEmpty()) {
            container.put("Dir", request.dir());
        }
        ArrayNode variables = container.withArrayProperty("Env");
        for (String variable : request.env()) {
            String start = variable.split("=", 2)[0] + "=";
            variables.removeIf(known -> known.asString().startsWith(start)).add(variable);
        }
    }

    /// Returns a mount of the service for the job: read-only where the job would be a second writer, and none
    /// where its name depends on the task.
    private Optional<ObjectNode> deriveMount(ContainerSpec.Mount mount, ServiceSpec unmounted) {
        if (mount.source().contains("{{")) {
            warnings.add("%s is not mounted, because each task has its own".formatted(mount.target()));
            return Optional.empty();
        }
        var json = (ObjectNode) Codec.JSON.tree(mount);
        if (!mount.readOnly() && !mount.source().isEmpty() && hasOtherWriter(mount, unmounted)) {
            warnings.add("%s is read-only, because %s has one writer".formatted(mount.target(), mount.source()));
            json.put("ReadOnly", true);
        }
        return Optional.of(json);
    }

    private boolean hasOtherWriter(ContainerSpec.Mount mount, ServiceSpec unmounted) {
        boolean isSoleWriter = isSourceWriting()
                && !VolumeUse.allowsManyWriters(mount.volumeLabels())
                && !(mount.isBind() && SystemPaths.isSystemPath(mount.source()))
                && SoleWrite.of(source, source.spec().taskTemplate(), 1).stream()
                        .anyMatch(write -> write.mount().equals(mount));
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(unmounted);
        spec.withObject("/TaskTemplate/ContainerSpec").putArray("Mounts").add(Codec.JSON.tree(mount));
        Service job = Service.create(id, Codec.JSON.bind(spec, ServiceSpec.class), source.revision(), Instant.EPOCH)
                .withDeployment(listSharers());
        return isSoleWriter || VolumeWriters.refusal(job, view).isPresent();
    }

    /// Returns whether the service has a task that may write, or gets one at the next request.
    private boolean isSourceWriting() {
        return source.isAsleep() || view.tasksOf(source.id()).stream().anyMatch(Task::isLive);
    }

    /// Returns the services with which the job may share volumes: those of its source, and a source that is a job
    /// between two runs.
    private Deployment listSharers() {
        Deployment ofSource = source.deployment().orElse(Deployment.NONE);
        List<String> companions = new ArrayList<>(ofSource.companions());
        view.servicesOfStack(Stacks.of(source, view)).stream()
                .filter(other -> other.deployment().stream()
                        .anyMatch(known ->
                                known.companions().contains(source.spec().name())))
                .forEach(other -> companions.add(other.spec().name()));
        if (source.jobStatus().isPresent() && !isSourceWriting()) {
            companions.add(source.spec().name());
        }
        return new Deployment("", companions.stream().distinct().toList(), List.of(), true);
    }
}
