package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.CertificateRequests;
import io.panal.consensus.link.NodeLink;
import io.panal.consensus.link.NodeServices;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.kernel.time.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Load-tests real managers with simulated workers that run no containers. Each worker joins with the token, has a
/// separate certificate and TLS connection, sends heartbeats, and reports each assigned task as running
/// immediately. The tasks of a service named `crashing` fail one second later.
///
/// The arguments are `NODES TOKEN MANAGER...`. The numbers of connected nodes and of ended sessions are printed
/// every second.
public final class SimulatedNodes {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);
    private static final int CONCURRENT_JOINS_MAX = 16;
    private static final AtomicInteger CONNECTED_NODES = new AtomicInteger();
    private static final AtomicInteger ENDED_SESSIONS = new AtomicInteger();

    private SimulatedNodes() {}

    /// Joins the simulated workers to a swarm, and prints the connection counts until stdout is closed.
    ///
    /// @param arguments the number of nodes, the join token, and the managers' addresses
    public static void main(String[] arguments) throws InterruptedException {
        JoinToken token = JoinToken.parse(arguments[1]).orElseThrow();
        List<String> managers = List.of(arguments).subList(2, arguments.length);
        var joining = Executors.newFixedThreadPool(
                CONCURRENT_JOINS_MAX, Thread.ofVirtual().factory());
        for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
            int number = i;
            joining.execute(() -> runExpectingNoInterrupt(() -> new Worker(number, token, managers).start()));
        }
        while (!System.out.checkError()) {
            System.out.println(CONNECTED_NODES.get() + " " + ENDED_SESSIONS.get());
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    /// An action of a simulated node that may block and be interrupted.
    private interface BlockingAction {
        /// Performs the blocking action on the calling thread.
        void run() throws InterruptedException;
    }

    private static void runExpectingNoInterrupt(BlockingAction work) {
        try {
            work.run();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException("nobody interrupts a simulated node", interrupted);
        }
    }

    /// One simulated worker, which speaks the real session protocol with a manager, and fakes the task reports.
    private static final class Worker implements NodeServices {
        private final Node.Description description;
        private final String address;
        private final NodeLink link;
        private final BlockingQueue<Upward> outgoing = new LinkedBlockingQueue<>();
        private final Map<Id<Task>, Report> lastReports = new HashMap<>();
        private NetworkOrders network = NetworkOrders.NONE;
        private volatile boolean isSessionAccepted;

        Worker(int number, JoinToken token, List<String> managers) throws InterruptedException {
            description = Fleet.description("simulated-" + number);
            address = "192.168.%d.%d".formatted(128 + number / 250, 1 + number % 250);
            byte[] arrival = Codec.JSON.write(new Node.JoinInfo(description, Node.Availability.ACTIVE, address));
            var joined = CertificateRequests.join(
                    managers.getFirst(),
                    SigningRequest.newKey(),
                    token,
                    new String(arrival, StandardCharsets.UTF_8),
                    Duration.ofMinutes(2));
            if (!(joined instanceof CertificateRequests.CertificateResult.Admitted admitted)) {
                throw new IllegalStateException("node %d could not join: %s".formatted(number, joined));
            }
            link = new NodeLink(new Identity(admitted.credentials()), () -> managers, same -> same, this);
        }

        void start() {
            link.start();
            Thread.startVirtualThread(() -> runExpectingNoInterrupt(this::sendMessages));
        }

        /// Sends the queued messages and periodic heartbeats. Runs on a separate thread, as in a real node,
        /// because sending may block until the received messages are read.
        private void sendMessages() throws InterruptedException {
            Deadline beat = Deadline.after(HEARTBEAT_INTERVAL);
            while (true) {
                Upward message = outgoing.poll(beat.remaining().toNanos(), TimeUnit.NANOSECONDS);
                if (message != null) {
                    link.send(Codec.BINARY.write(message));
                }
                if (beat.isOver()) {
                    beat = Deadline.after(HEARTBEAT_INTERVAL);
                    if (isSessionAccepted) {
                        send(new Upward.Heartbeat());
                    }
                }
            }
        }

        private void send(Upward message) {
            outgoing.add(message);
        }

        @Override
        public void onConnected(String manager) {
            CONNECTED_NODES.incrementAndGet();
            outgoing.clear();
            send(new Upward.Hello(description, address, ""));
        }

        @Override
        public void onDisconnected(String reason) {
            isSessionAccepted = false;
            CONNECTED_NODES.decrementAndGet();
            ENDED_SESSIONS.incrementAndGet();
            System.err.println("session ended reason=" + reason);
        }

        @Override
        public void onMessage(byte[] message) {
            switch (Codec.BINARY.read(message, Downward.class)) {
                case Downward.Welcome _ -> {
                    isSessionAccepted = true;
                    report(List.copyOf(lastReports.values()));
                }
                case Downward.Orders(String _, Assignments all, var _, var _) -> {
                    link.setBackoffMax(all.backoffMax());
                    send(new Upward.Connected(all.generation()));
                    reportDesiredStates(all.tasks());
                }
                case Downward.Changes(String _, var changes, var _, var _) -> {
                    link.setBackoffMax(changes.rest().backoffMax());
                    boolean hasSettings = changes.settings()
                            .filter(difference -> !difference.put().isEmpty()
                                    || !difference.gone().isEmpty())
                            .isPresent();
                    if (hasSettings
                            || !changes.overlays().isEmpty()
                            || !changes.rest().network().equals(network)) {
                        network = changes.rest().network();
                        send(new Upward.Connected(changes.rest().generation()));
                    }
                    changes.tasks().gone().forEach(lastReports::remove);
                    reportDesiredStates(changes.tasks().put());
                }
                case Downward.Hosted _,
                        Downward.OfImages _,
                        Downward.Released _,
                        Downward.OfLeases _,
                        Downward.Taken _,
                        Downward.Surroundings _ -> {}
            }
        }

        /// Reports each assigned task as having reached the desired state, unless already reported.
        private void reportDesiredStates(List<Assignment> orders) {
            List<Report> reports = new ArrayList<>();
            for (Assignment order : orders) {
                TaskState state =
                        order.desired().compareTo(TaskState.RUNNING) > 0 ? TaskState.SHUTDOWN : order.desired();
                Report known = lastReports.get(order.task());
                if (known == null || known.status().state() != state) {
                    byte[] container = new byte[32];
                    ThreadLocalRandom.current().nextBytes(container);
                    reports.add(new Report(
                            order.task(),
                            TaskStatus.of(Instant.now(), state, "started")
                                    .withContainer(new TaskStatus.ContainerStatus(
                                            HexFormat.of().formatHex(container), 4711, 0))));
                    lastReports.put(order.task(), reports.getLast());
                    if (state == TaskState.RUNNING && order.service().name().equals("crashing")) {
                        Report started = reports.getLast();
                        Thread.startVirtualThread(
                                () -> runExpectingNoInterrupt(() -> reportFailureAfterDelay(started)));
                    }
                }
            }
            report(reports);
        }

        private void reportFailureAfterDelay(Report started) throws InterruptedException {
            Thread.sleep(Duration.ofSeconds(1));
            TaskStatus failed = TaskStatus.of(Instant.now(), TaskState.FAILED, "started")
                    .withError(TaskStatus.Reason.OTHER, "task: non-zero exit (1)");
            String container = started.status().containerStatus().orElseThrow().containerId();
            report(List.of(
                    new Report(started.task(), failed.withContainer(new TaskStatus.ContainerStatus(container, 0, 1)))));
        }

        private void report(List<Report> reports) {
            if (!reports.isEmpty()) {
                send(new Upward.Reports(reports));
            }
        }

        @Override
        public void onStreamOpened(String kind, byte[] request, ByteStream stream) {
            stream.abort("a simulated node has no containers");
        }
    }
}
