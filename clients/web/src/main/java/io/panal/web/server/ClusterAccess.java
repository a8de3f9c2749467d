package io.panal.web.server;

import io.panal.api.reason.AccessText;
import io.panal.client.engine.DaemonAddress;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import java.io.IOException;

/// Resolves the cluster that an HTTP request addresses, and the caller's rights: either the dashboard's cluster,
/// or a playground session's swarm.
interface ClusterAccess {
    /// Returns the URL prefix of the cluster's endpoints, such as `/api/cluster`.
    String path();

    /// Returns the address of a responsive manager of the request's cluster.
    DaemonAddress manager(Call call) throws IOException;

    /// Returns the ID of the signed-in user; an empty string where all callers act with the server's rights.
    ///
    /// @throws HttpRefusal 404 if the request's cluster does not exist
    String identify(Call call) throws IOException;

    /// Rejects the request unless the caller may deploy the stack, before the server itself does any work for it.
    default void requireDeployRight(Call call, String stack) throws IOException {
        requireWriteAccess(call);
    }

    /// Rejects the request of a browser that has not signed in recently, before several requests to the daemon
    /// discard data together. Does nothing where nobody signs in.
    ///
    /// @throws HttpRefusal 428, as the daemon responds to a single such request
    default void requireRecentSignIn(Call call) throws IOException {}

    /// Returns whether the caller has read-only access. A read-only user receives no specs, because specs contain
    /// environment variables.
    boolean isReader(Call call);

    /// Rejects the request unless the caller may change the cluster.
    ///
    /// @throws HttpRefusal 403 for a read-only user
    default void requireWriteAccess(Call call) throws HttpRefusal {
        if (isReader(call)) {
            throw new HttpRefusal(403, AccessText.READ_ONLY.format());
        }
    }
}
