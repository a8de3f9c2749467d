package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.lesson.Courses;
import io.panal.web.play.Playground;
import io.panal.web.play.RegistryMirror;
import io.panal.web.server.PlayServer;
import io.panal.web.server.PortRange;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Implements `panal play` without a subcommand: runs the playground's web server and image mirror until
/// interrupted.
final class ServePlayground {
    private static final System.Logger LOG = System.getLogger(ServePlayground.class.getName());
    /// The directory for images built from Debian's packages, shared with the lab.
    private static final Path IMAGE_CACHE = Path.of("/var/cache/panal/images");

    /// Manages the students' sessions and machines.
    private final Playground playground;
    /// The parsed flags of `panal play`.
    private final Arguments arguments;
    /// The CLI's environment and output streams.
    private final Session session;

    ServePlayground(Playground playground, Arguments arguments, Session session) {
        this.playground = playground;
        this.arguments = arguments;
        this.session = session;
    }

    /// Serves the playground's web page and image mirror until interrupted, and returns the exit code.
    int run() throws CommandFailure, IOException {
        Path directory = playground.directory();
        var pageAddress = PageAddress.of(arguments, "127.0.0.1:8880", directory);
        PageFiles pages = PageFiles.of(Path.of(session.variable("PANAL_HOME"), "page"));
        var lessons = new ArrayList<>(List.of(Path.of(session.variable("PANAL_HOME"), "examples", "lessons")));
        if (arguments.has("lessons")) {
            lessons.add(Path.of(arguments.text("lessons")));
        }
        var courses = new Courses(lessons);
        printInvalidCourses(courses);
        var shutdown = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(shutdown::countDown, "interrupted"));
        try (PlayServer server = PlayServer.start(
                        playground,
                        courses,
                        pageAddress.guard(),
                        pages,
                        pageAddress.address(),
                        pageAddress.tls(),
                        ports());
                var mirror = new RegistryMirror(directory.resolve("images"), IMAGE_CACHE)) {
            playground.attachMirror(mirror);
            printLinks(pageAddress, server.port());
            // `panal play create` makes networks too, and their first machine needs more than a second.
            while (!shutdown.await(1, TimeUnit.SECONDS)) {
                refreshMirror(mirror);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    /// Parses `--ports`, the host ports that may forward to the machines' published ports.
    private Optional<PortRange> ports() throws CommandFailure {
        String text = arguments.text("ports", "");
        Optional<PortRange> range = PortRange.parse(text);
        if (arguments.has("ports") && range.isEmpty()) {
            throw arguments.invalid("ports", text, "FIRST-LAST, such as 8881-8899");
        }
        return range;
    }

    /// Offers the image mirror on the networks of sessions that were created meanwhile.
    private void refreshMirror(RegistryMirror mirror) {
        try {
            playground.attachMirror(mirror);
        } catch (IOException unreadable) {
            // The server's check for expired sessions reports this.
            LOG.log(Level.DEBUG, () -> "sessions not read reason=" + unreadable.getMessage());
        }
    }

    /// Prints each invalid course to stderr, for the courses' authors. Students see only valid courses.
    private void printInvalidCourses(Courses courses) throws IOException {
        for (Courses.CatalogEntry found : courses.all()) {
            if (!found.problem().isEmpty()) {
                session.err().println("The course %s is invalid: %s".formatted(found.name(), found.problem()));
            }
        }
    }

    /// Prints the playground's URL for the teacher, and with TLS also for students.
    private void printLinks(PageAddress pageAddress, int port) throws IOException {
        RequestAuthenticator.Tokens tokens = pageAddress.guard().tokens();
        session.out().println("The playground is open: " + pageAddress.link(port, tokens.teacher()));
        if (pageAddress.guard().isTls()) {
            session.out()
                    .println("That link is only for you. For students: " + pageAddress.link(port, tokens.student()));
            session.out()
                    .println("Students are root in their machines, which share this host's kernel:"
                            + " give the links only to people whom you would let use this host.");
        }
        session.out()
                .println(
                        session.variable("PANAL_IN_IMAGE").isEmpty()
                                ? "Press Ctrl-C to end the server. Sessions stay until their time ends: panal play ls, panal play rm."
                                : "Press Ctrl-C, or use docker stop, to end the playground and its machines.");
        session.out().flush();
    }
}
