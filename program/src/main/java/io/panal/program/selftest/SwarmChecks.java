package io.panal.program.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NodeView;
import io.panal.client.view.StandbyView;
import io.panal.client.view.TaskView;
import io.panal.containers.fence.LeaseExpiry;
import io.panal.kernel.crypto.ColdStartHandshake;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLContext;

/// The self-test's checks that use both nodes. A method that fails throws an [IOException] with the reason.
///
/// Only the manager has imported the image, so the worker's tasks also prove that nodes share images.
record SwarmChecks(TestCluster cluster, CheckProgress progress) {
    private static final int MANAGER_PORT = 2377;
    /// The routing mesh port of the self-test's web service.
    private static final int PUBLISHED_PORT = 8080;
    /// The published port of the test task that the split-brain protection must cut off.
    private static final int FENCED_PORT = 8081;
    /// The domain name of the self-test's HTTPS route.
    private static final String HOST_NAME = "selftest.test";
    /// The arguments that make the test image serve a known page over HTTP.
    private static final String SERVE_ARGUMENTS = "serve " + ProbeImage.CONTENT;

    /// Waits until every test daemon responds to a ping, and fails if a daemon exits.
    void awaitDaemons() throws IOException {
        for (TestNode node : cluster.nodes()) {
            progress.await("the daemon to start", () -> node.hasDaemonEnded() || node.download("/_ping").length > 0);
            if (node.hasDaemonEnded()) {
                throw new IOException("the daemon has ended: " + String.join("; ", node.readWarnings(3)));
            }
        }
    }

    /// Creates a swarm, joins the worker, and waits until both nodes are ready.
    void checkJoin() throws IOException {
        TestNode manager = cluster.manager();
        manager.panal("swarm init --advertise-addr", manager.address());
        String token = manager.panal("swarm join-token -q worker");
        cluster.worker().panal("swarm join --token", token, manager.address());
        for (TestNode node : cluster.nodes()) {
            progress.await(
                    node.name() + " to be ready",
                    () -> new NodeView(manager.get("/nodes/" + node.name()))
                            .state()
                            .equals("ready"));
        }
    }

    /// Verifies that a container reaches a service on the other node by name, over an overlay network.
    void checkOverlay() throws IOException {
        TestNode manager = cluster.manager();
        manager.panal("network create --driver overlay --attachable inner");
        startService("backend", placeOn(cluster.worker()) + " --network inner", SERVE_ARGUMENTS);
        String client = manager.startContainer("client", ProbeImage.NAME, Map.of("NetworkMode", "inner"), "idle");
        progress.await(
                "a response across the overlay",
                () -> validatePage(manager.execute(client, "fetch backend").output()));
    }

    /// Verifies that the routing mesh serves a published port on both nodes.
    void checkPublishedPort() throws IOException {
        startService("web", placeOn(cluster.worker()) + " --publish %d:80".formatted(PUBLISHED_PORT), SERVE_ARGUMENTS);
        for (TestNode node : cluster.nodes()) {
            awaitPage(node.address(), PUBLISHED_PORT);
        }
    }

    /// Verifies that a volume is replicated to the other node. The task keeps writing, so the replication must
    /// pause the task.
    void checkStandby() throws IOException {
        String mount = "--mount src=database,dst=/data,volume-label=io.panal.volume.standby=5s";
        startService("database", mount, "tick /data/ticks");
        progress.await("the standby's copy", () -> {
            StandbyView standby = new StandbyView(
                    cluster.manager().get("/panal/volumes/database").tree("Standby"));
            if (!standby.hasCopiedAt()) {
                throw new IOException("its state is " + Json.compact(standby.map()));
            }
            boolean isOnWorker = standby.hostname().equals(cluster.worker().name());
            return hasStandbyCopy(isOnWorker ? cluster.worker() : cluster.manager());
        });
    }

    /// Returns whether the test volume's replica has arrived on a node, and verifies the content.
    private static boolean hasStandbyCopy(TestNode node) throws IOException {
        for (Path copy : Directories.list(node.volumes().resolve(".incoming"))) {
            if (Files.exists(copy.resolve("_data/ticks"))) {
                CheckProgress.expect(
                        "the copied file", ProbeImage.CONTENT, Files.readString(copy.resolve("_data/seed")));
                return true;
            }
        }
        return false;
    }

    /// Backs up a volume with restic, restores the backup, and compares the content.
    void checkBackup() throws IOException {
        TestNode manager = cluster.manager();
        String settings = "RESTIC_REPOSITORY=%s\nRESTIC_PASSWORD=%s\n"
                .formatted(cluster.directory().resolve("backups"), UUID.randomUUID());
        Path file = Files.writeString(cluster.directory().resolve("backups.env"), settings);
        manager.panal("secret create backups", file.toString());
        String mount = " --mount src=files,dst=/data,volume-label=io.panal.backup.to=backups";
        startService("files", placeOn(manager) + mount, "idle");
        String snapshot = manager.panal("volume backup -q files");
        manager.panal("volume restore -q --as restored --node", manager.name(), "files", snapshot);
        String content = Files.readString(manager.volumes().resolve("restored/_data/seed"));
        CheckProgress.expect("the restored file", ProbeImage.CONTENT, content);
    }

