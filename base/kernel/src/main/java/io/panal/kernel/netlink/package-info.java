/// Reads and changes the kernel's links, addresses, routes, neighbour and FDB entries and TCP sockets through
/// netlink. Start reading at [Netlink], which sends the requests that [Links], [Routes] and [Neighbours] build.
///
/// **Invariant:** each request acts in the network namespace of the sending socket; nothing is cached between
/// calls.
@NullMarked
package io.panal.kernel.netlink;

import org.jspecify.annotations.NullMarked;
