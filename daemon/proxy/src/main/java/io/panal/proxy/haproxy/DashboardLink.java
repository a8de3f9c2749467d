package io.panal.proxy.haproxy;

import io.panal.api.model.Dashboard;
import io.panal.api.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/// Connects this node's HAProxy to the process of the served dashboard. Thread-safe.
///
/// Before each request, HAProxy asks the daemon whether that process is ready, which starts the process. The
/// request itself goes straight to [#socket], so no byte of a browser passes through the daemon here.
public final class DashboardLink {
    /// The name of the dashboard's backend in `haproxy.cfg`.
    static final String BACKEND = "dashboard";

    private final HaproxyFiles files;
    /// Responds to HAProxy's question whether a request may go on.
    private final LineServer questions;
    /// The page's process; empty until the daemon serves the Engine API.
    private volatile Optional<Page> page = Optional.empty();
    /// The configuration of the running HAProxy.
    private volatile HaproxyLayout applied = HaproxyLayout.NONE;

    /// The daemon's response to HAProxy about one request, which `routes.lua` reads in lower case.
    public enum Admission {
        /// The process listens.
        READY,
        /// The process is starting or ending, so HAProxy asks again.
        WAIT,
        /// The process cannot run.
        FAILED
    }

    /// The supervisor of the page's process. No method may block.
    public interface Page {
        /// Sets the dashboard to serve; empty ends the process. Idempotent.
        void configure(Optional<Dashboard> dashboard);

        /// Starts the process if necessary, and returns what HAProxy does with the request.
        Admission admit();

        /// Returns whether a trial has shown that this host can run the process.
        boolean isVerified();

        /// Returns why the process cannot run, or keeps failing; empty normally.
        Optional<String> problem();
    }

    /// The dashboard that one node's HAProxy has loaded.
    ///
    /// @param certificateDigest the digest of the loaded certificate; empty if there is none
    /// @param isVerified see [Page#isVerified]
    /// @param problem the failure of the page's process; empty normally
    public record Report(Dashboard settings, String certificateDigest, boolean isVerified, String problem) {
        public Report {
            problem = Printable.line(problem, 1000);
        }
    }

    DashboardLink(HaproxyFiles files) {
        this.files = files;
        this.questions = new LineServer(
                files.directory().resolve("empty/wake.sock"),
                _ -> page.map(Page::admit).orElse(Admission.WAIT).name().toLowerCase(Locale.ROOT));
    }

    /// Returns the path in HAProxy's chroot directory at which the page's process must listen.
    public Path socket() {
        return files.directory().resolve("empty/dashboard.sock");
    }

    /// Sets the supervisor of the page's process.
    public void attach(Page supervisor) {
        page = Optional.of(supervisor);
    }

    /// Passes the desired dashboard on, and listens for HAProxy's questions. Only the proxy's thread calls this.
    ///
    /// @param running the configuration of the running HAProxy
    void update(Optional<Dashboard> desired, HaproxyLayout running) throws IOException {
        page.ifPresent(supervisor -> supervisor.configure(desired));
        applied = running;
        if (desired.isEmpty() || running.dashboard().isPresent()) {
            questions.setListening(desired.isPresent());
        }
    }

    /// Stops responding to HAProxy. Only the proxy's thread calls this.
    void detach() {
        questions.stop();
    }

    /// Returns why the page's process cannot run, or keeps failing; empty normally.
    public Optional<String> problem() {
        return page.flatMap(Page::problem);
    }

    /// Returns what this node serves; empty if its HAProxy has no dashboard.
    public Optional<Report> report() {
        HaproxyLayout layout = applied;
        return layout.dashboard()
                .map(settings -> new Report(
                        settings,
                        layout.certificates().getOrDefault(settings.name(), ""),
                        page.filter(Page::isVerified).isPresent(),
                        problem().orElse("")));
    }
}
