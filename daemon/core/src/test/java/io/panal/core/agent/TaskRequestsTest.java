package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.host.ContainerConfig;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.HostConfig;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that a task's spec is translated into the container create request that `docker run` would send.
class TaskRequestsTest {
    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }

    private static CreateContainer request(String container, String task, String wishes, List<PortConfig> ports) {
        var order = new Assignment(
                new Id<>("t1"),
                2,
                TaskState.RUNNING,
                new Assignment.ServiceIdentity(new Id<>("s1"), "web", Map.of()),
                read("{%s 'ContainerSpec':{%s 'Image':'web:1'}}".formatted(task, container), TaskSpec.class),
                Optional.of(new TaskExtensions(Hooks.NONE, read(wishes, ServiceHostOptions.class))),
                ports,
                List.of(),
                false,
                false,
                Map.of(),
                "",
                "",
                List.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty());
        return TaskRequests.of(
                order,
                new Id<>("n1"),
                read("{'Hostname':'one','Platform':{},'Resources':{},'Engine':{}}", Node.Description.class));
    }

    private static void assertField(CreateContainer request, String field, String value) {
        assertThat(Codec.JSON.tree(request).at(field)).hasToString(value.replace('\'', '"'));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'Command':['a'],'Args':['b']                        | /Entrypoint             | ['a']
            'Command':['a'],'Args':['b']                        | /Cmd                    | ['b']
            'Hostname':'{{.Node.Hostname}}-{{.Task.Slot}}'      | /Hostname               | 'one-2'
            'Env':['A={{.Service.Name}}']                       | /Env                    | ['A=web']
            'Mounts':[{'Source':'/{{.Task.ID}}','Target':'/d'}] | /HostConfig/Mounts      | [{'Type':'bind','Source':'/t1','Target':'/d'}]
            'Mounts':[{'Source':'/d','Target':'/{{.Task.Slot}}'}] | /HostConfig/Mounts/0/Target | '/2'
            'Mounts':[{'Type':'volume','Target':'/d','VolumeOptions':{'DriverConfig':{'Options':{'device':':/{{.Task.Slot}}'}}}}] | /HostConfig/Mounts/0/VolumeOptions/DriverConfig/Options | {'device':':/2'}
            'Labels':{'com.docker.swarm.task.id':'x'}           | /Labels/com.docker.swarm.task.id | 't1'
            'Hosts':['10.0.0.1  db pg','::1 six']               | /HostConfig/ExtraHosts  | ['db pg:10.0.0.1','six:::1']
            'DNSConfig':{'Options':['ndots:2']}                 | /HostConfig/DnsOptions  | ['ndots:2']
            'StopGracePeriod':1500000000                        | /StopTimeout            | 2
            'Init':false                                        | /HostConfig/Init        | false
            'Privileges':{'Seccomp':{'Mode':'custom','Profile':'e30='}} | /HostConfig/SecurityOpt | ['seccomp={}']
            'Privileges':{'Seccomp':{'Mode':'unconfined'}}      | /HostConfig/SecurityOpt | ['seccomp=unconfined']
            'Privileges':{'AppArmor':{'Mode':'disabled'}}       | /HostConfig/SecurityOpt | ['apparmor=unconfined']
            'Privileges':{'Seccomp':{'Mode':'default'},'AppArmor':{'Mode':'default'}} | /HostConfig/SecurityOpt | ``
            """)
    void aSpecBecomesTheFieldsOfDockerRun(String container, String field, String value) {
        assertField(request(container + ",", "", "{}", List.of()), field, value);
    }

    @ParameterizedTest(name = "{0} more: {1} together")
    @CsvSource({"16, 80", "0, 64", "-1, -1"})
    void swapIsAddedToMemory(long swap, String together) {
        String task = "'Resources':{'Limits':{'MemoryBytes':64},'SwapBytes':%d},".formatted(swap);

        assertField(request("", task, "{}", List.of()), "/HostConfig/MemorySwap", together);
    }

    @Test
    void hostOptionsAndPortsKeepTheirValues() {
        String devices = "[{'Count':-1,'Capabilities':[['gpu']]}]";
        List<PortConfig> ports = List.of(
                new PortConfig("", PortConfig.Protocol.UDP, 53, 5353, PortConfig.PublishMode.HOST),
                new PortConfig("", PortConfig.Protocol.UDP, 53, 5354, PortConfig.PublishMode.HOST));

        CreateContainer request = request("", "", "{'PidMode':'host','DeviceRequests':%s}".formatted(devices), ports);

        assertField(request, "/HostConfig/PidMode", "'host'");
        assertField(request, "/HostConfig/DeviceRequests", devices);
        assertField(request, "/ExposedPorts", "{'53/udp':{}}");
        assertThat(request.hostConfig().portBindings().get("53/udp"))
                .extracting(HostConfig.PortBinding::hostPort)
                .containsExactly("5353", "5354");
    }

    @Test
    void anUnknownPlaceholderIsRefused() {
        assertThatThrownBy(() -> request("'Env':['A={{.Nothing}}'],", "", "{}", List.of()))
                .hasMessageStartingWith("expanding env failed: A");
    }

    @Test
    void aHookKeepsItsTasksConfinementButNotItsLabels() {
        CreateContainer task = request(
                "'Command':['a'],'Env':['A=1'],'User':'5','CapabilityDrop':['ALL'],'ReadOnly':true,",
                "",
                "{}",
                List.of());
        var hook = new Hook(List.of("b"), "", false, "", List.of("B=2"), "other", false);

        CreateContainer request = TaskRequests.ofHook(task.config(), task.hostConfig(), hook);

        assertThat(request.hostConfig()).isEqualTo(task.hostConfig());
        assertThat(request.config().labels()).isEmpty();
        assertThat(request.config().command())
                .isEqualTo(new ContainerConfig.Command(
                        Optional.empty(), List.of("b"), List.of("A=1", "B=2"), "", "5", "", Optional.empty()));
    }
}
