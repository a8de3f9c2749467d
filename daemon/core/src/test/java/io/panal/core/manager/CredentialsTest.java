package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.Hashes;
import io.panal.api.model.Credential;
import io.panal.api.model.Dashboard;
import io.panal.api.model.UserCredentials.Challenge;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.manager.control.CredentialChange.Proof;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Kind;
import io.panal.core.store.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the leader stores, limits and ends links, sessions, passkeys and enrolled keys.
class CredentialsTest {
    private static final String LAPTOP = Hashes.hex("laptop");

    private final TenantCluster swarm = new TenantCluster();
    private final FakeCluster cluster = swarm.cluster;

    @BeforeEach
    void addUser() {
        serve("panal.internal");
        swarm.putUser("ana", "shop", "");
    }

    private void accept(Command command) {
        swarm.assertAccepted(TenantCluster.ADMIN, command);
    }

    private void deny(Command command, String reason) {
        swarm.assertDenied(TenantCluster.ADMIN, command, reason);
    }

    private void serve(String name) {
        accept(new Command.SetDashboard(Optional.of(Dashboard.at(name))));
    }

    private Command change(CredentialChange change) {
        return new Command.ChangeCredentials(swarm.user("ana").id(), change);
    }

    private Command addLink(String hash, Optional<String> key) {
        return change(new CredentialChange.AddLink(hash, Credential.Link.LIFETIME, key));
    }

    private Command open(String session, Proof proof) {
        return change(
                new CredentialChange.OpenSession(session, cluster.view.signIns().signInEpoch(), proof));
    }

    private void signIn(String session) {
        accept(addLink("link", Optional.empty()));
        accept(open(session, new Proof.OfLink("link")));
    }

    private Challenge challenge(String nonce) {
        return new Challenge(nonce, cluster.now.plusSeconds(100));
    }

    private Command addPasskey(String session, String id) {
        return change(new CredentialChange.AddPasskey(
                session, new Credential.Passkey(id, id, cluster.now, "", 0), challenge(id)));
    }

    private Command addKey(String session, String fingerprint) {
        return change(new CredentialChange.AddKey(
                session,
                new Credential.EnrolledKey(fingerprint, "laptop", cluster.now, cluster.now.plus(Duration.ofHours(1)))));
    }

    private Command createWithoutKey(String name) {
        return swarm.command("POST /panal/users/%s/create".formatted(name), "{'Rights':{'View':['shop']}}");
    }

    /// Returns what ana can use now, at a manager that has loaded a snapshot.
    private List<String> listValid() {
        return Snapshot.read(Snapshot.write(cluster.view))
                .signIns()
                .credentialsOf(swarm.user("ana").id())
                .withoutExpired(cluster.now)
                .all()
                .stream()
                .map(Credential::lookupKey)
                .toList();
    }

    @Test
    void aLinkWorksOnceInOneTurnAndItsRetrySucceedsAtTheNextLeader() {
        var before = swarm.user("ana");
        accept(addLink("link", Optional.empty()));
        Command first = open("first", new Proof.OfLink("link"));

        assertThat(cluster.submitConcurrently(List.of(first, open("second", new Proof.OfLink("link")))))
                .extracting(response -> response instanceof Response.Done)
                .containsExactly(true, false);
        cluster.changeLeader();
        accept(first);

        assertThat(listValid()).containsExactly("first");
        assertThat(swarm.user("ana")).isEqualTo(before);
    }

    @Test
    void whatHasExpiredIsRefusedAndCollectedByAnotherUsersChange() {
        signIn("session");
        accept(addLink("late", Optional.empty()));
        assertThat(cluster.view
                        .signIns()
                        .findValidCredential(Credential.class, "session", cluster.now.plus(Duration.ofHours(11))))
                .isPresent();
        assertThat(cluster.view
                        .signIns()
                        .findValidCredential(Credential.class, "session", cluster.now.plus(Duration.ofHours(12))))
                .isEmpty();
        cluster.advance(Duration.ofMinutes(11));

        deny(open("other", new Proof.OfLink("late")), "has expired");
        accept(createWithoutKey("bo"));
        accept(new Command.ChangeCredentials(
                swarm.user("bo").id(), new CredentialChange.AddLink("new", Duration.ofHours(1), Optional.empty())));

        assertThat(cluster.view.signIns().userWithCredential("late")).isEmpty();
        assertThat(listValid()).containsExactly("session");
    }

