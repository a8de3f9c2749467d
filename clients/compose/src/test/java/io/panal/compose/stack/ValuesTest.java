package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.compose.tree.Problem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the values of honoured compose keys appear in the stack plan, and that invalid values cause
/// errors.
class ValuesTest {
    private static final Path NOWHERE = Path.of("nowhere");

    private static Planning plan(String yaml, Map<String, String> files) {
        var all = new java.util.TreeMap<>(files);
        all.put("compose.yaml", yaml);
        return new ProjectFolder(NOWHERE, all, Map.of()).plan("shop", "compose.yaml");
    }

    private static Planning planService(String keys) {
        return plan("services: {a: {image: x, %s}, b: {image: x}}".formatted(keys), Map.of("profile.json", "{}"));
    }

    @Test
    void aDotInANetworksKeyBecomesAHyphenUnlessThatJoinsTwoNetworks() {
        String file = "{services: {a: {image: x, networks: [%s]}}, networks: {meet.net: {}, meet-net: {}}}";

        assertThat(servicesJson(plan(file.formatted("meet.net"), Map.of()))).contains("_meet-net");
        assertThat(plan(file.formatted("meet.net, meet-net"), Map.of()).toString())
                .contains("same name in the swarm");
    }

    private static String servicesJson(Planning planning) {
        assertThat(planning).isInstanceOf(Planning.Planned.class);
        return planning instanceof Planning.Planned planned
                ? new String(Codec.JSON.write(planned.plan().services()), StandardCharsets.UTF_8)
                : "";
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            security_opt: [seccomp=unconfined]      | "Privileges":{"Seccomp":{"Mode":"unconfined"}}
            security_opt: ["seccomp:profile.json"]  | "Privileges":{"Seccomp":{"Mode":"custom","Profile":"e30="}}
            security_opt: [apparmor=unconfined]     | "Privileges":{"AppArmor":{"Mode":"disabled"}}
            security_opt: [label=disable]           | "Privileges":{"SELinuxContext":{"Disable":true}}
            devices: [acme.com/tool=1]              | \\"DeviceRequests\\":[{\\"Driver\\":\\"cdi\\",\\"DeviceIDs\\":[\\"acme.com/tool=1\\"]}]
            ports: ["8000-8001:80"]                 | "Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8000,"PublishMode":"ingress"},{"Protocol":"tcp","TargetPort":80,"PublishedPort":8001,
            x-panal-platform: linux/arm64           | "Architecture":"arm64"
            domainname: example.org                 | "Hostname":"{{slice .Task.ID 0 12}}.example.org"
            cpu_quota: 50000                        | "Limits":{"NanoCPUs":500000000}
            mem_limit: 64m, memswap_limit: -1       | "SwapBytes":-1
            mem_limit: 64m, memswap_limit: 64m      | "SwapBytes":0
            links: ["b:database"]                   | "Aliases":["database","b"]
            network_mode: bridge                    | "Networks":[{"Target":"bridge"}]
            tmpfs: ["/run:rw,noexec"]               | "TmpfsOptions":{"Options":[["noexec"]]}
            image: docker.io/library/nginx          | "Image":"nginx:latest"
            image: "127.0.0.1:5000/nginx"           | "Image":"127.0.0.1:5000/nginx:latest"
            environment: {A: "{{json .}} {{.Node.ID}}"} | "Env":["A={{\\"{{\\"}}json .}} {{.Node.ID}}"]
            environment: {A: '{{"{{"}}.Name}}'}     | "Env":["A={{\\"{{\\"}}.Name}}"]
            environment: {A: '{{if .Task.Slot}}a{{end}}'} | "Env":["A={{if .Task.Slot}}a{{end}}"]
            deploy: {restart_policy: {condition: no}} | "RestartPolicy":{"Condition":"none"}
            deploy: {restart_policy: {condition: always}} | "RestartPolicy":{"Condition":"any"}
            volumes: ["/run:/a:rwz,ro"]             | "Target":"/a","ReadOnly":true
            logging: {driver: journald}             | "LogDriver":{"Name":"journald"}
            environment: {VERSION: 3.10, ZIP: 08001} | "Env":["VERSION=3.10","ZIP=08001"]
            """)
    void aKeyIsTranslatedToTheServiceSpec(String keys, String expected) {
        String overriding = keys.startsWith("image:")
                ? servicesJson(plan("services: {a: {%s}}".formatted(keys), Map.of()))
                : servicesJson(planService(keys));

        assertThat(overriding).contains(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            security_opt: [systempaths=unconfined]      | services.a.security_opt: "systempaths=unconfined" is not available for services
            security_opt: [seccomp=missing.json]        | services.a.security_opt: cannot read the seccomp profile missing.json
            pid: "container:b"                          | services.a.pid: "container:b" is not host
            network_mode: none                          | services.a.network_mode: services always have a network
            mem_limit: 64m, memswap_limit: 32m          | services.a.memswap_limit: it limits memory and swap together
            mem_limit: 1m                               | services.a: invalid memory value 1048576: Must be at least 4MiB
            deploy: {mode: global, replicas: 2}         | services.a.deploy.replicas: a global service has one task on each node
            deploy: {mode: global}, scale: 2            | services.a.scale: a global service has one task on each node
            deploy: {mode: global-job, update_config: {delay: 1s}} | services.a.deploy.update_config: jobs have no rolling updates
            deploy: {placement: {constraints: [ssd]}}   | services.a.deploy.placement.constraints: "ssd": constraint expected one operator
            logging: {driver: loki}                     | services.a.logging.driver: Panal has no log driver "loki"
            pull_policy: build, build: {ssh: [default]} | services.a.build.ssh: a stack cannot build with it
            tmpfs: ["/run:size=much"]                   | services.a.tmpfs: "size=much" has no valid value
            """)
    void anInvalidValueIsRejected(String keys, String expected) {
        assertThat(planService(keys))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems().stream().map(Problem::toString))
                                .singleElement()
                                .asString()
                                .contains(expected));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            volumes: [{type: bind, source: /a, target: /a, volume: {subpath: b}}] | no effect on a mount of type bind
            build: ., pull_policy: always                                         | does not build it, because its `pull_policy`
            environment: {A: "{{.Name}}"}                                         | services.a.environment.A: it is not a template
            security_opt: ["label:type:spc_t"]                                    | nodes have no SELinux labels
            restart: "no", deploy: {restart_policy: {delay: 3s}}                  | `deploy.restart_policy` replaces it
            """)
    void aKeyOverriddenByAnotherKeyGetsARemark(String keys, String expected) {
        assertThat(planService(keys))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks())
                                .singleElement()
                                .asString()
                                .contains(expected));
    }

    @Test
    void theExportedPlatformGetsAWarningOnlyWhereItIsNotRead() {
        assertThat(planService("x-panal-platform: linux/arm64, deploy: {x-panal-platform: linux/arm64}"))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks())
                                .singleElement()
                                .asString()
                                .contains("services.a.deploy.x-panal-platform"));
    }

    @Test
    void theOptionsOfANetworkAreRefusedOrGetARemark() {
        String yaml = "services: {a: {image: x}}\nnetworks: {default: {driver_opts: {com.docker.network.%s}}}";

        assertThat(plan(yaml.formatted("advertise_addr_ms: 200"), Map.of()))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems())
                                .singleElement()
                                .asString()
                                .contains("advertise_addr_ms is not supported"));
        assertThat(plan(yaml.formatted("host_ipv4: 192.0.2.1"), Map.of()))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks())
                                .singleElement()
                                .asString()
                                .contains("host_ipv4 is ignored"));
    }

    @Test
    void anUnsupportedVolumeDriverIsRejectedWithItsLine() {
        String yaml = "services: {a: {image: x, volumes: ['v:/v']}}\nvolumes:\n  v:\n    driver: rexray";

        assertThat(plan(yaml, Map.of()))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems())
                                .singleElement()
                                .asString()
                                .contains(":4:5: volumes.v.driver: Panal has no volume driver \"rexray\""));
    }

    @Test
    void aDotInANameBecomesAHyphenExceptInDns() {
        String yaml = "services: {app.test: {image: x}, %s: {image: x, depends_on: [app.test]}}";

        assertThat(servicesJson(plan(yaml.formatted("b"), Map.of())))
                .contains("\"Name\":\"shop_app-test\"", "\"Aliases\":[\"app.test\"]", "{\\\"shop_app-test\\\":");
        assertThat(plan(yaml.formatted("app-test"), Map.of())).isInstanceOf(Planning.Refused.class);
    }

    @Test
    void aJobWithAnEmptyScheduleIsRefused() {
        String yaml = "{services: {a: {image: x}}, jobs: {purge: {image: x, triggers: {schedule: [%s]}}}}";

        assertThat(plan(yaml.formatted(""), Map.of())).isInstanceOf(Planning.Refused.class);
        assertThat(plan(yaml.formatted("'0 3 * * *'"), Map.of())).isInstanceOf(Planning.Planned.class);
    }

    @Test
    void aServiceThatOthersWaitForToCompleteIsAJob() {
        String yaml = """
                services:
                  web: {image: x, depends_on: {migrate: {condition: service_completed_successfully}}}
                  migrate: {image: x, restart: %s}
                """;

        assertThat(servicesJson(plan(yaml.formatted("on-failure"), Map.of())))
                .contains("\"Mode\":{\"ReplicatedJob\":{}}");
        assertThat(plan(yaml.formatted("always"), Map.of())).isInstanceOf(Planning.Refused.class);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            file: empty           | it is empty
            file: long            | the limit is 1024000
            file: missing         | missing does not exist
            environment: MISSING  | the variable MISSING is not set
            labels: {}            | it has no content
            """)
    void aConfigRequiresContentThatASwarmCanStore(String source, String reason) {
        String yaml = "{services: {a: {image: x, configs: [c]}}, configs: {c: {%s}}}".formatted(source);

        assertThat(plan(yaml, Map.of("empty", "", "long", "x".repeat(1_024_000))))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems())
                                .extracting(Problem::message)
                                .singleElement()
                                .asString()
                                .contains(reason));
    }

