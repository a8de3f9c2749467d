package io.panal.web.play;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The persistent data of a playground session, apart from the machines.
///
/// @param key the secret that grants full access to the session
/// @param number the number that determines the session's directory and subnet
/// @param faults the active faults by machine name, in order of injection
/// @param invited whether the teacher may open the session's terminals
/// @param student the owner; empty for a teacher's session, and for a session of version 0.1.0
public record SessionRecord(
        String key,
        int number,
        String name,
        Instant createdAt,
        Instant endsAt,
        Map<String, List<FaultSetting>> faults,
        Optional<LessonProgress> lesson,
        boolean invited,
        Optional<Student> student) {
    public SessionRecord {
        faults = Map.copyOf(faults);
    }

    SessionRecord withExpiry(Instant end) {
        return new SessionRecord(key, number, name, createdAt, end, faults, lesson, invited, student);
    }

    /// Returns a copy that grants or revokes the teacher's access to the session's terminals.
    SessionRecord withTeacherInvited(boolean isInvited) {
        return new SessionRecord(key, number, name, createdAt, endsAt, faults, lesson, isInvited, student);
    }

    /// Returns a copy with new lesson progress; empty for no lesson.
    SessionRecord withLesson(Optional<LessonProgress> progress) {
        return new SessionRecord(key, number, name, createdAt, endsAt, faults, progress, invited, student);
    }

    /// Returns a copy with a machine's list of injected faults replaced.
    SessionRecord withFaults(String machine, List<FaultSetting> machineFaults) {
        var all = new TreeMap<>(faults);
        if (machineFaults.isEmpty()) {
            all.remove(machine);
        } else {
            all.put(machine, List.copyOf(machineFaults));
        }
        return new SessionRecord(key, number, name, createdAt, endsAt, all, lesson, invited, student);
    }

    /// Returns the faults currently injected into the named playground machine.
    List<FaultSetting> faultsOf(String machine) {
        return faults.getOrDefault(machine, List.of());
    }
}
