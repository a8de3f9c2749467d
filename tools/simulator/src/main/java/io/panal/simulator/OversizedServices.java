package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.store.Change;
import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/// Makes services that are too large for the log, and stores them as Panal 0.4.0 did: without any check.
final class OversizedServices {
    private OversizedServices() {}

    /// Returns a spec that publishes a range of UDP ports through the routing mesh.
    static ServiceSpec withRange(ServiceSpec spec, int first, int count) {
        return withPorts(
                spec,
                IntStream.range(first, first + count)
                        .mapToObj(port ->
                                new PortConfig("", PortConfig.Protocol.UDP, port, port, PortConfig.PublishMode.INGRESS))
                        .toList());
    }

    /// Returns a spec that fits into the log until its port is allocated. It is as large as one with 50,000
    /// ports, and cheaper to simulate.
    static ServiceSpec withLongPortName(ServiceSpec spec) {
        String name = "x".repeat(1_300_000);
        return withPorts(
                spec, List.of(new PortConfig(name, PortConfig.Protocol.TCP, 80, 0, PortConfig.PublishMode.INGRESS)));
    }

    private static ServiceSpec withPorts(ServiceSpec spec, List<PortConfig> ports) {
        var json = (ObjectNode) Codec.JSON.tree(spec);
        json.set("EndpointSpec", Codec.JSON.tree(new ServiceSpec.EndpointSpec("", ports)));
        return Codec.JSON.bind(json, ServiceSpec.class);
    }

    /// Returns the changes that create a service.
    static List<Change> create(ServiceSpec spec, World world) {
        Service service = Service.create(new Id<>(world.freshName()), spec, new Id<>(world.freshName()), world.now());
        var revision =
                new Revision(service.revision(), Meta.UNSTAMPED, service.id(), spec.taskTemplate(), List.of(), "");
        return List.of(new Change.Put(revision), new Change.Put(service));
    }
}
