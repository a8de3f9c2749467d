package io.panal.web.server;

import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.http.JsonRecords;
import io.panal.web.lesson.CourseRunner;
import io.panal.web.lesson.CourseRunner.Verdict;
import io.panal.web.lesson.Courses;
import io.panal.web.lesson.InvalidCourseException;
import io.panal.web.lesson.LessonCourse;
import io.panal.web.lesson.LocalizedText;
import io.panal.web.play.LessonNames;
import io.panal.web.play.LessonProgress;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionStep;
import io.panal.web.play.SessionTemplate;
import io.panal.web.play.SessionView.MachineView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The HTTP endpoints that serve lessons, and that select, verify and reset a session's lesson step.
record LessonRoutes(SessionAccess gate, Courses courses) implements RouteGroup {
    /// The URL pattern for a playground session's current lesson.
    private static final String LESSON_PATH = "/api/sessions/{key}/lesson";
    /// The MIME types of the pictures in lessons, by file extension.
    private static final Map<String, String> IMAGE_TYPES_BY_EXTENSION = Map.of(
            "png", "image/png",
            "jpg", "image/jpeg",
            "jpeg", "image/jpeg",
            "gif", "image/gif",
            "webp", "image/webp",
            "svg", "image/svg+xml");

    @Override
    public void register(Router router) {
        router.on("GET", "/api/lessons", this::list)
                .on("GET", "/api/lessons/{name}", this::respondWithLesson)
                .on("GET", "/api/lessons/{name}/assets/{place...}", this::respondWithImage)
                .on("PUT", LESSON_PATH, this::selectStep)
                .on("POST", LESSON_PATH + "/verify", this::verify)
                .on("POST", LESSON_PATH + "/reset", this::reset);
    }

    /// One lesson in the response to `GET /api/lessons`.
    ///
    /// @param title the title, by language
    /// @param steps the number of steps
    /// @param problem the parse error; empty for a valid lesson
    private record LessonSummary(
            String name,
            Map<String, String> title,
            Map<String, String> description,
            String template,
            int steps,
            String problem) {
        /// Summarizes a course for the lesson list. An invalid course gets placeholder values and the parse
        /// error.
        static LessonSummary of(Courses.CatalogEntry found) {
            Map<String, String> named = Map.of("en", found.name());
            return new LessonSummary(
                    found.name(),
                    found.course()
                            .map(LessonCourse::title)
                            .map(LocalizedText::byLanguage)
                            .orElse(named),
                    found.course()
                            .map(LessonCourse::description)
                            .map(LocalizedText::byLanguage)
                            .orElse(Map.of("en", "")),
                    found.course().map(LessonCourse::template).orElse(""),
                    found.course().map(course -> course.steps().size()).orElse(0),
                    found.problem());
        }
    }

    /// Responds with a summary of each available lesson.
    private void list(Call call) throws IOException {
        JsonRecords.respond(
                call.exchange(),
                200,
                courses.all().stream().map(LessonSummary::of).toList());
    }

    /// The response to `GET /api/lessons/{name}`: a lesson with all steps in one language.
    private record LessonResponse(String name, String title, String language, List<StepResponse> steps) {}

    /// One step of a lesson in one language, as sent to the page.
    ///
    /// @param folder the base directory for image paths
    /// @param verifies whether the step has a verify script
    /// @param hint the hint in Markdown; empty if there is none
    private record StepResponse(String title, String text, String folder, boolean verifies, String hint) {
        /// Converts a lesson's step to the API's format, in the given language.
        static StepResponse of(LessonCourse.Step step, String language) {
            return new StepResponse(
                    step.title().inLanguage(language),
                    step.text().inLanguage(language),
                    step.folder(),
                    step.scripts().verify().isPresent(),
                    step.hint().map(hint -> hint.inLanguage(language)).orElse(""));
        }
    }

    /// Responds with all steps of a lesson in the requested language, by default English.
    private void respondWithLesson(Call call) throws IOException {
        LessonCourse course = requireCourse(call.name("name"));
        String requestedLanguage = call.query().text("language");
        String language = requestedLanguage.isEmpty() ? "en" : requestedLanguage;
        List<StepResponse> steps = course.steps().stream()
                .map(step -> StepResponse.of(step, language))
                .toList();
        JsonRecords.respond(
                call.exchange(),
                200,
                new LessonResponse(course.name(), course.title().inLanguage(language), language, steps));
    }

    /// Serves a picture that a lesson's text refers to, with scripts disabled.
    private void respondWithImage(Call call) throws IOException {
        Path file = courses.picture(call.name("name"), call.name("place"))
                .orElseThrow(() -> new HttpRefusal(404, "the course has no such image"));
        String name = file.getFileName().toString();
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        // SVG files may contain scripts, which would run with this server's origin if the file is opened directly.
        call.exchange()
                .responseHeader("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox");
        call.exchange().responseHeader("X-Content-Type-Options", "nosniff");
        call.exchange()
                .respond(
                        200,
                        IMAGE_TYPES_BY_EXTENSION.getOrDefault(extension, "application/octet-stream"),
                        Files.readAllBytes(file));
    }

    /// Loads the named lesson.
    ///
    /// @throws HttpRefusal 404 if the lesson is missing; 409 if invalid
    private LessonCourse requireCourse(String name) throws IOException {
        return requireCourse(courses, name);
    }

    /// Loads the named lesson from the catalog.
    ///
    /// @throws HttpRefusal 404 if the lesson is missing; 409 if invalid
    static LessonCourse requireCourse(Courses courses, String name) throws IOException {
        try {
            return courses.course(name)
                    .orElseThrow(() -> new HttpRefusal(404, RequestText.NO_SUCH_LESSON.format(name)));
        } catch (InvalidCourseException problem) {
            throw new HttpRefusal(409, RequestText.INVALID_LESSON.format(name, problem.getMessage()));
        }
    }

