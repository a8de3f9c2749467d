package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.api.ApiRequest;
import io.panal.core.api.ApiResult;
import io.panal.core.api.ClusterApi;
import io.panal.core.api.FakeKeys;
import io.panal.core.api.Query;
import io.panal.core.api.Standing;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Meta;
import io.panal.core.model.Service;
import io.panal.core.model.User;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class DeployerTest {
    private static final Id<User> ANA = new Id<>("ana");
    private static final String OF_SHOP = "'com.docker.stack.namespace':'shop'";
    private final FakeCluster cluster = FakeCluster.of(0);

    @BeforeEach
    void makeBothStacks() {
        var grants = new User.Grants(
                List.of("*.shop.test"), List.of("8090"), List.of("shared"), List.of("shared"), List.of());
        cluster.ask(new Command.PutUser(
                new User(
                        ANA,
                        Meta.UNSTAMPED,
                        "ana",
                        new User.Rights(false, List.of(), List.of("shop"), grants, 10),
                        new User.Key("key", cluster.now.plusSeconds(9999)),
                        false),
                0));
        for (String name : List.of("shop_a", "bank_a", "shared")) {
            String named = "'Name':'%s','Labels':{'com.docker.stack.namespace':'%s'}"
                    .formatted(name, name.replaceFirst("_a|shared", ""));
            done(command(name + "-network", "/networks/create", "{%s,'Driver':'overlay'}".formatted(named)));
            done(command(name + "-secret", "/secrets/create", "{%s,'Data':'eA=='}".formatted(named)));
            done(command(name + "-config", "/configs/create", "{%s,'Data':'eA=='}".formatted(named)));
        }
        done(command(
                "bank",
                "/services/create",
                spec("container", volume("shop_eu_data", ""))
                        .replace("shop_web", "bank_db")
                        .replace("'shop'", "'bank'")));
    }

    private static String volume(String name, String labels) {
        return "'Mounts':[{'Type':'volume','Source':'%s','Target':'/data','VolumeOptions':{'Labels':{%s%s}}}]"
                .formatted(name, OF_SHOP, labels);
    }

    private static String file(String kind, String name) {
        return "'%1$ss':[{'%1$sID':'%2$s-%3$s','%1$sName':'%2$s','File':{'Name':'%3$s','UID':'0','GID':'0','Mode':292}}]"
                .formatted(kind, name, kind.toLowerCase(Locale.ROOT));
    }

    private static String spec(String where, String members) {
        return "{'Name':'shop_web','Labels':{%s<labels>},'TaskTemplate':{'ContainerSpec':{'Image':'web'<container>}<task>}<service>}"
                .formatted(OF_SHOP)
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
                        new Standing.Manager(FakeCluster.MANAGER, Optional.of(FakeCluster.MANAGER)));
        assertThat(result).isInstanceOf(ApiResult.Submit.class);
        return ((ApiResult.Submit) result).command();
    }

    private void done(Command command) {
        assertThat(cluster.ask(command)).isInstanceOf(Response.Done.class);
    }

    private void denied(Command command, String field) {
        long entries = cluster.log.size();
        assertThat(cluster.ask(new Command.OfUser(ANA, command)))
                .isInstanceOfSatisfying(
                        Response.Denied.class,
                        denied -> assertThat(denied.why()).contains(field, "administrator"));
        assertThat(cluster.log.stream().skip(entries).flatMap(batch -> batch.changes().stream()))
                .isEmpty();
    }

    static Stream<Arguments> waysOut() {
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
    @MethodSource("waysOut")
    void isRefusedAtCreateUpdateAndRollback(String field, String where, String members) {
        var creation = (Command.CreateService) command("web", "/services/create", spec(where, members));
        denied(creation, field);
        done(new Command.OfUser(ANA, command("web", "/services/create", spec("", ""))));
        denied(command("update", "/services/shop_web/update", spec(where, members)), field);

        Service good = cluster.view.serviceNamed("shop_web").orElseThrow();
        var stored = (ObjectNode) Codec.JSON.tree(good);
        stored.set("PreviousSpec", Codec.JSON.tree(creation.spec()));
        cluster.view = cluster.view.after(new Batch(
                cluster.now, List.of(new Change.Put(Codec.JSON.read(Codec.JSON.write(stored), Service.class)))));
        cluster.changeLeader();
        denied(command("rollback", "/services/shop_web/update", spec("", "")), field);
    }

    @Test
    void whatIsOwnOrGrantedIsTaken() {
        done(new Command.OfUser(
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
            done(new Command.OfUser(ANA, command("update", "/services/shop_web/update", spec)));
        }
        done(new Command.OfUser(ANA, command("rollback", "/services/shop_web/update", spec("", ""))));
    }

    @Test
    void aServiceThatAnAdministratorHasGivenMoreCannotBeChanged() {
        done(command("web", "/services/create", spec("container", "'CapabilityAdd':['ALL']")));
        denied(command("update", "/services/shop_web/update", spec("", "")), "already has more");
    }

    @Test
    void noObjectChangesItsStack() {
        denied(
                command("update", "/configs/bank_a/update", "{'Name':'bank_a','Labels':{%s}}".formatted(OF_SHOP)),
                "--deploy bank");
        denied(
                command("update", "/configs/shop_a/update", "{'Name':'shop_a','Labels':{}}"),
                "com.docker.stack.namespace");
        denied(
                command("new", "/configs/create", "{'Name':'bank_b','Data':'eA==','Labels':{%s}}".formatted(OF_SHOP)),
                "Name bank_b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'IPAM':{'Config':[{'Subnet':'10.9.0.0/24'}]}",
                "'Options':{'com.docker.network.driver.mtu':'1300'}",
                "'Ingress':true"
            })
    void onlyPlainOverlaysAreMade(String member) {
        denied(
                command(
                        "new",
                        "/networks/create",
                        "{'Name':'shop_b','Driver':'overlay','Labels':{%s},%s}".formatted(OF_SHOP, member)),
                member.split("'", 3)[1]);
    }

    @Test
    void aStoredLoginStaysWithItsRegistry() {
        var creation = (Command.CreateService)
                command("web", "/services/create", spec("", "").replace("'web'", "'corp.test/web'"));
        done(new Command.CreateService(creation.id(), creation.spec(), "login"));
        Supplier<String> login = () -> cluster.view
                .revisions()
                .require(cluster.service(creation.id()).revision())
                .registryAuth();
        done(command("update", "/services/shop_web/update", spec("", "").replace("'web'", "'corp.test/web:2'")));
        assertThat(login.get()).isEqualTo("login");
        done(command("update", "/services/shop_web/update", spec("", "").replace("'web'", "'127.0.0.1:8090/x'")));
        assertThat(login.get()).isEmpty();
        cluster.settle();
        done(command("rollback", "/services/shop_web/update", spec("", "")));
        assertThat(login.get()).isEqualTo("login");
    }

    @Test
    void aDeployersAliasIsNobodyElsesAuthService() {
        String network = "'Networks':[{'Target':'shared','Aliases':['web']}]";
        var guarded = (Command.CreateService) command(
                "guarded",
                "/services/create",
                spec("task", network)
                        .replace("shop_web", "bank_site")
                        .replace("'shop'", "'bank','io.panal.https':'bank.test:80','io.panal.https.auth':'web:80/'"));
        var creation = (Command.CreateService) command("web", "/services/create", spec("task", network));
        done(creation.withDeployment(Deployment.NONE.withAuthor(new Deployment.Author("ana", true))));
        assertThat(Routes.served(guarded.spec(), cluster.view).problem()).contains("auth service web is not found");
    }
}
