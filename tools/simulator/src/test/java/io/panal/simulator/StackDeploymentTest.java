package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.deploy.ObjectKind;
import io.panal.client.deploy.TargetStack;
import io.panal.simulator.StackClient.StackBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests stack deployments to a simulated swarm of three managers and two workers.
class StackDeploymentTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 2);
    private final StackClient client = client(0);

    private StackClient client(int manager) {
        return new StackClient(swarm, swarm.machines().get(manager));
    }

    private static StackBuilder files(String page, String password) {
        return new StackBuilder()
                .network("back")
                .file(ObjectKind.CONFIG, "page", page)
                .file(ObjectKind.SECRET, "password", password);
    }

    private static TargetStack shop(String page, String password, String image) {
        return files(page, password)
                .service("web", image, ", \"Mode\": {\"Replicated\": {\"Replicas\": 3}}")
                .service("db", "db:1", "")
                .target();
    }

    private List<String> images(String service) {
        return swarm
                .view()
                .tasksOf(swarm.view().serviceNamed(service).orElseThrow().id())
                .stream()
                .filter(task -> task.isLive())
                .map(task -> swarm.view()
                        .revisions()
                        .require(task.origin().revision())
                        .spec()
                        .containerSpec()
                        .orElseThrow()
                        .image()
                        .replaceAll("@.*", ""))
                .distinct()
                .toList();
    }

    @Test
    void deployingTwiceChangesNothing() {
        assertThat(client.deploy(shop("one", "x", "web:1"))).isZero();
        assertThat(client.takeChanges())
                .containsExactlyInAnyOrder(
                        "POST /networks/create",
                        "POST /configs/create",
                        "POST /secrets/create",
                        "POST /services/create",
                        "POST /services/create");
        assertThat(client.takeOutput()).endsWith("Stack shop runs: 2 services, 4 tasks.\n");

        assertThat(client.deploy(shop("one", "x", "web:1"))).isZero();

        assertThat(client.takeChanges()).isEmpty();
        assertThat(client.preview(shop("one", "x", "web:1"))).isEmpty();
    }

    @Test
    void aChangedFileCreatesANewVersionAndVersionsThatNoRollbackNeedsAreRemoved() {
        client.deploy(shop("one", "x", "web:1"));
        client.deploy(shop("two", "y", "web:1"));

        assertThat(configAndSecretNames()).hasSize(4).contains("shop_page", "shop_password");

        client.deploy(shop("three", "y", "web:1"));

        assertThat(configAndSecretNames()).hasSize(3).doesNotContain("shop_page");
        assertThat(client.deploy(shop("three", "y", "web:1"))).isZero();
        assertThat(client.panal("service", "rollback", "-d", "shop_web")).isZero();
    }

    private List<String> configAndSecretNames() {
        return Stream.concat(
                        swarm.view().configs().all().stream()
                                .map(config -> config.spec().name()),
                        swarm.view().secrets().all().stream()
                                .map(secret -> secret.spec().name()))
                .toList();
    }

    @Test
    void thePreviewShowsChangesWithTheComposeFilesKeys() {
        client.deploy(shop("one\ntwo\n", "x", "web:1"));
        client.takeChanges();

        String preview = client.preview(files("one\n2\n", "x")
                .service("web", "web:2", ", \"Mode\": {\"Replicated\": {\"Replicas\": 4}}")
                .target());

        assertThat(preview.replaceAll("_[0-9a-f]{8}", "_HASH")).isEqualTo("""
                        ~ config shop_page_HASH: a new version of shop_page
                            ~ content: (hidden)
                        - service shop_db
                        ~ service shop_web: its tasks are replaced
                            - deploy.replicas: 3
                            + deploy.replicas: 4
                            - configs: shop_page as /shop_page
                            + configs: shop_page_HASH as /shop_page
                            - image: web:1
                            + image: web:2
                        """);
        assertThat(client.takeChanges()).isEmpty();
    }

    /// Verifies that redeploying after an interruption at any request gives the same result as an uninterrupted
    /// deployment.
    @Test
    void anInterruptedDeploymentIsCompletedByTheNext() {
        client.deploy(shop("one", "x", "web:1"));
        for (int stop = 1; stop <= 20; stop++) {
            int broken = stop;
            client.setInterceptor((number, _) -> {
                if (number >= broken) {
                    throw new IOException("interrupted");
                }
            });
            client.deployDetached(shop("page " + stop, "secret " + stop, "web:" + stop), true);
            client.setInterceptor((_, _) -> {});
            assertThat(client.deploy(shop("page " + stop, "secret " + stop, "web:" + stop)))
                    .isZero();
            assertThat(images("shop_web")).containsExactly("web:" + stop);
            assertThat(client.preview(shop("page " + stop, "secret " + stop, "web:" + stop)))
                    .isEmpty();
        }
    }

    @Test
    void aLeaderThatDiesInTheMiddleDoesNotEndADeployment() {
        StackClient followerClient = client(2);
        for (int at = 1; at < 16; at += 5) {
            int crashAtRequest = at;
            followerClient.setInterceptor((number, _) -> {
                if (number == crashAtRequest) {
                    swarm.crash(swarm.machine("leader").orElseThrow());
                }
            });
            if (swarm.machine("leader").orElseThrow().equals(swarm.machines().get(2))) {
                continue;
            }
            assertThat(followerClient.deploy(shop("page " + at, "x", "web:" + at)))
                    .as(followerClient.takeOutput())
                    .isZero();
            followerClient.setInterceptor((_, _) -> {});
            swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
            swarm.world().advance(Duration.ofMinutes(1));
        }
    }

    @Test
    void concurrentDeploymentsOfTheSameFileBothSucceed() {
        StackClient other = client(1);
        for (int at = 2; at < 20; at++) {
            int moment = at;
            TargetStack target = shop("page " + at, "secret " + at, "web:" + at);
            client.setInterceptor((number, _) -> {
                if (number == moment) {
                    assertThat(other.deployDetached(target, false)).isZero();
                }
            });
            assertThat(client.deploy(target)).as(client.takeOutput()).isZero();
        }
    }

    @Test
    void aDeploymentReportsAConcurrentChangeOfTheSpec() {
        client.deploy(shop("one", "x", "web:1"));
        client.takeOutput();
        StackClient other = client(1);
        var isDone = new AtomicBoolean();
        client.setInterceptor((_, request) -> {
            if (request.contains("/update") && request.contains("/services/") && !isDone.getAndSet(true)) {
                assertThat(other.deployDetached(shop("one", "x", "web:3"), false))
                        .isZero();
            }
        });

        assertThat(client.deployDetached(shop("one", "x", "web:2"), false)).isEqualTo(1);

        assertThat(client.takeOutput())
                .contains("another client changed service shop_web", "- image: web:1", "+ image: web:3");
        assertThat(images("shop_web")).contains("web:3");
    }

    @Test
    void validationErrorsAreReportedBeforeAnythingChanges() {
        client.deploy(shop("one", "x", "web:1"));
        client.takeChanges();
        client.takeOutput();

        TargetStack wrong = files("x".repeat(1_024_000), "x")
                .external(ObjectKind.NETWORK, "traefik")
                .service("web", "web:2", ", \"Mode\": {\"Global\": {}}")
                .target();

        assertThat(client.deploy(wrong)).isEqualTo(1);
        assertThat(client.takeOutput())
                .contains(
                        "compose.yaml:7:3: external network traefik does not exist",
                        "config shop_page has 1024000 bytes",
                        "service shop_web cannot change from Replicated to Global");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void thePreviewOfRoutesNamesTheRangeToTrust() {
        client.expect(0, "network create -d overlay proxy");
        client.expect(
                0,
                "service create -d --name web --network proxy -l traefik.enable=true -l traefik.http.routers.r.rule=Host(`a.test`) -l traefik.http.services.s.loadbalancer.server.port=80 web:1");

        assertThat(client.expect(0, "route preview")).contains("trusted proxies, add 10.0.0.0/24\n");
    }

    @Test
    void aPortMovesFromOneServiceToAnother() {
        String port = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": %d}]}";
        client.deploy(new StackBuilder()
                .service("a", "web:1", port.formatted(8080))
                .service("b", "web:1", port.formatted(8081))
                .target());

        assertThat(client.deploy(new StackBuilder()
                        .service("a", "web:1", port.formatted(8081))
                        .service("b", "web:1", port.formatted(8082))
                        .target()))
                .as(client.takeOutput())
                .isZero();
    }

    @Test
    void aPortOfAServiceOutsideTheStackIsRefusedBeforeAnythingChanges() {
        assertThat(client.panal("service", "create", "-d", "--name", "other", "-p", "8080:80", "web:1"))
                .isZero();
        client.takeChanges();
        String port = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": 8080}]}";

        assertThat(client.deploy(files("one", "x").service("web", "web:1", port).target()))
                .isEqualTo(1);

        assertThat(client.takeOutput()).contains("service shop_web: port 8080 is already in use by service other");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void onlyPruneRemovesWhatTheFileNoLongerHas() {
        client.deploy(shop("one", "x", "web:1"));
        TargetStack less = new StackBuilder().service("web", "web:1", "").target();

        client.deploy(less);
        assertThat(swarm.view().services().all()).hasSize(2);

        client.deployDetached(less, true);
        swarm.settle();
        assertThat(swarm.view().services().all()).hasSize(1);
        // The config and the secret stay, because a rollback of the service would need both.
        assertThat(configAndSecretNames()).hasSize(2);

        client.deployDetached(new StackBuilder().service("web", "web:2", "").target(), true);
        assertThat(configAndSecretNames()).isEmpty();
    }

    @Test
    void anUnschedulableTaskIsReportedWithAReasonForEachNode() {
        TargetStack target = new StackBuilder()
                .service(
                        "web",
                        "web:1",
                        ", \"TaskTemplate\": {\"Placement\": {\"Constraints\": [\"node.labels.a==b\"]}}")
                .service("idle", "web:1", ", \"Mode\": {\"Replicated\": {\"Replicas\": 0}}")
                .target();

        assertThat(client.deploy(target)).isEqualTo(1);

        assertThat(client.takeOutput())
                .contains(
                        "stack shop does not run completely: 0 of 1 tasks run",
                        "shop_web.1: pending, no suitable node",
                        "node docker-swarm-worker-1 does not meet node.labels.a==b");
        assertThat(client.panal("service", "why", "shop_web")).isZero();
        assertThat(client.takeOutput()).startsWith("0 of 1 tasks of shop_web run.\nshop_web.1: pending");
    }

    @Test
    void tasksThatAnUpdateHasNotReachedCountAsRunning() {
        assertThat(client.deploy(shop("one", "x", "web:1"))).isZero();
        assertThat(client.panal("service", "update", "-d", "--force", "--update-delay", "1h", "shop_web"))
                .isZero();
        swarm.world().advance(Duration.ofSeconds(30));

        assertThat(client.panal("service", "why", "shop_web")).isZero();

        assertThat(client.takeOutput()).contains("3 of 3 tasks of shop_web run.\nNot updated yet: 2.");
    }

    @Test
    void aBlockedDrainIsReportedToBothClients() {
        client.deploy(shop("one", "x", "web:1"));
        client.panal("service", "update", "-d", "--label-add", "io.panal.max-unavailable=1", "shop_web");
        client.panal("service", "update", "-d", "--constraint-add", "node.labels.a==b", "shop_web");
        swarm.world().advance(Duration.ofMinutes(1));
        String node = new VolumeUser(swarm)
                .liveTasks("shop_web").stream()
                        .flatMap(task -> task.nodeId().stream())
                        .findFirst()
                        .orElseThrow()
                        .value();

        assertThat(client.panal("node", "update", "--availability", "drain", node))
                .isZero();
        assertThat(client.takeOutput())
                .contains("Do not switch the node off yet: a task on it waits for shop_web.1, which has no node.");
        assertThat(client.panal("node", "ps", "--no-trunc", node)).isZero();
        assertThat(client.takeOutput()).contains("\"waits for shop_web.1, which has no node\"");
    }

    @Test
    void aFinishedJobIsDoneAndOneThatFailedIsNot() {
        swarm.images().configure("job", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(3)));
        swarm.images().configure("bad", new ImageBehaviour.Script.Exits(7, Duration.ofSeconds(3)));
        String job =
                ", \"Mode\": {\"ReplicatedJob\": {}}, \"TaskTemplate\": {\"RestartPolicy\": {\"Condition\": \"none\"}}";

        assertThat(client.deploy(new StackBuilder().service("job", "job:1", job).target()))
                .isZero();
        assertThat(client.deploy(new StackBuilder().service("bad", "bad:1", job).target()))
                .isEqualTo(1);
        assertThat(client.takeOutput())
                .contains("a task failed, and its restart policy allows no other", "non-zero exit (7)");
    }

    @Test
    void aChangedSecretIsShownWithoutItsContent() {
        client.deployDetached(
                new StackBuilder().file(ObjectKind.SECRET, "key", "former").target(), false);

        assertThat(client.preview(new StackBuilder()
                        .file(ObjectKind.SECRET, "key", "next")
                        .target()))
                .matches("~ secret shop_key_[0-9a-f]{8}: a new version of shop_key\n- secret shop_key\n");
    }

    @Test
    void aPortsAddressIsShownAndOutlivesChangesOfOtherPorts() {
        String ports =
                ", \"EndpointSpec\": {\"Ports\": [{\"Name\": \"@192.0.2.7\", \"TargetPort\": 80, \"PublishedPort\": 8080}]}";
        assertThat(client.deploy(
                        new StackBuilder().service("web", "web:1", ports).target()))
                .isZero();
        assertThat(client.takeOutput())
                .contains("Warning: service shop_web: no node has reported the address 192.0.2.7");

        assertThat(client.panal("service", "update", "-d", "--publish-add", "[0::1]:8080:80", "shop_web"))
                .isZero();
        client.panal("service", "ls");
        assertThat(client.takeOutput()).contains("192.0.2.7:8080->80/tcp, [::1]:8080->80/tcp");

        client.panal("service", "update", "-d", "--publish-rm", "192.0.2.7:8080:80", "shop_web");
        client.panal("service", "inspect", "--pretty", "shop_web");
        assertThat(client.takeOutput()).containsOnlyOnce("Address = ").contains("Address = ::1");
    }
}
