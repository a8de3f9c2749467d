package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Enforces that new code claims memory from `MemoryAccount`, instead of taking a separate share of the heap. See
/// `design/daemon.md#the-memory-account`.
class HeapSharesTest {
    @Test
    void onlyTheAccountTakesAShareOfTheHeap() {
        assertThat(findCallers("Runtime", "maxMemory"))
                .as("classes that ask for the heap's size instead of claiming from MemoryAccount")
                .containsExactlyInAnyOrder(
                        "MemoryAccount",
                        "ActiveMembership", // reports it to the leader, for StackMemory
                        "HostMetrics", // only reports it
                        "RatisSettings"); // the replicated log is outside the account
    }

    private static Stream<String> findCallers(String type, String method) {
        return Code.MAIN.stream()
                .flatMap(caller -> caller.getAccessesFromSelf().stream())
                .filter(access -> access.getName().equals(method)
                        && access.getTargetOwner().getSimpleName().equals(type))
                .map(access -> access.getOriginOwner().getSimpleName())
                .distinct();
    }
}
