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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the filter tables of `iptables-legacy`, which nf_tables does not list.
///
/// Source: `linux/netfilter_ipv4/ip_tables.h`, `linux/netfilter_ipv6/ip6_tables.h`.
public final class LegacyIptables {
    /// The name of iptables' packet filtering table.
    private static final String FILTER = "filter";
    /// The socket option that returns an iptables table's size and chain offsets (`IPT_SO_GET_INFO`).
    private static final int GET_INFO = 64;
    /// The socket option that returns an iptables table's rules (`IPT_SO_GET_ENTRIES`).
    private static final int GET_ENTRIES = 65;
    /// The size of the table name field that begins each iptables request.
    private static final int NAME_BYTES = 32;
    /// The size of the kernel's `struct ipt_getinfo`.
    private static final int INFO_BYTES = 84;
    /// The offset of the first rule in `struct ipt_get_entries`.
    private static final int ENTRIES_OFFSET = 40;
    /// The offset of the field in `struct ipt_getinfo` that locates the INPUT chain's policy rule.
    private static final int INPUT_POLICY_OFFSET = 60;
    /// The offset of the field in `struct ipt_getinfo` that locates the FORWARD chain's policy rule.
    private static final int FORWARD_POLICY_OFFSET = 64;
    /// The offset of the rules' total size in `struct ipt_getinfo`.
    private static final int TABLE_SIZE_OFFSET = 80;
    /// The size of `struct xt_entry_target`, which precedes a rule's verdict.
    private static final int TARGET_HEADER_BYTES = 32;

    /// Splits a rule line of `iptables -S` into chain, conditions and target.
    private static final Pattern RULE = Pattern.compile("-A (?<chain>\\S+)(?<match>.*?)(?: -[jg] (?<target>\\S+).*)?");
    /// Matches the comment option in a line of `iptables -S`.
    private static final Pattern COMMENT = Pattern.compile(" -m comment --comment (\"(\\\\.|[^\"])*+\"|\\S+)");
    /// Matches iptables conditions that test only the protocol or a rate limit.
    private static final Pattern PROTOCOL_OR_RATE_MATCH =
            Pattern.compile("( (-p|-m limit --limit|--limit-burst) \\S+)+");

