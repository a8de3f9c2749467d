package io.panal.web.cluster;

import io.panal.api.model.TaskState;
import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.OwnRights;
import io.panal.client.view.NodeView;
import io.panal.client.view.TaskView;
import io.panal.http.HttpRefusal;
import java.io.IOException;

/// The daemon through which a task's container can be reached, which may differ from the manager's daemon.
///
/// @param container the container's id
public record TaskContainerAddress(DaemonAddress engine, String container) {
    /// Locates the container of a running task.
    ///
    /// @param task the task's id
    /// @throws HttpRefusal 400 for a malformed id; 409 if the task is not running, or this server cannot reach the
    ///     daemon of the task's node
    public static TaskContainerAddress of(DaemonAddress manager, String task) throws IOException {
        if (!task.matches("[a-z0-9]{1,25}")) {
            throw new HttpRefusal(400, "\"%s\" is not a task's id".formatted(task));
        }
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            TaskView found = new TaskView(engine.get(Operation.TASK_INSPECT, task));
            String container = found.containerId();
            if (container.isEmpty() || !found.hasState(TaskState.RUNNING)) {
                throw new HttpRefusal(409, RequestText.TASK_IS_NOT_RUNNING.format(found.stateWord()));
            }
            String node = found.nodeId();
            // A manager of Panal passes requests on to other nodes.
            return !OwnRights.read(manager).user().isEmpty()
                            || node.equals(engine.info().swarm().nodeId())
                    ? new TaskContainerAddress(manager, container)
                    : new TaskContainerAddress(
                            engineOf(manager, new NodeView(engine.get(Operation.NODE_INSPECT, node))), container);
        }
    }

    /// Derives the address of a node's daemon, assuming that all daemons use the manager's TCP port and the same
    /// certificates.
    ///
    /// @throws HttpRefusal 409 if the manager is not reached over TCP
    private static DaemonAddress engineOf(DaemonAddress manager, NodeView node) throws HttpRefusal {
        String name = node.hostname();
        String address = node.address();
        if (!(manager.place() instanceof DaemonAddress.Transport.Tcp tcp)) {
            throw new HttpRefusal(409, RequestText.TASK_ON_UNREACHED_NODE.format(name, manager.name()));
        }
        var place = new DaemonAddress.Transport.Tcp(address, tcp.port());
        String host = address.contains(":") ? "[" + address + "]" : address;
        return new DaemonAddress("tcp://%s:%d".formatted(host, tcp.port()), place, manager.tls());
    }
}
