package io.panal.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.host.ConnectContainer;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.CreateExecution;
import io.panal.api.host.CreateVolume;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.api.host.UpdateContainer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies how [HostRequests] parses the JSON bodies of container, exec, volume and network requests, for each
/// API version.
class HostRequestsTest {
    private static final int NEWEST_API_MINOR = 52;

    /// The request body that docker 28.5 sends for `docker run busy:1 true`. Compose 2.40 sends null where this
    /// body has an empty list.
    private static final String DOCKER_RUN_REQUEST = """
            {'Hostname':'','Domainname':'','User':'','AttachStdin':false,'AttachStdout':true,'AttachStderr':true,'Tty':false,
            'OpenStdin':false,'StdinOnce':false,'Env':null,'Cmd':['true'],'Image':'busy:1','Volumes':{},'WorkingDir':'',
            'Entrypoint':null,'OnBuild':null,'Labels':{},'HostConfig':{'Binds':null,'ContainerIDFile':'',
            'LogConfig':{'Type':'','Config':{}},'NetworkMode':'default','PortBindings':{},
            'RestartPolicy':{'Name':'no','MaximumRetryCount':0},'AutoRemove':true,'VolumeDriver':'','VolumesFrom':null,
            'ConsoleSize':[0,0],'CapAdd':null,'CapDrop':null,'CgroupnsMode':'','Dns':[],'DnsOptions':[],'DnsSearch':[],
            'ExtraHosts':null,'GroupAdd':null,'IpcMode':'','Cgroup':'','Links':null,'OomScoreAdj':0,'PidMode':'',
            'Privileged':false,'PublishAllPorts':false,'ReadonlyRootfs':false,'SecurityOpt':null,'UTSMode':'','UsernsMode':'',
            'ShmSize':0,'Isolation':'','CpuShares':0,'Memory':0,'NanoCpus':0,'CgroupParent':'','BlkioWeight':0,
            'BlkioWeightDevice':[],'BlkioDeviceReadBps':[],'BlkioDeviceWriteBps':[],'BlkioDeviceReadIOps':[],
            'BlkioDeviceWriteIOps':[],'CpuPeriod':0,'CpuQuota':0,'CpuRealtimePeriod':0,'CpuRealtimeRuntime':0,'CpusetCpus':'',
            'CpusetMems':'','Devices':[],'DeviceCgroupRules':null,'DeviceRequests':null,'MemoryReservation':0,'MemorySwap':0,
            'MemorySwappiness':-1,'OomKillDisable':false,'PidsLimit':0,'Ulimits':[],'CpuCount':0,'CpuPercent':0,
            'IOMaximumIOps':0,'IOMaximumBandwidth':0,'MaskedPaths':null,'ReadonlyPaths':null},
            'NetworkingConfig':{'EndpointsConfig':{'default':{'IPAMConfig':null,'Links':null,'Aliases':null,'MacAddress':'',
            'DriverOpts':null,'GwPriority':0,'NetworkID':'','EndpointID':'','Gateway':'','IPAddress':'','IPPrefixLen':0,
            'IPv6Gateway':'','GlobalIPv6Address':'','GlobalIPv6PrefixLen':0,'DNSNames':null}}}}""";

    private static HostRequests.ParsedBody<CreateContainer> parseCreateRequest(String body, int minor) {
        return HostRequests.readContainerCreate(body.replace('\'', '"'), minor);
    }

    private static CreateContainer parseCreateRequest(String body) {
        return parseCreateRequest(body, NEWEST_API_MINOR).body();
    }