    /// Verifies that the reverse proxy serves a service over HTTPS, with a certificate from the swarm's CA.
    void checkRoute() throws IOException {
        TestNode manager = cluster.manager();
        startService(
                "site",
                placeOn(cluster.worker()) + " --label io.panal.https=%s:80".formatted(HOST_NAME),
                SERVE_ARGUMENTS);
        progress.await("a page over HTTPS", () -> {
            try (Socket plain = cluster.connect(manager.address(), 443)) {
                var trust = TlsContexts.trusting(Pem.certificates(manager.panal("route ca")));
                SSLContext context = TlsContexts.of(Optional.empty(), trust);
                return validatePage(requestPage(ColdStartHandshake.connect(context, plain, HOST_NAME)));
            }
        });
    }

    /// Adds a moving address, and waits until the manager is reachable there.
    void checkMovingAddress() throws IOException {
        String address = TestCluster.SUBNET + 100;
        cluster.manager().panal("address add --detach --constraint node.role==manager", address);
        progress.await("the manager to take the address", () -> acceptsConnections(address, MANAGER_PORT));
    }

    /// Verifies the split-brain protection: when the lease from the leader expires, a protected task must be cut
    /// off and killed.
    ///
    /// Kills the worker's daemon first, because the protection must hold without the daemon, and then shortens the
    /// lease.
    void checkFence() throws IOException {
        TestNode worker = cluster.worker();
        String options = " --label io.panal.fence=true --publish %d:80".formatted(FENCED_PORT);
        Path members = worker.cgroup(startService("fenced", placeOn(worker) + options, SERVE_ARGUMENTS))
                .resolve("cgroup.procs");
        awaitPage(worker.address(), FENCED_PORT);
        worker.killDaemon();
        progress.await("the daemon to end", worker::hasDaemonEnded);
        awaitPage(worker.address(), FENCED_PORT);

        progress.await("the task to be idle", () -> Files.readAllLines(members).size() == 1);
        Path process = Path.of("/proc", Files.readString(members).strip());
        LeaseExpiry.expireNetwork(new NetworkNamespace(process.resolve("ns/net")));
        progress.await("the kernel to cut the task's network", () -> isOnlyFencedPortSilent(worker.address()));
        if (!Files.exists(process)) {
            throw new IOException("the task's network was not cut before its process ended");
        }
        LeaseExpiry.expireProcesses(worker.execRoot());
        progress.await("the watcher to kill the task", () -> !Files.exists(process));
    }

    /// Returns whether the split-brain protection has cut off the test task's port, while another service's port
    /// still responds.
    ///
    /// The second port rules out a busy server or a broken network.
    private boolean isOnlyFencedPortSilent(String address) {
        return !acceptsConnections(address, FENCED_PORT)
                && acceptsConnections(address, PUBLISHED_PORT)
                && !acceptsConnections(address, FENCED_PORT);
    }

    /// Returns the `--constraint` option that schedules a service on this node.
    private static String placeOn(TestNode node) {
        return "--constraint node.hostname==" + node.name();
    }

    /// Creates a single-task service that runs the self-test's script, and returns the ID of the running
    /// container.
    private String startService(String name, String options, String arguments) throws IOException {
        String create =
                "service create --detach --no-resolve-image --name %s %s %s".formatted(name, options, ProbeImage.NAME);
        cluster.manager().panal(create, ProbeImage.command(arguments).toArray(String[]::new));
        progress.await("its task to start", () -> {
            TaskView task = readFirstTask(name);
            if (!Set.of("running", "failed", "rejected").contains(task.stateWord())) {
                throw new IOException(
                        "it is %s %s".formatted(task.stateWord(), task.error()).strip());
            }
            return true;
        });
        TaskView task = readFirstTask(name);
        if (!task.stateWord().equals("running")) {
            throw new IOException("its task has failed: " + task.error());
        }
        return task.containerId();
    }

    /// Returns the JSON of a service's oldest task.
    private TaskView readFirstTask(String service) throws IOException {
        String path =
                RequestPath.of(Operation.TASK_LIST).filter("service", service).toString();
        return TaskView.listOf(JsonObject.list(Json.read(cluster.manager().download(path)))).stream()
                .min(Comparator.comparing(task -> Instant.parse(task.createdAtText())))
                .orElseThrow(() -> new IOException("the service has no task"));
    }

    /// Polls an address over HTTP until the expected test page arrives.
    private void awaitPage(String address, int port) throws IOException {
        progress.await("a page from %s:%d".formatted(address, port), () -> {
            try (Socket socket = cluster.connect(address, port)) {
                return validatePage(requestPage(socket));
            }
        });
    }

    private boolean acceptsConnections(String address, int port) {
        try (Socket socket = cluster.connect(address, port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    /// Sends `GET /` on a socket, and returns the raw HTTP response.
    private static String requestPage(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("GET / HTTP/1.0\r\nHost: %s\r\n\r\n".formatted(HOST_NAME).getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    /// Returns true if an HTTP response is the expected test page, and otherwise throws with the response's first
    /// line.
    private static boolean validatePage(String response) throws IOException {
        if (!response.endsWith(ProbeImage.CONTENT)) {
            throw new IOException(response.lines().findFirst().orElse("the response is empty"));
        }
        return true;
    }
}
