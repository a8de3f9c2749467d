package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Deployment;
import io.panal.api.model.User;
import io.panal.api.request.Query;
import io.panal.core.access.Visibility;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.FakeKeys;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the requests of `panal stack deploy` for a deployer, and beside older nodes.
class StackRequestsTest {
    private final TenantCluster swarm = new TenantCluster();

    private String checkAsDeployer(String... steps) {
        View view = swarm.cluster.view;
        User user = swarm.user("ana");
        String body = "{'Steps':[%s]}".formatted(String.join(",", steps)).replace('\'', '"');
        var ids = new IdGenerator(7);
        ApiResult result = new ClusterApi(() -> ids.next().value(), new FakeKeys())
                .handle(
                        new ApiRequest("POST", "/panal/stacks/check", Query.parse(""), body, ""),
                        view,
                        new SwarmStanding.Manager(FakeCluster.MANAGER, Optional.of(FakeCluster.MANAGER)),
                        Optional.of(new Visibility(user, user.rights(), view)));
        return ((ApiResult.Costly) result)
                .response()
                .apply(swarm.cluster.now)
                .body()
                .orElseThrow()
                .path("Refusals")
                .toString();
    }

    private static String step(String target, String body) {
        return "{'Subject':'step','Target':'%s','Body':%s}".formatted(target, body);
    }

    @Test
    void aDryRunAppliesTheQuotaToAllServicesTogether() {
        swarm.putUser("ana", "shop", "");
        String first = step(
                "POST /services/create",
                TenantCluster.spec("shop/shop_a", "", "")
                        .replace("'TaskTemplate'", "'Mode':{'Replicated':{'Replicas':6}},'TaskTemplate'"));

        assertThat(checkAsDeployer(first)).isEqualTo("[]");
        assertThat(checkAsDeployer(first, first.replace("shop_a", "shop_b"))).contains("--max-tasks 12");
    }

    @Test
    void aDryRunRevealsNothingAboutAnotherStacksSecretAndReachesNoOtherRoute() {
        swarm.putUser("ana", "shop", "");
        String secret = "{%s,'Data':'YQ=='}".formatted(TenantCluster.nameAndLabelsJson("bank/bank_key", ""));
        String guess = step("POST /secrets/bank_key/update", secret);
        String ofAbsent = checkAsDeployer(guess);
        swarm.assertAccepted(TenantCluster.ADMIN, swarm.command("POST /secrets/create", secret));

        assertThat(List.of(checkAsDeployer(guess), checkAsDeployer(guess.replace("YQ", "Yg"))))
                .containsOnly(ofAbsent);
        assertThat(checkAsDeployer(step("GET /swarm/unlockkey", "{}"))).contains("no such request");
        swarm.assertDenied(
                "ana",
                swarm.command("POST /panal/services/check?volumes=1", TenantCluster.spec("bank/bank_a", "", "")),
                "--deploy bank");
    }

    @Test
    void aCommitIsRecorded() {
        var create = (Command.CreateService) swarm.command(
                "POST /services/create?deployment=1&commit=abcdef0", TenantCluster.spec("shop/shop_a", "", ""));

        assertThat(create.deployment().flatMap(Deployment::source)).isPresent();
    }
}
