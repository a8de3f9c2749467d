package io.panal.web.play;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The stored progress of a playground session in a lesson. Step indexes start at 0.
///
/// @param name the lesson's name
/// @param step the current step
/// @param passed the steps whose check has succeeded
/// @param begun the steps whose setup scripts have run in the current machines
/// @param check the most recent check; empty if there was none, and in sessions of version 0.1.0
/// @param machines the session's machine for each of the lesson's that has another name; missing before 0.5.0
public record LessonProgress(
        String name,
        int step,
        List<Integer> passed,
        List<Integer> begun,
        Optional<Check> check,
        Map<String, String> machines) {
    public LessonProgress {
        machines = machines == null ? Map.of() : Map.copyOf(machines);
        passed = List.copyOf(passed);
        begun = List.copyOf(begun);
    }

    /// The stored result of verifying one step of a lesson.
    ///
    /// @param message the message that was shown to the student
    public record Check(int step, boolean passed, String message, Instant at) {}

    /// Returns the lesson progress of a session that starts at `step` with new machines. All earlier steps are
    /// marked as begun and passed.
    public static LessonProgress startingAt(String name, int step) {
        List<Integer> before = IntStream.range(0, step).boxed().toList();
        return new LessonProgress(name, step, before, before, Optional.empty(), Map.of());
    }

    /// Returns a copy at another step of the lesson.
    ///
    /// @param isBegun whether to mark the step's setup scripts as run
    LessonProgress withCurrentStep(int newStep, boolean isBegun) {
        return new LessonProgress(name, newStep, passed, isBegun ? addSorted(begun, newStep) : begun, check, machines);
    }

    /// Returns a copy in which no step has begun, so that the lesson's files are copied at the next step.
    public LessonProgress withNothingBegun() {
        return new LessonProgress(name, step, passed, List.of(), check, machines);
    }

    /// Returns a copy with the latest check, in which the checked step is marked as passed on success.
    public LessonProgress withCheck(Check last) {
        return new LessonProgress(
                name,
                step,
                last.passed() ? addSorted(passed, last.step()) : passed,
                begun,
                Optional.of(last),
                machines);
    }

    /// Returns a copy in which these machines of the session stand for the lesson's.
    public LessonProgress withMachines(Map<String, String> byLessonName) {
        return new LessonProgress(name, step, passed, begun, check, byLessonName);
    }

    /// Returns the step indexes plus `newStep`, sorted and without duplicates.
    private static List<Integer> addSorted(List<Integer> steps, int newStep) {
        return Stream.concat(steps.stream(), Stream.of(newStep))
                .distinct()
                .sorted()
                .toList();
    }
}
