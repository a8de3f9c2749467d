package io.panal.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.network.local.NetworkRequest;
import io.panal.network.plan.Cidr;
import io.panal.node.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the daemon applies the settings of `daemon.json` at the start and at a reload.
class ReloadableSettingsTest {
    /// A typical `daemon.json`, taken from Docker's documentation.
    private static final String TYPICAL_FILE = """
            {
              "data-root": "/srv/panal",
              "log-driver": "local",
              "log-opts": {"max-size": "10m"},
              "log-level": "warn",
              "registry-mirrors": ["https://mirror.example.com"],
              "insecure-registries": ["registry.example.com:5000", "http://10.0.0.0/8"],
              "default-address-pools": [{"base": "10.200.0.0/16", "size": 24}],
              "default-ulimits": {"nofile": {"Name": "nofile", "Soft": 1024, "Hard": 4096}},
              "default-shm-size": "128M",
              "dns": ["10.0.0.2"],
              "bip": "10.201.0.1/24",
              "fixed-cidr": "10.201.0.128/25",
              "mtu": 1400,
              "labels": ["zone=a"],
              "node-generic-resources": ["gpu=2", "disk=fast", "disk=slow"],
              "hosts": ["fd://", "tcp://0.0.0.0"],
              "live-restore": true
            }
            """;

    @TempDir
    private Path folder;

    private Configuration.CommandLine write(String json) throws IOException {
        return new Configuration.CommandLine(
                Map.of(), Optional.of(Files.writeString(folder.resolve("daemon.json"), json)));
    }

    @Test
    void theDaemonAppliesTheSettingsOfItsFile() throws IOException {
        ReloadableSettings settings = new ReloadableSettings(write(TYPICAL_FILE));
        DaemonOptions options = settings.options();

        assertThat(options.directories().data()).isEqualTo(Path.of("/srv/panal"));
        assertThat(settings.log().level()).isEqualTo(Level.WARNING);
        assertThat(options.registries().insecure()).containsExactly("registry.example.com:5000", "10.0.0.0/8");
        assertThat(options.registries().mirrors()).containsExactly("https://mirror.example.com");
        assertThat(options.networks().pools().freeIpv4(List.of(Cidr.of("10.200.0.0/24"))))
                .contains(Cidr.of("10.200.1.0/24"));
        assertThat(options.networks().defaultNetwork().subnets())
                .containsExactly(new NetworkRequest.Subnet("10.201.0.0/24", "10.201.0.128/25", "10.201.0.1", Map.of()));
        assertThat(options.networks().defaultNetwork().options())
                .containsEntry("com.docker.network.driver.mtu", "1400");
        assertThat(options.swarm().labels()).isEqualTo(Map.of("zone", "a"));
        assertThat(options.swarm().resources()).hasSize(3);
        assertThat(options.sockets().hosts()).containsExactly("fd://", "tcp://0.0.0.0:2375");
        assertThat(options.containers().resolvers()).isEqualTo(Path.of("/run/panal/resolv.conf"));
    }

    @Test
    void aContainersOwnSettingsOverrideTheDefaultsOfTheFile() throws IOException {
        var defaults = new ReloadableSettings(write(TYPICAL_FILE)).options().containers();

        assertThat(defaults.applyLogDefaults(new LogDriverOptions("", Map.of("max-file", "2"))))
                .isEqualTo(new LogDriverOptions("local", Map.of("max-size", "10m", "max-file", "2")));
        assertThat(defaults.applyLogDefaults(new LogDriverOptions("json-file", Map.of())))
                .isEqualTo(new LogDriverOptions("json-file", Map.of()));
        ContainerLimits limits =
                new ContainerLimits(0, 0, 0, 1 << 20, List.of(new ContainerLimits.Ulimit("nofile", 5, 5)));
        assertThat(defaults.applyLimitDefaults(limits, true)).isEqualTo(limits);
        assertThat(defaults.applyLimitDefaults(ContainerLimits.none(), false))
                .isEqualTo(new ContainerLimits(
                        0, 0, 0, 128 << 20, List.of(new ContainerLimits.Ulimit("nofile", 1024, 4096))));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"log-level": "loud"}                                       | invalid logging level: loud
            {"log-driver": "splunk"}                                    | no log driver named 'splunk'
            {"log-opts": {"size": "1"}}                                 | unknown log opt 'size'
            {"labels": ["a"]}                                           | bad attribute format: a
            {"labels": ["a=1", "a=2"]}                                  | conflict labels for a=2 and a=1
            {"dns": ["x"]}                                              | dns: x is not an IP address
            {"dns-search": ["a b"]}                                     | a b is not a valid domain
            {"hosts": ["foo://x"]}                                      | invalid bind address (foo://x)
            {"registry-mirrors": ["foo"]}                               | write http://HOST:PORT or https://HOST
            {"default-address-pools": [{"base": "10.0.0.0/8", "size": 4}]} | cannot divide 10.0.0.0/8 into subnets of /4
            {"bip": "10.0.0.1"}                                         | bip: 10.0.0.1 is not in CIDR notation
            {"bip": "10.0.0.1/24", "fixed-cidr": "10.1.0.0/24"}         | fixed-cidr: 10.1.0.0/24 is not in the subnet of bip
            {"mtu": 10}                                                 | mtu: 10 is not between 68 and 65535
            {"default-shm-size": "many"}                                | "many" is not a size
            {"tlsverify": true}                                         | --tlscacert is missing
            {"default-network-opts": {"overlay": {"a": "b"}}}           | only the driver bridge has defaults
            {"default-ulimits": {"nofile": {"Soft": 2, "Hard": 1}}}     | the soft limit, 2, is above the hard one, 1
            """)
    void anInvalidValueIsRefusedBeforeTheDaemonStarts(String json, String expectedMessage) throws IOException {
        Configuration.CommandLine sources = write(json);

        assertThatThrownBy(() -> Daemon.check(sources))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void aReloadNamesTheSettingsThatApplyNowAndAfterARestart() throws IOException {
        ReloadableSettings settings = new ReloadableSettings(write("{\"debug\": true, \"mtu\": 1400}"));

        var _ = write("{\"labels\": [\"a=b\"], \"mtu\": 1300, \"live-restore\": true}");
        ReloadableSettings.Changes changes = settings.reload();

        assertThat(changes.now()).containsExactly("debug", "labels");
        assertThat(changes.later()).containsExactly("mtu");
        assertThat(settings.log().level()).isEqualTo(Level.INFO);
        assertThat(settings.options().swarm().labels()).isEqualTo(Map.of("a", "b"));
    }

    @Test
    void aBrokenFileChangesNothing() throws IOException {
        ReloadableSettings settings = new ReloadableSettings(write("{\"labels\": [\"a=b\"]}"));

        var _ = write("{\"labels\": [\"a=b\"");
        assertThatThrownBy(settings::reload).hasMessageContaining("invalid JSON in line 1");

        assertThat(settings.options().swarm().labels()).isEqualTo(Map.of("a", "b"));
    }
}
