package io.panal.web.lesson;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A parsed playground course: the steps, and the machines and files that the steps need.
///
/// @param name the course's identifier in URL paths and in a session's progress
/// @param template the name of the session template for which the course was written
/// @param steps the steps, including any introduction and conclusion
public record LessonCourse(
        String name,
        LocalizedText title,
        LocalizedText description,
        String template,
        List<Step> steps,
        List<Asset> assets) {
    public LessonCourse {
        steps = List.copyOf(steps);
        assets = List.copyOf(assets);
    }

    /// One step of a course, with instructions and scripts.
    ///
    /// @param text the instructions in Markdown
    /// @param hint a hint in Markdown that the student can reveal
    /// @param folder the text's directory, relative to the root of all courses; the base for image paths
    public record Step(
            LocalizedText title, LocalizedText text, Optional<LocalizedText> hint, String folder, Scripts scripts) {}

    /// The scripts of a course step, named as in Killercoda's format.
    ///
    /// @param foreground the script that runs visibly in the terminal when the step begins
    /// @param background the script that runs invisibly when the step begins
    /// @param verify the script that exits with 0 if the step is done
    /// @param solution the script that performs the step's instructions; an extension by Panal
    public record Scripts(
            Optional<Script> foreground,
            Optional<Script> background,
            Optional<Script> verify,
            Optional<Script> solution) {}

    /// A file that is copied to a machine when the course begins.
    ///
    /// @param host the machine's index, from 0
    /// @param target the destination path, including the file name
    /// @param mode the permissions in chmod's format; empty for the default
    public record Asset(int host, Path file, String target, String mode) {}
}
