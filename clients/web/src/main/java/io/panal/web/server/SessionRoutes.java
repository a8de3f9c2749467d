package io.panal.web.server;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.codec.Release;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.http.WebSocket;
import io.panal.kernel.listener.Budget;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.VisitorRole;
import io.panal.web.lesson.Courses;
import io.panal.web.lesson.LessonCourse;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionTemplate;
import io.panal.web.play.SessionView;
import io.panal.web.play.Student;
import io.panal.web.play.Templates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The HTTP endpoints that list, create, change and close playground sessions, and manage session templates.
record SessionRoutes(SessionAccess gate, Courses courses) implements RouteGroup {
    /// The URL prefix of a playground session's endpoints.
    private static final String SESSION_PATH = "/api/sessions/{key}";

    @Override
    public void register(Router router) {
        router.on("GET", "/api/me", this::respondWithVisitorInfo)
                .on("GET", "/api/templates", this::listTemplates)
                .on("POST", "/api/templates", this::addTemplate)
                .on("DELETE", "/api/templates/{name}", this::removeTemplate)
                .on("GET", "/api/sessions", this::list)
                .on("POST", "/api/sessions", this::create)
                .on("GET", SESSION_PATH, this::get)
                .on("DELETE", SESSION_PATH, this::close)
                .on("GET", SESSION_PATH + "/live", this::streamLiveUpdates)
                .on("POST", SESSION_PATH + "/extend", this::extend)
                .on("POST", SESSION_PATH + "/stop", call -> switchPower(call, false))
                .on("POST", SESSION_PATH + "/start", call -> switchPower(call, true))
                .on("POST", SESSION_PATH + "/setup", this::provisionFromTemplate)
                .on("POST", SESSION_PATH + "/retry", this::retry)
                .on("POST", SESSION_PATH + "/clone", this::cloneSession)
                .on("POST", SESSION_PATH + "/template", this::saveAsTemplate)
                .on("POST", SESSION_PATH + "/invite", this::inviteTeacher);
    }

    /// Handles `GET /api/me`: responds with the caller's role, the session limits and the server's version.
    private void respondWithVisitorInfo(Call call) throws IOException {
        var limits = gate.playground().limits();
        JsonRecords.respond(
                call.exchange(),
                200,
                Map.of(
                        "role", gate.role(call),
                        "machines", limits.machines(),
                        "hours", limits.lifetime().toMinutes() / 60.0,
                        "version", Release.CURRENT,
                        "local", gate.isLocal(call)));
    }

    /// The summary of a session template in API responses.
    ///
    /// @param machines the number of machines
    /// @param managers the number of managers
    /// @param isCustom whether the template is user-defined and can be removed
    private record TemplateView(
            String name,
            Map<String, String> title,
            int machines,
            long managers,
            @JsonProperty("own") boolean isCustom) {
        /// Summarizes a playground template for the API, with the numbers of machines and managers.
        static TemplateView of(Templates.Entry listed) {
            SessionTemplate template = listed.template();
            long managers = template.machines().stream()
                    .filter(machine -> machine.role().equals("manager"))
                    .count();
            return new TemplateView(
                    template.name(), template.title(), template.machines().size(), managers, listed.isCustom());
        }
    }

    /// Responds with a summary of each template from which a playground session can start.
    private void listTemplates(Call call) throws IOException {
        JsonRecords.respond(
                call.exchange(),
                200,
                gate.playground().templates().all().stream()
                        .map(TemplateView::of)
                        .toList());
    }

    /// Saves the request's YAML body as a custom playground template. Requires the teacher's token.
    private void addTemplate(Call call) throws IOException {
        gate.requireTeacher(call);
        SessionTemplate template = Templates.parse(new String(call.exchange().bodyBytes(), StandardCharsets.UTF_8));
        gate.playground().templates().save(template);
        JsonRecords.respond(call.exchange(), 201, TemplateView.of(new Templates.Entry(template, true)));
    }

