package io.panal.manager.dashboard;

import io.panal.api.model.Dashboard;
import io.panal.http.HttpServer;
import io.panal.proxy.haproxy.DashboardLink;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/// Keeps a [PageSupervisor] while this manager serves a dashboard. Without one, it has no thread and no file.
/// Thread-safe.
public final class DashboardProcess implements DashboardLink.Page, AutoCloseable {
    private final PageSandbox sandbox;
    /// Creates the server of the session socket.
    private final Supplier<HttpServer> servers;

    private Optional<PageSupervisor> supervisor = Optional.empty();
    private boolean isClosed;

    /// Creates an instance that serves nothing yet.
    ///
    /// @param servers a factory for the server of the Engine API that admits browser sessions
    public DashboardProcess(Path execRoot, DashboardLink proxy, Supplier<HttpServer> servers) {
        this.sandbox = new PageSandbox(execRoot.resolve("dashboard").toAbsolutePath(), proxy.socket());
        this.servers = servers;
    }

    /// Stops a supervisor with other settings. The proxy repeats this call, and the next supervisor starts once
    /// the previous one has released the sockets.
    @Override
    public synchronized void configure(Optional<Dashboard> dashboard) {
        supervisor
                .filter(current -> dashboard.filter(current::isServing).isEmpty())
                .ifPresent(PageSupervisor::stop);
        if (!isClosed && supervisor.map(PageSupervisor::hasEnded).orElse(true)) {
            supervisor = dashboard.map(settings -> new PageSupervisor(settings, sandbox, servers));
        }
    }

    @Override
    public synchronized DashboardLink.Admission admit() {
        return supervisor.map(PageSupervisor::admit).orElse(DashboardLink.Admission.WAIT);
    }

    @Override
    public synchronized boolean isVerified() {
        return supervisor.filter(PageSupervisor::isVerified).isPresent();
    }

    @Override
    public synchronized Optional<String> problem() {
        return supervisor.flatMap(PageSupervisor::problem);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        supervisor.ifPresent(PageSupervisor::stop);
    }
}