    /// The JSON body that selects a session's lesson by name, and the current step by index.
    private record SelectStepRequest(Optional<String> name, int step) {}

    /// Sets a session's current lesson step, and runs the step's setup if not yet done in these machines. Responds
    /// with the foreground command for the terminal.
    private void selectStep(Call call) throws IOException {
        SelectStepRequest requested = JsonRecords.read(call.exchange(), SelectStepRequest.class);
        PlaySession session = gate.session(call);
        LessonCourse course = requireCourse(
                requested.name().orElseThrow(() -> new HttpRefusal(400, "\"name\" is missing: the lesson's name")));
        requireStep(course, requested.step());
        // A step begins only once, so a reload must not interrupt that.
        call.exchange().setDisconnectListener(() -> {});
        boolean isFirst = begunSteps(session, course).isEmpty();
        Optional<String> foregroundCommand = Optional.empty();
        boolean isNew = session.selectLessonStep(course.name(), requested.step());
        chooseMachines(session, course);
        if (isNew) {
            CourseRunner runner = new CourseRunner(course, new LessonMachines(session));
            try {
                if (isFirst) {
                    copyAssets(session, runner);
                }
                foregroundCommand = runner.beginStep(requested.step());
            } catch (InvalidCourseException problem) {
                throw new HttpRefusal(409, String.valueOf(problem.getMessage()));
            }
        }
        gate.notifyChanged(session);
        JsonRecords.respond(call.exchange(), 200, Map.of("run", foregroundCommand.orElse("")));
    }

    /// Stores which machines of the session stand for those of the lesson's template.
    private void chooseMachines(PlaySession session, LessonCourse course) throws IOException {
        List<SessionTemplate.Member> members = gate.playground()
                .templates()
                .find(course.template())
                .map(SessionTemplate::machines)
                .orElse(List.of());
        List<MachineView> machines = session.view().machines();
        session.updateLessonProgress(now ->
                now.map(progress -> progress.withMachines(LessonNames.choose(progress.machines(), members, machines))));
    }

    /// Copies the lesson's files into the machines. After a failure, the lesson has not begun.
    private static void copyAssets(PlaySession session, CourseRunner runner) throws IOException {
        try {
            runner.copyAssets();
        } catch (IOException failure) {
            session.updateLessonProgress(now -> now.map(LessonProgress::withNothingBegun));
            throw failure;
        }
    }

    /// Returns the indexes of the course's steps whose setup scripts have run in the session.
    private static List<Integer> begunSteps(PlaySession session, LessonCourse course) {
        return session.record()
                .lesson()
                .filter(progress -> progress.name().equals(course.name()))
                .map(LessonProgress::begun)
                .orElse(List.of());
    }

    /// Throws HTTP 400 unless the course has a step with this zero-based index.
    private static void requireStep(LessonCourse course, int step) throws HttpRefusal {
        if (step < 0 || step >= course.steps().size()) {
            throw new HttpRefusal(
                    400, "the lesson has steps 0 to %d".formatted(course.steps().size() - 1));
        }
    }

    /// Returns the session's lesson progress.
    ///
    /// @throws HttpRefusal 409 if the session has no lesson
    private static LessonProgress requireProgress(PlaySession session) throws HttpRefusal {
        return session.record()
                .lesson()
                .orElseThrow(() -> new HttpRefusal(409, RequestText.SESSION_WITHOUT_LESSON.format()));
    }

    /// Runs the verify script of the session's current step, stores the result, and responds with the verdict.
    private void verify(Call call) throws IOException {
        PlaySession session = gate.session(call);
        LessonProgress progress = requireProgress(session);
        LessonCourse course = requireCourse(progress.name());
        requireStep(course, progress.step());
        chooseMachines(session, course);
        Verdict verdict;
        try {
            verdict = new CourseRunner(course, new LessonMachines(session))
                    .verify(progress.step(), call.query().text("language"));
        } catch (InvalidCourseException problem) {
            throw new HttpRefusal(409, String.valueOf(problem.getMessage()));
        }
        var check = new LessonProgress.Check(progress.step(), verdict.passed(), verdict.message(), Instant.now());
        session.updateLessonProgress(
                now -> now.map(current -> current.name().equals(course.name()) ? current.withCheck(check) : current));
        gate.notifyChanged(session);
        JsonRecords.respond(call.exchange(), 200, verdict);
    }

    /// The JSON body that resets a session's machines to the start of the lesson step with this index.
    private record ResetRequest(int step) {}

    /// Recreates a session's machines in the background, and replays the solutions of all steps before the
    /// requested step.
    private void reset(Call call) throws IOException {
        int step = JsonRecords.read(call.exchange(), ResetRequest.class).step();
        PlaySession session = gate.session(call);
        LessonCourse course = requireCourse(requireProgress(session).name());
        requireStep(course, step);
        CourseRunner runner = new CourseRunner(course, new LessonMachines(session));
        if (!runner.canSkipTo(step)) {
            throw new HttpRefusal(409, RefusalText.LESSON_WITHOUT_SOLUTIONS.format());
        }
        SessionTemplate template = gate.playground().templates().requireByName(course.template());
        session.setup().recreateFrom(template, () -> {
            if (step > 0) {
                runner.copyAssets();
            }
            for (int index = 0; index < step; index++) {
                session.reportStep(SessionStep.Kind.SOLVE.of("", "%d/%d".formatted(index + 1, step)));
                runner.solve(index);
            }
            session.updateLessonProgress(_ -> Optional.of(LessonProgress.startingAt(course.name(), step)));
        });
        gate.notifyChanged(session);
        call.exchange().respondEmpty(202);
    }
}
