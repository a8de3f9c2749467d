package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceExtensions;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ExtraLimits;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.specification.Capabilities;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.RuntimeProcess;
import io.panal.containers.specification.RuntimeSpecification;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.ImageDocuments;
import io.panal.core.engine.HostRequests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/// Verifies how container plans are stored and translated for runc: users, signals, capabilities, environment
/// variables and cgroup limits.
class PlansTest {
    private static final Accounts ACCOUNTS = new Accounts(
            "root:x:0:0:root:/root:/bin/sh\nweb:x:33:34::/var:/bin/false\nbroken\n",
            "root:x:0:\nstaff:x:50:web,other\nweb:x:34:\n");

    @ParameterizedTest(name = "{0} runs as {1}:{2} with {3}")
    @CsvSource(delimiter = '|', textBlock = """
            ''       | 0    | 0    | 0
            root     | 0    | 0    | 0
            web      | 33   | 34   | 34 50
            33       | 33   | 34   | 34 50
            web:50   | 33   | 50   | 50
            web:root | 33   | 0    | 0
            1234     | 1234 | 0    | 0
            1:2      | 1    | 2    | 2
            """)
    void usersAreResolvedAsDockerDoes(String requested, long uid, long gid, String groups) throws Exception {
        var identity = ACCOUNTS.resolve(requested, List.of());

        assertThat(identity.uid()).isEqualTo(uid);
        assertThat(identity.gid()).isEqualTo(gid);
        assertThat(identity.groups())
                .isEqualTo(Stream.of(groups.split(" ")).map(Long::parseLong).toList());
    }

