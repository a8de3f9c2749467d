package io.panal.node.health;

import io.panal.api.model.Condition;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import java.time.Duration;
import java.util.Optional;

/// Reports a health warning when work has recently failed because the daemon's [MemoryAccount] was exhausted.
final class MemoryRefusals {
    /// The time for which the health warning remains after a memory reservation was rejected.
    private static final Duration RETENTION = Duration.ofMinutes(5);

    private MemoryRefusals() {}

    /// Returns a health warning if the daemon rejected work for lack of memory in the last five minutes.
    static Optional<Condition> findCondition() {
        return MemoryAccount.OF_DAEMON
                .findRecentRefusal(RETENTION)
                .map(cause -> Condition.warning(Condition.Kind.MEMORY, cause, MemoryExhaustedException.REMEDY)
                        .withSubject("daemon"));
    }
}
