package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Collects the services and standalone containers of a stack migration's source swarm, and determines which
/// migrate and which stay behind.
record StackWorkloadSplitter(MigrationSwarms swarms, MigrationSnapshot survey) {
    /// Splits Docker's workloads into the services that move to Panal with the stacks, and the workloads that stay
    /// behind.
    ///
    /// @param omitted the services excluded with `--without`, which are on neither side
    WorkloadSplit splitDockerWorkloads(Set<String> stacks, Set<String> omitted) throws IOException {
        List<Workload> moving = new ArrayList<>();
        List<Workload> staying = listDockerContainers();
        for (DockerService service : survey.services()) {
            if (service.isStopped() || omitted.contains(service.name())) {
                continue;
            }
            if (stacks.contains(service.stack()) && !service.isJob()) {
                moving.add(Workload.ofService(
                        service, survey.docker(), survey.locationsOf(service).volumes()));
            } else {
                staying.add(Workload.ofService(service, survey.docker(), List.of()));
            }
        }
        return new WorkloadSplit(moving, staying, false);
    }

    /// Lists Docker's standalone containers as reported by Panal's nodes. Adds the unreported containers of other
    /// nodes that are attached to a Docker overlay network.
    private List<Workload> listDockerContainers() throws IOException {
        List<JsonObject> reports = survey.volumes().containers();
        Set<String> reportedIds =
                reports.stream().map(report -> report.text("ID")).collect(Collectors.toSet());
        List<Workload> containers =
                new ArrayList<>(reports.stream().map(Workload::ofReport).toList());
        for (TaskView task : TaskView.listOf(
                swarms.docker().list(RequestPath.of(Operation.TASK_LIST).filter("runtime", "attachment")))) {
            String id = task.spec().attachedContainerId();
            String node = survey.docker().hostname(task.nodeId());
            if (TaskWaits.hasProcess(task) && !reportedIds.contains(id) && !node.isEmpty()) {
                containers.add(Workload.ofAttachment(
                        "%.12s".formatted(id),
                        node,
                        task.spec().networks().stream().map(survey.docker()::networkName)));
            }
        }
        return containers;
    }

    /// Splits Panal's workloads into the services that move back to Docker with the stacks, and the workloads that
    /// stay behind. For containers on other servers, only the overlay attachments are known.
    WorkloadSplit splitPanalWorkloads(Set<String> stacks) throws IOException {
        String node = swarms.panal().info().name();
        List<Workload> moving = new ArrayList<>();
        List<Workload> staying = new ArrayList<>();
        PlainContainer.list(swarms.panal()).forEach(container -> staying.add(Workload.ofContainer(container, node)));
        survey.volumes()
                .guests()
                .forEach(guest -> staying.add(Workload.ofAttachment(
                        guest.text("Name"), guest.text("Hostname"), guest.texts("Networks").stream())));
        for (DockerService service : DockerService.all(survey.panal())) {
            ServiceView original = survey.docker().services().getOrDefault(service.name(), ServiceView.none());
            TaskLocations whereabouts = TaskLocations.fromJson(new DockerService(original, List.of()).readMoveLabel());
            List<Workload> side = stacks.contains(service.stack()) ? moving : staying;
            side.add(Workload.ofService(service, survey.panal(), whereabouts.volumes()));
        }
        return new WorkloadSplit(moving, staying, true);
    }
}
