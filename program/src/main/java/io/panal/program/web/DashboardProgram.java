package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.session.CommandFailure;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.server.DashboardServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/// Implements `panal dashboard`, which serves the web dashboard of one cluster.
public final class DashboardProgram {
    private DashboardProgram() {}

    /// Starts the dashboard's server, prints the links, and blocks until the process is interrupted.
    public static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<DaemonAddress> managers = session.endpoints(arguments);
        var cluster = new DashboardServer.Cluster(managers, arguments.isOn("read-only"));
        Path directory = Files.createDirectories(Path.of(session.variable("HOME"), ".panal", "dashboard"));
        var address = PageAddress.parseListenAddress(arguments, "127.0.0.1:8881");
        var pageAddress = PageAddress.of(address, directory, Optional.empty());
        PageFiles pages = PageFiles.of(Path.of(session.variable("PANAL_HOME"), "page"));
        var shutdown = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(shutdown::countDown, "interrupted"));
        try (var server = new DashboardServer(cluster, pageAddress.guard(), pages)) {
            server.prepare();
            int port = server.listen(address, pageAddress.tls()).getPort();
            printLinks(session, pageAddress, port, managers);
            shutdown.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    /// Prints the dashboard's full-access and read-only URLs.
    private static void printLinks(Session session, PageAddress pageAddress, int port, List<DaemonAddress> managers)
            throws IOException {
        RequestAuthenticator.Tokens tokens = pageAddress.guard().tokens();
        String names =
                String.join(", ", managers.stream().map(DaemonAddress::name).toList());
        session.out()
                .println("The dashboard of %s is open: %s".formatted(names, pageAddress.link(port, tokens.teacher())));
        session.out().println("  only to view it: " + pageAddress.link(port, tokens.student()));
        session.out().println("Press Ctrl-C to end it.");
        session.out().flush();
    }
}
