package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.IdentityProvider.GroupRole;
import io.panal.api.model.Meta;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how the leader turns the accounts of an OIDC provider into users.
class ProviderAccountsTest {
    private static final String ISSUER = "https://id.example.com";
    private static final GroupRole SHOP = deploy("shop", 10, 1 << 30);
    private static final GroupRole BLOG = deploy("blog", 20, 0);

    private final FakeCluster cluster = FakeCluster.of(0);

    @BeforeEach
    void serveWithTwoRoles() {
        serve(ISSUER, List.of(), SHOP, BLOG);
    }

    @ParameterizedTest
    @CsvSource({"shop, true", "/shop, true", "/eu/shop, false", "/shop/eu, false", "Shop, false", "//shop, false"})
    void onlyAGroupWithARoleWritesAnything(String group, boolean hasRole) {
        long version = cluster.view.version();

        assertThat(signIn("1", "ana", group).isPresent()).isEqualTo(hasRole);
        assertThat(cluster.view.version() > version).isEqualTo(hasRole);
    }

    @ParameterizedTest
    @CsvSource({
        "ana, ana-2",
        "ANA@example.com, ana-2",
        "José Núñez, jose-nunez",
        "../unix:root, unix-root",
        "李, user",
        "unknown, unknown-2"
    })
    void anAccountNeverGetsAnotherUsersName(String preferred, String name) {
        addLocalUser("ana");

        assertThat(signIn("1", preferred, "shop").map(User::name)).contains(name);
        assertThat(signIn("1", "renamed", "shop").map(User::name)).contains(name);
        assertThat(cluster.view.userNamed("ana").orElseThrow().identity()).isEmpty();
    }

    @Test
    void rightsAreTheUnionOfTheRolesAndFollowThemAtOnce() {
        User.Rights rights = signIn("1", "ana", "shop", "blog").orElseThrow().rights();
        assertThat(rights.deploy()).containsExactly("shop", "blog");
        assertThat(List.of(rights.tasks(), rights.memoryBytes())).containsExactly(20L, 0L);
        assertThat(rights.features()).isEmpty();

        serve(ISSUER, List.of(), SHOP);
        assertThat(cluster.view.userNamed("ana").map(User::rights)).contains(SHOP.rights());

        serve(ISSUER, List.of(), BLOG);
        assertThat(cluster.view.userNamed("ana")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"https://id.test/realms/a, id.test", "https://192.0.2.1:8443, 192.0.2.1", "http://[::1]:80/, [::1]"})
    void theProviderIsNamedAfterItsHost(String issuer, String name) {
        serve(issuer, List.of(), SHOP);

        assertThat(cluster.view.identityProvider().orElseThrow().displayName()).isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({
        "shop, shop.test, 10, true",
        "shop, blog.test, 10, false",
        "shop, shop.test, 11, false",
        "blog, blog.test, 20, true"
    })
    void aGroupsGrantsAndQuotasHoldOnlyInItsStacks(String stack, String host, int replicas, boolean isAllowed) {
        User ana = signIn("1", "ana", "shop", "blog").orElseThrow();
        ServiceSpec spec = Codec.JSON.read(
                """
                {"Name": "%1$s_web", "Labels": {"com.docker.stack.namespace": "%1$s", "io.panal.https": "%2$s:80"},
                 "Mode": {"Replicated": {"Replicas": %3$d}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "web"}, "Resources": {"Limits": {"MemoryBytes": 8388608}}}}
                """.formatted(stack, host, replicas).getBytes(StandardCharsets.UTF_8), ServiceSpec.class);

        Response response =
                cluster.submit(new Command.OfUser(ana.id(), new Command.CreateService(new Id<>("web"), spec, "")));

        assertThat(response).isInstanceOf(isAllowed ? Response.Done.class : Response.Denied.class);
    }

    @Test
    void aSessionLastsAnHourAfterTheProviderHasLastConfirmedIt() {
        Id<User> ana = signIn("1", "ana", "shop").orElseThrow().id();
        Instant latestEnd = cluster.now.plus(Duration.ofMinutes(100));
        var proof = new CredentialChange.Proof.OfProvider(new UserCredentials.Challenge("a", latestEnd), cluster.now);
        var prolong = new Command.ChangeCredentials(ana, new CredentialChange.Prolong("session", latestEnd));
        Supplier<Instant> end =
                () -> cluster.view.signIns().credentialsOf(ana).all().getFirst().expiresAt();

        cluster.submit(new Command.ChangeCredentials(
                ana,
                new CredentialChange.OpenSession(
                        "session", cluster.view.signIns().signInEpoch(), proof)));
        assertThat(end.get())
                .isBetween(cluster.now.plus(Duration.ofMinutes(59)), cluster.now.plus(Duration.ofHours(1)));

        cluster.jumpClock(Duration.ofMinutes(50));
        cluster.submit(prolong);
        assertThat(end.get()).isEqualTo(latestEnd);
    }

    @Test
    void anotherIssuerInheritsNoUser() {
        assertThat(signIn("1", "ana", "shop")).isPresent();

        serve("https://other.example.com", List.of(), SHOP);

        assertThat(signIn("1", "ana", "shop")).isEmpty();
    }

    @Test
    void aRemovedAccountStaysOutUntilItIsReadmitted() {
        User ana = signIn("1", "ana", "shop").orElseThrow();
        cluster.submit(
                new Command.PutUser(ana.markRemoved(), ana.meta().version().index()));
        addLocalUser("luis");
        serve("https://other.example.com", List.of(), SHOP);
        serve(ISSUER, List.of(), SHOP);

        assertThat(signIn("1", "ana")).isEmpty();
        assertThat(signIn("1", "renamed", "shop")).isEmpty();

        serve(ISSUER, List.of("ana"), SHOP);
        assertThat(signIn("1", "ana", "shop")).isPresent();
    }

    @Test
    void atTheLimitAnIdleAccountMakesRoom() {
        for (int number = 0; number <= 500; number++) {
            assertThat(signIn("s" + number, "u" + number, "shop")).isPresent();
        }

        assertThat(cluster.view.users().size()).isEqualTo(500);
        assertThat(cluster.view.userNamed("u0")).isEmpty();
    }

    private Optional<User> signIn(String subject, String name, String... groups) {
        var identity = new User.Identity(ISSUER, subject, List.of(groups));
        cluster.submit(new Command.SyncAccount(identity, name));
        return cluster.view.signIns().userWithIdentity(identity);
    }

    private void addLocalUser(String name) {
        var user = new User(new Id<>(name), Meta.UNSTAMPED, name, BLOG.rights(), User.Key.none(User.Key.NEVER), false);
        assertThat(cluster.submit(new Command.PutUser(user, 0))).isInstanceOf(Response.Done.class);
    }

    private void serve(String issuer, List<String> readmitted, GroupRole... roles) {
        var provider = new IdentityProvider(
                issuer, new IdentityProvider.Client("panal", ""), List.of(), "groups", List.of(roles), false);
        var change = new Command.ProviderChange(Optional.of(provider), readmitted);
        assertThat(cluster.submit(
                        new Command.SetDashboard(Optional.of(Dashboard.at("panal.test")), Optional.of(change))))
                .isInstanceOf(Response.Done.class);
    }

    private static GroupRole deploy(String stack, long tasks, long memoryBytes) {
        var grants = new User.Grants(List.of(stack + ".test"), List.of(), List.of(), List.of(), List.of());
        return new GroupRole(stack, new User.Rights(false, List.of(), List.of(stack), grants, tasks, 0, memoryBytes));
    }
}
