package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import io.panal.api.model.Dashboard;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.gate.AuditLog;
import io.panal.gate.Caller;
import io.panal.gate.Gate;
import io.panal.http.ClientLimits;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.manager.signin.Challenges;
import io.panal.manager.signin.SessionCalls;
import io.panal.manager.signin.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests signing in through a real gate, on a follower that lags behind a real leader until it asks. The leader's
/// clock begins eleven minutes behind, so that the first sessions are not recent.
class SignInTest implements Gate.State {
    private static final Duration CLOCK_LAG = Duration.ofMinutes(11);

    private final MeteredLeader leader = new MeteredLeader(Instant.now().minus(CLOCK_LAG));
    private final List<HttpServer> servers = new ArrayList<>();
    private View followerView = View.EMPTY;
    private boolean hasLeader = true;
    private int commands;
    private AuditLog audit;
    private SessionClient anonymous;
    private SessionClient root;

    @Override
    public synchronized Optional<View> localView() {
        return Optional.of(followerView);
    }

    @Override
    public synchronized View view() throws HttpRefusal {
        if (!hasLeader) {
            throw new HttpRefusal(500, "no leader");
        }
        followerView = leader.view;
        return followerView;
    }

    private synchronized Response submit(Command command) {
        commands++;
        Response response = leader.submit(Codec.BINARY.read(Codec.BINARY.write(command), Command.class));
        followerView = leader.view;
        return response;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        submit(new Command.SetDashboard(Optional.of(Dashboard.at("panal.internal"))));
        leader.send(Optional.empty(), "POST", "/panal/users/vera/create", "{\"Rights\":{\"View\":[\"shop\"]}}");
        leader.send(Optional.empty(), "POST", "/panal/users/boss/create", "{\"Rights\":{\"Admin\":true}}");
        audit = new AuditLog(directory.resolve("audit"));
        var gate = new Gate(this, audit);
        var router = new Router(Router::notFound);
        new SessionCalls(new Sessions(this, this::submit), gate.anonymousBudget()).routes(router);
        router.on(
                "GET",
                "/swarm",
                call -> Sessions.respond(
                        call,
                        Caller.filterResponse(leader.send(Optional.empty(), "GET", "/swarm", "")
                                        .body())
                                .orElseThrow()));
        // The other routes only report that the gate has admitted the request.
        router.on("POST", "/volumes/prune", call -> call.exchange().respondEmpty(204));
        for (Operation operation : Operation.values()) {
            router.on(
                    operation.method(),
                    operation.pattern(),
                    call -> call.exchange().respondEmpty(204));
        }
        anonymous = listen(directory.resolve("session"), router, gate::admitSession);
        root = listen(directory.resolve("root"), router, gate::admitAdministrator);
    }

    private SessionClient listen(Path socket, Router router, Router.Interceptor admission) throws IOException {
        servers.add(new HttpServer(exchange -> router.handle(exchange, admission), ClientLimits.standard(), Map.of()));
        servers.getLast()
                .listenUnix(
                        socket,
                        Files.readAttributes(socket.getParent(), PosixFileAttributes.class)
                                .group());
        return new SessionClient(socket);
    }

    @AfterEach
    void stop() throws IOException {
        for (HttpServer server : servers) {
            server.close();
        }
    }

    private String createLink(String user) {
        return root.send("POST /panal/users/%s/link?expires=3600".formatted(user))
                .requireJson()
                .path("Url")
                .asString();
    }

    private SessionClient signInRecently(String user) {
        leader.advance(Duration.between(leader.now(), Instant.now()));
        return anonymous.signIn(createLink(user));
    }

    private static SoftwareAuthenticator addPasskey(SessionClient browser) throws Exception {
        var phone = new SoftwareAuthenticator();
        browser.send("POST /panal/passkeys?name=phone", phone.create(browser)).requireJson();
        return phone;
    }

    private static List<Integer> sendTogether(int count, IntFunction<SessionClient.Reply> request) {
        try (var threads = Executors.newFixedThreadPool(50)) {
            var replies = IntStream.range(0, count)
                    .mapToObj(number -> CompletableFuture.supplyAsync(() -> request.apply(number), threads))
                    .toList();
            return replies.stream().map(reply -> reply.join().status()).toList();
        }
    }

    @Test
    void withoutASessionOnlyTheSignInRoutesRespondAndOnlyOnThatSocket() {
        for (Operation operation : Operation.values()) {
            String request = operation.method() + " " + operation.path("vera");
            boolean isSignIn = operation.access() == Access.SIGN_IN;
            assertThat((isSignIn ? root : anonymous).send(request).status())
                    .as(request)
                    .isEqualTo(isSignIn ? 404 : 401);
        }
        var withLinkAsSession =
                new SessionClient(anonymous.socket(), "", createLink("boss").replaceFirst(".*=", ""));
        assertThat(withLinkAsSession.send("GET /info").status()).isEqualTo(401);
        assertThat(anonymous
                        .redeem(anonymous.signIn(createLink("boss")).token())
                        .status())
                .isEqualTo(401);
    }

