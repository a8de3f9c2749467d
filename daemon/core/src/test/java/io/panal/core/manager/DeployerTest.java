package io.panal.core.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.model.TraefikMiddleware;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.api.request.Query;
import io.panal.api.setting.Grant;
import io.panal.core.access.Deployer;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.FakeKeys;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies that the leader confines a deployer to the granted stacks, objects and quotas. The deployer `ana` may
/// deploy the stack `shop`, but not the stack `bank`.
class DeployerTest {
    private static final Id<User> ANA = new Id<>("ana");
    private static final String SHOP_STACK_LABEL = "'com.docker.stack.namespace':'shop'";
    private static final String MANY_WRITERS_LABEL = ",'io.panal.volume.writers':'many'";
    private static final String BCRYPT_HASH = ":$2y$05$" + "a".repeat(53);
    private final FakeCluster cluster = FakeCluster.of(0);

    @BeforeEach
    void makeBothStacks() {
        var grants = new User.Grants(
                List.of("*.shop.test"), List.of("8090"), List.of("shared"), List.of("shared"), List.of());
        cluster.submit(new Command.PutUser(
                new User(
                        ANA,
                        Meta.UNSTAMPED,
                        "ana",
                        new User.Rights(false, List.of(), List.of("shop"), grants, 10)
                                .withFeatures(List.of(Grant.values())),
                        new User.Key("key", cluster.now.plusSeconds(9999)),
                        false),
                0));
        for (String name : List.of("shop_a", "bank_a", "shared")) {
            String named = "'Name':'%s','Labels':{'com.docker.stack.namespace':'%s'}"
                    .formatted(name, name.replaceFirst("_a|shared", ""));
            assertAccepted(command(name + "-network", "/networks/create", "{%s,'Driver':'overlay'}".formatted(named)));
            assertAccepted(command(name + "-secret", "/secrets/create", "{%s,'Data':'eA=='}".formatted(named)));
            assertAccepted(command(name + "-config", "/configs/create", "{%s,'Data':'eA=='}".formatted(named)));
        }
        assertAccepted(command(
                "bank",
                "/services/create",
                spec("container", volume("shop_eu_data", ""))
                        .replace("shop_web", "bank_db")
                        .replace("'shop'", "'bank'")));
    }

    private static String volume(String name, String labels) {
        return "'Mounts':[{'Type':'volume','Source':'%s','Target':'/data','VolumeOptions':{'Labels':{%s%s}}}]"
                .formatted(name, SHOP_STACK_LABEL, labels);
    }

    private static String file(String kind, String name) {
        return "'%1$ss':[{'%1$sID':'%2$s-%3$s','%1$sName':'%2$s','File':{'Name':'%3$s','UID':'0','GID':'0','Mode':292}}]"
                .formatted(kind, name, kind.toLowerCase(Locale.ROOT));
    }

    /// Returns the JSON spec of the service `shop_web`, with additional members.
    ///
    /// @param where the insertion point: `labels`, `container`, `task` or `service`, or empty for none
    private static String spec(String where, String members) {
        return "{'Name':'shop_web','Labels':{%s<labels>},'TaskTemplate':{'ContainerSpec':{'Image':'web'<container>}<task>}<service>}"
                .formatted(SHOP_STACK_LABEL)
                .replace("<" + where + ">", "," + members)
                .replaceAll("<\\w+>", "");
    }

    private Command command(String id, String path, String body) {
        long version = cluster.view
                .serviceNamed("shop_web")
                .map(service -> service.meta().version().index())
                .orElse(0L);
        Query query = Query.parse("version=" + version + (id.equals("rollback") ? "&rollback=previous" : ""));
        ApiResult result = new ClusterApi(() -> id, new FakeKeys())
                .handle(
                        new ApiRequest("POST", path, query, body.replace('\'', '"'), ""),
                        cluster.view,
                        new SwarmStanding.Manager(FakeCluster.MANAGER, Optional.of(FakeCluster.MANAGER)));
        assertThat(result).isInstanceOf(ApiResult.Submit.class);
        return ((ApiResult.Submit) result).command();
    }

    private void assertAccepted(Command command) {
        assertThat(cluster.submit(command)).isInstanceOf(Response.Done.class);
    }

    private void assertDeniedForDeployer(Command command, String field) {
        long entries = cluster.log.size();
        assertThat(cluster.submit(new Command.OfUser(ANA, command)))
                .isInstanceOfSatisfying(
                        Response.Denied.class,
                        denied -> assertThat(denied.why()).contains(field, "administrator"));
        assertThat(cluster.log.stream().skip(entries).flatMap(batch -> batch.changes().stream()))
                .isEmpty();
    }

