package io.panal.cli.task;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.EngineDuplex;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `panal forward`, which leads a port of this computer to a port of a service's task.
///
/// Each connection goes to a task that runs then, so the command outlasts a deployment.
public final class ForwardCommand {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal forward",
            "[OPTIONS] SERVICE [LOCAL:]PORT",
            "Lead a port of this computer to a TCP port of a service, until Ctrl-C; LOCAL 0 takes a free port",
            StackNames.OPTIONS,
            CommandUsage.Arity.TWO);
    private static final Pattern PORTS = Pattern.compile("(?:([0-9]{1,5}):)?([1-9][0-9]{0,4})");
    private static final int PORT_MAX = 65_535;

    private final ServiceTarget target;
    private final DaemonAddress daemon;
    /// The negotiated API version.
    private final String version;

    private final PrintStream err;

    private ForwardCommand(ServiceTarget target, DaemonAddress daemon, String version, PrintStream err) {
        this.target = target;
        this.daemon = daemon;
        this.version = version;
        this.err = err;
    }

    /// Returns the definition of `panal forward` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, ForwardCommand::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Matcher ports = PORTS.matcher(arguments.operand(1));
        int remote = ports.matches() ? Integer.parseInt(ports.group(2)) : Integer.MAX_VALUE;
        int local = remote <= PORT_MAX && ports.group(1) != null ? Integer.parseInt(ports.group(1)) : remote;
        if (local > PORT_MAX) {
            throw CommandFailure.because("write the port as 5432, or with another port of this computer as 15432:5432");
        }
        ServiceTarget target = ServiceTarget.find(arguments.operand(0), arguments, session);
        var command =
                new ForwardCommand(target, session.endpoint(), session.engine().version(), session.err());
        try (var listener = new ServerSocket()) {
            try {
                listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), local));
            } catch (BindException taken) {
                throw CommandFailure.because(
                        "cannot listen on port %d of this computer (%s): choose another, as in 0:%d"
                                .formatted(local, taken.getMessage(), remote));
            }
            // A missing right or a wrong port is an error of the command, not of the first connection.
            command.connect(remote).close();
            session.out()
                    .println("Forwarding 127.0.0.1:%d to port %d of %s. Ctrl-C ends this."
                            .formatted(
                                    listener.getLocalPort(),
                                    remote,
                                    target.service().name()));
            session.out().flush();
            while (true) {
                Socket client = listener.accept();
                Thread.ofPlatform().name("forward").daemon().start(() -> command.serve(client, remote));
            }
        }
    }

    private EngineDuplex connect(int port) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(daemon), version)) {
            return EngineDuplex.open(
                    daemon,
                    version,
                    RequestPath.of(Operation.CONTAINER_FORWARD, target.findRunningTask(engine, 0))
                            .with("port", port));
        }
    }

    private void serve(Socket client, int port) {
        try (client;
                EngineDuplex task = connect(port)) {
            client.setTcpNoDelay(true);
            Thread.ofPlatform().name("forward input").daemon().start(() -> sendInput(client, task));
            byte[] buffer = new byte[1 << 16];
            for (int count = task.output().read(buffer);
                    count >= 0;
                    count = task.output().read(buffer)) {
                client.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException failed) {
            err.println("A connection has ended: " + failed.getMessage());
        }
    }

    private static void sendInput(Socket client, EngineDuplex task) {
        try {
            task.send(client.getInputStream());
        } catch (IOException _) {
            // The other direction reports a lost connection.
        }
    }
}