    private static <T extends Record> T read(String body, Class<T> type) {
        return HostRequests.read(body.replace('\'', '"'), type).body();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'HostConfig':{'ReadonlyRootfs':true,'CapDrop':['A']},'HostConfig':{'CapDrop':['ALL']}}",
                "{'HostConfig':{'ReadonlyRootfs':true},'hostconfig':{'capdrop':['ALL']}}",
                "{'HostConfig':{'ReadonlyRootfs':true,'readonlyrootfs':null,'CapDrop':['ALL']}}"
            })
    void aDuplicateFieldDoesNotDropEarlierRestrictions(String body) {
        HostConfig read = parseCreateRequest(body).hostConfig();

        assertThat(read.files().readonlyRootfs()).isTrue();
        assertThat(read.rights().capDrop()).containsExactly("ALL");
    }

    @Test
    void defaultFieldsOfClientsAreAcceptedWithoutWarnings() {
        HostRequests.ParsedBody<CreateContainer> read = parseCreateRequest(DOCKER_RUN_REQUEST, NEWEST_API_MINOR);

        assertThat(read.warnings()).isEmpty();
        assertThat(read.body().config().command().cmd()).containsExactly("true");
        assertThat(read.body().config().streams().attachStdout()).isTrue();
        assertThat(read.body().hostConfig().namespaces().networkMode()).isEqualTo("default");
        assertThat(read.body().hostConfig().rights().maskedPaths()).isEmpty();
        assertThat(read.body().networkingConfig().endpointsConfig()).containsKey("default");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'HostConfig':{'StorageOpt':{'size':'1G'}}} | --storage-opt is not supported",
                "{'HostConfig':{'UsernsMode':'remap'}} | --userns remap is not supported",
                "{'HostConfig':{'Isolation':'hyperv'}} | --isolation hyperv is not supported",
                "{'HostConfig':{'CpuRealtimePeriod':1000}} | --cpu-rt-period 1000 is not supported",
            })
    void anUnsupportedOptionIsRejectedByName(String body, String text) {
        assertThatThrownBy(() -> parseCreateRequest(body)).hasMessageContaining(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'Sandbox':'strict'} | Sandbox is ignored: this request has no such field.",
                "{'Dns':['192.0.2.1']} | Dns is ignored: it belongs in HostConfig.",
                "{'memory':67108864} | memory is ignored: it belongs in HostConfig.",
                "{'HostConfig':{'LxcConf':{'a':'b'}}} | HostConfig.LxcConf is ignored: this request has no such field.",
                "{'hostConfig':{'restartPolicy':{'names':'always'}}} | HostConfig.RestartPolicy.names is ignored",
                "{'NetworkingConfig':{'EndpointsConfig':{'a':{'Speed':1},'b':{'Speed':2}}}} | NetworkingConfig.EndpointsConfig.Speed is ignored",
            })
    void aFieldThatDockerIgnoresGetsAWarningAndHasNoEffect(String body, String text) {
        HostRequests.ParsedBody<CreateContainer> read = parseCreateRequest(body, NEWEST_API_MINOR);

        assertThat(read.warnings()).singleElement().asString().startsWith(text);
        assertThat(read.body().hostConfig().names().dns()).isEmpty();
        assertThat(read.body().hostConfig().resources().memory()).isZero();
    }

    @Test
    void nullStandsForANetworkWithoutSettings() {
        assertThat(parseCreateRequest("{'NetworkingConfig':{'EndpointsConfig':{'a':null}}}", 43)
                        .body()
                        .networkingConfig()
                        .endpointsConfig())
                .containsEntry("a", EndpointConfig.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[] | array into Go value of type container.CreateRequest",
                "{'Image':5} | number into Go struct field CreateRequest.Image of type string",
                "{'HostConfig':{'Privileged':'no'}} | string into Go struct field CreateRequest.HostConfig.Privileged of type bool",
                "{'HostConfig':{'Memory':5.5}} | number 5.5 into Go struct field CreateRequest.HostConfig.Memory of type int64",
                "{'HostConfig':{'RestartPolicy':'always'}} | string into Go struct field CreateRequest.HostConfig.RestartPolicy of type container.RestartPolicy",
            })
    void aValueOfTheWrongTypeIsRejectedWithDockersMessage(String body, String text) {
        assertThatThrownBy(() -> parseCreateRequest(body)).hasMessage("invalid JSON: json: cannot unmarshal " + text);
    }

    @Test
    void fieldNamesAreCaseInsensitive() {
        CreateContainer body = parseCreateRequest("""
                {'env':['A=1'],'healthcheck':{'test':['NONE']},'hostconfig':{'privileged':true,'Restartpolicy':{'name':'always'},
                'logConfig':{'type':'none'},'portBindings':{'80/tcp':[{'hostPort':'8080'}]}}}""");

        assertThat(body.config().command().env()).containsExactly("A=1");
        assertThat(body.config().healthcheck().orElseThrow().test()).containsExactly("NONE");
        assertThat(body.hostConfig().rights().privileged()).isTrue();
        assertThat(body.hostConfig().restartPolicy().orElseThrow().name()).isEqualTo("always");
        assertThat(body.hostConfig().logConfig().orElseThrow().type()).isEqualTo("none");
        assertThat(body.hostConfig().portBindings().get("80/tcp").getFirst().hostPort())
                .isEqualTo("8080");
    }

    @Test
    void aStringIsAcceptedAsAListWhereDockerAllowsIt() {
        CreateContainer body = parseCreateRequest("{'Cmd':'id','HostConfig':{'CapAdd':'NET_ADMIN'}}");

        assertThat(body.config().command().cmd()).containsExactly("id");
        assertThat(body.hostConfig().rights().capAdd()).containsExactly("NET_ADMIN");
        assertThatThrownBy(() -> parseCreateRequest("{'Env':'A=1'}")).hasMessageContaining("of type []string");
    }

    @Test
    void optionsThatLinuxLacksAreIgnoredWithAWarning() {
        assertThat(parseCreateRequest("{'HostConfig':{'KernelMemory':67108864,'CpuPercent':50}}", NEWEST_API_MINOR)
                        .warnings())
                .containsExactly(
                        "--kernel-memory is ignored: current kernels have no such limit.",
                        "--cpu-percent is ignored: only Windows containers use it.");
    }

    @Test
    void clientInternalFieldsAreAccepted() {
        assertThatCode(() -> {
                    read("{'containerId':'4f1c','Cmd':['id'],'AttachStdout':true}", CreateExecution.class);
                    parseCreateRequest("{'name':'web','platform':'linux/amd64','Image':'busy:1'}");
                })
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "''", "0", "false", "[]", "{}", "{'Size':0}"})
    void anUnknownFieldWithAZeroValueGetsNoWarning(String value) {
        assertThat(parseCreateRequest("{'HostConfig':{'OfTomorrow':%s}}".formatted(value), NEWEST_API_MINOR)
                        .warnings())
                .isEmpty();
    }

    @Test
    void anUpdateWarnsAboutCreateOnlyOptions() {
        assertThat(HostRequests.read("{\"devices\":[{\"PathOnHost\":\"/dev/null\"}]}", UpdateContainer.class)
                        .warnings())
                .containsExactly("--device is ignored: it cannot be changed after the container was created.");
        assertThat(read("{'PidsLimit':0,'MemorySwappiness':-1}", UpdateContainer.class)
                        .resources()
                        .pidsLimit())
                .isEqualTo(Optional.of(0L));
    }

    @Test
    void anEmptyBodyIsAcceptedExceptForContainerCreation() {
        assertThat(read("", CreateVolume.class).name()).isEmpty();
        assertThat(read("null", ConnectContainer.class).endpointConfig()).isEmpty();
        assertThatThrownBy(() -> parseCreateRequest("")).hasMessage("invalid JSON: got EOF while reading request body");
        assertThatThrownBy(() -> parseCreateRequest("{'Image'")).hasMessageStartingWith("invalid JSON: ");
    }

    @Test
    void anOlderClientGetsTheBehaviourOfItsApiVersion() {
        String body = """
                {'Healthcheck':{'StartInterval':5000000000},'HostConfig':{'AutoRemove':true,'Mounts':[
                {'Type':'bind','Target':'/a','ReadOnly':true,'BindOptions':{'CreateMountpoint':true},'VolumeOptions':{'NoCopy':true}}]},
                'NetworkingConfig':{'EndpointsConfig':{'a':{'MacAddress':'02:42:ac:11:00:02'}}}}""";

        CreateContainer old = parseCreateRequest(body, 24).body();

        var mount = old.hostConfig().files().mounts().getFirst();
        assertThat(old.hostConfig().autoRemove()).isFalse();
        assertThat(old.config().healthcheck().orElseThrow().startInterval()).isEmpty();
        assertThat(mount.volumeOptions()).isEmpty();
        assertThat(mount.bindOptions().orElseThrow().createMountpoint()).isFalse();
        assertThat(mount.bindOptions().orElseThrow().readOnlyNonRecursive()).isTrue();
        assertThat(old.networkingConfig().endpointsConfig().get("a").macAddress())
                .isEmpty();
        assertThatThrownBy(() -> parseCreateRequest(body))
                .hasMessage("VolumeOptions must not be specified on mount type \"bind\"");
    }

    @Test
    void aHostConfigSurvivesASerializationRoundTrip() {
        var hostConfig = parseCreateRequest("""
                {'Image':'a','HostConfig':{'MaskedPaths':[],'PidsLimit':5,'Init':false,'Memory':7000000,'Dns':['1.1.1.1'],
                'Devices':[{'PathOnHost':'/dev/null'}],'Tmpfs':{'/t':''}}}""").hostConfig();
        var tree = Codec.JSON.tree(hostConfig);

        assertThat(HostRequests.readTrustedPart(tree, HostConfig.class)).isEqualTo(hostConfig);
        assertThat(List.copyOf(tree.propertyNames()))
                .containsExactlyInAnyOrder("MaskedPaths", "PidsLimit", "Init", "Memory", "Dns", "Devices", "Tmpfs");
    }

    @Test
    void imageMountsAndGatewayPriorityRequireApi148() {
        String mount = "{'Image':'a','HostConfig':{'Mounts':[{'Type':'image','Source':'b','Target':'/c'}]}}";
        String way = "{'Image':'a','NetworkingConfig':{'EndpointsConfig':{'n':{'GwPriority':5}}}}";

        assertThat(parseCreateRequest(mount)
                        .hostConfig()
                        .files()
                        .mounts()
                        .getFirst()
                        .type())
                .isEqualTo("image");
        assertThatThrownBy(() -> parseCreateRequest(mount, 47))
                .hasMessage("Mount type \"Image\" needs API v1.48 or newer");
        assertThat(parseCreateRequest(way)
                        .networkingConfig()
                        .endpointsConfig()
                        .get("n")
                        .gwPriority())
                .isEqualTo(5);
        assertThat(parseCreateRequest(way, 47)
                        .body()
                        .networkingConfig()
                        .endpointsConfig()
                        .get("n")
                        .gwPriority())
                .isZero();
    }

    @Test
    void anEmptyPortBindingGetsADeprecationWarningSinceApi152() {
        String body = "{'Image':'a','HostConfig':{'PortBindings':{'80/tcp':[]}}}";

        assertThat(parseCreateRequest(body, 51).warnings()).isEmpty();
        assertThat(parseCreateRequest(body, 52).warnings())
                .singleElement()
                .asString()
                .contains("80/tcp");
    }

    @Test
    void networksMayBeWithoutIpv4Since148() {
        assertThat(HostRequests.readNetworkCreate("{\"Name\":\"a\",\"EnableIPv4\":false}", 47)
                        .body()
                        .kind()
                        .enableIpv4())
                .isEmpty();
        assertThat(HostRequests.readNetworkCreate("{\"Name\":\"a\",\"EnableIPv4\":false}", 48)
                        .body()
                        .kind()
                        .enableIpv4())
                .contains(false);
    }
}
