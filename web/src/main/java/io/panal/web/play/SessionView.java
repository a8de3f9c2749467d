package io.panal.web.play;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A session in the API's format.
///
/// @param state `ready`, `making` or `closing`
/// @param limit maximum number of machines
/// @param note  the current step in English, or why the work failed; otherwise empty
/// @param canRetry whether the work that failed can be tried again
/// @param student the name of the student who created it; empty for a teacher
public record SessionView(
        String key,
        String name,
        String state,
        Instant createdAt,
        Instant endsAt,
        int limit,
        String note,
        boolean canRetry,
        Optional<SessionStep> step,
        List<MachineView> machines,
        Optional<LessonProgress> lesson,
        boolean invited,
        String student) {
    public SessionView {
        machines = List.copyOf(machines);
    }

    /// One machine.
    ///
    /// @param state `making`, `running`, `stopped`, `paused` or `failed`
    /// @param role  `manager`, `worker`, or empty outside of a swarm
    /// @param ports published by its own containers or by the swarm's services
    public record MachineView(
            String name,
            String address,
            String state,
            String role,
            boolean leader,
            List<Integer> ports,
            List<FaultSetting> faults,
            String error) {
        public MachineView {
            ports = List.copyOf(ports);
            faults = List.copyOf(faults);
        }
    }

    /// The resources that a machine uses.
    ///
    /// @param cpu    cores, on average since the last measurement
    /// @param memory bytes
    public record Load(double cpu, long memory) {}
}
