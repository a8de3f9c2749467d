package io.panal.containers.specification;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Builds the default seccomp profile. The allowed system calls depend on the container's capabilities, as in the
/// default profile of Docker Engine 29.10.
final class SeccompProfile {
    /// The host's CPU architecture, in Java's naming.
    private static final String ARCHITECTURE = System.getProperty("os.arch");
    /// The allowed system calls from `seccomp.txt`, keyed by `always`, an architecture or a capability.
    private static final Map<String, List<String>> SYSCALLS_BY_CONDITION = readSyscallLists();
    /// The mask of the `CLONE_NEW*` flags of clone(2), which are denied without `CAP_SYS_ADMIN`.
    private static final long CLONE_NAMESPACE_FLAGS = 0x7E020000L;
    /// The errno "function not implemented", returned for `clone3` so that libc falls back to `clone`.
    private static final int ENOSYS = 38;

    /// The lowest socket address family that is denied. All lower families, from `AF_UNIX` to `AF_ROSE`, are
    /// allowed.
    private static final int FIRST_FAMILY_REFUSED = 12;

    /// The allowed socket address families above [#FIRST_FAMILY_REFUSED].
    ///
    /// The list omits families that Linux no longer supports, `AF_ALG` (38), which exposes the kernel's crypto API
    /// (CVE-2026-31431), and `AF_VSOCK` (40), which connects to other virtual machines without any network.
    private static final List<Long> OTHER_ALLOWED_FAMILIES = List.of(
            13L, 14L, 15L, 16L, 17L, 18L, 21L, 22L, 24L, 26L, 27L, 28L, 29L, 30L, 31L, 32L, 33L, 35L, 36L, 39L, 41L,
            42L, 43L, 44L, 45L);

    /// The allowed arguments of personality(2), which old programs use: Linux, 32-bit Linux, and the query of the
    /// current personality.
    private static final List<Long> PERSONALITIES = List.of(0x0L, 0x0008L, 0x20000L, 0x20008L, 0xffffffffL);

    private SeccompProfile() {}

    /// Parses the allowed system calls from the resource `seccomp.txt`, keyed by `always`, an architecture or a
    /// capability.
    private static Map<String, List<String>> readSyscallLists() {
        try (var in = SeccompProfile.class.getResourceAsStream("seccomp.txt")) {
            var text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            var lists = new LinkedHashMap<String, List<String>>();
            text.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
                var words = List.of(line.split(" "));
                lists.put(words.getFirst(), words.subList(1, words.size()));
            });
            return lists;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read the resource seccomp.txt", failed);
        }
    }

    /// Builds the default OCI seccomp profile for a container with these capabilities.
    static ObjectNode forCapabilities(List<String> capabilities) {
        var profile = JsonMapper.shared().createObjectNode();
        profile.put("defaultAction", "SCMP_ACT_ERRNO");
        RuntimeSpecification.addStrings(profile.putArray("architectures"), architectures());
        var calls = profile.putArray("syscalls");
        var names = new ArrayList<String>(SYSCALLS_BY_CONDITION.getOrDefault("always", List.of()));
        names.addAll(SYSCALLS_BY_CONDITION.getOrDefault(ARCHITECTURE, List.of()));
        for (var capability : capabilities) {
            names.addAll(SYSCALLS_BY_CONDITION.getOrDefault(capability, List.of()));
        }
        RuntimeSpecification.addStrings(allow(calls).putArray("names"), names);
        for (var personality : PERSONALITIES) {
            allow(calls, "personality", personality, "SCMP_CMP_EQ");
        }
        // 32-bit programs can use `socketcall` instead, whose arguments a filter cannot see. AppArmor refuses it
        // there.
        allow(calls, "socket", FIRST_FAMILY_REFUSED, "SCMP_CMP_LT");
        for (var family : OTHER_ALLOWED_FAMILIES) {
            allow(calls, "socket", family, "SCMP_CMP_EQ");
        }
        if (!capabilities.contains("CAP_SYS_ADMIN")) {
            allow(calls, "clone", CLONE_NAMESPACE_FLAGS, "SCMP_CMP_MASKED_EQ");
            // The C library uses `clone` if the kernel reports that `clone3` does not exist.
            var refused = calls.addObject().put("action", "SCMP_ACT_ERRNO").put("errnoRet", ENOSYS);
            refused.putArray("names").add("clone3");
        }
        return profile;
    }

    /// Appends an allow rule without system call names, and returns the rule for the caller to complete.
    private static ObjectNode allow(ArrayNode calls) {
        return calls.addObject().put("action", "SCMP_ACT_ALLOW");
    }

    /// Appends a rule that allows a system call if the first argument matches `value` under the seccomp operator.
    private static void allow(ArrayNode calls, String name, long value, String operator) {
        var call = allow(calls);
        call.putArray("names").add(name);
        call.putArray("args")
                .addObject()
                .put("index", 0)
                .put("value", value)
                .put("valueTwo", 0)
                .put("op", operator);
    }

    /// Returns the seccomp architectures of this host: the native architecture, then its 32-bit variant.
    ///
    /// Docker's profile also contains x32. No distribution enables x32, and runc would compile the whole profile
    /// once more, so x32 is omitted.
    static List<String> architectures() {
        return ARCHITECTURE.equals("aarch64")
                ? List.of("SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM")
                : List.of("SCMP_ARCH_X86_64", "SCMP_ARCH_X86");
    }
}
