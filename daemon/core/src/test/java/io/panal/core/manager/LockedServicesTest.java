package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.access.LockedServices;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Verifies that an administrator and a deployer both learn which services the deployer cannot change.
class LockedServicesTest {
    private final TenantCluster swarm = new TenantCluster();

    @Test
    void aDeployerWithoutTheHostNameOfTheStackIsWarnedAboutUntilItIsGranted() {
        swarm.assertAccepted(ADMIN, swarm.createCommand(spec("shop/shop_web", ",'io.panal.https':'shop.test:80'", "")));
        swarm.assertAccepted(ADMIN, swarm.createCommand(spec("shop/shop_db", "", "")));
        swarm.assertAccepted(ADMIN, swarm.createCommand(spec("bank/bank_web", ",'io.panal.https':'bank.test:80'", "")));

        assertThat(swarm.putUser("ana", "shop", "").warnings())
                .singleElement()
                .asString()
                .contains("roll back service shop_web", "panal user update ana --names 'shop.test'");
        assertThat(findLocked()).containsOnlyKeys("shop_web");

        assertThat(swarm.putUser("ana", "shop", "'Names':['shop.test']").warnings())
                .isEmpty();
        assertThat(findLocked()).isEmpty();
    }

    @Test
    void anAcceptedPrivilegedServiceIsLockedWithoutAWarning() {
        swarm.assertAccepted(
                ADMIN,
                swarm.createCommand(
                        spec("shop/shop_agent", ",'io.panal.trust-deployers':'true'", ",'CapabilityAdd':['ALL']")));

        assertThat(swarm.putUser("ana", "shop", "").warnings()).isEmpty();
        assertThat(findLocked()).containsOnlyKeys("shop_agent");
    }

    private Map<String, String> findLocked() {
        return LockedServices.find(swarm.cluster.view.userNamed("ana").orElseThrow(), swarm.cluster.view);
    }
}
