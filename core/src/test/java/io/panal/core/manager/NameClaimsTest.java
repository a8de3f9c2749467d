package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.named;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.Routes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameClaimsTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    private static String guarded(String name) {
        return spec(
                "bank/bank_site",
                ",'io.panal.https':'bank.test:80','io.panal.https.auth':'%s:80/'".formatted(name),
                "");
    }

    @ParameterizedTest
    @CsvSource({"shop_sso, shop, shop_sso_login", "shop, shop_sso, shop_sso_login", "infra, shop, shop_login"})
    void aRemovedAuthServiceReturnsOnlyInItsStack(String owner, String intruder, String name) {
        swarm.putUser("ana", intruder, "");
        swarm.accept(ADMIN, swarm.creation(spec(owner + "/" + name, "", "")));
        swarm.accept(ADMIN, swarm.creation(guarded(name)));
        swarm.accept(ADMIN, swarm.removal("/services/" + name));
        swarm.accept(ADMIN, swarm.update("bank_site", "", guarded(name).replace("'web'", "'web:2'")));
        swarm.cluster.changeLeader();

        swarm.deny("ana", swarm.creation(spec(intruder + "/" + name, "", "")), "calls its auth service");
        assertThat(routeProblem()).contains("503");

        swarm.putUser("ana", owner, "");
        swarm.accept(name.startsWith(owner) ? "ana" : ADMIN, swarm.creation(spec(owner + "/" + name, "", "")));
        assertThat(routeProblem()).isEmpty();
    }

    private String routeProblem() {
        return Routes.served(
                        swarm.cluster
                                .view
                                .serviceNamed("bank_site")
                                .orElseThrow()
                                .spec(),
                        swarm.cluster.view)
                .problem();
    }

    private static String dependent(String name) {
        return spec(name, ",'io.panal.depends-on':'{\\'shop_sso_db\\':{\\'condition\\':\\'service_started\\'}}'", "");
    }

    @Test
    void aDependencyThatNeverExistedIsNotCapturedNotEvenForARollback() {
        swarm.accept(ADMIN, swarm.creation(dependent("bank/bank_site")));
        swarm.deny("ana", swarm.creation(spec("shop/shop_sso_db", "", "")), "dependency");
        swarm.accept(ADMIN, swarm.update("bank_site", "", spec("bank/bank_site", "", "")));
        swarm.deny("ana", swarm.creation(spec("shop/shop_sso_db", "", "")), "dependency");
    }

    @Test
    void aDeployersReferenceReservesNoNameOfAnotherStack() {
        swarm.accept("ana", swarm.creation(dependent("shop/shop_web")));
        swarm.putUser("otto", "shop_sso", "");
        swarm.accept("otto", swarm.creation(spec("shop_sso/shop_sso_db", "", "")));
    }

    @Test
    void aLaterReferenceIsToldWhoseObjectItGets() {
        swarm.accept("ana", swarm.creation(spec("shop/shop_sso_login", "", "")));
        String ofStockClient =
                guarded("shop_sso_login").replace("'Labels':{", "'Labels':{'com.docker.stack.image':'web',");
        assertThat(swarm.send(ADMIN, swarm.creation(ofStockClient))).isInstanceOf(Response.Refused.class);
        assertThat(swarm.accept(ADMIN, swarm.creation(guarded("shop_sso_login")))
                        .warnings())
                .anyMatch(warning -> warning.contains("shop_sso_login, which belongs to stack shop:"));
    }

    @Test
    void anAbsentMiddlewareOfAnAdministratorsRouterIsNotCaptured() {
        swarm.accept(
                ADMIN,
                swarm.creation(spec(
                        "shop/shop_admin",
                        ",'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`admin.test`)','traefik.http.routers.a.middlewares':'shop-sso','traefik.http.services.a.loadbalancer.server.port':'80'",
                        "")));
        swarm.deny(
                "ana",
                swarm.creation(spec(
                        "shop/shop_web",
                        ",'traefik.enable':'true','traefik.http.middlewares.shop-sso.compress':'true'",
                        "")),
                "guards an administrator's service");
    }

    private Command network(String stack) {
        return swarm.command(
                "POST /networks/create", "{%s,'Driver':'overlay'}".formatted(named(stack + "/shop_sso_net", "")));
    }

    @Test
    void aRollbackJoinsNoCapturedNetwork() {
        String plain = spec("bank/bank_site", "", "")
                .replace("'TaskTemplate'", "'Mode':{'Replicated':{'Replicas':0}},'TaskTemplate'");
        swarm.accept(ADMIN, network("shop_sso"));
        swarm.accept(
                ADMIN,
                swarm.creation(
                        plain.replace("'ContainerSpec'", "'Networks':[{'Target':'shop_sso_net'}],'ContainerSpec'")));
        swarm.accept(ADMIN, swarm.update("bank_site", "", plain));
        swarm.accept(ADMIN, swarm.removal("/networks/shop_sso_net"));
        swarm.cluster.settle();
        swarm.accept("ana", network("shop"));

        assertThat(swarm.send(ADMIN, swarm.returnToFirstRelease("bank")).toString())
                .contains("nothing was changed", "replaced by one of stack shop:");
    }
}
