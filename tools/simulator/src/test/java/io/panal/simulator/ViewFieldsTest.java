package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.view.ForecastView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.PlacementView;
import io.panal.client.view.RebalanceView;
import io.panal.client.view.ReleasesView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.SwarmView;
import io.panal.client.view.TaskView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests that the client's views name fields that a manager sends. A misspelt field would silently read as empty.
class ViewFieldsTest {
    /// The accessors whose fields no response of this scenario has.
    private static final String UNSEEN = """
            Mount.hasTmpfsFlags Node.engineLabels Node.hasMembers Node.hasTransferPort Node.name Node.transferPort
            Rebalance$Move.hasWaitsFor Rebalance$Move.waitsFor Release$Source.commit Release$Source.isDirty
            Release$Source.message Release$Source.subject Release.hasSource Release.hasSymptom Release.source
            Secret$Spec.driverName Secret$Spec.hasDriverName Secret.alertsError Secret.alertsProblems
            Secret.hasAlertsDeliveredAt Service$Counts.waitsFor Service.hasFailed Service.hasFailures
            Service.hasUpdatedBy Service.hasWaits Service.isStopped Service.jobIteration Service.updatedBy
            Service.waits ServiceSpec.legacyNetworks ServiceSpec.platforms Swarm$Spec.externalCas
            Swarm$Spec.forceRotate Task.crashCount Task.hasCrashLoop Task.isSubstitute Task.jobIteration
            Task.nextAttemptAt TaskSpec$Placement.hasPlatforms TaskSpec$Placement.platforms
            TaskSpec.attachedContainerId TaskSpec.genericResources TlsInfo.issuerPublicKey TlsInfo.issuerSubject
            TlsInfo.trustRoot Volume$Outcome.snapshot Volume.awaitedNodes Volume.backupDueAt Volume.backupId
            Volume.driver Volume.hasAwaitedNodes Volume.hasBackup Volume.hasLastGoodBackup
            Volume.hasLastTakeoverLossSeconds Volume.hasWaitsFor Volume.isBeingChecked Volume.lastBackup
            Volume.lastCheck Volume.lastGoodBackup Volume.lastGoodCheck Volume.lastTakeover Volume.nextBackupAt
            Volume.obstacle Volume.options Volume.users Volume.waitsFor
            """;

