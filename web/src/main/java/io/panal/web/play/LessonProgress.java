package io.panal.web.play;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A session's progress in its lesson. Steps count from 0.
///
/// @param name   the lesson's
/// @param step   the current one
/// @param passed steps whose check has succeeded
/// @param begun  steps whose scripts have run in these machines
/// @param check  the last one; empty in sessions of version 0.1.0
public record LessonProgress(String name, int step, List<Integer> passed, List<Integer> begun, Optional<Check> check) {
    public LessonProgress {
        passed = List.copyOf(passed);
        begun = List.copyOf(begun);
    }

    /// The result of a step's check.
    ///
    /// @param message the message as the student saw it
    public record Check(int step, boolean passed, String message, Instant at) {}

    /// The progress with new machines, in which all earlier steps are done.
    public static LessonProgress startingAt(String name, int step) {
        List<Integer> before = IntStream.range(0, step).boxed().toList();
        return new LessonProgress(name, step, before, before, Optional.empty());
    }

    LessonProgress withCurrentStep(int newStep, boolean isBegun) {
        return new LessonProgress(name, newStep, passed, isBegun ? addSorted(begun, newStep) : begun, check);
    }

    public LessonProgress withCheck(Check last) {
        return new LessonProgress(
                name, step, last.passed() ? addSorted(passed, last.step()) : passed, begun, Optional.of(last));
    }

    private static List<Integer> addSorted(List<Integer> steps, int newStep) {
        return Stream.concat(steps.stream(), Stream.of(newStep))
                .distinct()
                .sorted()
                .toList();
    }
}