    @Test
    void twoServicesCannotBePublishedAtOnePort() {
        String yaml = "services: {a: {image: x, ports: [\"80:80\"]}, b: {image: x, ports: [\"%s\"]}}";

        assertThat(plan(yaml.formatted("80:80/udp"), Map.of())).isInstanceOf(Planning.Planned.class);
        assertThat(plan(yaml.formatted("80:8080"), Map.of()))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems())
                                .singleElement()
                                .asString()
                                .contains("services.b.ports: service a already publishes port 80/tcp"));
    }

    @ParameterizedTest(name = "{0} beside 127.0.0.1:80:80")
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.2:80:80    | "Name":"@127.0.0.2"
            [0:0::1]:80:80     | "Name":"@::1"
            127.0.0.1:80:81    | service a already publishes port 80/tcp
            [::]:80:80         | service a already publishes port 80/tcp
            localhost:81:80    | is not an address that a node can have
            [fe80::1]:81:80    | is not an address that a node can have
            [::1]:81:80/udp    | UDP ports cannot be published on ::1
            """)
    void aPortIsPublishedOnceOnEachAddress(String port, String expected) {
        String yaml = "services: {a: {image: x, ports: [\"127.0.0.1:80:80\"]}, b: {image: x, ports: [\"%s\"]}}";

        assertThat(
                        switch (plan(yaml.formatted(port), Map.of())) {
                            case Planning.Planned planned ->
                                Codec.JSON.tree(planned.plan().services()).toString();
                            case Planning.Refused refused -> refused.problems().toString();
                        })
                .contains(expected);
    }

    @Test
    void unreferencedNetworksConfigsAndSecretsAreNotCreated() {
        Planning planning = plan("""
                services: {a: {image: x}}
                networks: {n: {}}
                configs: {c: {file: missing}}
                secrets: {s: {file: missing}}
                """, Map.of());

        assertThat(planning).isInstanceOfSatisfying(Planning.Planned.class, planned -> {
            assertThat(planned.plan().networks())
                    .extracting(network -> network.name())
                    .isEqualTo(List.of("shop_default"));
            assertThat(planned.plan().configs()).isEmpty();
            assertThat(planned.plan().secrets()).isEmpty();
        });
    }

    @Test
    void aJobsScheduleBecomesALabel() {
        String yaml = "jobs: {j: {image: x, triggers: {schedule: [{cron: \"%s\", timezone: Europe/Madrid}]}}}";

        assertThat(servicesJson(plan(yaml.formatted("0 3 * * *"), Map.of())))
                .contains(
                        "\"io.panal.schedule\":\"{\\\"cron\\\":\\\"0 3 * * *\\\",\\\"time_zone\\\":\\\"Europe/Madrid\\\"")
                .contains("\"Mode\":{\"ReplicatedJob\":{}}");
        assertThat(plan(yaml.formatted("0 3 * *"), Map.of())).isInstanceOf(Planning.Refused.class);
    }

    @Test
    void aManuallyTriggeredJobIsDeployedWithAScheduleThatNeverFires() {
        Planning planning =
                plan("{services: {a: {image: x}}, jobs: {j: {image: x, triggers: {manual: true}}}}", Map.of());

        assertThat(servicesJson(planning)).contains("shop_a", "shop_j", "@manual");
        assertThat(planning)
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks()).isEmpty());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            deploy: {rollback_config: {failure_action: rollback}} | never rolled back
            depends_on: [elsewhere]                              | does not wait for it
            links: [elsewhere]                                   | the link is ignored
            links: ["b:a"]                                       | service a already has the name "a"
            """)
    void anUnsupportedValueThatDockerSwarmAcceptsOnlyGetsAWarning(String keys, String warning) {
        assertThat(planService(keys))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks().toString()).contains(warning));
        assertThat(servicesJson(planService(keys))).doesNotContain("elsewhere");
    }

    @Test
    void replicasShareTheirContainerName() {
        assertThat(servicesJson(planService("container_name: shared, deploy: {replicas: 2}")))
                .contains("\"shared\"", "\"Replicas\":2");
    }

    @Test
    void aScheduledJobAcceptsDeployKeysButStaysAJob() {
        String yaml = "jobs: {a: {image: x, triggers: {schedule: ['0 3 * * *']}, deploy: {%s}}}";

        assertThat(servicesJson(plan(yaml.formatted("placement: {constraints: [node.role==manager]}"), Map.of())))
                .contains("node.role==manager", "ReplicatedJob");
        assertThat(servicesJson(plan(yaml.formatted("mode: global-job"), Map.of())))
                .contains("GlobalJob");
        assertThat(plan(yaml.formatted("mode: global"), Map.of()).toString()).contains("replicated-job or global-job");
    }
}