    private static final String STACK = """
            services:
              web:
                image: web:%d
                command: [serve]
                entrypoint: [sh]
                working_dir: /srv
                init: true
                tty: true
                environment: {A: b}
                labels: {a: b}
                extra_hosts: ["db:10.0.0.1"]
                cap_add: [NET_ADMIN]
                cap_drop: [CHOWN]
                ulimits: {nofile: {soft: 1, hard: 2}}
                healthcheck: {test: "true"}
                logging: {driver: json-file}
                ports: [{name: http, target: 80, published: 8000}, {target: 81, published: 8001, mode: host}]
                secrets: [password]
                configs: [page]
                networks: {back: {aliases: [www]}}
                volumes:
                  - {type: bind, source: /srv, target: /srv, read_only: true, bind: {propagation: rslave}}
                  - {type: tmpfs, target: /tmp, tmpfs: {size: 1000000, mode: 1777}}
                  - shared:/shared
                deploy:
                  replicas: 2
                  placement:
                    constraints: [node.role==worker]
                    preferences: [spread: node.labels.zone]
                    max_replicas_per_node: 1
                  resources: {limits: {memory: 64M}}
                  restart_policy: {condition: any}
                  update_config: {delay: 1s, monitor: 1s, max_failure_ratio: 0.5, order: stop-first}
                  rollback_config: {order: stop-first}
              db: {image: db, volumes: ["rows:/data"], deploy: {placement: {constraints: [node.role==worker]}}}
              agent: {image: web, deploy: {mode: global}}
              job: {image: web, deploy: {mode: replicated-job, replicas: 2}}
              sweep: {image: web, deploy: {mode: global-job}}
              spread: {image: web, deploy: {replicas: 8}}
            networks:
              back: {attachable: true, internal: true, ipam: {config: [subnet: 10.9.0.0/24]}}
            volumes:
              rows: {labels: {io.panal.volume.standby: 60s}}
              shared: {driver: local, driver_opts: {type: nfs, o: addr=10.0.0.9, device: ":/shared"}}
            secrets: {password: {environment: HOME}}
            configs: {page: {content: a, template_driver: golang}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 3);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final EngineClient engine =
            new EngineClient(() -> new SimulatedEngine(swarm, swarm.machines().getFirst()), "");
    private final Map<Class<?>, List<Method>> accessors = new HashMap<>();
    private final Set<JsonObject> responses = new HashSet<>();
    private final Set<Method> seen = new HashSet<>();

    /// Whether the last field that a view has looked up was there.
    private boolean wasFound;

    @Test
    void eachAccessorReadsAFieldOfAResponse() throws Exception {
        client.expect(0, "swarm update --autolock");
        for (int release = 1; release <= 2; release++) {
            assertThat(client.deploy(STACK.formatted(release), "--detach"))
                    .as(client::takeOutput)
                    .isZero();
            observe(8);
        }
        client.expect(0, "service update -d --force shop_spread");
        SimulatedMachine owner = new VolumeUser(swarm).ownerOf("shop_rows");
        String hostname = swarm.view().nodes().require(owner.id()).hostname();
        client.expect(0, "node update --availability drain --label-add zone=a " + hostname);
        observe(12);
        client.expect(0, "node update --availability active " + hostname);
        swarm.world().advance(Duration.ofSeconds(60));
        client.expect(0, "node rebalance -d");
        observe(4);
        swarm.crash(new VolumeUser(swarm).ownerOf("shop_rows"));
        swarm.world().advance(Duration.ofSeconds(60));
        observe(1);

        assertThat(accessors.values().stream()
                        .flatMap(List::stream)
                        .filter(accessor -> !seen.contains(accessor))
                        .map(ViewFieldsTest::nameOf))
                .isSubsetOf(UNSEEN.split("\\s"));
    }

    /// Reads all objects once a second, because many fields exist only while something changes.
    private void observe(int seconds) throws IOException, ReflectiveOperationException {
        for (int second = 0; second < seconds; second++) {
            readAll(engine.list(ServiceConditions.listPath()), ServiceView::new);
            readAll(engine.list(Operation.TASK_LIST), TaskView::new);
            readAll(engine.list(Operation.NODE_LIST), NodeView::new);
            readAll(engine.list(Operation.NETWORK_LIST), NetworkView::new);
            readAll(engine.list(Operation.CONFIG_LIST), SecretView::new);
            readAll(engine.list(Operation.VOLUME_LIST), VolumeView::new);
            readAll(engine.list(Operation.REBALANCE_LIST), RebalanceView::new);
            readAll(engine.list(RequestPath.of(Operation.SERVICE_NODES, "shop_db")), PlacementView::new);
            readAll(List.of(engine.get(Operation.REBALANCE_PLAN)), RebalanceView.Plan::new);
            readAll(List.of(engine.swarm()), SwarmView::new);
            readAll(List.of(engine.releases("shop")), ReleasesView::new);
            String node = swarm.machines().getLast().id().value();
            readAll(List.of(engine.get(Operation.NODE_WHAT_IF, node)), ForecastView::new);
            swarm.world().advance(Duration.ofSeconds(1));
        }
    }

    private void readAll(List<JsonObject> objects, Function<JsonObject, JsonObject> view)
            throws ReflectiveOperationException {
        for (JsonObject object : objects) {
            if (responses.add(object)) {
                read(view.apply(new JsonObject(new ObservedFields(object.map()))));
            }
        }
    }

    /// Calls each accessor of a view, and of the views that these return.
    private void read(@Nullable Object value) throws ReflectiveOperationException {
        if (value instanceof List<?> elements) {
            for (Object element : elements) {
                read(element);
            }
        }
        if (!(value instanceof JsonObject) || value.getClass() == JsonObject.class) {
            return;
        }
        for (Method accessor : accessors.computeIfAbsent(value.getClass(), ViewFieldsTest::findAccessors)) {
            wasFound = false;
            Object result = accessor.invoke(value);
            if (wasFound) {
                seen.add(accessor);
            }
            read(result);
        }
    }

    private static List<Method> findAccessors(Class<?> view) {
        return Stream.of(view.getDeclaredMethods())
                .filter(method -> method.getModifiers() == Modifier.PUBLIC && method.getParameterCount() == 0)
                .filter(method -> !method.getName().equals("copy"))
                .toList();
    }

    private static String nameOf(Method accessor) {
        return accessor.getDeclaringClass().getName().replaceAll(".*\\.|View", "") + "." + accessor.getName();
    }

    /// The fields of an object, which record in [#wasFound] whether a lookup succeeds.
    private final class ObservedFields extends AbstractMap<String, @Nullable Object> {
        private final Map<String, @Nullable Object> fields;

        ObservedFields(Map<String, @Nullable Object> fields) {
            this.fields = fields;
        }

        @Override
        public @Nullable Object get(Object name) {
            wasFound = fields.containsKey(name);
            return observed(fields.get(name));
        }

        private @Nullable Object observed(@Nullable Object value) {
            return switch (value) {
                case Map<?, ?> _ -> new ObservedFields(JsonObject.of(value).map());
                case List<?> elements -> elements.stream().map(this::observed).toList();
                case null, default -> value;
            };
        }

        @Override
        public Set<Entry<String, @Nullable Object>> entrySet() {
            return fields.entrySet();
        }
    }
}
