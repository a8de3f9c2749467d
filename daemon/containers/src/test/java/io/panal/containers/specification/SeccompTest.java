package io.panal.containers.specification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.SecurityPlan;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Verifies the default seccomp profile against Docker Engine 29.10, and the parsing of custom profiles.
class SeccompTest {
    private static final List<String> DEFAULT_CAPABILITIES = defaultCapabilities();

    private static List<String> defaultCapabilities() {
        try {
            return Capabilities.of(SecurityPlan.standard(), -1);
        } catch (ContainersException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static boolean isSyscallAllowed(String call, long argument) {
        for (JsonNode rule :
                SeccompProfile.forCapabilities(DEFAULT_CAPABILITIES).path("syscalls")) {
            boolean named = rule.path("names")
                    .valueStream()
                    .anyMatch(name -> name.asString("").equals(call));
            if (named && rule.path("action").asString("").equals("SCMP_ACT_ALLOW") && matchesArgument(rule, argument)) {
                return true;
            }
        }
        return false;
    }

    private static boolean matchesArgument(JsonNode rule, long argument) {
        return rule.path("args").valueStream().allMatch(condition -> {
            long value = condition.path("value").asLong();
            return switch (condition.path("op").asString("")) {
                case "SCMP_CMP_EQ" -> argument == value;
                case "SCMP_CMP_LT" -> argument < value;
                case "SCMP_CMP_MASKED_EQ" -> (argument & value) == 0;
                default -> throw new IllegalStateException("not used in our profile: " + condition);
            };
        });
    }

    /// Verifies that the default profile allows the newer system calls that Docker Engine 29.10 allows.
    ///
    /// `seccomp.txt` was compared with the profile of that release. For a newer release, compare again, and update
    /// both the file and this test.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cachestat",
                "fchmodat2",
                "futex_requeue",
                "futex_wait",
                "futex_wake",
                "getxattrat",
                "listmount",
                "listxattrat",
                "map_shadow_stack",
                "mseal",
                "name_to_handle_at",
                "process_vm_readv",
                "ptrace",
                "removexattrat",
                "setxattrat",
                "statmount",
                "uretprobe"
            })
    void newerSyscallsOfDockerEngine29Point10AreAllowed(String call) {
        assertThat(isSyscallAllowed(call, 0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io_uring_setup",
                "io_uring_enter",
                "io_uring_register",
                "clone3",
                "unshare",
                "setns",
                "mount",
                "bpf",
                "keyctl",
                "add_key",
                "userfaultfd",
                "open_by_handle_at",
                "lsm_set_self_attr"
            })
    void syscallsThatDockerEngine29Point10DeniesAreDenied(String call) {
        assertThat(isSyscallAllowed(call, 0)).isFalse();
    }

    @Test
    void allowedSocketFamiliesMatchDockerEngine29Point10() {
        assertThat(LongStream.rangeClosed(1, 60).filter(family -> !isSyscallAllowed("socket", family)))
                .startsWith(12L, 19L, 20L, 23L, 25L, 34L, 37L, 38L, 40L, 46L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'includes':{'caps':['CAP_SYS_ADMIN']} | false",
                "'includes':{'caps':['CAP_CHOWN'],'minKernel':'4.8'} | true",
                "'includes':{'minKernel':'99.1'} | false",
                "'excludes':{'caps':['CAP_CHOWN']} | false",
                "'excludes':{'minKernel':'99.1'} | true",
                "'includes':{'arches':['s390x']} | false",
            })
    void aCustomRuleAppliesOnlyIfItsFilterMatches(String filter, boolean holds) throws Exception {
        var userProfile =
                new UserSeccompProfile(new UserSeccompProfile.RuleContext(Set.of("CAP_CHOWN"), "6.1.0-9-amd64"));
        var profile =
                "{'defaultAction':'SCMP_ACT_ERRNO','syscalls':[{'names':['chown'],'action':'SCMP_ACT_ALLOW',%s}]}";

        var made = userProfile.convert(profile.formatted(filter).replace('\'', '"'));

        assertThat(made.path("syscalls").size()).isEqualTo(holds ? 1 : 0);
        assertThat(made.path("syscalls").path(0).has("includes")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{ | decoding seccomp profile failed",
                "{} | has no defaultAction",
                "{'defaultAction':'SCMP_ACT_ERRNO','architectures':['x'],'archMap':[{}]} | use either",
                "{'defaultAction':'SCMP_ACT_ERRNO','syscalls':[{'action':'SCMP_ACT_ALLOW'}]} | either 'name' or 'names'",
            })
    void anInvalidProfileIsRejected(String profile, String text) {
        assertThatThrownBy(() -> new UserSeccompProfile(DEFAULT_CAPABILITIES).convert(profile.replace('\'', '"')))
                .hasMessageContaining(text);
    }
}