    /// Deletes a custom playground template. Requires the teacher's token.
    private void removeTemplate(Call call) throws IOException {
        gate.requireTeacher(call);
        gate.playground().templates().remove(call.name("name"));
        call.exchange().respondEmpty(204);
    }

    /// Responds with the state of all playground sessions. Requires the teacher's token.
    private void list(Call call) throws IOException {
        gate.requireTeacher(call);
        List<SessionView> views = new ArrayList<>();
        for (PlaySession session : gate.playground().all()) {
            session.refreshIfStale();
            views.add(session.view());
        }
        JsonRecords.respond(call.exchange(), 200, views);
    }

    /// The JSON body of `POST /api/sessions`. Without `template`, the lesson's template is used, if any.
    private record CreateRequest(
            Optional<String> name,
            Optional<String> template,
            Optional<String> lesson,
            Optional<StudentClaim> student) {}

    /// The unverified id and name that a student's browser sends.
    private record StudentClaim(Optional<String> id, Optional<String> name) {}

    /// Creates a session without machines for the calling teacher or student. A student without an id is
    /// identified by the client's address.
    private PlaySession createEmptySession(Call call, String name, Optional<StudentClaim> claim) throws IOException {
        gate.requireTeacherOrStudent(call);
        if (gate.role(call) == VisitorRole.TEACHER) {
            return gate.playground().add(name);
        }
        String studentName = claim.flatMap(StudentClaim::name)
                .orElseThrow(() -> new HttpRefusal(400, "your name is missing: send \"student\": {\"name\": \"...\"}"));
        String address = Budget.source(call.exchange().peer().orElse(null));
        return gate.admission().admit(Student.of(claim.flatMap(StudentClaim::id).orElse(address), studentName), name);
    }

