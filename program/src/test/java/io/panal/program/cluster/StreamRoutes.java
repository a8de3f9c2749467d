package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.program.DaemonProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/// Sets up each route by which a stream reaches the stock Docker client: two managers, a worker and a lone daemon.
///
/// `design/streams.md` describes the table of cases; `streams.sh` defines the functions and variables that
/// the cases use.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StreamRoutes {
    /// The cases for streams that a manager also relays to a task's node. Each script prints the checksum of the
    /// received data.
    private static final String TASK_STREAMS = """
            exec, input closed      : tested exec $TASK cat /data | pace | md5sum
            exec, input open        : tested exec -i $TASK cat /data <>$SILENT | pace | md5sum
            exec, input never read  : tested exec -i $TASK cat /data </dev/zero | pace | md5sum
            exec, both directions   : tested exec -i $TASK cat <$DATA | pace | md5sum
            exec, errors            : tested exec $TASK sh -c 'cat /data >&2' 2>&1 | pace | md5sum
            exec, terminal          : tested exec -t $TASK sh -c 'stty raw; cat /data' | pace | md5sum
            attach                  : waiting_task; tested attach $WAITING | begin_task | pace | md5sum
            logs                    : tested logs $TASK | pace | md5sum
            service logs            : tested service logs --raw $SERVICE | pace | md5sum
            cp from a container     : tested cp $TASK:/data - | pace | tar -xO | md5sum
            cp to a container       : pace <$WORK/context.tar | tested cp - $TASK:$(inbox) && take_from_inbox
            export                  : tested export $TASK | pace | tar -xO data | md5sum
            """;

    /// The cases for streams that only the daemon to which the client is connected serves.
    private static final String LOCAL_STREAMS = """
            run, input closed       : tested run $ONCE streams cat /data | pace | md5sum
            run, input open         : tested run $ONCE -i streams cat /data <>$SILENT | pace | md5sum
            run, both directions    : tested run $ONCE -i streams cat <$DATA | pace | md5sum
            run, terminal           : tested run $ONCE -t streams sh -c 'stty raw; cat /data' | pace | md5sum
            attach, both directions : tested start -ai $(docker create $ONCE -i streams cat) <$DATA | pace | md5sum
            logs, followed          : printer; tested logs -f $ID | pace | md5sum; docker rm -f $ID >&2
            save                    : tested save streams | pace | data_of_image | md5sum
            load                    : pace <$WORK/$PACE.tar | tested load -q >&2 && take_from_image $PACE
            build                   : pace <$WORK/context.tar | tested build -q -t $ID - >&2 && take_from_image $ID
            events                  : large_events; tested events "${EVENTS[@]}" | pace | sum_of_events
            """;

    enum Route {
        UNIX("manager-1"),
        TLS("manager-1"),
        TCP("alone"),
        /// The leader relays the stream to the task's node.
        LEADER("worker-1"),
        /// A follower relays the stream through the leader to the task's node.
        FOLLOWER("worker-1");

        /// The machine on which the containers run.
        final String host;

        Route(String host) {
            this.host = host;
        }

        /// Returns the stream cases to test on this route.
        ///
        /// The task streams are distributed round-robin over the relayed routes, and the local streams over
        /// the other routes. Every route also gets the most demanding case, a bidirectional exec. With
        /// `-Dpanal.streams=all`, every route gets all applicable cases.
        Stream<Row> rows() {
            boolean isRelayed = host.equals("worker-1");
            if (System.getProperty("panal.streams", "").equals("all")) {
                return parse(isRelayed ? TASK_STREAMS : TASK_STREAMS + LOCAL_STREAMS);
            }
            List<Route> turns = isRelayed ? List.of(LEADER, FOLLOWER) : List.of(UNIX, TCP, TLS);
            List<Row> rows = parse(isRelayed ? TASK_STREAMS : LOCAL_STREAMS).toList();
            return Stream.concat(
                            rows.stream().filter(row -> rows.indexOf(row) % turns.size() == turns.indexOf(this)),
                            parse(TASK_STREAMS).filter(row -> row.name().equals("exec, both directions")))
                    .distinct();
        }

        private static Stream<Row> parse(String table) {
            return table.lines().map(line -> line.split(" : ", 2)).map(parts -> new Row(parts[0].strip(), parts[1]));
        }
    }

    record Row(String name, String script) {
        @Override
        public String toString() {
            return name;
        }
    }

    /// A running script that transfers a stream.
    ///
    /// @param directory the directory that contains the file `status` once the client has exited, and the file
    ///     `stalled` while the reader stalls
    record Transfer(String name, Path directory, CompletableFuture<ProcessResult> ran) {
        String status() {
            ProcessResult ended = ran.join();
            assertThat(directory.resolve("status"))
                    .as("%s: %s", name, ended.err())
                    .exists();
            try {
                return Files.readString(directory.resolve("status")).strip();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void awaitStall() {
            Eventually.awaitMatch(name, () -> Files.exists(directory.resolve("stalled")) || ran.isDone(), is -> is);
            assertThat(ran.getNow(null)).as("%s has ended early", name).isNull();
        }

        void proceed() throws IOException {
            Files.createFile(directory.resolve("proceed"));
        }
    }

    private final Map<Route, Map<String, String>> clients = new EnumMap<>(Route.class);
    MachineFixture place;
    private Path work;
    DaemonProcess standaloneDaemon;
    String checksum;

    @BeforeAll
    void start() throws IOException {
        place = MachineFixture.make();
        work = Files.createDirectory(place.storage().resolve("streams"));
        try (var script = StreamRoutes.class.getResourceAsStream("streams.sh")) {
            Files.copy(script, work.resolve("streams.sh"));
        }
        // Machines serve TCP only with TLS.
        standaloneDaemon =
                new DaemonProcess(work, Map.of(), List.of(), List.of("--host", "tcp://127.0.0.1:2375", "--tls=false"));
        place.create("manager-1", "manager-2", "worker-1");
        clients.put(Route.UNIX, place.clientEnvironment("manager-1"));
        clients.put(Route.TLS, place.tlsEnvironment("manager-1"));
        clients.put(Route.TCP, Map.of("DOCKER_HOST", "tcp://127.0.0.1:2375"));
        clients.put(Route.LEADER, place.clientEnvironment("manager-1"));
        clients.put(Route.FOLLOWER, place.clientEnvironment("manager-2"));
        checksum = shell(Route.UNIX, "make_files; md5sum <$DATA");
        join();
        Stream.of(Route.UNIX, Route.TCP, Route.LEADER)
                .map(route -> startTransfer(route, "quick", new Row("service", "printing_service")))
                .toList()
                .forEach(transfer -> transfer.ran().join().requireSuccess());
    }

    private void join() {
        String leader = place.address("manager-1");
        place.docker("manager-1", "swarm", "init", "--advertise-addr", leader).requireSuccess();
        for (String role : List.of("manager", "worker")) {
            String token = shell(Route.UNIX, "docker swarm join-token -q " + role);
            String machine = role.equals("manager") ? "manager-2" : "worker-1";
            place.docker(machine, "swarm", "join", "--token", token, leader + ":2377")
                    .requireSuccess();
        }
        Eventually.untilAsserted(() -> shell(Route.TCP, "docker version"));
        shell(Route.TCP, "docker swarm init --advertise-addr 127.0.0.1; import_image");
        shell(Route.UNIX, "import_image; make_archives");
        shell(Route.UNIX, "DOCKER_HOST=unix://%s import_image".formatted(place.socket("worker-1")));
    }

    @AfterAll
    void stop() throws IOException {
        try {
            standaloneDaemon.closeWithContainers();
        } finally {
            place.close();
        }
    }

    String shell(Route route, String script) {
        return startTransfer(route, "quick", new Row(script, "set -e; " + script))
                .ran()
                .join()
                .requireSuccess();
    }

    Transfer startTransfer(Route route, String pace, Row row) {
        Path directory;
        try {
            directory = Files.createTempDirectory(work, "t");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        Map<String, String> environment = new HashMap<>(clients.get(route));
        environment.putAll(Map.of("WORK", work.toString(), "OWN", directory.toString(), "PACE", pace));
        environment.put("HOST", route.host);
        List<String> line = new ArrayList<>(route == Route.TCP ? standaloneDaemon.networkNamespacePrefix() : List.of());
        line.addAll(List.of("bash", "-c", ". $WORK/streams.sh; " + row.script()));
        return new Transfer(
                "%s by %s, %s".formatted(row, route, pace),
                directory,
                CompletableFuture.supplyAsync(() -> Commands.run(environment, line), Thread::startVirtualThread));
    }
}