    static Stream<Arguments> escapeAttempts() {
        return """
                Mounts.Type bind | container | 'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]
                DriverConfig.Options | container | 'Mounts':[{'Type':'volume','Target':'/a','VolumeOptions':{'DriverConfig':{'Options':{'type':'tmpfs','device':'tmpfs'}}}}]
                template | container | %s
                volume bank_data | container | %s
                volume shop_eu_data | container | %s
                io.panal.backup.to | container | %s
                --backup-to shared | container | %s
                --secrets bank_a | container | %s
                Configs | container | %s
                CapabilityAdd | container | 'CapabilityAdd':['ALL']
                CapabilityAdd | container | 'CapabilityAdd':['CAP_NET_RAW']
                Seccomp | container | 'Privileges':{'Seccomp':{'Mode':'unconfined'}}
                Seccomp | container | 'Privileges':{'Seccomp':{'Mode':'custom','Profile':'e30='}}
                AppArmor | container | 'Privileges':{'AppArmor':{'Mode':'disabled'}}
                SELinuxContext | container | 'Privileges':{'SELinuxContext':{'Disable':true}}
                Sysctls | container | 'Sysctls':{'net.ipv4.ip_forward':'1'}
                OomScoreAdj | container | 'OomScoreAdj':-1
                Ulimits | container | 'Ulimits':[{'Name':'memlock','Soft':1,'Hard':1}]
                Ulimits | container | 'Ulimits':[{'Name':'rtprio','Soft':1,'Hard':1}]
                ContainerSpec.Labels | container | 'Labels':{'com.docker.stack.namespace':'bank'}
                --networks bank_a | task | 'Networks':[{'Target':'bank_a'}]
                Aliases | task | 'Networks':[{'Target':'shared','Aliases':['bank_web']}]
                Target | container | 'Mounts':[{'Type':'tmpfs','Target':'/dev/x\\n'}]
                middleware bank-h | labels | 'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`a.shop.test`)','traefik.http.routers.a.middlewares':'bank-h','traefik.http.services.a.loadbalancer.server.port':'80'
                network host | task | 'Networks':[{'Target':'host'}]
                DriverOpts | task | 'Networks':[{'Target':'shop_a','DriverOpts':{'com.example.option':'1'}}]
                LogDriver | task | 'LogDriver':{'Name':'syslog','Options':{'syslog-address':'udp://127.0.0.1:514'}}
                --ports 22 | service | 'EndpointSpec':{'Ports':[{'TargetPort':22,'PublishedPort':22}]}
                PublishedPort | service | 'EndpointSpec':{'Ports':[{'TargetPort':22}]}
                --max-tasks 11 | service | 'Mode':{'Replicated':{'Replicas':11}}
                --max-tasks 11 | labels | 'io.panal.scale.max':'11','io.panal.scale.cpu':'1'
                --names | labels | 'io.panal.https':'bank.test/login:80'
                --names | labels | 'io.panal.https':'a.shop.test:80','io.panal.https.redirect-from':'bank.test'
                without Host | labels | 'traefik.enable':'true','traefik.http.routers.a.rule':'PathPrefix(`/a`)','traefik.http.services.a.loadbalancer.server.port':'80'
                without Host | labels | 'traefik.enable':'true','traefik.http.routers.a.rule':'!Host(`a.shop.test`)','traefik.http.services.a.loadbalancer.server.port':'80'
                without Host | labels | 'traefik.enable':'true','traefik.http.routers.a.rule':'HostRegexp(`.+`)','traefik.http.services.a.loadbalancer.server.port':'80'
                --names | labels | 'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`bank.test`)','traefik.http.services.a.loadbalancer.server.port':'80'
                io.panal.https.certificate | labels | 'io.panal.https':'a.shop.test:80','io.panal.https.certificate':'bank_a'
                io.panal.depends-on | labels | 'io.panal.depends-on':'{\\'bank_db\\':{\\'condition\\':\\'service_started\\'}}'
                io.panal.host | labels | 'io.panal.host':'{\\'Privileged\\':true}'
                io.panal.hooks | labels | 'io.panal.hooks':'{\\'post_start\\':[{\\'command\\':[\\'id\\'],\\'privileged\\':true}]}'
                """.formatted(
                        volume("shop_{{.Task.Slot}}", ""),
                        volume("bank_data", ""),
                        volume("shop_eu_data", ""),
                        volume("shop_data", ",'io.panal.backup.to':'a'"),
                        volume("shop_data", ",'io.panal.backup.to':'shared'"),
                        file("Secret", "bank_a"),
                        file("Config", "bank_a"))
                .lines()
                .map(line -> Arguments.of((Object[]) line.split(" \\| ")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("escapeAttempts")
    void anEscapeAttemptIsDeniedAtCreateUpdateAndRollback(String field, String where, String members) {
        var creation = (Command.CreateService) command("web", "/services/create", spec(where, members));
        assertDeniedForDeployer(creation, field);
        assertAccepted(new Command.OfUser(ANA, command("web", "/services/create", spec("", ""))));
        assertDeniedForDeployer(command("update", "/services/shop_web/update", spec(where, members)), field);

        Service good = cluster.view.serviceNamed("shop_web").orElseThrow();
        var stored = (ObjectNode) Codec.JSON.tree(good);
        stored.set("PreviousSpec", Codec.JSON.tree(creation.spec()));
        cluster.view = cluster.view.after(new Batch(
                cluster.now, List.of(new Change.Put(Codec.JSON.read(Codec.JSON.write(stored), Service.class)))));
        cluster.changeLeader();
        assertDeniedForDeployer(command("rollback", "/services/shop_web/update", spec("", "")), field);
    }

    @Test
    void ownedAndGrantedObjectsMayBeUsed() {
        assertAccepted(new Command.OfUser(
                ANA,
                command(
                        "web",
                        "/services/create",
                        spec(
                                "container",
                                String.join(
                                        ",",
                                        volume("shop_data", ""),
                                        file("Secret", "shared"),
                                        file("Config", "shop_a"))))));
        for (String spec : List.of(
                spec("task", "'Networks':[{'Target':'shop_a'},{'Target':'shared','Aliases':['web']}]"),
                spec("labels", "'io.panal.https':'a.shop.test:80'"),
                spec(
                        "service",
                        "'Mode':{'Replicated':{'Replicas':10}},'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8090}]}"))) {
            assertAccepted(new Command.OfUser(ANA, command("update", "/services/shop_web/update", spec)));
        }
        assertAccepted(new Command.OfUser(ANA, command("rollback", "/services/shop_web/update", spec("", ""))));
    }

    @Test
    void aDeployerCannotUpdateAServiceWithAdminOnlyPrivileges() {
        assertAccepted(command("web", "/services/create", spec("container", "'CapabilityAdd':['ALL']")));
        assertDeniedForDeployer(command("update", "/services/shop_web/update", spec("", "")), "already has more");
    }

    @Test
    void noObjectChangesItsStack() {
        assertDeniedForDeployer(
                command(
                        "update",
                        "/configs/bank_a/update",
                        "{'Name':'bank_a','Labels':{%s}}".formatted(SHOP_STACK_LABEL)),
                "--deploy bank");
        assertDeniedForDeployer(
                command("update", "/configs/shop_a/update", "{'Name':'shop_a','Labels':{}}"),
                "com.docker.stack.namespace");
        assertDeniedForDeployer(
                command(
                        "new",
                        "/configs/create",
                        "{'Name':'bank_b','Data':'eA==','Labels':{%s}}".formatted(SHOP_STACK_LABEL)),
                "Name bank_b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'IPAM':{'Config':[{'Subnet':'10.9.0.0/24'}]}",
                "'Options':{'com.docker.network.driver.mtu':'1300'}",
                "'Ingress':true"
            })
    void aDeployerMayCreateOnlyPlainOverlays(String member) {
        assertDeniedForDeployer(
                command(
                        "new",
                        "/networks/create",
                        "{'Name':'shop_b','Driver':'overlay','Labels':{%s},%s}".formatted(SHOP_STACK_LABEL, member)),
                member.split("'", 3)[1]);
    }

    @Test
    void storedCredentialsAreUsedOnlyForTheirRegistry() {
        var creation = (Command.CreateService)
                command("web", "/services/create", spec("", "").replace("'web'", "'corp.test/web'"));
        assertAccepted(new Command.CreateService(creation.id(), creation.spec(), "login"));
        Supplier<String> login = () -> cluster.view
                .revisions()
                .require(cluster.service(creation.id()).revision())
                .registryAuth();
        assertAccepted(
                command("update", "/services/shop_web/update", spec("", "").replace("'web'", "'corp.test/web:2'")));
        assertThat(login.get()).isEqualTo("login");
        assertAccepted(
                command("update", "/services/shop_web/update", spec("", "").replace("'web'", "'127.0.0.1:8090/x'")));
        assertThat(login.get()).isEmpty();
        cluster.settle();
        assertAccepted(command("rollback", "/services/shop_web/update", spec("", "")));
        assertThat(login.get()).isEqualTo("login");
    }

    @Test
    void aDeployersAliasCannotHijackAnotherStacksAuthService() {
        String network = "'Networks':[{'Target':'shared','Aliases':['web']}]";
        var guarded = (Command.CreateService) command(
                "guarded",
                "/services/create",
                spec("task", network)
                        .replace("shop_web", "bank_site")
                        .replace("'shop'", "'bank','io.panal.https':'bank.test:80','io.panal.https.auth':'web:80/'"));
        var creation = (Command.CreateService) command("web", "/services/create", spec("task", network));
        assertAccepted(creation.withDeployment(Deployment.NONE.withAuthor(new Deployment.Author("ana", true))));
        assertThat(Routes.resolve(guarded.spec(), cluster.view).problem()).contains("auth service web is not found");
    }

    private static Command withAuthor(Command command, boolean isDeployer) {
        Deployment by = Deployment.NONE.withAuthor(new Deployment.Author("somebody", isDeployer));
        return switch (command) {
            case Command.CreateService create -> create.withDeployment(by);
            case Command.UpdateService update -> update.withDeployment(by);
            case Command other -> other;
        };
    }

    private void assertAcceptedForDeployer(Command command) {
        assertAccepted(new Command.OfUser(ANA, withAuthor(command, true)));
    }

    /// Returns the command that creates a service. The service's ID equals `name`, and the stack is the part of
    /// `name` before the first underscore.
    private Command createServiceCommand(String name, String spec) {
        return command(
                name,
                "/services/create",
                spec.replace("shop_web", name).replace("'shop'", "'%s'".formatted(name.split("_", 2)[0])));
    }

    private Command update(String spec) {
        return withAuthor(command("update", "/services/shop_web/update", spec), false);
    }

    private Command rollback() {
        return withAuthor(command("rollback", "/services/shop_web/update", spec("", "")), false);
    }

    private Command secret(String name, String content) {
        return command(
                "id-" + name,
                "/secrets/create",
                "{'Name':'%s','Data':'%s','Labels':{%s}}"
                        .formatted(
                                name,
                                Base64.getEncoder().encodeToString(content.getBytes(UTF_8)),
                                name.startsWith("shop_") ? SHOP_STACK_LABEL : ""));
    }

    private Service service(String name) {
        return cluster.view.serviceNamed(name).orElseThrow();
    }

    private void setStacksAndQuotas(List<String> stacks, long cpus, long memoryBytes) {
        User ana = cluster.view.users().require(ANA);
        var rights =
                new User.Rights(false, List.of(), stacks, ana.rights().grants(), 10, cpus * 1_000_000_000, memoryBytes);
        assertAccepted(new Command.PutUser(
                new User(ANA, ana.meta(), "ana", rights, ana.key(), false),
                ana.meta().version().index()));
    }

    private static String specWithRoute(String label, String value) {
        return spec("labels", "'io.panal.https':'a.shop.test:80','io.panal.https.%s':'%s'".formatted(label, value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"users", "certificate"})
    void aDeployersSecretCannotShadowAnAdminsSecretEvenAfterARollback(String label) {
        assertAccepted(secret("ops", "root" + BCRYPT_HASH));
        assertAccepted(createServiceCommand("shop_web", specWithRoute(label, "ops")));
        assertDeniedForDeployer(secret("shop_ops", "ana" + BCRYPT_HASH), "Name shop_ops");
        assertAccepted(update(spec("", "")));
        assertDeniedForDeployer(secret("shop_ops", "ana" + BCRYPT_HASH), "Name shop_ops");
    }

    @Test
    void aReferenceMatchingBothADeployersAndAnAdminsSecretIsRejected() {
        assertAcceptedForDeployer(secret("shop_ops", "ana" + BCRYPT_HASH));
        assertAccepted(secret("ops", "root" + BCRYPT_HASH));
        assertThat(cluster.submit(createServiceCommand("shop_web", specWithRoute("users", "ops")))
                        .toString())
                .contains("could mean ops");
        assertAccepted(createServiceCommand("shop_web", specWithRoute("users", "shop_ops")));
    }

    private Volume.Run currentBackupRun(String volume) {
        return cluster.view
                .volumeNamed(volume)
                .orElseThrow()
                .backups()
                .current()
                .orElseThrow();
    }

    private void reportForAllVolumes(VolumeReports.OrderStatus news) {
        List<VolumeReports.Report> reports = cluster.view.volumes().all().stream()
                .map(volume -> new VolumeReports.Report(volume.id(), 1, news))
                .toList();
        cluster.deliver(new ManagerEvent.VolumesReported(
                FakeCluster.MANAGER,
                cluster.nodes.get(FakeCluster.MANAGER).session,
                new VolumeReports(reports, Map.of())));
        cluster.settle();
    }

    private void backUp(String repository) {
        reportForAllVolumes(new VolumeReports.Kept(1, 1, ""));
        cluster.advance(Duration.ofSeconds(30)).settle();
        reportForAllVolumes(new VolumeReports.Kept(1, 1, ""));
        assertAccepted(new Command.ChangeVolume("shop_data", new VolumeRequest.BackUp("backup", repository, false)));
    }

    @Test
    void aDeployersSecretCannotServeAsABackupRepository() {
        assertAccepted(secret("offsite", "x"));
        assertAcceptedForDeployer(secret("shop_offsite", "x"));
        assertAcceptedForDeployer(createServiceCommand("shop_web", spec("container", volume("shop_data", ""))));
        backUp("offsite");
        assertThat(currentBackupRun("shop_data").repository().value()).isEqualTo("id-offsite");
        assertThat(cluster.submit(
                        new Command.ChangeVolume("shop_data", new VolumeRequest.BackUp("b", "shop_offsite", false))))
                .isInstanceOf(Response.Refused.class);
    }

    @Test
    void aDeployerCannotRemoveThePasswordOfItsStacksBackups() {
        assertAccepted(secret("shop_offsite", "x"));
        Secret secret = cluster.view.secretNamed("shop_offsite").orElseThrow();
        assertAccepted(new Command.UpdateSecret(
                secret.id(), secret.meta().version().index(), secret.spec().labels(), Optional.empty(), true));

        assertDeniedForDeployer(new Command.RemoveSecret(secret.id(), false, true), "only an administrator");

        assertThat(cluster.submit(new Command.RemoveSecret(secret.id()))).isInstanceOf(Response.Conflict.class);
    }

    private void requestBackupVerification(String command) {
        backUp("shared");
        reportForAllVolumes(new VolumeReports.Saved("backup", "0123456789", "", Optional.of(1L)));
        assertAccepted(new Command.ChangeVolume("shop_data", new VolumeRequest.Verify("check", "shared", command)));
    }

    private Stream<String> servicesInBackupVerification() {
        return cluster.settle().nodes.get(FakeCluster.MANAGER).lastOrders.orElseThrow().volumes().stream()
                .flatMap(order -> ((VolumeOrder.Own) order.role()).check().stream())
                .flatMap(check -> check.trial().services().stream())
                .map(task -> task.service().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "load"})
    void aBackupVerificationRunsOnlyInTheServiceThatDefinedItsCommand(String label) {
        assertAcceptedForDeployer(createServiceCommand(
                "shop_web",
                spec(
                        "container",
                        volume("shop_data", MANY_WRITERS_LABEL + ",'io.panal.backup.%s':'true'".formatted(label)))));
        assertAccepted(createServiceCommand("shop_agent", spec("container", volume("shop_data", MANY_WRITERS_LABEL))));
        requestBackupVerification("");
        assertThat(servicesInBackupVerification()).containsOnly("shop_web");
    }

    @Test
    void aVerifyCommandRunsNeitherInACompanionVolumesServiceNorInALaterService() {
        assertAcceptedForDeployer(
                createServiceCommand("shop_web", spec("container", volumes(Stream.of("shop_data", "shop_logs")))));
        assertAccepted(createServiceCommand("shop_agent", spec("container", volume("shop_logs", MANY_WRITERS_LABEL))));
        requestBackupVerification("true");
        assertAccepted(createServiceCommand("shop_later", spec("container", volume("shop_data", MANY_WRITERS_LABEL))));
        assertThat(currentBackupRun("shop_logs").id()).isEqualTo("check");
        assertThat(servicesInBackupVerification()).containsOnly("shop_web");
    }

    private static String volumes(Stream<String> names) {
        return names.map(name -> volume(name, MANY_WRITERS_LABEL).replace("/data", "/" + name))
                .collect(Collectors.joining())
                .replace("]'Mounts':[", ",");
    }

    private List<Integer> authPorts(String name) {
        return Routes.authPorts(service(name).spec(), cluster.view);
    }

    @Test
    void anAuthServiceCreatedLaterIsUsedOnlyIfAnAdminNamesIt() {
        String guarded = specWithRoute("auth", "metrics:9000/private");
        assertAcceptedForDeployer(createServiceCommand("shop_web", guarded));
        assertAccepted(createServiceCommand("metrics", spec("", "")));
        assertThat(Routes.resolve(service("shop_web").spec(), cluster.view).problem())
                .contains("metrics is not found");
        assertAccepted(update(guarded.replace("'web'", "'web:2'")));
        assertThat(authPorts("metrics")).isEmpty();
        assertAccepted(update(spec("", "")));
        assertAccepted(rollback());
        assertThat(authPorts("metrics")).isEmpty();

        assertAccepted(update(spec("", "")));
        assertAccepted(update(guarded));
        assertThat(authPorts("metrics")).containsExactly(9000);
    }

    @Test
    void traefikFilesGuardADeployersRouteButTheDeployerCannotUseOrReplaceThem() {
        var files = new TraefikFiles(
                Map.of("shop-sso", new TraefikMiddleware(Map.of("forwardauth.address", "http://login:4181"))),
                Map.of(
                        "admin@file",
                        RouteClaim.Router.of(Map.of("rule", "Host(`a.shop.test`) && Path(`/admin`)"), 1, false)),
                Map.of(),
                Map.of(),
                Map.of("safe", new TraefikFiles.EntryPoint(443, true, false, List.of("shop-sso"), "")),
                "",
                false,
                Map.of("admin@file", "shop_login"));
        Cluster swarm = cluster.view.cluster().orElseThrow();
        Function<String, Command> naming = secret -> new Command.UpdateCluster(
                swarm.meta().version().index(),
                swarm.spec().withLabels(Map.of("io.panal.https.traefik-files", secret)),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty()));
        assertAccepted(secret("files", new String(Codec.JSON.write(files), UTF_8)));
        assertThat(cluster.submit(naming.apply("shared")).toString()).contains("takes only a secret of");
        assertAccepted(naming.apply("files"));
        String router =
                "'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`a.shop.test`)','traefik.http.services.a.loadbalancer.server.port':'80',";
        assertAcceptedForDeployer(createServiceCommand(
                "shop_site",
                spec(
                        "labels",
                        router.replace("a.shop", "b.shop") + "'traefik.http.routers.a.middlewares':'shop-sso'")));
        assertThat(Routes.resolve(service("shop_site").spec(), cluster.view).problem())
                .contains("no service defines");

        assertAcceptedForDeployer(createServiceCommand(
                "shop_web", spec("labels", router + "'traefik.http.middlewares.shop-sso.compress':'true'")));
        assertAcceptedForDeployer(createServiceCommand("shop_login", spec("", "")));
        assertAccepted(createServiceCommand("login", spec("", "")));
        assertThat(Routes.resolve(service("shop_web").spec(), cluster.view)
                        .routes()
                        .getFirst()
                        .rules())
                .containsExactly(new RouteRule.ForwardAuth("login", 4181, "/", List.of()));
        assertThat(authPorts("login")).containsExactly(4181);
        assertThat(Routes.blockedRoutes(cluster.view)).extracting(Route::name).containsExactly("a.shop.test/admin$");
        assertThat(Routes.resolve(service("shop_login").spec(), cluster.view).problem())
                .contains("a deployer has written");
    }

    @Test
    void aDeployersMiddlewareGainsNoAccessThroughAnAdminsRouter() {
        Cluster swarm = cluster.view.cluster().orElseThrow();
        var stored = (ObjectNode) Codec.JSON.tree(swarm);
        stored.withObject("/Spec/Labels").put("io.panal.https.traefik-labels", "true");
        assertAcceptedForDeployer(
                createServiceCommand(
                        "shop_web",
                        spec(
                                "labels",
                                "'traefik.enable':'true','traefik.http.middlewares.shop-a.forwardauth.address':'http://metrics:9000/private'")));
        assertAccepted(
                createServiceCommand(
                        "shop_site",
                        spec(
                                "labels",
                                "'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`a.shop.test`)','traefik.http.routers.a.middlewares':'shop-a','traefik.http.services.a.loadbalancer.server.port':'80'")));
        assertAccepted(createServiceCommand("metrics", spec("", "")));
        cluster.view = cluster.view.after(new Batch(
                cluster.now, List.of(new Change.Put(Codec.JSON.read(Codec.JSON.write(stored), Cluster.class)))));
        assertThat(Routes.resolve(service("shop_site").spec(), cluster.view).problem())
                .contains("metrics is not found");
        assertThat(authPorts("metrics")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"older,true", "bank_login,true", "later,false", "shop_eu_login,false"})
    void aServiceWithoutBindingsKeepsTheAuthServiceThatItsReleaseValidated(String name, boolean isReached) {
        assertAccepted(createServiceCommand("older", spec("", "")));
        cluster.advance(Duration.ofSeconds(1));
        assertAccepted(withAuthor(createServiceCommand("shop_web", specWithRoute("auth", name + ":80/")), true));
        assertAccepted(createServiceCommand("bank_login", spec("", "")));
        assertAccepted(createServiceCommand("later", spec("", "")));
        assertAccepted(createServiceCommand("shop_eu_login", spec("", "").replace("'shop'", "'shop_eu'")));
        var stored = (ObjectNode) Codec.JSON.tree(service("shop_web"));
        assertThat(stored.withObject("/Deployment/Author").remove("Bindings")).isNotNull();

        cluster.view = cluster.view.after(new Batch(
                cluster.now, List.of(new Change.Put(Codec.JSON.read(Codec.JSON.write(stored), Service.class)))));

        assertThat(authPorts(name).contains(80)).isEqualTo(isReached);
    }

    @Test
    void expandedVariablesAreLimitedToTheSpecSizeOnLeaderAndNode() {
        String wide = "{{printf `%70000s` `x`}}";
        assertDeniedForDeployer(
                createServiceCommand("shop_web", spec("container", "'Env':['A=%s']".formatted(wide))), "Env");
        assertAcceptedForDeployer(createServiceCommand("shop_web", spec("", "")));
        assertAccepted(createServiceCommand("bank_web", spec("container", "'Env':['A=%s']".formatted(wide))));

        FakeNode node = cluster.settle().nodes.get(FakeCluster.MANAGER);
        assertThat(node.lastOrders.orElseThrow().tasks())
                .filteredOn(order ->
                        order.template(node.id, node.description).expand(wide).isEmpty())
                .extracting(order -> order.service().name())
                .containsExactly("shop_web");
    }

    @Test
    void aDeployerOfTwoStacksMayUseAnAuthServiceAcrossThem() {
        setStacksAndQuotas(List.of("shop", "bank"), 0, 0);
        assertAcceptedForDeployer(createServiceCommand("shop_web", specWithRoute("auth", "bank_db:80/")));
        assertThat(authPorts("bank_db")).containsExactly(80);
    }

    @Test
    void aLaterServiceDoesNotReplaceAnAdministratorsAuthService() {
        assertAccepted(createServiceCommand("login", spec("", "")));
        assertAccepted(createServiceCommand("shop_web", specWithRoute("auth", "login:80/")));
        assertDeniedForDeployer(
                createServiceCommand(
                        "shop_login", spec("task", "'Networks':[{'Target':'shop_a','Aliases':['login']}]")),
                "name login");
    }

    @Test
    void aDependencyIsNotMetByALaterServiceOfAnotherStack() {
        assertAcceptedForDeployer(createServiceCommand(
                "shop_web",
                spec("labels", "'io.panal.depends-on':'{\\'metrics\\':{\\'condition\\':\\'service_started\\'}}'")));
        assertAccepted(createServiceCommand("metrics", spec("", "")));
        assertThat(cluster.settle().runningTasks(new Id<>("metrics"))).hasSize(1);
        assertThat(cluster.runningTasks(new Id<>("shop_web"))).isEmpty();
    }

    @Test
    void aDeployerMayExecIntoATaskWithItsServicesAliasInAGrantedNetwork() {
        assertAcceptedForDeployer(
                createServiceCommand("shop_web", spec("task", "'Networks':[{'Target':'shared','Aliases':['web']}]")));
        cluster.settle();
        var deployer = new Deployer(cluster.view.users().find(ANA).orElseThrow(), cluster.view);
        assertThat(cluster.view.tasksOf(new Id<>("shop_web")))
                .map(deployer::refusalToUse)
                .containsExactly(Optional.empty());
    }

    /// Returns a service spec that limits each task to `size` CPUs and `size` GiB of memory.
    private static String specWithLimits(int size, String where, String members) {
        return spec(where, members)
                .replace(
                        "'TaskTemplate':{",
                        "'TaskTemplate':{'Resources':{'Limits':{'NanoCPUs':%d000000000,'MemoryBytes':%d}},"
                                .formatted(size, (long) size << 30));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            1 | service | 'Mode':{'Replicated':{'Replicas':4}}
            1 | labels  | 'io.panal.scale.max':'4','io.panal.scale.cpu':'0.5'
            4 | service | 'Mode':{'Global':{}}
            2 | service | 'Mode':{'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':8}}
            """)
    void quotasCountAllTasksThatAStackMayRun(int size, String where, String members) {
        assertAcceptedForDeployer(createServiceCommand("shop_db", specWithLimits(1, "", "")));
        Command creation = createServiceCommand("shop_web", specWithLimits(size, where, members));
        setStacksAndQuotas(List.of("shop"), 4, 0);
        assertDeniedForDeployer(creation, "--max-cpus 5");
        setStacksAndQuotas(List.of("shop"), 0, 4L << 30);
        assertDeniedForDeployer(creation, "--max-memory 5120MiB");
        setStacksAndQuotas(List.of("shop"), 5, 5L << 30);
        assertAcceptedForDeployer(creation);
    }

    @Test
    void aQuotaNeedsLimitsAndCountsReservations() {
        setStacksAndQuotas(List.of("shop"), 2, 0);
        assertDeniedForDeployer(createServiceCommand("shop_web", spec("", "")), "--limit-cpu");
        assertAccepted(createServiceCommand("shop_db", specWithLimits(2, "", "").replace("Limits", "Reservations")));
        assertDeniedForDeployer(createServiceCommand("shop_web", specWithLimits(1, "", "")), "--max-cpus 3");
    }

    @Test
    void aStackAboveItsQuotaShrinksAndDoesNotRollBack() {
        assertAcceptedForDeployer(createServiceCommand("shop_web", specWithLimits(4, "", "")));
        setStacksAndQuotas(List.of("shop"), 2, 0);
        assertAcceptedForDeployer(update(specWithLimits(3, "", "")));
        assertDeniedForDeployer(rollback(), "--max-cpus 4");
    }

    @Test
    void anUpdateThatMayRollBackAutomaticallyFreesNoQuota() {
        setStacksAndQuotas(List.of("shop"), 4, 0);
        assertAcceptedForDeployer(createServiceCommand("shop_web", specWithLimits(4, "", "")));
        cluster.settle();
        assertAcceptedForDeployer(update(specWithLimits(1, "service", "'UpdateConfig':{'FailureAction':'rollback'}")
                .replace("'web'", "'slow'")));
        cluster.settle();
        assertDeniedForDeployer(createServiceCommand("shop_db", specWithLimits(1, "", "")), "--max-cpus 5");
    }

    /// Asserts that the deployer may create `count` objects, and that the next creation is denied with the text
    /// `refusal`.
    private void assertDeniedAfter(int count, IntFunction<Command> creation, String refusal) {
        IntStream.range(0, count).mapToObj(creation).forEach(this::assertAcceptedForDeployer);
        cluster.settle();
        assertDeniedForDeployer(creation.apply(count), refusal);
    }

    @Test
    void aStackHasABudgetOfNetworks() {
        assertDeniedAfter(
                19,
                at -> command(
                        "net" + at,
                        "/networks/create",
                        "{'Name':'shop_%d','Driver':'overlay','Labels':{%s}}".formatted(at, SHOP_STACK_LABEL)),
                "20 networks");
    }

    @ParameterizedTest
    @CsvSource({"498, 1", "25, 500000"})
    void aStackHasABudgetOfFilesAndOfTheirBytes(int count, int bytes) {
        assertDeniedAfter(count, at -> secret("shop_" + at, "x".repeat(bytes)), "500 secrets and configs, or 16 MiB");
    }

    @Test
    void aSpecHasABudgetOfBytes() {
        assertDeniedAfter(
                1,
                at -> createServiceCommand(
                        "shop_" + at, spec("container", "'Env':['A=%s']".formatted("x".repeat((60 + 4 * at) << 10)))),
                "64 KiB");
    }

    @Test
    void aStackHasABudgetOfRoutes() {
        assertDeniedAfter(
                5,
                at -> createServiceCommand(
                        "shop_" + at,
                        spec(
                                "labels",
                                IntStream.range(0, 40)
                                        .mapToObj(path -> "a.shop.test/%d/%d:80".formatted(at, path))
                                        .collect(Collectors.joining(",", "'io.panal.https':'", "'")))),
                "200 routes");
    }

    @Test
    void aStackHasABudgetOfVolumes() {
        assertDeniedAfter(
                2,
                at -> createServiceCommand(
                        "shop_" + at,
                        spec(
                                "container",
                                volumes(IntStream.range(0, 70)
                                        .mapToObj(volumeIndex -> "shop_%d-%d".formatted(at, volumeIndex))))),
                "200 volumes");
    }

    private Command.CreateService createCommandWithDeployment(String id, String spec, String login, Deployment by) {
        var plain = (Command.CreateService) command(id, "/services/create", spec);
        return new Command.CreateService(plain.id(), plain.spec(), login).withDeployment(by);
    }

    @Test
    void aStacksRollbackIsAuthorizedAgain() {
        assertAccepted(createCommandWithDeployment(
                "web", spec("container", "'CapabilityAdd':['ALL']"), "", Deployment.ofId("1")));
        assertAccepted(new Command.RemoveService(new Id<>("web"), Optional.of(Deployment.ofId("2"))));

        assertDeniedForDeployer(new Command.RollBackStack("shop", 1, Deployment.ofId("3")), "CapabilityAdd");
        assertDeniedForDeployer(new Command.RollBackStack("bank", 1, Deployment.ofId("3")), "--deploy bank");
    }

    @Test
    void aRestoredServiceKeepsItsRegistryCredentialsAndConfinement() {
        Deployment ofAna = Deployment.ofId("1").withAuthor(new Deployment.Author("ana", true));
        assertAccepted(new Command.OfUser(ANA, createCommandWithDeployment("web", spec("", ""), "login", ofAna)));
        assertAccepted(new Command.RemoveService(new Id<>("web"), Optional.of(Deployment.ofId("2"))));

        assertAccepted(new Command.RollBackStack("shop", 1, Deployment.ofId("3")));

        Service service = cluster.view.serviceNamed("shop_web").orElseThrow();
        assertThat(service.isConfined()).isTrue();
        assertThat(cluster.view.revisions().require(service.revision()).registryAuth())
                .isEqualTo("login");
    }

    @ParameterizedTest
    @CsvSource({"bank, false", "shop, true", "'', true"})
    void aChangeThatWouldStopAServiceWithAnotherStacksImageIsRefused(String builtFor, boolean isAccepted) {
        cluster.nodes.values().forEach(node -> {
            node.imageDigest = "sha256:" + "a".repeat(64);
            node.imageStack = builtFor;
        });
        assertAccepted(command("web", "/services/create", spec("", "")));
        cluster.settle();
        ServiceSpec running =
                cluster.view.serviceNamed("shop_web").orElseThrow().spec();

        var update = (Command.UpdateService) command("", "/services/web/update", spec("container", "'Env':['A=1']"));
        Deployment ofAna = Deployment.ofId("1").withAuthor(new Deployment.Author("ana", true));
        Response response = cluster.submit(new Command.OfUser(ANA, update.withDeployment(ofAna)));

        assertThat(response.toString()).contains(isAccepted ? "Done" : "was built for another stack");
        assertThat(cluster.view.serviceNamed("shop_web").orElseThrow().spec().equals(running))
                .isNotEqualTo(isAccepted);
    }
}
