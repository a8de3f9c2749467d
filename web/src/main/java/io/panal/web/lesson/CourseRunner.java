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

/// Runs a course in a session's machines. It has no state; the `Progress` contains the current step.
public final class CourseRunner {
    private static final String SCRIPT_DIRECTORY = "/var/lib/lesson";
    /// An argument of a shell may have 128 KiB, and base64 needs four bytes for three.
    private static final int UPLOAD_CHUNK_BYTES = 60_000;
    private static final int MESSAGE_LENGTH_MAX = 2000;
    private static final Pattern LANGUAGE_PREFIXED_LINE = Pattern.compile("([a-z]{2}): (.*)");

    private final LessonCourse course;
    private final MachineShell shell;
    private final ScriptRunner scripts;

    public CourseRunner(LessonCourse course, MachineShell shell) {
        this.course = course;
        this.shell = shell;
        this.scripts = new ScriptRunner(shell);
    }

    /// Whether a step is done.
    ///
    /// @param message the script's message, in the reader's language if it has several
    public record Verdict(boolean passed, String message) {}

    /// Copies the course's files to the machines.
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

    /// Begins a step for the first time. Its background script starts, and this does not wait for it.
    ///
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

    /// Checks whether a step is done. A step without a script counts as done.
    ///
    /// Lines of the script's output that begin with `es:` are for readers of Spanish, and so on; others are for
    /// all.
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

    /// Whether scripts can do all steps before this one.
    public boolean canSkipTo(int number) {
        return course.steps().subList(0, number).stream()
                .map(Step::scripts)
                .allMatch(stepScripts -> stepScripts.verify().isEmpty() || stepScripts.solution().isPresent());
    }

    /// Does a step by its scripts, including those that begin it.
    ///
    /// @throws InvalidCourseException if one of the scripts fails, with its output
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

    private void writeFile(String machine, String file, String text) throws IOException {
        runOrThrow(
                machine,
                "mkdir -p %s && cat >%s <<'END OF THE LESSON'\n%s\nEND OF THE LESSON".formatted(SCRIPT_DIRECTORY, file, text));
    }

    private void runOrThrow(String machine, String script) throws IOException {
        ScriptResult result = shell.run(machine, script);
        if (result.status() != 0) {
            throw new InvalidCourseException("%s: %s".formatted(machine, result.output().strip()));
        }
    }

    private static String shellQuote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
