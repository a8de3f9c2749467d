package io.panal.node.work;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.host.CreateContainer;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.TaskExtensions;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.core.access.Stacks;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskRequests;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.FreePort;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Creates the container of a task.
record TaskContainers(
        ContainerServices host,
        Dataplane dataplane,
        NetworkReconciler network,
        TaskFiles files,
        InheritedVolumes inheritance,
        TaskDirectories localNode) {
    private static final System.Logger LOG = System.getLogger(TaskContainers.class.getName());

    /// Returns the assignment with a free host port for each published port that has no number yet.
    static Assignment allocateHostPorts(Assignment order) throws IOException {
        List<PortConfig> ports = new ArrayList<>();
        for (PortConfig desired : order.hostPorts()) {
            boolean isOpen = desired.publishedPort() == 0;
            ports.add(
                    isOpen
                            ? desired.withPublishedPort(
                                    FreePort.of(desired.protocol().word()))
                            : desired);
        }
        return order.withHostPorts(ports);
    }

    /// Prepares the parts that a create request cannot express, the task's secret files and network, and then
    /// creates the container. Returns the container's ID.
    ///
    /// @param inherited the names of the anonymous volumes to take over, by mount target
    String create(Assignment order, String image, Map<String, String> inherited)
            throws IOException, InterruptedException {
        CreateContainer request =
                TaskRequests.of(order, localNode.node(), localNode.description().get());
        String id = ContainerCreation.newId();
        List<MountPlan> mounts = files.write(order, TaskRequests.container(order));
        String requestedHostname = request.config().hostname();
        String hostname = requestedHostname.isEmpty() ? id.substring(0, 12) : requestedHostname;
        Optional<NetworkReconciler.TaskAttachment> attached =
                order.onHost() ? Optional.empty() : Optional.of(network.attach(order, hostname));
        var owner = new Owner.OfTask(
                order.task(),
                order.service().id(),
                order.hostPorts(),
                order.extensions().map(TaskExtensions::hooks).orElse(Hooks.NONE),
                attached.map(NetworkReconciler.TaskAttachment::networks).orElse(List.of()),
                order.mayShareShim()
                        ? host.containers().sharedShim(Stacks.of(order.service().labels()), order.slot())
                        : "",
                order.service().isConfined(),
                Stacks.of(order.service().labels()));
        var created = new ContainerCreation(host)
                .create(
                        request,
                        new ContainerCreation.Prepared(
                                id,
                                order.subject(localNode.node()).name(),
                                owner,
                                image,
                                attached.map(network -> new NetworkPlan.Joined(
                                        network.sandbox().namespace().toString())),
                                attached.map(network -> NetworkPlans.names(hostname, network.sandbox())),
                                mounts),
                        inherited);
        try {
            inheritance.onCreated(order, created.container());
        } catch (IOException failed) {
            host.containers().removeWithVolumes(id, true);
            throw failed;
        }
        created.warnings()
                .forEach(reason ->
                        LOG.log(INFO, () -> "option ignored task=%s reason=%s".formatted(order.task(), reason)));
        ContainerNetworks.registerWorkload(dataplane, created.container());
        return id;
    }
}
