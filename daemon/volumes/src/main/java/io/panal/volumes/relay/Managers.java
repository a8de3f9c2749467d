package io.panal.volumes.relay;

import io.panal.api.codec.Codec;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.volume.RepositoryPermit;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A worker's way to the managers that relay a repository.
public record Managers(Connector connector, RepositoryPermit.Route route) {
    /// Marks a request on the transfer port as one for a repository. The permit follows, in JSON.
    public static final String REQUEST_PREFIX = "repository ";
    /// The beginning of the error if no manager accepts the permit.
    public static final String UNAVAILABLE = "no manager relays this repository";

    /// Opens a connection to another node's transfer port.
    public interface Connector {
        /// Returns the connection once the node has accepted the request.
        Socket connect(VolumeOrder.FromNode node, String request) throws IOException;
    }

    /// Connects to the first manager that accepts the permit.
    Socket connect() throws IOException {
        String request = REQUEST_PREFIX + new String(Codec.JSON.write(route.permit()), StandardCharsets.UTF_8);
        var failure = new IOException(UNAVAILABLE);
        for (RepositoryPermit.Relay manager : route.managers()) {
            try {
                return connector.connect(
                        new VolumeOrder.FromNode(manager.node(), manager.address(), manager.port()), request);
            } catch (IOException failed) {
                failure = new IOException(
                        "%s: %s: %s".formatted(UNAVAILABLE, manager.address(), failed.getMessage()), failed);
            }
        }
        throw failure;
    }

    /// Returns the permit in the request with which a worker has connected.
    public static RepositoryPermit parsePermit(String request) throws IOException {
        return parse(request.substring(REQUEST_PREFIX.length()), RepositoryPermit.class);
    }

    static <T> T parse(String json, Class<T> type) throws IOException {
        try {
            return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), type);
        } catch (Codec.Malformed wrong) {
            throw new IOException("the worker's request is malformed", wrong);
        }
    }
}
