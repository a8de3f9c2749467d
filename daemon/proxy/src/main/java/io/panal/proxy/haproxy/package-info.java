/// Runs HAProxy for the swarm's routes on this node. `design/proxy.md` explains why and how.
///
/// **Invariant:** a string reaches HAProxy only as a validated `Route`, an IP address, base64url or PEM; and the
/// stored [io.panal.proxy.haproxy.HaproxyLayout] exists only while matching the running HAProxy.
@NullMarked
package io.panal.proxy.haproxy;

import org.jspecify.annotations.NullMarked;
