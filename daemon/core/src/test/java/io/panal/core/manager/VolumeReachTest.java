package io.panal.core.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.volume.StackTags;
import io.panal.core.volume.StandbyGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that the volume moves, backups, checks, restores and failovers of a deployer never affect another
/// stack's volumes or an administrator's services.
class VolumeReachTest {
    private static final Id<User> ANA = new Id<>("ana");
    private static final Id<Node> WORKER = new Id<>("node1");
    private static final String BACKED_UP = "shop_a,backup.to=offsite";
    private static final String HOST_FILE = "/srv/private";
    private final FakeCluster cluster = FakeCluster.of(1);

    @BeforeEach
    void addUserAndRepository() {
        User.Rights rights =
                read("{'Deploy':['shop'],'Tasks':20,'Grants':{'Repositories':['offsite']}}", User.Rights.class);
        assertAccepted(new Command.PutUser(
                new User(ANA, Meta.UNSTAMPED, "ana", rights, new User.Key("key", cluster.now.plusSeconds(9999)), false),
                0));
        assertAccepted(new Command.CreateSecret(
                new Id<>("offsite"), read("{'Name':'offsite','Data':'eA=='}", Secret.SecretSpec.class)));
        assertAccepted(new Command.CreateNetwork(
                new Id<>("net"),
                read(
                        "{'Name':'shop_net','Driver':'overlay','Labels':{%s}}".formatted(stackLabel("shop")),
                        Network.NetworkSpec.class)));
        cluster.updateNode(WORKER, Node.Availability.PAUSE);
    }

    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').getBytes(UTF_8), type);
    }

    private static String stackLabel(String name) {
        return "'%s':'%s'".formatted(Deployment.STACK, name.split("_", 2)[0]);
    }

    /// Returns the JSON of a mount.
    ///
    /// @param text an absolute path for a bind mount, or `NAME,LABEL=VALUE` for a volume
    private static String mount(String text) {
        if (text.startsWith("/")) {
            return "{'Type':'bind','Source':'%s','Target':'/host','ReadOnly':true}".formatted(text);
        }
        String name = text.split(",", 2)[0];
        String labels = text.substring(name.length()) + (text.contains("pin=") ? "" : ",volume.writers=many");
        return "{'Type':'volume','Source':'%s','Target':'/%s','VolumeOptions':{'Labels':{%s%s}}}"
                .formatted(
                        name,
                        name.replaceAll("\\W", ""),
                        stackLabel(name),
                        labels.replaceAll(",([^=]+)=([^,]+)", ",'io.panal.$1':'$2'"));
    }

    private static String spec(String name, String... mounts) {
        return "{'Name':'%s','Labels':{%s},'Mode':{'Replicated':{'Replicas':1}},'TaskTemplate':{'Networks':[{'Target':'net'}],'ContainerSpec':{'Image':'v1','Env':['DB_HOST=shop_tool'],'Mounts':[%s]}}}"
                .formatted(
                        name,
                        stackLabel(name),
                        Stream.of(mounts).map(VolumeReachTest::mount).collect(Collectors.joining(",")));
    }

    private Command createOrUpdateCommand(String json, boolean isAna) {
        ServiceSpec spec = read(json, ServiceSpec.class);
        var by = Optional.of(Deployment.NONE.withAuthor(new Deployment.Author(isAna ? "ana" : "root", isAna)));
        Command command = cluster.view
                .serviceNamed(spec.name())
                .<Command>map(stored -> new Command.UpdateService(
                        stored.id(), stored.meta().version().index(), spec, false, "", "", by, false))
                .orElseGet(() -> new Command.CreateService(new Id<>(spec.name()), spec, "", "", by));
        return isAna ? new Command.OfUser(ANA, command) : command;
    }

    private String deploy(String json, boolean isAna) {
        String response = assertAccepted(createOrUpdateCommand(json, isAna));
        report(new VolumeReports.Kept(1, 1, ""));
        cluster.advance(Duration.ofSeconds(30)).settle();
        report(new VolumeReports.Kept(1, 1, ""));
        return response;
    }

    private void report(VolumeReports.OrderStatus news) {
        cluster.nodes.keySet().forEach(node -> report(node, news));
    }

    private void report(Id<Node> node, VolumeReports.OrderStatus news) {
        List<VolumeReports.Report> reports = cluster.view.volumesOn(node).stream()
                .map(volume -> new VolumeReports.Report(volume.id(), 1, news))
                .toList();
        cluster.deliver(new ManagerEvent.VolumesReported(
                node, cluster.nodes.get(node).session, new VolumeReports(reports, Map.of())));
        cluster.settle();
    }

    private String assertAccepted(Command command) {
        Response response = cluster.submit(command);
        assertThat(response).isInstanceOf(Response.Done.class);
        return response.toString();
    }

    private void assertDenied(Command command, String reason) {
        assertThat(cluster.submit(command))
                .isInstanceOf(Response.Denied.class)
                .asString()
                .contains(reason)
                .doesNotContain("bank");
    }

    private static Command deployerCommand(VolumeRequest request) {
        return new Command.OfUser(ANA, new Command.ChangeVolume("shop_a", request));
    }

    private Volume volume(String name) {
        return cluster.view.volumeNamed(name).orElseThrow();
    }

    /// Deploys the stacks `shop` and `bank` with separate groups of volumes. Only an agent service that mounts
    /// both `shop_c` and `bank_data` would merge the groups.
    ///
    /// @param labels the additional labels of the volume `shop_a`
    private void deployStacks(String labels) {
        deploy(spec("shop_web", BACKED_UP, "shop_b"), true);
        deploy(spec("shop_db", "shop_b", "shop_c"), true);
        deploy(spec("bank_db", "bank_data"), false);
        cluster.updateNode(WORKER, Node.Availability.ACTIVE);
        deploy(spec("shop_web", BACKED_UP + labels, "shop_b"), true);
    }

    private String deployAgent() {
        return deploy(spec("ops_agent", "shop_c", "bank_data"), false);
    }

    static Stream<VolumeRequest> requests() {
        return Stream.of(
                new VolumeRequest.Move("id", WORKER, true),
                new VolumeRequest.TakeOver("id", 1),
                new VolumeRequest.BackUp("id", "", true),
                restoreOf("shop_a"),
                new VolumeRequest.Verify("id", "", "true"));
    }

    private static VolumeRequest.Restore restoreOf(String source) {
        return new VolumeRequest.Restore("id", Optional.empty(), "", source, "snapshot", Map.of(), true, List.of());
    }

    private static Command restoreCommand(String source, String name) {
        return new Command.OfUser(ANA, new Command.ChangeVolume(name, restoreOf(source)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop_a", "shop_c", "shop_new"})
    void aDeployerRestoresIntoAVolumeOfTheStack(String name) {
        deployStacks("");
        assertAccepted(restoreCommand("shop_a", name));
        assertThat(volume(name).transfer()).isPresent();
        assertThat(volume(name).labels()).containsEntry(Deployment.STACK, "shop");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            bank_data, shop_a,        outside this user's stacks
            bank_data, shop_new,      outside this user's stacks
            shop_gone, shop_a,        outside this user's stacks
            shop_a,    bank_data,     exists or is mounted already
            shop_a,    bank_new,      Names in this stack begin with shop_
            shop_a,    shop_sso_db,   Names in this stack begin with shop_
            shop_a,    shop_a.replaced-20270101-000000, named like the copy
            """)
    void aRestoreNeitherReadsNorFillsAVolumeOutsideTheStack(String source, String name, String reason) {
        deployStacks("");
        deploy(spec("bank_login").replace("'bank'", "'shop_sso'"), false);
        assertThat(cluster.submit(restoreCommand(source, name)))
                .isInstanceOfSatisfying(
                        Response.Denied.class,
                        denied -> assertThat(denied.why()).contains(reason));
    }

    @Test
    void aDeployersRestoreNamesNoRepositoryNodeOrForeignCompanion() {
        deployStacks("");
        Optional<Id<Node>> home = Optional.empty();
        assertDenied(
                deployerCommand(
                        new VolumeRequest.Restore("id", home, "offsite", "shop_a", "a", Map.of(), true, List.of())),
                "may name a repository or a node");
        assertDenied(
                deployerCommand(new VolumeRequest.Restore(
                        "id", Optional.of(WORKER), "", "shop_a", "a", Map.of(), true, List.of())),
                "may name a repository or a node");
        assertDenied(
                deployerCommand(new VolumeRequest.Restore(
                        "id", home, "", "shop_a", "a", Map.of("bank_data", "b"), false, List.of())),
                "outside this user's stacks");
        assertDenied(
                deployerCommand(restoreOf("shop_a").withOthers(List.of(restoreOf("bank_data")))),
                "outside this user's stacks");
    }

    @Test
    void aSnapshotBelongsToTheStackInItsTagOrElseToTheVolumeOfItsTime() {
        deployStacks("");
        Volume volume = volume("shop_a");
        Instant earlier = volume.meta().createdAt().minusSeconds(1);
        assertThat(StackTags.isOfStack(volume, List.of("stack=shop"), earlier)).isTrue();
        assertThat(StackTags.isOfStack(volume, List.of("stack=bank"), cluster.now))
                .isFalse();
        assertThat(StackTags.isOfStack(volume, List.of("stack="), cluster.now)).isFalse();
        assertThat(StackTags.isOfStack(volume, List.of(), cluster.now)).isTrue();
        assertThat(StackTags.isOfStack(volume, List.of(), earlier)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void noRequestReachesAnotherStackThroughAnAgent(VolumeRequest request) {
        deployStacks(",volume.standby=60s");
        assertThat(deployAgent()).contains("which a deployer has written");
        assertDenied(deployerCommand(request), "also reaches a volume outside");
    }

    @Test
    void anAdminsAgentInTheDeployersStackGivesNoAccessEither() {
        deploy(spec("shop_web", "shop_a", "shop_b"), true);
        deploy(spec("shop_agent", "shop_b", HOST_FILE), false);
        assertDenied(deployerCommand(new VolumeRequest.Move("id", WORKER, true)), "service shop_agent");
        deploy(spec("shop_agent", "shop_b", "bank_data"), false);
        assertDenied(deployerCommand(new VolumeRequest.Move("id", WORKER, true)), "a volume outside");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeployerCannotCancelACrossStackOperationEvenAfterTheAgentIsRemoved(boolean isMove) {
        deployStacks("");
        deployAgent();
        assertAccepted(new Command.ChangeVolume(
                "shop_a",
                isMove ? new VolumeRequest.Move("id", WORKER, false) : new VolumeRequest.BackUp("id", "", false)));
        assertAccepted(new Command.RemoveService(new Id<>("ops_agent")));
        assertDenied(deployerCommand(new VolumeRequest.Cancel()), "also reaches");
    }

    @Test
    void anAcceptedMoveEndsWhenAnotherStackJoinsItsGroup() {
        deployStacks("");
        assertAccepted(deployerCommand(new VolumeRequest.Move("id", WORKER, false)));
        deployAgent();
        report(WORKER, new VolumeReports.Copied("id", Volume.Phase.COPYING, new Volume.Progress(1, 1, true)));
        assertThat(volume("shop_a").transfers().last().orElseThrow().error())
                .contains("must now move together")
                .doesNotContain("bank");
        assertThat(cluster.view.volumesOn(WORKER)).isEmpty();
    }

    @Test
    void aServiceInACrossStackGroupAcceptsANewImageButNoLabelsOrConstraints() {
        deployStacks("");
        String stored = spec("shop_cron", "shop_a", "shop_x");
        deploy(stored, true);
        deployAgent();
        assertDenied(
                createOrUpdateCommand(spec("shop_cron", "shop_a", "shop_x,volume.standby=5s"), true), "move together");
        assertDenied(
                createOrUpdateCommand(spec("shop_new", "shop_a", "shop_new,volume.standby=5s"), true), "move together");
        assertDenied(
                createOrUpdateCommand(
                        stored.replace("'Networks'", "'Placement':{'Constraints':['node.id==node1']},'Networks'"),
                        true),
                "move together");
        assertAccepted(createOrUpdateCommand(stored.replace("v1", "v2"), true));
    }

    @Test
    void anEarlierScheduleBacksUpNoVolumeOfAnotherStack() {
        deployStacks(",backup.schedule=10 * * * *");
        deployAgent();
        cluster.advance(Duration.ofMinutes(10));
        assertThat(volume("shop_c").backups().current()).isPresent();
        assertThat(volume("bank_data").backups().current()).isEmpty();
    }

    @Test
    void anEarlierLabelFailsOverNoVolumeOfAnotherStack() {
        deployStacks(",volume.standby=60s");
        assertThat(isFailoverAutomaticWithLabelOn("shop_a")).isTrue();
        deployAgent();
        assertThat(isFailoverAutomaticWithLabelOn("shop_a")).isFalse();
        assertThat(isFailoverAutomaticWithLabelOn("bank_data")).isTrue();
    }

    private boolean isFailoverAutomaticWithLabelOn(String name) {
        Map<String, String> labels = new TreeMap<>(volume(name).labels());
        labels.putAll(Map.of("io.panal.volume.standby", "60s", "io.panal.volume.takeover", "auto"));
        StandbyGroup group = StandbyGroup.of(volume("shop_a"), cluster.view).orElseThrow();
        return group.withVolumes(group.volumes().stream()
                        .map(member -> member.name().equals(name) ? member.withLabels(labels) : member)
                        .toList())
                .isAutomatic();
    }

    private void backUp() {
        assertAccepted(new Command.ChangeVolume("shop_a", new VolumeRequest.BackUp("backup", "", false)));
        report(new VolumeReports.Saved("backup", "0123456789", "", Optional.of(1L)));
    }

    private Stream<VolumeOrder.Check> backupChecksInOrders() {
        return cluster.settle().nodes.get(FakeCluster.MANAGER).lastOrders.orElseThrow().volumes().stream()
                .flatMap(order -> ((VolumeOrder.Own) order.role()).check().stream());
    }

    private Stream<String> servicesStartedByChecks() {
        return backupChecksInOrders()
                .flatMap(check -> Stream.concat(
                        check.trial().services().stream(),
                        check.partners().stream().map(VolumeOrder.Partner::service)))
                .map(task -> task.service().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"command", "health check", "schedule", "schedule of a removed user"})
    void aCheckStartsNoAdministratorsServiceBesideADeployersCode(String way) {
        deploy(spec("shop_tool", "shop_passwords", HOST_FILE), false);
        deploy(spec("shop_web", BACKED_UP + ",backup.verify=10 * * * *"), true);
        backUp();
        if (way.endsWith("user")) {
            User ana = cluster.view.users().require(ANA);
            assertAccepted(
                    new Command.PutUser(ana.markRemoved(), ana.meta().version().index()));
        }
        if (way.startsWith("schedule")) {
            cluster.advance(Duration.ofMinutes(10));
        } else {
            assertAccepted(deployerCommand(
                    new VolumeRequest.Verify("id", "", way.equals("command") ? "wget -O- shop_tool/host" : "")));
        }
        assertThat(servicesStartedByChecks()).containsOnly("shop_web");
        assertThat(backupChecksInOrders().flatMap(check -> check.gaps().stream()))
                .singleElement()
                .asString()
                .contains("shop_tool did not run", "check-with-deployers");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCheckStartsAnUnprivilegedServiceOrOneThatAnAdminHasAllowed(boolean isPlain) {
        deploy(
                isPlain
                        ? spec("shop_tool")
                        : spec("shop_tool", HOST_FILE)
                                .replace("'Labels':{", "'Labels':{'io.panal.backup.check-with-deployers':'true',"),
                false);
        deploy(spec("shop_web", BACKED_UP), true);
        backUp();
        assertAccepted(deployerCommand(new VolumeRequest.Verify("id", "", "true")));
        assertThat(servicesStartedByChecks()).containsOnly("shop_web", "shop_tool");
    }

    @Test
    void aDeployersServiceDoesNotJoinAnAdministratorsCheck() {
        deploy(spec("shop_web", BACKED_UP, HOST_FILE), false);
        deploy(spec("shop_tool"), true);
        backUp();
        assertAccepted(new Command.ChangeVolume("shop_a", new VolumeRequest.Verify("id", "", "")));
        assertThat(servicesStartedByChecks()).containsOnly("shop_web");
    }

    @Test
    void aCheckWithoutACommandStartsNeitherACompanionsAgentNorALaterOne() {
        deploy(spec("shop_web", BACKED_UP, "shop_b"), true);
        deploy(spec("shop_agent", "shop_b", HOST_FILE), false);
        backUp();
        assertAccepted(new Command.ChangeVolume("shop_a", new VolumeRequest.Verify("id", "", "")));
        deploy(spec("shop_later", "shop_a", HOST_FILE), false);
        assertThat(servicesStartedByChecks()).containsOnly("shop_web");
    }

    @Test
    void aCheckRestoresNoDataOnANodeThatMayNotHaveIt() {
        deploy(spec("shop_web", BACKED_UP), false);
        cluster.updateNode(WORKER, Node.Availability.ACTIVE);
        deploy(spec("shop_tool", "shop_rows,volume.copy-nodes=node.id==node1"), false);
        backUp();
        assertAccepted(new Command.ChangeVolume("shop_a", new VolumeRequest.Verify("id", "", "")));
        assertThat(servicesStartedByChecks()).containsOnly("shop_web");
        assertThat(backupChecksInOrders().flatMap(check -> check.gaps().stream()))
                .singleElement()
                .asString()
                .contains("copy-nodes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop_vault.moved-20270101-120000,volume.pin=false",
                "shop_vault.moved-20990101-120000",
                "shop_vault.replaced-20270101-120000xx,volume.pin=false"
            })
    void aDeployerCannotMountAVolumeCopyWhetherOrNotItExists(String mount) {
        deploy(spec("shop_tool", "shop_vault", HOST_FILE), false);
        assertDenied(createOrUpdateCommand(spec("shop_web", mount), true), "named like the copy");
    }

    @Test
    void theVolumesOfAnAdministratorsOtherSlotsAndNodesAreNotMounted() {
        deploy(spec("shop_tool", "shop_{{.Task.Slot}}", "shop_on-{{.Node.Hostname}},volume.pin=false"), false);
        assertDenied(createOrUpdateCommand(spec("shop_web", "shop_2"), true), "fits a template");
        assertDenied(
                createOrUpdateCommand(spec("shop_web", "shop_on-host-node0,volume.pin=false"), true),
                "fits a template");
        assertAccepted(createOrUpdateCommand(spec("shop_web", "shop_a"), true));
    }
}