    @Test
    void aLaggingFollowerAcceptsWhatIsNewAndRefusesWhatHasEnded() throws IOException {
        View beforeLink = view();
        String link = createLink("vera");
        View withLink = view();
        followerView = beforeLink;
        SessionClient browser = anonymous.signIn(link);
        View withSession = view();

        followerView = withLink;
        assertThat(anonymous.redeem(link).status()).isEqualTo(401);
        followerView = withLink;
        assertThat(browser.send("DELETE /panal/session").status()).isEqualTo(204);
        followerView = withSession;
        assertThat(browser.send("GET /info").status()).isEqualTo(401);
        assertThat(audit.read(line -> line.from().equals("192.0.2.7"), 10))
                .extracting(
                        line -> String.join(" ", line.user(), line.from(), line.action(), line.method(), line.result()))
                .containsExactly(
                        "vera 192.0.2.7 sign-in link ok",
                        "unknown 192.0.2.7 sign-in link denied",
                        "vera 192.0.2.7 sign-out link ok");
    }

    @Test
    void changingUsersAndDiscardingDataNeedARecentSignIn() {
        SessionClient stale = anonymous.signIn(createLink("boss"));
        SessionClient staleViewer = anonymous.signIn(createLink("vera"));
        SessionClient recent = signInRecently("boss");

        for (String request : List.of(
                "DELETE /panal/users/vera",
                "POST /panal/users/vera/link",
                "POST /panal/passkeys/options",
                "GET /swarm/unlockkey",
                "POST /volumes/prune",
                "DELETE /panal/volumes/db",
                "POST /panal/volumes/db/restore",
                "POST /panal/volumes/db/takeover",
                "POST /panal/volumes/db/forget")) {
            assertThat(stale.send(request).status()).as(request).isEqualTo(428);
            recent.send(request).requireJson();
        }
        assertThat(stale.send("POST /panal/stacks/shop/rollback").status()).isEqualTo(204);
        assertThat(staleViewer.send("DELETE /panal/users/boss").status()).isEqualTo(403);
        assertThat(stale.send("GET /swarm").requireJson().has("JoinTokens")).isFalse();
        assertThat(recent.send("GET /swarm").requireJson().has("JoinTokens")).isTrue();
    }

    @Test
    void aFloodReachesNoLogAndLocksOutNobody() throws Exception {
        SessionClient browser = signInRecently("vera").withAddress("2001:db8::1");
        String assertion = addPasskey(browser).sign(anonymous);
        String link = createLink("boss");
        int commandsBefore = commands;

        assertThat(sendTogether(400, number -> {
                    var guesser = new SessionClient(anonymous.socket(), "2001:db8::" + number, "guess");
                    return switch (number % 3) {
                        case 0 -> guesser.redeem("guess");
                        case 1 -> guesser.send("POST /services/create");
                        default -> guesser.send("POST /panal/sign-in/passkey/options");
                    };
                }))
                .containsOnly(200, 401, 429);

        assertThat(commands).isEqualTo(commandsBefore);
        assertThat(audit.read(line -> line.user().equals("unknown"), 400)).hasSizeBetween(10, 21);
        browser.send("GET /panal/session").requireJson();
        anonymous.withAddress("2001:db8::1").redeem(link).requireJson();
        anonymous.send("POST /panal/sign-in/passkey", assertion).requireJson();
    }

    @Test
    void withoutALeaderNobodyIsToldThatTheSessionHasEnded() throws IOException {
        SessionClient browser = anonymous.signIn(createLink("vera"));
        hasLeader = false;

        assertThat(List.of(
                        browser.send("GET /panal/session"),
                        anonymous.send("GET /panal/sign-in"),
                        anonymous.redeem("guess")))
                .extracting(SessionClient.Reply::status)
                .containsOnly(503);
        assertThat(audit.read(line -> line.user().equals("unknown"), 10)).isEmpty();
    }

