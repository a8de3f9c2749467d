package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.MovingAddress;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.lifecycle.Containers;
import io.panal.network.dataplane.Dataplane;
import io.panal.node.usage.UsageArchive;
import io.panal.node.usage.UsageRecorder;
import io.panal.proxy.haproxy.HttpsProxy;
import io.panal.proxy.history.RequestQuery;
import io.panal.proxy.keepalived.AddressProbe;
import io.panal.volumes.keeper.DataProbes;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.nio.file.Path;

/// Dispatches the streams that managers open to this node by kind, such as logs, network checks and volume
/// queries.
///
/// @param engine the socket on which the daemon serves requests about tasks
public record NodeStreams(
        Containers containers,
        Dataplane dataplane,
        Path engine,
        VolumeInquiries volumes,
        UsageRecorder usage,
        HttpsProxy proxy)
        implements WorkerRole.StreamHandler {
    @Override
    public void onStreamOpened(String kind, byte[] request, ByteStream stream)
            throws IOException, InterruptedException {
        switch (kind) {
            case SwarmLogs.KIND -> SwarmLogs.respond(containers, request, stream);
            case SwarmNetworks.KIND -> SwarmNetworks.respond(dataplane, request, stream);
            case SwarmEngines.KIND -> SwarmEngines.respond(engine, stream);
            case VolumeInquiries.KIND -> {
                stream.send(Codec.BINARY.write(
                        volumes.respond(Codec.BINARY.read(request, VolumeInquiries.Question.class))));
                stream.end();
            }
            case DataProbes.KIND -> {
                stream.send(Codec.BINARY.write(new DataProbes(volumes.volumes())
                        .respond(Codec.BINARY.read(request, DataProbes.Request.class))));
                stream.end();
            }
            case SwarmHistories.REQUESTS_KIND ->
                SwarmHistories.respond(
                        proxy.counter().traffic().history().respond(Codec.BINARY.read(request, RequestQuery.class)),
                        stream);
            case SwarmHistories.USAGE_KIND ->
                SwarmHistories.respond(
                        usage.archive().respond(Codec.BINARY.read(request, UsageArchive.Query.class)), stream);
            case SwarmUsages.KIND -> SwarmUsages.respond(usage, request, stream);
            case SwarmProxies.KIND -> SwarmProxies.respond(proxy, request, stream);
            case SwarmProxies.ADDRESS_PROBE_KIND ->
                stream.send(Codec.BINARY.write(AddressProbe.probe(Codec.BINARY.read(request, MovingAddress.class))));
            default -> throw new IOException("this node does not know streams of kind " + kind);
        }
    }
}
