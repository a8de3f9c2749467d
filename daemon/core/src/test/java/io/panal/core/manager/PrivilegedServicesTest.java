package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Response;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the warning that a privileged service in a stack can give root access to the stack's deployers.
class PrivilegedServicesTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",'Mounts':[{'Type':'bind','Source':'/','Target':'/host'}]",
                ",'CapabilityAdd':['ALL']",
                "},'Networks':[{'Target':'host'}],'Placement':{"
            })
    void addingEitherThePrivilegedServiceOrTheDeployerWarnsOfRootAccess(String container) {
        assertThat(swarm.assertAccepted(ADMIN, swarm.createCommand(spec("shop/shop_agent", "", container)))
                        .warnings()
                        .toString())
                .contains("shop_agent is privileged", "ana may deploy", "root");
        assertThat(swarm.assertAccepted(ADMIN, swarm.createCommand(spec("bank/bank_agent", "", container)))
                        .warnings()
                        .toString())
                .doesNotContain("privileged");
        assertThat(swarm.putUser("ana", "bank", "").warnings().toString()).contains("bank_agent is privileged");
    }

    @Test
    void aClientThatHidesTheWarningIsRefusedUntilTheLabelAcceptsIt() {
        String ofFile = ",'com.docker.stack.image':'web'";
        String accepted = ofFile + ",'io.panal.trust-deployers':'true'";
        String privilege = ",'CapabilityAdd':['ALL']";
        assertThat(swarm.send(ADMIN, swarm.createCommand(spec("shop/shop_agent", ofFile, privilege))))
                .isInstanceOf(Response.Refused.class);
        swarm.assertDenied("ana", swarm.createCommand(spec("shop/shop_agent", accepted, "")), "only an administrator");
        assertThat(swarm.assertAccepted(ADMIN, swarm.createCommand(spec("shop/shop_agent", accepted, privilege)))
                        .warnings())
                .isEmpty();
    }
}
