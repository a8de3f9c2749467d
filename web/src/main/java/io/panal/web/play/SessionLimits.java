package io.panal.web.play;

import io.panal.machines.model.MachineLimits;
import java.time.Duration;

/// The limits of each session.
///
/// @param machines maximum number at the same time
/// @param lifetime the time from its beginning, and again from each extension
/// @param machine  processors, memory and disk of one machine
/// @param session  processors and memory of all its machines together; zero is no limit
/// @param sessions maximum number of one student at the same time
public record SessionLimits(int machines, Duration lifetime, MachineLimits machine, MachineLimits session, int sessions) {}
