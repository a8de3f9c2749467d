package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.nameAndLabelsJson;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.Routes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that a deployer cannot hijack another stack's reference by creating a service, middleware or network
/// with the referenced name.
class NameClaimsTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    private static String specWithAuthService(String name) {
        return spec(
                "bank/bank_site",
                ",'io.panal.https':'bank.test:80','io.panal.https.auth':'%s:80/'".formatted(name),
                "");
    }

    @ParameterizedTest
    @CsvSource({"shop_sso, shop, shop_sso_login", "shop, shop_sso, shop_sso_login", "infra, shop, shop_login"})
    void aRemovedAuthServiceCanBeRecreatedOnlyInItsStack(String owner, String intruder, String name) {
        swarm.putUser("ana", intruder, "");
        swarm.assertAccepted(ADMIN, swarm.createCommand(spec(owner + "/" + name, "", "")));
        swarm.assertAccepted(ADMIN, swarm.createCommand(specWithAuthService(name)));
        swarm.assertAccepted(ADMIN, swarm.removeCommand("/services/" + name));
        swarm.assertAccepted(
                ADMIN,
                swarm.updateCommand("bank_site", "", specWithAuthService(name).replace("'web'", "'web:2'")));
        swarm.cluster.changeLeader();

        swarm.assertDenied("ana", swarm.createCommand(spec(intruder + "/" + name, "", "")), "calls its auth service");
        assertThat(routeProblem()).contains("503");

        swarm.putUser("ana", owner, "");
        swarm.assertAccepted(
                name.startsWith(owner) ? "ana" : ADMIN, swarm.createCommand(spec(owner + "/" + name, "", "")));
        assertThat(routeProblem()).isEmpty();
    }

    private String routeProblem() {
        return Routes.resolve(
                        swarm.cluster
                                .view
                                .serviceNamed("bank_site")
                                .orElseThrow()
                                .spec(),
                        swarm.cluster.view)
                .problem();
    }

    private static String specWithDependency(String name) {
        return spec(name, ",'io.panal.depends-on':'{\\'shop_sso_db\\':{\\'condition\\':\\'service_started\\'}}'", "");
    }

    @Test
    void aMissingDependencyCannotBeHijackedEvenThroughARollback() {
        swarm.assertAccepted(ADMIN, swarm.createCommand(specWithDependency("bank/bank_site")));
        swarm.assertDenied("ana", swarm.createCommand(spec("shop/shop_sso_db", "", "")), "dependency");
        swarm.assertAccepted(ADMIN, swarm.updateCommand("bank_site", "", spec("bank/bank_site", "", "")));
        swarm.assertDenied("ana", swarm.createCommand(spec("shop/shop_sso_db", "", "")), "dependency");
    }

    @Test
    void aDeployersReferenceReservesNoNameOfAnotherStack() {
        swarm.assertAccepted("ana", swarm.createCommand(specWithDependency("shop/shop_web")));
        swarm.putUser("otto", "shop_sso", "");
        swarm.assertAccepted("otto", swarm.createCommand(spec("shop_sso/shop_sso_db", "", "")));
    }

    @Test
    void aNewReferenceToADeployersObjectGetsAResponseNamingTheOwner() {
        swarm.assertAccepted("ana", swarm.createCommand(spec("shop/shop_sso_login", "", "")));
        String ofStockClient = specWithAuthService("shop_sso_login")
                .replace("'Labels':{", "'Labels':{'com.docker.stack.image':'web',");
        assertThat(swarm.send(ADMIN, swarm.createCommand(ofStockClient))).isInstanceOf(Response.Refused.class);
        assertThat(swarm.assertAccepted(ADMIN, swarm.createCommand(specWithAuthService("shop_sso_login")))
                        .warnings())
                .anyMatch(warning -> warning.contains("shop_sso_login, which belongs to stack shop:"));
    }

    @Test
    void aMissingMiddlewareOfAnAdminsRouterCannotBeHijacked() {
        swarm.assertAccepted(
                ADMIN,
                swarm.createCommand(spec(
                        "shop/shop_admin",
                        ",'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`admin.test`)','traefik.http.routers.a.middlewares':'shop-sso','traefik.http.services.a.loadbalancer.server.port':'80'",
                        "")));
        swarm.assertDenied(
                "ana",
                swarm.createCommand(spec(
                        "shop/shop_web",
                        ",'traefik.enable':'true','traefik.http.middlewares.shop-sso.compress':'true'",
                        "")),
                "guards an administrator's service");
    }

    private Command network(String stack) {
        return swarm.command(
                "POST /networks/create",
                "{%s,'Driver':'overlay'}".formatted(nameAndLabelsJson(stack + "/shop_sso_net", "")));
    }

    @Test
    void aRollbackDoesNotAttachToAHijackedNetwork() {
        String plain = spec("bank/bank_site", "", "")
                .replace("'TaskTemplate'", "'Mode':{'Replicated':{'Replicas':0}},'TaskTemplate'");
        swarm.assertAccepted(ADMIN, network("shop_sso"));
        swarm.assertAccepted(
                ADMIN,
                swarm.createCommand(
                        plain.replace("'ContainerSpec'", "'Networks':[{'Target':'shop_sso_net'}],'ContainerSpec'")));
        swarm.assertAccepted(ADMIN, swarm.updateCommand("bank_site", "", plain));
        swarm.assertAccepted(ADMIN, swarm.removeCommand("/networks/shop_sso_net"));
        swarm.cluster.settle();
        swarm.assertAccepted("ana", network("shop"));

        assertThat(swarm.send(ADMIN, swarm.rollbackToFirstRelease("bank")).toString())
                .contains("nothing was changed", "replaced by one of stack shop:");
    }
}
