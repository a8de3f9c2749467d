package io.panal.web.server;

import io.panal.client.engine.DaemonAddress;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.web.cluster.ClusterWatch;
import java.io.IOException;

/// The cluster that a call is about: the dashboard's, or the swarm of a session.
interface ClusterAccess {
    /// The route's beginning, such as `/api/cluster`.
    String path();

    /// A manager that answers.
    DaemonAddress manager(Call call) throws IOException;

    ClusterWatch watch(Call call) throws IOException;

    /// Whether the caller may only view the cluster. A reader gets no spec, because specs contain the environment.
    boolean isReader(Call call);

    /// @throws HttpRefusal 403 for a reader
    default void requireWriteAccess(Call call) throws HttpRefusal {
        if (isReader(call)) {
            throw new HttpRefusal(403, "you may view this cluster, but not change it");
        }
    }
}
