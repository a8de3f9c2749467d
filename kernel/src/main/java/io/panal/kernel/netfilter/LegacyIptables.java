package io.panal.kernel.netfilter;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.panal.kernel.system.Bindings;
import io.panal.kernel.system.Sockets;
import io.panal.kernel.system.SystemCalls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Reads the filter tables of `iptables-legacy`, which nf_tables does not list.
///
/// Source: `linux/netfilter_ipv4/ip_tables.h`, `linux/netfilter_ipv6/ip6_tables.h`.
public final class LegacyIptables {
    private static final String FILTER = "filter";
    private static final int GET_INFO = 64;
    private static final int GET_ENTRIES = 65;
    private static final int NAME_BYTES = 32;
    private static final int INFO_BYTES = 84;
    private static final int ENTRIES_OFFSET = 40;
    private static final int FORWARD_POLICY = 64;
    private static final int SIZE = 80;
    private static final int TARGET_HEADER_BYTES = 32;
    private static final int VERDICT_DROP = -1;
    private static final int DEVICE_BYTES = 16;

    private static final MethodHandle GET_OPTION = Bindings.bind(
            "getsockopt", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    private LegacyIptables() {}

    /// IPv4 and IPv6 have separate tables.
    public enum Family {
        IPV4(2, 0, "ip_tables_names", 16, 88),
        IPV6(10, 41, "ip6_tables_names", 64, 140);

        private final int number;
        private final int level;
        private final String names;
        /// Offset in an entry of the incoming interface's name; the outgoing interface's name follows.
        private final int devices;
        /// Offset in an entry of its target's offset; the next entry's offset follows.
        private final int offsets;

        Family(int number, int level, String names, int devices, int offsets) {
            this.number = number;
            this.level = level;
            this.names = names;
            this.devices = devices;
            this.offsets = offsets;
        }
    }

    /// What the table does with forwarded packets that no rule matches.
    ///
    /// @param devices the interfaces that rules of the table name
    public record Forwarding(boolean drops, NavigableSet<String> devices) {}

    /// The filter table of the calling thread's namespace; empty if there is none. Reading it does not create it.
    public static Optional<Forwarding> forwardingHere(Family family) throws IOException {
        Path names = Path.of("/proc/thread-self/net", family.names);
        if (!Files.exists(names) || !Files.readAllLines(names).contains(FILTER)) {
            return Optional.empty();
        }
        int descriptor = Sockets.packetSocket(family.number);
        try {
            ByteBuffer info = ask(descriptor, family, GET_INFO, ByteBuffer.allocate(INFO_BYTES));
            int size = info.getInt(SIZE);
            ByteBuffer request = ByteBuffer.allocate(ENTRIES_OFFSET + size).order(ByteOrder.nativeOrder());
            ByteBuffer entries = ask(descriptor, family, GET_ENTRIES, request.putInt(NAME_BYTES, size))
                    .slice(ENTRIES_OFFSET, size)
                    .order(ByteOrder.nativeOrder());
            return Optional.of(forwarding(entries, family, info.getInt(FORWARD_POLICY)));
        } finally {
            SystemCalls.close(descriptor);
        }
    }

    private static Forwarding forwarding(ByteBuffer entries, Family family, int policy) {
        NavigableSet<String> devices = new TreeSet<>();
        for (int entry = 0; entry < entries.limit(); entry += entries.getShort(entry + family.offsets + 2)) {
            for (int device = 0; device < 2; device++) {
                byte[] name = new byte[DEVICE_BYTES];
                entries.get(entry + family.devices + device * DEVICE_BYTES, name);
                devices.add(new String(name, StandardCharsets.UTF_8).trim());
            }
        }
        int target = policy + entries.getShort(policy + family.offsets);
        return new Forwarding(entries.getInt(target + TARGET_HEADER_BYTES) == VERDICT_DROP, devices);
    }

    /// @param request receives the table's name at its beginning
    private static ByteBuffer ask(int descriptor, Family family, int option, ByteBuffer request) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            request.put(0, FILTER.getBytes(StandardCharsets.US_ASCII));
            MemorySegment value = arena.allocate(request.capacity(), 8);
            value.copyFrom(MemorySegment.ofBuffer(request));
            MemorySegment length = arena.allocateFrom(JAVA_INT, request.capacity());
            Bindings.call("read the filter table of iptables-legacy", (_, state) ->
                    (int) GET_OPTION.invokeExact(state, descriptor, family.level, option, value, length));
            return ByteBuffer.wrap(value.toArray(ValueLayout.JAVA_BYTE)).order(ByteOrder.nativeOrder());
        }
    }
}
