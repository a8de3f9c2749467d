package io.panal.web.play;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A playground session as returned by the HTTP API.
///
/// @param state the state: `ready`, `making` or `closing`
/// @param limit the maximum number of machines
/// @param note the current step in English, or the error of the failed operation; otherwise empty
/// @param canRetry whether the failed operation can be retried
/// @param otherSwarms one manager of each swarm that the map does not show
/// @param student the name of the student who created the session; empty for a teacher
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
        List<String> otherSwarms,
        Optional<LessonProgress> lesson,
        boolean invited,
        String student) {
    public SessionView {
        machines = List.copyOf(machines);
        otherSwarms = List.copyOf(otherSwarms);
    }

    /// A session's machine as returned by the HTTP API.
    ///
    /// @param state the state: `making`, `running`, `stopped`, `paused` or `failed`
    /// @param role the swarm role, `manager` or `worker`; empty outside a swarm
    /// @param ports the ports published by the machine's containers or by the swarm's services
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

    /// The CPU and memory usage of a machine.
    ///
    /// @param cpu the average number of cores used since the last measurement
    /// @param memory the used memory in bytes
    public record Load(double cpu, long memory) {}
}
