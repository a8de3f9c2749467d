package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Tests links, passkeys and sessions at the session sockets of two real managers, with a task on a worker.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignInIT {
    private ThreeManagers swarm;
    private MachineFixture place;
    private SessionClient one;
    private SessionClient two;

    @BeforeAll
    void start() throws Exception {
        PageServer.buildPage();
        swarm = ThreeManagers.create("nginx");
        place = swarm.place();
        panal("node demote three").requireSuccess();
        assertThat(panal("user add early --view shop --link").err()).contains("`panal dashboard serve NAME`");
        assertThat(panal("user ls -q").requireSuccess()).isEmpty();
        place.runInside("one", "panal dashboard serve -d panal.internal").requireSuccess();
        one = openSessionSocket("one");
        two = openSessionSocket("two");
        // No user has a key yet, so the port for keys is closed.
        two.signIn(panal("user add first --view shop --link").requireSuccess())
                .send("GET /panal/session")
                .requireJson();
    }

    @AfterAll
    void stop() {
        Optional.ofNullable(swarm).ifPresent(ThreeManagers::close);
    }

    /// Requests a page, because a manager opens the socket when it starts the page's process.
    private SessionClient openSessionSocket(String machine) {
        Path socket = place.socket(machine).resolveSibling("dashboard/sockets/session.sock");
        Eventually.untilAsserted(() -> {
            place.runInside(
                    machine,
                    "curl -sk -m 20 --resolve panal.internal:443:%s https://panal.internal/"
                            .formatted(place.address(machine)));
            assertThat(socket).exists();
        });
        return new SessionClient(socket);
    }

    private ProcessResult panal(String words) {
        return place.panal("one", words.split(" "));
    }

    private static SessionClient.OpenStream openEvents(SessionClient browser) throws IOException {
        var events = browser.open("GET /events", "Connection: close", "");
        assertThat(events.response().status()).isEqualTo(200);
        return events;
    }

    @Test
    void aLinkWorksOnceAtTwoManagersTogether() {
        panal("user add rita --view shop --link").requireSuccess();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 10; round++) {
                String link = panal("user link rita").requireSuccess();
                var atOne = CompletableFuture.supplyAsync(() -> one.redeem(link).status(), threads);

                assertThat(List.of(two.redeem(link).status(), atOne.join())).containsExactlyInAnyOrder(200, 401);
            }
        }
        assertThat(panal("user link rita --expires 2d").err()).contains("at most a day");
        assertThat(panal("user revoke rita").err()).contains("--all");
        assertThat(panal("user revoke rita --all").requireSuccess().lines()).hasSize(11);
    }

    @Test
    @Timeout(300)
    void aShellOnAWorkerSurvivesAnotherSignInAndEndsWithItsUser() throws IOException {
        SessionClient ana = one.signIn(
                        panal("user add ana --deploy shop --link").requireSuccess())
                .withSocket(two.socket());
        ana.send("POST /services/create", """
                {"Name": "shop_web", "Labels": {"com.docker.stack.namespace": "shop"}, "TaskTemplate": {
                 "ContainerSpec": {"Image": "%s", "Command": ["sleep", "9999"]},
                 "Placement": {"Constraints": ["node.role==worker"]}}}
                """.formatted(swarm.image())).requireJson();
        swarm.awaitReplicas("one", "1/1");
        String task = panal("service ps --no-trunc --format {{.Name}}.{{.ID}} shop_web")
                .requireSuccess();
        String exec = ana.send("POST /containers/%s/exec".formatted(task), """
                {"Cmd": ["sh"], "AttachStdin": true, "AttachStdout": true}""")
                .requireJson()
                .path("Id")
                .asString();
        var shell = ana.open("POST /exec/%s/start".formatted(exec), "Connection: Upgrade\r\nUpgrade: tcp", "{}");

        SessionClient phone = two.signIn(panal("user link ana").requireSuccess());
        var events = openEvents(phone);
        assertThat(phone.withSocket(one.socket()).send("DELETE /panal/session").status())
                .isEqualTo(204);
        events.awaitEnd();
        shell.write("grep CapBnd /proc/1/status\n");
        assertThat(new String(shell.response().readNBytes(32), UTF_8))
                .as("a deployer's capabilities, without NET_RAW")
                .contains("00000000a80405fb");
        assertThat(ana.send("GET /panal/whoami").requireJson().path("Name").asString())
                .isEqualTo("ana");
        assertThat(ana.send("GET /panal/users").status()).isEqualTo(403);

        panal("user rm ana").requireSuccess();
        shell.awaitEnd();
        panal("user add ana --admin --link").requireSuccess();
        assertThat(ana.send("GET /panal/whoami").status()).isEqualTo(401);
        assertThat(panal("audit --user ana").requireSuccess())
                .containsPattern("192.0.2.7 \\(link\\) +container.exec")
                .contains("sign-in", "sign-out");
    }

    @Test
    void aPasskeyWorksAcrossManagersUntilAnAdministratorRevokesIt() throws Exception {
        SessionClient laptop =
                two.signIn(panal("user add vera --view shop --link").requireSuccess());
        var authenticator = new SoftwareAuthenticator();
        String id = laptop.withSocket(one.socket())
                .send("POST /panal/passkeys?name=phone", authenticator.create(laptop))
                .requireJson()
                .path("Id")
                .asString();
        String assertion = authenticator.sign(one);
        var events = openEvents(two.withSession(two.send("POST /panal/sign-in/passkey", assertion)));
        assertThat(one.send("POST /panal/sign-in/passkey", assertion).status()).isEqualTo(401);
        assertThat(panal("user credentials vera").requireSuccess()).containsPattern(id + " +passkey +phone");

        assertThat(panal("user revoke vera " + id).requireSuccess().lines()).hasSize(2);

        events.awaitEnd();
        assertThat(one.send("POST /panal/sign-in/passkey", authenticator.sign(two))
                        .status())
                .isEqualTo(401);
        laptop.send("GET /panal/session").requireJson();
    }

    @Test
    void anOpenStreamEndsWhenItsUserExpires() throws IOException {
        SessionClient guest =
                two.signIn(panal("user add guest --view shop --link").requireSuccess());
        panal("user update guest --expires 15s").requireSuccess();

        openEvents(guest).awaitEnd();

        assertThat(guest.send("GET /info").status()).isEqualTo(401);
        assertThat(panal("user link guest").err()).contains("user guest expired");
    }

    @Test
    void aKeyMakesALinkOnlyForItsUserAndTakesTheSessionWithIt() {
        String link = place.runInside("one", """
                set -e
                panal user add kim --view shop | docker context import kim - >/dev/null
                panal -c kim user link boss 2>&1 | grep -q 'only an administrator'
                panal -c kim user link kim
                """).requireSuccess();
        SessionClient kim = two.signIn(link);

        assertThat(panal("user update kim --new-key").err()).contains("have ended with the previous key");
        assertThat(kim.send("GET /info").status()).isEqualTo(401);
    }
}
