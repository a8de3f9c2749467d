package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.named;
import static io.panal.core.manager.TenantCluster.reference;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Response;
import io.panal.core.store.PrunedFile;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrunedFilesTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    /// Deploys a release with the file `shop_key`, and one that prunes it. Returns the file's path.
    private String deployAndPrune(String user, String kind) {
        String path = "/%ss/".formatted(kind.toLowerCase(Locale.ROOT));
        String id = swarm.accept(
                        user,
                        swarm.command(
                                "POST " + path + "create", "{%s,'Data':'eA=='}".formatted(named("shop/shop_key", ""))))
                .id();
        swarm.accept(user, swarm.creation(spec("shop/shop_web", "", reference(kind, id, "shop_key"))));
        deployWithoutFile();
        swarm.accept(user, swarm.removal(path + id + "?deployment=2"));
        return path + "shop_key";
    }

    private void deployWithoutFile() {
        swarm.accept(ADMIN, swarm.update("shop_web", "", spec("shop/shop_web", "", "")));
    }

    private void assertGone() {
        assertThat(PrunedFile.all(Object.class, swarm.cluster.view)).isEmpty();
        assertThat(swarm.send(ADMIN, swarm.returnToFirstRelease("shop")).toString())
                .contains("shop_key was removed");
    }

    @ParameterizedTest
    @CsvSource({"root, Secret", "ana, Secret", "ana, Config"})
    void itsOwnerDeletesAPrunedFileByName(String user, String kind) {
        String path = deployAndPrune(ADMIN, kind);
        swarm.putUser("otto", "bank", "");
        swarm.deny("otto", swarm.removal(path), "--deploy shop");
        swarm.accept(user, swarm.removal(path));
        assertGone();
    }

    @Test
    void aRevivedSecretThatIsRemovedDoesNotReturnAgain() {
        String path = deployAndPrune("ana", "Secret");
        swarm.accept("ana", swarm.returnToFirstRelease("shop"));
        deployWithoutFile();
        swarm.accept("ana", swarm.removal(path));
        assertGone();
    }

    @Test
    void aRepeatedPruneKeepsTheCopy() {
        String path = deployAndPrune("ana", "Secret");
        assertThat(swarm.send("ana", swarm.removal(path + "?deployment=3"))).isInstanceOf(Response.Missing.class);
        swarm.accept("ana", swarm.returnToFirstRelease("shop"));
    }

    @Test
    void aDeployersRollbackRevivesAnAdministratorsSecretOnlyWithAGrant() {
        deployAndPrune(ADMIN, "Secret");
        swarm.deny("ana", swarm.returnToFirstRelease("shop"), "--secrets shop_key");
        assertThat(swarm.cluster.view.secretNamed("shop_key")).isEmpty();
        swarm.putUser("ana", "shop", "'Secrets':['shop_key']");
        swarm.accept("ana", swarm.returnToFirstRelease("shop"));
    }
}
