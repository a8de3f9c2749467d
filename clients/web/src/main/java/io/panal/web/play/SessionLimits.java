package io.panal.web.play;

import io.panal.machines.model.MachineLimits;
import java.time.Duration;

/// The resource and time limits of each playground session.
///
/// @param machines the maximum number of machines at a time
/// @param lifetime the time until expiry, counted from the start and again from each extension
/// @param machine the CPU, memory and disk limits of one machine
/// @param session the CPU and memory limits of all machines together; zero means no limit
/// @param sessions the maximum number of concurrent sessions per student
public record SessionLimits(
        int machines, Duration lifetime, MachineLimits machine, MachineLimits session, int sessions) {}