    @Test
    void theEleventhSessionEndsTheOldestAndTheEleventhPasskeyIsRefused() {
        for (int number = 0; number < 10; number++) {
            signIn("session" + number);
            accept(addPasskey("session0", "passkey" + number));
        }
        signIn("last");

        deny(addPasskey("session0", "more"), "has ended");
        deny(addPasskey("last", "more"), "remove one first");
        assertThat(listValid()).hasSize(20).doesNotContain("session0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "rename", "restore"})
    void linksAndSessionsEndWithTheDashboardButPasskeysStay(String event) {
        signIn("session");
        accept(addPasskey("session", "phone"));
        accept(addLink("link", Optional.empty()));
        Command delayed = open("delayed", new Proof.OfPasskey("phone", 0, challenge("nonce")));
        accept(new Command.SetDashboard(Optional.of(
                Dashboard.at("panal.internal").withOptions(List.of("192.0.2.0/24"), "", Dashboard.DEFAULT_IDLE))));
        assertThat(listValid()).hasSize(3);

        switch (event) {
            case "stop" -> accept(new Command.SetDashboard(Optional.empty()));
            case "rename" -> serve("other.internal");
            default -> accept(new Command.ForceNewCluster(FakeCluster.MANAGER, "192.168.0.1:2377"));
        }
        assertThat(listValid()).containsExactly("phone");
        serve("panal.internal");

        deny(delayed, "begin again");
        assertThat(listValid()).containsExactly("phone");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingOutlivesTheUserOrTheUsersKey(boolean isRemoval) {
        signIn("session");
        accept(addPasskey("session", "phone"));
        accept(addKey("session", LAPTOP));
        Command delayed = addLink("link", Optional.of(swarm.user("ana").key().fingerprint()));
        swarm.putUser("ana", "blog", "");
        assertThat(cluster.view.signIns().userWithKey(LAPTOP)).contains(swarm.user("ana"));
        assertThat(cluster.view.signIns().userWithKey("phone")).isEmpty();

        if (isRemoval) {
            accept(swarm.removeCommand("/panal/users/ana"));
            accept(createWithoutKey("ana"));
        } else {
            accept(swarm.command(
                    "POST /panal/users/ana/update?version="
                            + swarm.user("ana").meta().version().index(),
                    "{'Rights':{},'Key':{'Fingerprint':'%064x','ExpiresAt':'2999-01-01T00:00:00Z'}}".formatted(1)));
        }

        deny(delayed, isRemoval ? "was removed" : "no longer valid");
        assertThat(cluster.view.table(Kind.USER_CREDENTIALS).all()).isEmpty();
    }

    @Test
    void revokingAllEndsTheKeyFileToo() {
        signIn("session");
        String key = swarm.user("ana").key().fingerprint();

        accept(change(new CredentialChange.RevokeAll()));

        assertThat(listValid()).isEmpty();
        assertThat(cluster.view.signIns().userWithKey(key)).isEmpty();
        deny(addLink("link", Optional.of(key)), "no longer valid");
    }

    @Test
    void aLaptopsKeyCannotOutliveItselfThroughALink() {
        signIn("first");
        accept(addKey("first", LAPTOP));
        accept(addLink("link", Optional.of(LAPTOP)));
        accept(open("derived", new Proof.OfLink("link")));

        deny(addPasskey("derived", "phone"), "adds no passkey or key");
        deny(addKey("derived", Hashes.hex("next")), "adds no passkey or key");
        assertThat(cluster.view
                        .signIns()
                        .findValidCredential(Credential.class, "derived", cluster.now.plus(Duration.ofHours(1))))
                .isEmpty();
        accept(change(new CredentialChange.Revoke(List.of(LAPTOP.substring(0, 12)), Optional.empty())));
        assertThat(listValid()).containsExactly("first");
    }

    @Test
    void aChallengeAndACounterWorkOnce() {
        signIn("session");
        accept(addPasskey("session", "phone"));
        accept(open("first", new Proof.OfPasskey("phone", 5, challenge("a"))));

        deny(open("second", new Proof.OfPasskey("phone", 6, challenge("a"))), "used already");
        deny(open("second", new Proof.OfPasskey("phone", 5, challenge("b"))), "copied");
    }
}
