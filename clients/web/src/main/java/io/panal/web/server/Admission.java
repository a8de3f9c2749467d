package io.panal.web.server;

import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import io.panal.web.play.Student;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Decides whether a student may create another playground session.
///
/// All students share one link, so one student can impersonate many, until the teacher locks the class.
final class Admission {
    /// Lists and creates the students' sessions.
    private final Playground playground;
    /// The ids of the students allowed in a locked class; absent while the class is open to everybody.
    private Optional<Set<String>> admittedStudentIds = Optional.empty();

    Admission(Playground playground) {
        this.playground = playground;
    }

    /// Creates a session without machines for a student, if the class lock and the session limit allow.
    ///
    /// @param name the session's name; empty to use the student's name
    /// @throws HttpRefusal 423 if the class is locked to this student; 429 if the student has reached the session
    ///     limit
    synchronized PlaySession admit(Student student, String name) throws IOException {
        if (admittedStudentIds.isPresent() && !admittedStudentIds.orElseThrow().contains(student.id())) {
            throw new HttpRefusal(423, RequestText.CLASS_IS_LOCKED.format());
        }
        List<String> names = sessionNames(student);
        int maxSessions = playground.limits().sessions();
        if (names.size() >= maxSessions) {
            throw new HttpRefusal(429, RequestText.STUDENT_HAS_ALL_SESSIONS.format(maxSessions));
        }
        String defaultName = IntStream.rangeClosed(1, names.size() + 1)
                .mapToObj(number -> number == 1 ? student.name() : "%s (%d)".formatted(student.name(), number))
                .filter(candidate -> !names.contains(candidate))
                .findFirst()
                .orElseThrow();
        return playground.add(name.isEmpty() ? defaultName : name, Optional.of(student));
    }

    /// Returns the names of the playground sessions that a student owns.
    private List<String> sessionNames(Student student) throws IOException {
        return playground.all().stream()
                .map(PlaySession::record)
                .filter(session -> session.student().map(Student::id).equals(Optional.of(student.id())))
                .map(session -> session.name())
                .toList();
    }

    /// Returns whether the teacher has closed the playground to new students.
    synchronized boolean isLocked() {
        return admittedStudentIds.isPresent();
    }

    /// Restricts new playground sessions to the students who currently have a session, or lifts that restriction.
    synchronized void lock(boolean shouldLock) throws IOException {
        if (!shouldLock) {
            admittedStudentIds = Optional.empty();
        } else if (admittedStudentIds.isEmpty()) {
            admittedStudentIds = Optional.of(playground.all().stream()
                    .flatMap(session -> session.record().student().stream())
                    .map(Student::id)
                    .collect(Collectors.toCollection(HashSet::new)));
        }
    }

    /// Keeps a student from creating another playground session after the teacher has closed the student's last
    /// session. Applies only while the classroom is locked to new students.
    synchronized void onSessionClosedByTeacher(Student student) throws IOException {
        if (admittedStudentIds.isPresent() && sessionNames(student).isEmpty()) {
            admittedStudentIds.orElseThrow().remove(student.id());
        }
    }
}
