package io.panal.core;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// The last few jumps of an actor's time, earliest first.
public record ClockJumps(List<Jump> known) {
    public static final ClockJumps NONE = new ClockJumps(List.of());
    private static final int JUMPS_MAX = 16;

    /// @param after the first time after the jump
    /// @param by its size; positive
    public record Jump(Instant after, Duration by) {}

    public ClockJumps {
        known = List.copyOf(known);
    }

    ClockJumps withJump(Jump jump) {
        List<Jump> all = Stream.concat(known.stream(), Stream.of(jump)).toList();
        return new ClockJumps(all.subList(Math.max(0, all.size() - JUMPS_MAX), all.size()));
    }

    /// Converts an old time stamp to the present clock, so that the event's age is right despite the jumps since
    /// then.
    public Instant toCurrentClock(Instant stamp) {
        Instant adjusted = stamp;
        for (Jump jump : known) {
            adjusted = adjusted.isBefore(jump.after()) ? adjusted.plus(jump.by()) : adjusted;
        }
        return adjusted;
    }
}