    /// Verifies that an exec process inherits the security settings of the container's main process. The test's
    /// kernel may have neither AppArmor nor SELinux, so the test checks the specification for runc.
    @ParameterizedTest(name = "privileged: {0}")
    @CsvSource({"false", "true"})
    void anExecInheritsTheConfinementOfTheMainProcess(boolean privileged) throws Exception {
        var first = JsonMapper.shared().readTree("""
                {"args": ["first"], "user": {"uid": 0, "gid": 0}, "consoleSize": {"height": 1, "width": 1},
                 "apparmorProfile": "panal-default", "selinuxLabel": "label", "noNewPrivileges": true, "oomScoreAdj": 5,
                 "rlimits": [{"type": "RLIMIT_NOFILE", "soft": 10, "hard": 20}],
                 "capabilities": {"bounding": ["CAP_KILL"], "effective": ["CAP_KILL"]}}
                """);
        var plan = new ExecPlan(
                List.of("sh"),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                privileged,
                Optional.empty());

        var further = Executions.buildProcess(first, plan, Optional.of(ACCOUNTS.resolve("web", List.of())), 0b11);

        for (String key : List.of("apparmorProfile", "selinuxLabel", "noNewPrivileges", "oomScoreAdj", "rlimits")) {
            assertThat(further.get(key)).as(key).isEqualTo(first.required(key));
        }
        assertThat(further.at("/capabilities/bounding")).hasSize(privileged ? 2 : 1);
        assertThat(further.at("/capabilities/effective")).isEmpty();
        assertThat(further.has("consoleSize")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1000", "01000", "+1000", "1000:1000"})
    void aNumericUserOrGroupIsAlwaysAnId(String requested) throws Exception {
        var accounts = new Accounts(requested.split(":", 2)[0] + ":x:0:0\nweb:x:1000:1000\n", "1000:x:0:\n");

        assertThat(accounts.resolve(requested, List.of("1000")))
                .isEqualTo(new Accounts.Identity(1000, 1000, List.of(1000L)));
    }

    @ParameterizedTest
    @CsvSource({"-1", "4294967295", "4294967296", "99999999999999999999"})
    void aUidOutOfRangeIsNotResolvedAsAName(String requested) {
        assertThatThrownBy(() -> new Accounts(requested + ":x:0:0\n", "").resolve(requested, List.of()))
                .hasMessageContaining("must be in range");
    }

    @Test
    void anUnknownUserIsRefused() {
        assertThatThrownBy(() -> ACCOUNTS.resolve("nobody", List.of()))
                .hasMessage("unable to find user nobody: no matching entries in passwd file");
    }

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource({"TERM,15", "SIGKILL,9", "sigint,2", "10,10", "RTMIN+3,37", "SYS,31", "RTMAX-1,63", "IOT,6"})
    void signalsAreParsedByNameOrNumber(String text, int number) throws Exception {
        assertThat(Signals.parse(text)).isEqualTo(number);
    }

    @ParameterizedTest
    @CsvSource({"0", "BEE", "SIG", "RTMIN+16"})
    void anInvalidSignalIsRejected(String text) {
        assertThatThrownBy(() -> Signals.parse(text)).hasMessage("invalid signal: " + text);
    }

    @Test
    void addedAndDroppedCapabilitiesAreCombined() throws Exception {
        var plan =
                new SecurityPlan(false, false, false, true, List.of("net_admin"), List.of("ALL"), List.of(), Map.of());

        assertThat(Capabilities.of(plan, -1)).containsExactly("CAP_NET_ADMIN");
        var almostAll =
                new SecurityPlan(false, false, false, true, List.of("ALL"), List.of("NET_RAW"), List.of(), Map.of());
        assertThat(Capabilities.of(almostAll, -1)).contains("CAP_SYS_ADMIN").doesNotContain("CAP_NET_RAW");
        assertThat(Capabilities.of(SecurityPlan.standard(), -1)).hasSize(14).contains("CAP_CHOWN");
        assertThat(Capabilities.of(SecurityPlan.standard(), 1)).containsExactly("CAP_CHOWN");
    }

    @ParameterizedTest(name = "entrypoint {0} command {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ''  | ''  | image-entry image-command
            ''  | mine| image-entry mine
            own | ''  | own
            own | mine| own mine
            """)
    void anEntrypointOverrideDiscardsTheImagesCommand(String entrypoint, String command, String expected)
            throws Exception {
        var image = new ImageConfiguration.ImageProcess(
                List.of("image-entry"), List.of("image-command"), List.of(), "", "", "");
        var plan = new ProcessPlan(
                list(entrypoint),
                list(command),
                List.of(),
                java.util.Optional.empty(),
                java.util.Optional.empty(),
                java.util.Optional.empty(),
                false,
                false,
                Optional.empty());

        assertThat(String.join(" ", RuntimeProcess.arguments(plan, image))).isEqualTo(expected);
    }

    private static java.util.Optional<List<String>> list(String text) {
        return text.isEmpty() ? java.util.Optional.empty() : java.util.Optional.of(List.of(text));
    }

    @Test
    void laterVariablesReplaceEarlierOnes() {
        var environment = RuntimeProcess.environment(
                "bee", false, List.of(List.of("A=1", "B=2"), List.of("A=3", "B", "PATH=/x")));

        assertThat(environment).containsExactly("PATH=/x", "HOSTNAME=bee", "A=3");
    }

    @Test
    void aPlanSurvivesASerializationRoundTrip() {
        var id = "ab".repeat(32);
        var request = HostRequests.readContainerCreate("""
                {"Image": "image:1", "ExposedPorts": {"80/tcp": {}}, "Healthcheck": {"Interval": 1000000},
                 "HostConfig": {"MaskedPaths": [], "Init": false, "MemorySwappiness": 0, "Tmpfs": {"/t": ""}}}
                """, 51).body();
        var plan = ContainerPlan.of(id, "web", "image:1")
                .withMounts(List.of(
                        new MountPlan.Bind("/a", "/b", true, ""),
                        new MountPlan.Volume("/c", "/d", false, true, Optional.empty(), true),
                        new MountPlan.Memory("/e", 5, 0)))
                .withLabels(Map.of("io.panal.task", "x"))
                .withOrigin(new ContainerOrigin(
                        new Owner.OfTask(
                                new Id<>("t1"),
                                new Id<>("s1"),
                                List.of(new PortConfig(
                                        "web", PortConfig.Protocol.TCP, 80, 8080, PortConfig.PublishMode.HOST)),
                                ServiceExtensions.Hooks.NONE,
                                List.of(new Owner.OfTask.Network("n1", "back", "10.0.1.7")),
                                "shared",
                                true,
                                "shop"),
                        request.config(),
                        request.hostConfig(),
                        Map.of()));
        plan = plan.withHost(plan.host()
                .withNetwork(new NetworkPlan.Joined("/run/netns/x"))
                .withLimits(new ContainerLimits(1, 2, 3, 4, List.of(new ContainerLimits.Ulimit("nofile", 1, -1)))));

        var json = ContainerRecords.JSON.writeValueAsBytes(new ContainerRecords.StoredPlan(plan, "sha256:1"));

        assertThat(ContainerRecords.JSON.readValue(json, ContainerRecords.StoredPlan.class))
                .isEqualTo(new ContainerRecords.StoredPlan(plan, "sha256:1"));
    }

    @Test
    void extraLimitsAreWrittenForCgroupV1AndV2() {
        var fine = new ExtraLimits(512, 50_000, "0-1", "0", 96, 32, Optional.of(5L), true, Optional.of(300));
        var limits = new ContainerLimits(500_000_000, 64, 0, 0, List.of(), Optional.of(fine));
        var memory = "{\"limit\":64,\"swap\":96,\"reservation\":32%s}";

        var first = RuntimeSpecification.limits(limits, new HostFeatures(false, true, -1, false));
        var second = RuntimeSpecification.limits(limits, new HostFeatures(true, true, -1, false));

        assertThat(first.path("memory").toString())
                .isEqualTo(memory.formatted(",\"swappiness\":5,\"disableOOMKiller\":true"));
        assertThat(first.path("blockIO").toString()).isEqualTo("{\"weight\":300}");
        assertThat(second.path("memory").toString()).isEqualTo(memory.formatted(""));
        assertThat(second.path("cpu").toString())
                .isEqualTo("{\"period\":50000,\"quota\":25000,\"shares\":512,\"cpus\":\"0-1\",\"mems\":\"0\"}");
    }

    @Test
    void eachLayersSnapshotIsNamedByItsChainId() {
        assertThat(ImageDocuments.chainIds(List.of("sha256:a", "sha256:b")))
                .containsExactly(
                        "sha256:a",
                        ImageDocuments.digest("sha256:a sha256:b".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }
}
