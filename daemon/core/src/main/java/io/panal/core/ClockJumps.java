package io.panal.core;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// The most recent forward jumps of an actor's clock, earliest first.
public record ClockJumps(List<Jump> known) {
    /// The history of a clock that has never jumped forward.
    public static final ClockJumps NONE = new ClockJumps(List.of());
    /// Limits the recorded clock jumps; the oldest jump is dropped first.
    private static final int JUMPS_MAX = 16;

    /// A forward jump of the clock.
    ///
    /// @param after the first instant after the jump
    /// @param by the size of the jump; positive
    public record Jump(Instant after, Duration by) {}

    public ClockJumps {
        known = List.copyOf(known);
    }

    /// Returns a copy with a clock jump appended, dropping the oldest jump if the history is full.
    ClockJumps withJump(Jump jump) {
        List<Jump> all = Stream.concat(known.stream(), Stream.of(jump)).toList();
        return new ClockJumps(all.subList(Math.max(0, all.size() - JUMPS_MAX), all.size()));
    }

    /// Shifts an old timestamp by the clock jumps since then, so that the event's computed age is correct.
    public Instant toCurrentClock(Instant stamp) {
        Instant adjusted = stamp;
        for (Jump jump : known) {
            adjusted = adjusted.isBefore(jump.after()) ? adjusted.plus(jump.by()) : adjusted;
        }
        return adjusted;
    }
}
