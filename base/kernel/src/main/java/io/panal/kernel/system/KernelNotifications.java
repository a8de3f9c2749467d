package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Detects whether any program has changed the links, addresses, routes or neighbours of a network
/// namespace.
///
/// Does not report the details of a change. The netlink socket stays in the namespace in which the socket was
/// opened. Source: rtnetlink(7), the multicast groups of `linux/rtnetlink.h`.
public final class KernelNotifications implements Closeable {
    private static final int NETLINK_ROUTE = 0;
    private static final int RTMGRP_LINK = 1;
    private static final int RTMGRP_NEIGH = 4;
    private static final int RTMGRP_IPV4_IFADDR = 0x10;
    private static final int RTMGRP_IPV4_ROUTE = 0x40;
    private static final int RTMGRP_IPV4_RULE = 0x80;
    private static final int RTMGRP_IPV6_IFADDR = 0x100;
    /// The size of the receive buffer. The kernel truncates longer notifications, whose content is not needed.
    private static final int RECEIVE_BYTES = 16;

    /// The file descriptor of the subscribed netlink socket.
    private final int descriptor;
    private boolean closed;

    private KernelNotifications(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Subscribes to changes of links, addresses, IPv4 routes and routing rules in the calling thread's namespace.
    public static KernelNotifications ofLinksHere() throws IOException {
        return open(RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV4_ROUTE | RTMGRP_IPV4_RULE);
    }

    /// Subscribes to changes of links, neighbour entries and FDB entries in the calling thread's namespace.
    public static KernelNotifications ofForwardingHere() throws IOException {
        return open(RTMGRP_LINK | RTMGRP_NEIGH);
    }

    /// Opens a netlink socket, and subscribes to the multicast groups in the bit mask `groups`.
    private static KernelNotifications open(int groups) throws IOException {
        int descriptor = Sockets.netlinkSocket(NETLINK_ROUTE);
        try {
            int _ = Sockets.bindNetlink(descriptor, groups);
        } catch (IOException failure) {
            SystemCalls.close(descriptor);
            throw failure;
        }
        return new KernelNotifications(descriptor);
    }

    /// Drains the pending notifications, and returns whether anything has changed since the last call. Does not
    /// block.
    public synchronized boolean hasChanged() throws IOException {
        boolean hasChanged = false;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(RECEIVE_BYTES, 8);
            boolean more = !closed;
            while (more) {
                more = receive(memory);
                hasChanged |= more;
            }
        }
        return hasChanged;
    }

    /// Consumes one notification, and returns false if none was pending. A buffer overflow counts as a
    /// notification.
    private boolean receive(MemorySegment memory) throws IOException {
        try {
            return Sockets.receiveNow(descriptor, memory) >= 0;
        } catch (KernelException lost) {
            // The kernel discarded notifications because the socket's buffer was full.
            if (lost.error() == KernelException.ENOBUFS) {
                return true;
            }
            throw lost;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            SystemCalls.close(descriptor);
        }
    }
}
