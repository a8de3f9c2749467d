package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.fileReferenceJson;
import static io.panal.core.manager.TenantCluster.nameAndLabelsJson;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Response;
import io.panal.core.store.PrunedFile;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies who may delete or restore the pruned secrets and configs that the leader keeps for a stack's rollback.
class PrunedFilesTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    /// Deploys a release with the secret or config `shop_key`, and then a release that prunes the file.
    ///
    /// @param kind the file's kind, `Secret` or `Config`
    /// @return the file's path in the Engine API
    private String deployAndPrune(String user, String kind) {
        String path = "/%ss/".formatted(kind.toLowerCase(Locale.ROOT));
        String id = swarm.assertAccepted(
                        user,
                        swarm.command(
                                "POST " + path + "create",
                                "{%s,'Data':'eA=='}".formatted(nameAndLabelsJson("shop/shop_key", ""))))
                .id();
        swarm.assertAccepted(
                user, swarm.createCommand(spec("shop/shop_web", "", fileReferenceJson(kind, id, "shop_key"))));
        deployWithoutFile();
        swarm.assertAccepted(user, swarm.removeCommand(path + id + "?deployment=2"));
        return path + "shop_key";
    }

    private void deployWithoutFile() {
        swarm.assertAccepted(ADMIN, swarm.updateCommand("shop_web", "", spec("shop/shop_web", "", "")));
    }

    private void assertPrunedFileDeleted() {
        assertThat(PrunedFile.all(Object.class, swarm.cluster.view)).isEmpty();
        assertThat(swarm.send(ADMIN, swarm.rollbackToFirstRelease("shop")).toString())
                .contains("shop_key was removed");
    }

    @ParameterizedTest
    @CsvSource({"root, Secret", "ana, Secret", "ana, Config"})
    void onlyTheOwnerCanDeleteAPrunedFileByName(String user, String kind) {
        String path = deployAndPrune(ADMIN, kind);
        swarm.putUser("otto", "bank", "");
        swarm.assertDenied("otto", swarm.removeCommand(path), "--deploy shop");
        swarm.assertAccepted(user, swarm.removeCommand(path));
        assertPrunedFileDeleted();
    }

    @Test
    void aRestoredSecretThatIsRemovedCannotBeRestoredAgain() {
        String path = deployAndPrune("ana", "Secret");
        swarm.assertAccepted("ana", swarm.rollbackToFirstRelease("shop"));
        deployWithoutFile();
        swarm.assertAccepted("ana", swarm.removeCommand(path));
        assertPrunedFileDeleted();
    }

    @Test
    void aRepeatedPruneKeepsTheCopy() {
        String path = deployAndPrune("ana", "Secret");
        assertThat(swarm.send("ana", swarm.removeCommand(path + "?deployment=3")))
                .isInstanceOf(Response.Missing.class);
        swarm.assertAccepted("ana", swarm.rollbackToFirstRelease("shop"));
    }

    @Test
    void aDeployersRollbackRestoresAnAdminsSecretOnlyWithAGrant() {
        deployAndPrune(ADMIN, "Secret");
        swarm.assertDenied("ana", swarm.rollbackToFirstRelease("shop"), "--secrets shop_key");
        assertThat(swarm.cluster.view.secretNamed("shop_key")).isEmpty();
        swarm.putUser("ana", "shop", "'Secrets':['shop_key']");
        swarm.assertAccepted("ana", swarm.rollbackToFirstRelease("shop"));
    }
}
