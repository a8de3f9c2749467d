package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static io.panal.core.manager.TenantCluster.fileReferenceJson;
import static io.panal.core.manager.TenantCluster.nameAndLabelsJson;
import static io.panal.core.manager.TenantCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Settings;
import io.panal.api.model.User;
import io.panal.api.setting.Access;
import io.panal.api.setting.Grant;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.core.engine.UserCalls;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies that a deployer needs explicit grants for templates, volume labels and volume commands.
class GrantsTest {
    private final TenantCluster swarm = new TenantCluster();

    @BeforeEach
    void addDeployer() {
        swarm.putUser("ana", "shop", "");
    }

    private void grant(String features) {
        swarm.putUser("ana", "shop", "'Features':[%s]".formatted(features.replaceAll("[a-z-]+", "'$0'")));
    }

    private void assertRequiresGrants(String grants, String spec) {
        String remedy = "`panal user update ana --grant %s`".formatted(grants);
        String plain = spec("shop/shop_web", "", "");
        swarm.assertDenied("ana", swarm.createCommand(spec), remedy);
        swarm.assertDenied(
                "ana",
                swarm.createCommand(spec.replace("'TaskTemplate'", "'Mode':{'ReplicatedJob':{}},'TaskTemplate'")),
                remedy);
        grant(grants);
        swarm.assertAccepted("ana", swarm.createCommand(spec));
        swarm.assertAccepted("ana", swarm.updateCommand("shop_web", "", plain));
        grant("");
        swarm.assertDenied("ana", swarm.updateCommand("shop_web", "", spec), remedy);
        swarm.assertDenied("ana", swarm.updateCommand("shop_web", "&rollback=previous", plain), remedy);
        swarm.assertDenied("ana", swarm.rollbackToFirstRelease("shop"), remedy);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",'Hostname':'web-{{.Task.Slot}}'",
                ",'Env':['A={{.Task.Slot}}']",
                "},'LogDriver':{'Name':'json-file','Options':{'tag':'{{.Name}}'}"
            })
    void aTemplateNeedsItsGrant(String container) {
        assertRequiresGrants("templates", spec("shop/shop_web", "", container));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Secret", "Config"})
    void aTemplatedFileNeedsTheGrantWhoeverHasCreatedIt(String kind) {
        Command file = swarm.command(
                "POST /%ss/create".formatted(kind.toLowerCase(Locale.ROOT)),
                "{%s,'Data':'eA==','Templating':{'Name':'golang'}}".formatted(nameAndLabelsJson("shop/shop_a", "")));
        swarm.assertDenied("ana", file, "--grant templates");
        assertRequiresGrants(
                "templates",
                spec(
                        "shop/shop_web",
                        "",
                        fileReferenceJson(
                                kind, swarm.assertAccepted(ADMIN, file).id(), "shop_a")));
    }

    private static String mount(String labels) {
        return ",'Mounts':[{'Type':'volume','Source':'shop_db','Target':'/a','VolumeOptions':{'Labels':{'com.docker.stack.namespace':'shop',%s}}}]"
                .formatted(labels);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            templates          | 'slot':'{{.Task.Slot}}'
            volume-labels      | 'io.panal.volume.writers':'many'
            volume-labels,move | 'io.panal.volume.move':'drain'
            """)
    void theLabelsOfAVolumeNeedTheirGrants(String grants, String labels) {
        assertRequiresGrants(grants, spec("shop/shop_web", "", mount(labels)));
    }

    @Test
    void escapedBracesAndNonPanalLabelsNeedNoGrant() {
        swarm.assertAccepted(
                "ana",
                swarm.createCommand(spec("shop/shop_web", "", mount("'team':'a'") + ",'Env':['A={{\\'{{\\'}}x}}']")));
    }

    @Test
    void labelsAreAdminOnlyByDefaultAndVolumeLabelsNeedAGrant() {
        assertThat(Setting.label("new", ValueType.TEXT, LabelPlace.SERVICE).access())
                .isEqualTo(Access.ADMIN);
        assertThat(Settings.ALL)
                .filteredOn(label -> label.places().contains(LabelPlace.VOLUME) && label.access() != Access.ADMIN)
                .isNotEmpty()
                .allMatch(label -> label.access().grants().contains(Grant.VOLUME_LABELS));
        // GrantChecks reads the labels of services and volumes only.
        assertThat(Settings.ALL)
                .filteredOn(label -> !label.access().grants().isEmpty())
                .flatMap(Setting::places)
                .doesNotContain(LabelPlace.SECRET, LabelPlace.CONFIG, LabelPlace.OTHER);
    }

    @Test
    void eachCommandOfAVolumeNeedsItsOwnGrant() {
        Map.of(
                        "move",
                        new VolumeRequest.Move("a", FakeCluster.MANAGER, false),
                        "verify",
                        new VolumeRequest.Verify("a", "", ""),
                        "takeover",
                        new VolumeRequest.TakeOver("a", 1))
                .forEach((word, request) -> {
                    var command = new Command.ChangeVolume("shop_db", request);
                    swarm.assertDenied("ana", command, "--grant " + word);
                    grant(word);
                    assertThat(swarm.send("ana", command)).isInstanceOf(Response.Missing.class);
                });
    }

    @Test
    void aNewUserIsStoredWithoutFeatureGrants() {
        User stored = Codec.BINARY.read(Codec.BINARY.write(swarm.user("ana")), User.class);
        assertThat(stored.rights().features()).isEmpty();
    }

    @Test
    void aUserFromAnEarlierReleaseKeepsAndShowsItsRightsAfterAnUpdate() {
        var tree = (ObjectNode) Codec.JSON.tree(swarm.user("ana"));
        assertThat(tree.withObject("/Rights/Grants").remove("Features")).isNotNull();
        User earlier = Codec.BINARY.read(Codec.BINARY.write(Codec.JSON.bind(tree, User.class)), User.class);
        swarm.assertAccepted(
                ADMIN, new Command.PutUser(earlier, earlier.meta().version().index()));
        swarm.putUser("ana", "shop", "'Ports':['80']");

        assertThat(UserCalls.toJson(swarm.user("ana")).at("/Rights/Grants/Features"))
                .map(word -> word.asString())
                .containsExactly("templates", "volume-labels", "move", "verify", "takeover");
        swarm.assertAccepted("ana", swarm.createCommand(spec("shop/shop_web", "", ",'Hostname':'{{.Task.Slot}}'")));
    }
}
