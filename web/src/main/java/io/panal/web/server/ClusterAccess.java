package io.panal.web.server;

import io.panal.client.engine.DaemonAddress;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.web.cluster.ClusterWatch;
import java.io.IOException;

/// Resolves the cluster that an HTTP request addresses, and the caller's rights: either the dashboard's cluster,
/// or a playground session's swarm.
interface ClusterAccess {
    /// Returns the URL prefix of the cluster's endpoints, such as `/api/cluster`.
    String path();

    /// Returns the address of a responsive manager of the request's cluster.
    DaemonAddress manager(Call call) throws IOException;

    /// Returns the watcher that tracks the live state of the request's cluster.
    ClusterWatch watch(Call call) throws IOException;

    /// Returns whether the caller has read-only access. A read-only user receives no specs, because specs contain
    /// environment variables.
    boolean isReader(Call call);

    /// Rejects the request unless the caller may change the cluster.
    ///
    /// @throws HttpRefusal 403 for a read-only user
    default void requireWriteAccess(Call call) throws HttpRefusal {
        if (isReader(call)) {
            throw new HttpRefusal(403, "you may view this cluster, but not change it");
        }
    }
}
