package io.panal.web.lesson;

import io.panal.web.lesson.LessonCourse.Asset;
import io.panal.web.lesson.LessonCourse.Step;
import io.panal.web.lesson.MachineShell.ScriptResult;
import io.panal.web.lesson.Script.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sets up, verifies and solves the steps of a course in a session's machines. The class is stateless; the
/// session's `Progress` holds the current step.
public final class CourseRunner {
    /// The directory inside a playground machine to which a lesson's scripts are written.
    private static final String SCRIPT_DIRECTORY = "/var/lib/lesson";
    /// The size of the chunks in which an asset is copied to a machine. A shell argument is limited to 128 KiB,
    /// and Base64 expands three bytes to four.
    private static final int UPLOAD_CHUNK_BYTES = 60_000;
    /// The number of characters from the end of a verify script's output that the student sees.
    private static final int MESSAGE_LENGTH_MAX = 2000;
    /// Matches a line of script output that is meant for one language, such as `es: texto`.
    private static final Pattern LANGUAGE_PREFIXED_LINE = Pattern.compile("([a-z]{2}): (.*)");

    private final LessonCourse course;
    /// Runs commands in the playground session's machines.
    private final MachineShell shell;
    /// Runs the course's verify and solution scripts, including fault directives.
    private final ScriptRunner scripts;

    /// Creates a runner that executes the course's scripts through `shell`.
    public CourseRunner(LessonCourse course, MachineShell shell) {
        this.course = course;
        this.shell = shell;
        this.scripts = new ScriptRunner(shell);
    }

    /// The result of verifying a step of a course.
    ///
    /// @param message the output of the verify script, in the student's language if available
    public record Verdict(boolean passed, String message) {}

    /// Copies the course's asset files into the machines, and sets the file modes.
    public void copyAssets() throws IOException {
        for (Asset asset : course.assets()) {
            String machine = scripts.resolveMachine("", asset.host());
            String target = shellQuote(asset.target());
            runOrThrow(machine, "mkdir -p \"$(dirname %1$s)\" && : >%1$s".formatted(target));
            byte[] content = Files.readAllBytes(asset.file());
            for (int start = 0; start < content.length; start += UPLOAD_CHUNK_BYTES) {
                byte[] piece = Arrays.copyOfRange(content, start, Math.min(content.length, start + UPLOAD_CHUNK_BYTES));
                runOrThrow(
                        machine,
                        "echo %s | base64 -d >>%s".formatted(Base64.getEncoder().encodeToString(piece), target));
            }
            if (!asset.mode().isEmpty()) {
                runOrThrow(machine, "chmod %s %s".formatted(shellQuote(asset.mode()), target));
            }
        }
    }

    /// Sets up a step on the first visit: starts the background script without waiting, and installs the
    /// foreground script.
    ///
    /// @param number the step's index, from 0
    /// @return a command for the first machine's terminal, if the step has a foreground script
    public Optional<String> beginStep(int number) throws IOException {
        Step step = course.steps().get(number);
        if (step.scripts().background().isPresent()) {
            for (Part part : step.scripts().background().orElseThrow().parts()) {
                if (part instanceof Part.Commands(String machine, String text)) {
                    String file = "%s/background%d.sh".formatted(SCRIPT_DIRECTORY, number);
                    writeFile(scripts.resolveMachine(machine), file, text);
                    runOrThrow(
                            scripts.resolveMachine(machine),
                            "cd /root; setsid bash %1$s >%1$s.log 2>&1 </dev/null &".formatted(file));
                }
            }
        }
        Optional<Script> foreground = step.scripts().foreground();
        if (foreground.isEmpty()) {
            return Optional.empty();
        }
        String file = "%s/foreground%d.sh".formatted(SCRIPT_DIRECTORY, number);
        StringBuilder text = new StringBuilder();
        for (Part part : foreground.orElseThrow().parts()) {
            if (part instanceof Part.Commands commands) {
                text.append(commands.text());
            }
        }
        writeFile(scripts.resolveMachine(""), file, text.toString());
        return Optional.of(". " + file);
    }

    /// Runs a step's verify script to check whether the step is done. A step without that script counts as done.
    ///
    /// An output line with a language prefix, such as `es:`, is shown only in that language; other lines are
    /// always shown.
    public Verdict verify(int number, String language) throws IOException {
        Optional<Script> script = course.steps().get(number).scripts().verify();
        if (script.isEmpty()) {
            return new Verdict(true, "");
        }
        ScriptResult result = scripts.run(script.orElseThrow());
        String message = localizeOutput(result.output(), language);
        // Some of Killercoda's courses print this word for Killercoda's own check.
        return new Verdict(result.status() == 0, message.equals("done") ? "" : message);
    }

    /// Keeps the script output lines for the given language or without a language prefix, and truncates the
    /// result.
    private static String localizeOutput(String output, String language) {
        StringBuilder message = new StringBuilder();
        for (String line : output.lines().toList()) {
            Matcher translated = LANGUAGE_PREFIXED_LINE.matcher(line);
            if (!translated.matches()) {
                message.append(line).append('\n');
            } else if (translated.group(1).equals(language)) {
                message.append(translated.group(2)).append('\n');
            }
        }
        String text = message.toString().strip();
        return text.substring(Math.max(0, text.length() - MESSAGE_LENGTH_MAX));
    }

    /// Returns whether all steps before this index can be completed automatically: each step with a verify script
    /// has a solution script.
    public boolean canSkipTo(int number) {
        return course.steps().subList(0, number).stream()
                .map(Step::scripts)
                .allMatch(stepScripts ->
                        stepScripts.verify().isEmpty() || stepScripts.solution().isPresent());
    }

    /// Completes a step automatically, by running the background script and then the solution script.
    ///
    /// @throws InvalidCourseException with the script's output if a script fails
    public void solve(int number) throws IOException {
        var step = course.steps().get(number).scripts();
        for (Optional<Script> script : Arrays.asList(step.background(), step.solution())) {
            if (script.isPresent()) {
                ScriptResult result = scripts.run(script.orElseThrow());
                if (result.status() != 0) {
                    throw new InvalidCourseException("the solution of step %d of \"%s\" failed: %s"
                            .formatted(number, course.name(), result.output().strip()));
                }
            }
        }
    }

    /// Writes a lesson's script to a file inside a playground machine.
    private void writeFile(String machine, String file, String text) throws IOException {
        runOrThrow(
                machine,
                "mkdir -p %s && cat >%s <<'END OF THE LESSON'\n%s\nEND OF THE LESSON"
                        .formatted(SCRIPT_DIRECTORY, file, text));
    }

    /// Runs a shell script in a playground machine, and throws on a non-zero exit status.
    private void runOrThrow(String machine, String script) throws IOException {
        ScriptResult result = shell.run(machine, script);
        if (result.status() != 0) {
            throw new InvalidCourseException(
                    "%s: %s".formatted(machine, result.output().strip()));
        }
    }

    private static String shellQuote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