    /// Creates a playground session, and starts provisioning the requested template or lesson, if any.
    private void create(Call call) throws IOException {
        gate.requireTeacherOrStudent(call);
        CreateRequest request = JsonRecords.read(call.exchange(), CreateRequest.class);
        Optional<LessonCourse> lesson = request.lesson().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        LessonRoutes.requireCourse(courses, request.lesson().orElseThrow()));
        Optional<String> named = request.template().or(() -> lesson.map(LessonCourse::template));
        Optional<SessionTemplate> template = Optional.empty();
        if (named.isPresent()) {
            template = Optional.of(gate.playground().templates().requireByName(named.orElseThrow()));
        }
        PlaySession session = createEmptySession(call, request.name().orElse(""), request.student());
        if (template.isPresent()) {
            provisionOrClose(session, template.orElseThrow());
        }
        if (lesson.isPresent()) {
            boolean _ = session.selectLessonStep(lesson.orElseThrow().name(), 0);
        }
        respondWithSession(call, 201, session);
    }

    /// Responds with the current state of the playground session named in the URL.
    private void get(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.refreshIfStale();
        respondWithSession(call, 200, session);
    }

    /// Sends a playground session's state as JSON, with the given HTTP status.
    private static void respondWithSession(Call call, int status, PlaySession session) throws IOException {
        JsonRecords.respond(call.exchange(), status, session.view());
    }

    /// Deletes the addressed playground session with all machines, and notifies the session's browsers.
    private void close(Call call) throws IOException {
        PlaySession session = gate.session(call);
        gate.playground().close(session);
        gate.onSessionEnded(session.key());
        Optional<Student> student = session.record().student();
        if (student.isPresent() && gate.role(call) == VisitorRole.TEACHER) {
            gate.admission().onSessionClosedByTeacher(student.orElseThrow());
        }
        call.exchange().respondEmpty(204);
    }

    /// Upgrades the request to a WebSocket, and pushes the session's changes until the browser disconnects.
    private void streamLiveUpdates(Call call) throws IOException {
        SessionUpdatePublisher live = gate.updatesOf(gate.session(call));
        live.serve(WebSocket.accept(call.exchange()));
    }

    /// Postpones the addressed playground session's expiry to one full lifetime from now.
    private void extend(Call call) throws IOException {
        PlaySession session = gate.session(call);
        gate.playground().extend(session);
        notifyAndRespond(call, 200, session);
    }

    /// Pushes a playground session's new state to the connected browsers, and responds with that state.
    private void notifyAndRespond(Call call, int status, PlaySession session) throws IOException {
        gate.notifyChanged(session);
        respondWithSession(call, status, session);
    }

    /// Starts or stops all machines of the addressed playground session, in the background.
    private void switchPower(Call call, boolean on) throws IOException {
        PlaySession session = gate.session(call);
        session.switchPower(on);
        notifyAndRespond(call, 200, session);
    }

    /// Restarts the playground session's failed background action, such as creating machines.
    private void retry(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.retry();
        notifyAndRespond(call, 202, session);
    }

    /// The JSON body that provisions an empty session from the named template.
    private record SetUpRequest(Optional<String> template) {}

    /// Starts creating the named template's machines and workloads in an empty playground session.
    private void provisionFromTemplate(Call call) throws IOException {
        String name = JsonRecords.read(call.exchange(), SetUpRequest.class)
                .template()
                .orElseThrow(() -> new HttpRefusal(400, "\"template\" is missing: the template's name"));
        PlaySession session = gate.session(call);
        session.setup().setUp(gate.playground().templates().requireByName(name));
        notifyAndRespond(call, 202, session);
    }

    /// The JSON body that clones a session, optionally with the identity of the requesting student.
    private record CloneRequest(Optional<StudentClaim> student) {}

    /// Clones the requested playground session, with the same machines and services.
    ///
    /// A student's clone counts towards the session limit of the student named in the request, or else of the
    /// original session's owner.
    private void cloneSession(Call call) throws IOException {
        Optional<StudentClaim> claim =
                JsonRecords.read(call.exchange(), CloneRequest.class).student();
        PlaySession from = gate.session(call);
        SessionTemplate template = from.exportTemplate("clone", Map.of());
        Optional<Student> owner = from.record().student();
        String name = from.record().name() + " (2)";
        PlaySession session = owner.isPresent() && claim.isEmpty() && gate.role(call) != VisitorRole.TEACHER
                ? gate.admission().admit(owner.orElseThrow(), name)
                : createEmptySession(call, name, claim);
        provisionOrClose(session, template);
        respondWithSession(call, 201, session);
    }

    /// Starts provisioning a new session. If provisioning is rejected, deletes the session, because nobody has
    /// received the key.
    private void provisionOrClose(PlaySession session, SessionTemplate template) throws IOException {
        try {
            session.setup().setUp(template);
        } catch (IOException refused) {
            gate.playground().close(session);
            throw refused;
        }
    }

    /// The JSON body that saves a session as a template, with the template's name and the titles by language.
    private record SaveTemplateRequest(Optional<String> name, Optional<Map<String, String>> title) {}

    /// Saves a session as a custom template. Restricted to teachers, because every user can see a template and run
    /// the template's commands.
    private void saveAsTemplate(Call call) throws IOException {
        gate.requireTeacher(call);
        SaveTemplateRequest requested = JsonRecords.read(call.exchange(), SaveTemplateRequest.class);
        String name =
                requested.name().orElseThrow(() -> new HttpRefusal(400, "\"name\" is missing: the template's name"));
        SessionTemplate template =
                gate.session(call).exportTemplate(name, requested.title().orElse(Map.of("en", name, "es", name)));
        gate.playground().templates().save(template);
        JsonRecords.respond(call.exchange(), 201, TemplateView.of(new Templates.Entry(template, true)));
    }

    /// The JSON body that grants or revokes the teacher's access to a session's terminals.
    private record Invitation(boolean invited) {}

    /// Grants or revokes the teacher's access to the addressed session's terminals.
    private void inviteTeacher(Call call) throws IOException {
        boolean isInvited = JsonRecords.read(call.exchange(), Invitation.class).invited();
        PlaySession session = gate.session(call);
        session.inviteTeacher(isInvited);
        notifyAndRespond(call, 200, session);
    }
}
