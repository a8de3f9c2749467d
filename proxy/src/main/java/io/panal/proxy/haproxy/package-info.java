/// Runs HAProxy for the swarm's routes on this node. `docs/decisions/https.md` says why and how.
///
/// **Invariant:** a text reaches HAProxy only if it is a checked `Route`, an IP address, base64url or PEM; and the
/// stored [io.panal.proxy.haproxy.HaproxyLayout] exists only while it is what the running HAProxy has.
@NullMarked
package io.panal.proxy.haproxy;

import org.jspecify.annotations.NullMarked;