    @Test
    void anAssertionWorksOnceAndItsSessionEndsWithThePasskey() throws Exception {
        SoftwareAuthenticator phone = addPasskey(signInRecently("vera"));
        String assertion = phone.sign(anonymous);
        assertThat(sendTogether(8, _ -> anonymous.send("POST /panal/sign-in/passkey", assertion)))
                .containsOnly(200, 401)
                .containsOnlyOnce(200);
        SessionClient lost =
                anonymous.withSession(anonymous.send("POST /panal/sign-in/passkey", phone.sign(anonymous)));
        SessionClient browser =
                anonymous.withSession(anonymous.send("POST /panal/sign-in/passkey", phone.sign(anonymous)));
        String id = browser.send("GET /panal/session")
                .requireJson()
                .at("/Passkeys/0/Id")
                .asString();

        assertThat(signInRecently("boss").send("DELETE /panal/passkeys/" + id).status())
                .isEqualTo(404);
        browser.send("DELETE /panal/passkeys/" + id).requireJson();

        assertThat(lost.send("GET /info").status()).isEqualTo(401);
        assertThat(browser.send("GET /info").status()).isEqualTo(204);
        assertThat(anonymous
                        .send("POST /panal/sign-in/passkey", phone.sign(anonymous))
                        .status())
                .isEqualTo(401);
        assertThat(root.send("GET /panal/users/vera/credentials").text())
                .contains("session")
                .doesNotContain(Hashes.hex(browser.token()).substring(0, 12));
    }

    @ParameterizedTest
    @ValueSource(strings = {"subdomain", "port", "site", "unverified", "frame", "key", "handle", "id"})
    void aWrongAssertionIsRefusedWithoutTheLeader(String fault) throws Exception {
        SoftwareAuthenticator phone = addPasskey(signInRecently("vera"));
        int commandsBefore = commands;
        switch (fault) {
            case "subdomain" -> phone.origin = "https://shop.panal.internal";
            case "port" -> phone.origin += ":8443";
            case "site" -> phone.relyingParty = "internal";
            case "unverified" -> phone.flags = 1;
            case "frame" -> phone.isInForeignFrame = true;
            case "key" -> phone.keys = new SoftwareAuthenticator().keys;
            case "handle" -> phone.userHandle = "Ym9zcw";
            default -> phone.idHex = "";
        }

        assertThat(anonymous
                        .send("POST /panal/sign-in/passkey", phone.sign(anonymous))
                        .status())
                .isEqualTo(401);
        assertThat(commands).isEqualTo(commandsBefore);
    }

    @Test
    void aViewerTakesNeitherAnotherUsersPasskeyNorALink() throws Exception {
        SessionClient boss = signInRecently("boss");
        SessionClient vera = signInRecently("vera");
        var copy = new SoftwareAuthenticator();
        assertThat(boss.send("POST /panal/passkeys", copy.create(vera)).status())
                .isEqualTo(400);
        copy.idHex = addPasskey(boss).idHex;
        assertThat(vera.send("POST /panal/passkeys", copy.create(vera)).status())
                .isEqualTo(409);
        copy.flags = 1;
        assertThat(vera.send("POST /panal/passkeys", copy.create(vera)).status())
                .isEqualTo(400);
        assertThat(vera.send("POST /panal/users/boss/link").status()).isEqualTo(403);
        assertThat(vera.send("POST /panal/users/vera/link").status()).isEqualTo(403);
    }

    @Test
    void aUserWhoSignsInTooOftenWaitsButCanSignOut() {
        SessionClient browser = anonymous;
        SessionClient.Reply reply = anonymous.redeem(createLink("vera"));
        for (int count = 0; count < 200 && reply.status() == 200; count++) {
            browser = anonymous.withSession(reply);
            reply = anonymous.redeem(createLink("vera"));
        }

        assertThat(reply.status()).isEqualTo(429);
        assertThat(browser.send("DELETE /panal/session").status()).isEqualTo(204);
    }

    @Test
    void aChallengeExpiresAndCannotBeProlonged() throws IOException {
        Instant start = Instant.ofEpochSecond(1000);
        String challenge = Challenges.issue("test", view(), start);
        Instant end = Challenges.verify(challenge, "test", view(), start).expiresAt();

        for (String late : List.of(challenge, challenge.replace(".1300.", ".1900."))) {
            assertThatThrownBy(() -> Challenges.verify(late, "test", view(), end))
                    .hasMessageContaining("expired");
        }
    }

    @Test
    void aMalformedBodyIsTheClientsError() throws Exception {
        SessionClient vera = signInRecently("vera");
        String assertion = addPasskey(vera).sign(anonymous);
        String registration = new SoftwareAuthenticator().create(vera);

        for (String body : List.of(
                "",
                "null",
                "{\"Token\":[1]}",
                "[".repeat(8000),
                " ".repeat(9000),
                assertion.replace("\"id\":\"", "\"id\":\"\\u0000"),
                assertion.replace("\"authenticatorData\":\"", "\"authenticatorData\":\"AAAA"),
                assertion.replace("\"signature\":\"", "\"signature\":\"AAAA"),
                registration.replace(
                        "\"attestationObject\":\"", "\"attestationObject\":\"oWFh" + "gYGB".repeat(1500)))) {
            for (String route : List.of("sign-in/link", "sign-in/passkey", "passkeys")) {
                assertThat(vera.send("POST /panal/" + route, body).status())
                        .as(route + body)
                        .isIn(400, 401, 413);
            }
        }
    }
}