    /// The handle for getsockopt(2), through which the legacy tables are read.
    private static final MethodHandle GET_OPTION = Bindings.bind(
            "getsockopt", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    private LegacyIptables() {}

    /// Holds the constants that differ between the separate legacy tables of IPv4 and IPv6.
    private enum Family {
        /// The kernel interface constants for the tables of `iptables-legacy`.
        IPV4(Nftables.Family.IPV4, 0, "ip_tables_names", 88),
        /// The kernel interface constants for the tables of `ip6tables-legacy`.
        IPV6(Nftables.Family.IPV6, 41, "ip6_tables_names", 140);

        /// The corresponding netfilter address family.
        private final Nftables.Family family;
        /// The `getsockopt` level for reading the tables: `SOL_IP` or `SOL_IPV6`.
        private final int socketOptionLevel;
        /// The file in `/proc/net` that lists the existing legacy tables.
        private final String tableNamesFile;
        /// The byte position of the field `target_offset` within a rule entry.
        private final int targetOffsetPosition;

        Family(Nftables.Family family, int socketOptionLevel, String tableNamesFile, int targetOffsetPosition) {
            this.family = family;
            this.socketOptionLevel = socketOptionLevel;
            this.tableNamesFile = tableNamesFile;
            this.targetOffsetPosition = targetOffsetPosition;
        }
    }

    /// A fingerprint of a legacy filter table that is cheap to read and differs after nearly every change.
    ///
    /// @param layout the table's size, and the end offsets and policies of the chains INPUT and FORWARD
    public record TableFingerprint(Nftables.Family family, List<Integer> layout) {}

    /// Returns the fingerprints of the legacy filter tables in the calling thread's network namespace, without
    /// creating missing tables.
    public static List<TableFingerprint> readFingerprints() throws IOException {
        List<TableFingerprint> shapes = new ArrayList<>();
        for (Family family : Family.values()) {
            Path names = Path.of("/proc/thread-self/net", family.tableNamesFile);
            if (Files.exists(names) && Files.readAllLines(names).contains(FILTER)) {
                shapes.add(readFingerprint(family));
            }
        }
        return shapes;
    }

    /// Reads the filter table's size and the INPUT and FORWARD policies, as a cheap way to detect changes.
    private static TableFingerprint readFingerprint(Family family) throws IOException {
        int descriptor = Sockets.packetSocket(family.family.number());
        try {
            ByteBuffer info = queryFilterTable(descriptor, family, GET_INFO, ByteBuffer.allocate(INFO_BYTES));
            int size = info.getInt(TABLE_SIZE_OFFSET);
            ByteBuffer request = ByteBuffer.allocate(ENTRIES_OFFSET + size).order(ByteOrder.nativeOrder());
            ByteBuffer entries = queryFilterTable(descriptor, family, GET_ENTRIES, request.putInt(NAME_BYTES, size))
                    .slice(ENTRIES_OFFSET, size)
                    .order(ByteOrder.nativeOrder());
            List<Integer> layout = new ArrayList<>(List.of(size));
            for (int policy : List.of(info.getInt(INPUT_POLICY_OFFSET), info.getInt(FORWARD_POLICY_OFFSET))) {
                layout.add(policy);
                layout.add(entries.getInt(
                        policy + entries.getShort(policy + family.targetOffsetPosition) + TARGET_HEADER_BYTES));
            }
            return new TableFingerprint(family.family, List.copyOf(layout));
        } finally {
            SystemCalls.close(descriptor);
        }
    }

    /// Returns the name of the command that lists and changes a family's tables: `iptables-legacy` or
    /// `ip6tables-legacy`.
    public static String program(Nftables.Family family) {
        return family == Nftables.Family.IPV6 ? "ip6tables-legacy" : "iptables-legacy";
    }

    /// Parses the chains INPUT and FORWARD from a listing of the filter table.
    ///
    /// @param listing the output of `iptables-legacy -S`
    public static List<FilterChain> chains(Nftables.Family family, String listing) {
        List<String> lines = listing.lines().toList();
        Set<String> declared = Set.copyOf(lines);
        Map<String, List<FilterChain.Rule>> chains = new HashMap<>();
        for (String line : lines) {
            Matcher rule = RULE.matcher(COMMENT.matcher(line).replaceAll(""));
            if (rule.matches()) {
                List<FilterChain.Rule> chain = chains.computeIfAbsent(rule.group("chain"), _ -> new ArrayList<>());
                String target = Objects.requireNonNullElse(rule.group("target"), "");
                var verdict = declared.contains("-N " + target) ? FilterChain.Verdict.JUMP : verdictOf(target);
                chain.add(new FilterChain.Rule(chain.size() + 1L, reach(rule.group("match")), verdict, target, line));
            }
        }
        return Stream.of(Nftables.Hook.INPUT, Nftables.Hook.FORWARD)
                .map(hook -> new FilterChain(
                        new FilterChain.Name(family, FILTER, hook.name(), true),
                        hook,
                        declared.contains("-P %s DROP".formatted(hook.name())),
                        chains))
                .toList();
    }

    /// Classifies how broadly an iptables rule matches: all packets, a broad class such as a whole protocol, or
    /// only specific packets.
    private static FilterChain.Reach reach(String match) {
        if (match.isEmpty()) {
            return FilterChain.Reach.ALL;
        }
        return PROTOCOL_OR_RATE_MATCH.matcher(match).matches() ? FilterChain.Reach.BROAD : FilterChain.Reach.SOME;
    }

    /// Classifies a built-in iptables target, such as `DROP` or `LOG`.
    ///
    /// @param target the target's name, which must not be a chain; empty for a rule without a target
    static FilterChain.Verdict verdictOf(String target) {
        return switch (target) {
            case "", "LOG", "NFLOG" -> FilterChain.Verdict.NONE;
            case "DROP" -> FilterChain.Verdict.DROP;
            case "REJECT" -> FilterChain.Verdict.REJECT;
            case "RETURN" -> FilterChain.Verdict.RETURN;
            default -> FilterChain.Verdict.OTHER;
        };
    }

    /// Queries the legacy filter table with `getsockopt`, and returns the kernel's response.
    ///
    /// @param request the request buffer; the table's name is written to the beginning
    private static ByteBuffer queryFilterTable(int descriptor, Family family, int option, ByteBuffer request)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            request.put(0, FILTER.getBytes(StandardCharsets.US_ASCII));
            MemorySegment value = arena.allocate(request.capacity(), 8);
            value.copyFrom(MemorySegment.ofBuffer(request));
            MemorySegment length = arena.allocateFrom(JAVA_INT, request.capacity());
            Bindings.call("read the filter table of iptables-legacy", (_, state) ->
                    (int) GET_OPTION.invokeExact(state, descriptor, family.socketOptionLevel, option, value, length));
            return ByteBuffer.wrap(value.toArray(ValueLayout.JAVA_BYTE)).order(ByteOrder.nativeOrder());
        }
    }
}
