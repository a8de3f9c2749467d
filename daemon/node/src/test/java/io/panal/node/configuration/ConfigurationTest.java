package io.panal.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how `daemon.json` and the daemon's flags are parsed, merged and validated.
class ConfigurationTest {
    /// The keys that dockerd 28.5 accepts in `daemon.json`, each tried with `--validate`. Excludes the options
    /// that exist only as flags.
    private static final String DOCKERD_KEYS = """
            allow-direct-routing authorization-plugins bip bip6 bridge builder cdi-spec-dirs cgroup-parent containerd
            containerd-namespace containerd-plugins-namespace cpu-rt-period cpu-rt-runtime cri-containerd data-root debug
            default-address-pools default-cgroupns-mode default-gateway default-gateway-v6 default-ipc-mode
            default-network-opts default-runtime default-shm-size default-ulimits dns dns-opts dns-search exec-opts exec-root
            experimental features fixed-cidr fixed-cidr-v6 group host-gateway-ips hosts http-proxy https-proxy icc init
            init-path insecure-registries ip ip-forward ip-forward-no-drop ip-masq ip6tables iptables ipv6 labels live-restore
            log-driver log-format log-level log-opts max-concurrent-downloads max-concurrent-uploads max-download-attempts
            mtu network-control-plane-mtu network-diagnostic-port no-new-privileges no-proxy node-generic-resources pidfile
            raw-logs registry-mirrors rootless runtimes seccomp-profile selinux-enabled shutdown-timeout storage-driver
            storage-opts swarm-default-advertise-addr tls tlscacert tlscert tlskey tlsverify userland-proxy
            userland-proxy-path userns-remap
            """;

    @TempDir
    private Path folder;

    private Configuration.CommandLine writeSources(String json, Map<String, List<String>> flags) throws IOException {
        return new Configuration.CommandLine(
                flags, Optional.of(Files.writeString(folder.resolve("daemon.json"), json)));
    }

    @Test
    void everyKeyOfDockerIsKnown() {
        assertThat(Keys.names()).containsAll(Arrays.asList(DOCKERD_KEYS.strip().split("\\s+")));
        assertThat(Keys.names()).doesNotHaveDuplicates();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"foo": 1}                          | the following directives don't match any configuration option: foo
            {"registry-miror": []}              | registry-miror (did you mean registry-mirrors?)
            {"Debug": true}                     | Debug (did you mean debug?)
            {"debug": tru                       | invalid JSON in line 1, column
            {"debug": true,}                    | invalid JSON in line 1, column 16
            {"debug": true, "debug": false}     | invalid JSON in line 1, column
            []                                  | the file must contain an object
            {"debug": "yes"}                    | debug is true or false, not "yes"
            {"mtu": "1400"}                     | mtu is a number, not "1400"
            {"labels": "a=b"}                   | labels is a list of texts, such as ["one", "two"], not "a=b"
            {"default-address-pools": ["x"]}    | default-address-pools is a list of pools, such as [{"base": "10.10.0.0/16", "size": 24}], not ["x"]
            {"userns-remap": "default"}         | userns-remap "default" is not supported: containers have the host's users
            {"iptables": false}                 | iptables false is not supported: networks and published ports are made of nf_tables
            {"storage-driver": "btrfs"}         | storage-driver "btrfs" is not supported
            """)
    void aMistakeIsReportedWithItsFileAndPosition(String json, String expectedMessage) throws IOException {
        Configuration.CommandLine sources = writeSources(json, Map.of());

        assertThatThrownBy(sources::read)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(expectedMessage)
                .satisfies(refused -> assertThat(refused.getMessage())
                        .containsAnyOf(folder.resolve("daemon.json").toString(), "is not supported"));
    }

    @Test
    void malformedJsonIsReportedWithItsLine() throws IOException {
        assertThatThrownBy(writeSources("{\n  \"debug\": true,\n  \"mtu\": 14x0\n}\n", Map.of())::read)
                .hasMessageContaining("invalid JSON in line 3, column 12");
    }

    @Test
    void theDefaultFileMayBeMissing() throws IOException {
        Path missing = folder.resolve("missing.json");

        assertThatThrownBy(new Configuration.CommandLine(Map.of(), Optional.of(missing))::read)
                .hasMessage("unable to configure the daemon with file %s: there is no such file".formatted(missing));
        assertThat(ConfigurationFile.read(missing, false).isEmpty()).isTrue();
        assertThat(writeSources("", Map.of()).read()).isEqualTo(Configuration.none());
    }

    @Test
    void aKeyInTheFileAndAsAFlagIsRefused() throws IOException {
        assertThatThrownBy(writeSources(
                        "{\"labels\": [\"a=b\"], \"debug\": true}",
                        Map.of("label", List.of("c=d"), "debug", List.of("true")))::read)
                .hasMessageContaining(
                        "the following directives are specified both as a flag and in the configuration file: ")
                .hasMessageContaining("labels: (from flag: [\"c=d\"], from file: [\"a=b\"])")
                .hasMessageContaining("debug: (from flag: true, from file: true)");
    }

    @Test
    void runtimesOfTheFileAndOfFlagsAreCombined() throws IOException {
        String json = "{\"runtimes\": {\"one\": {\"path\": \"/one\", \"args\": []}}}";

        assertThat(writeSources(json, Map.of("add-runtime", List.of("one=/one", "two=/two")))
                        .read()
                        .value("runtimes")
                        .propertyNames())
                .containsExactlyInAnyOrder("one", "two");
        assertThatThrownBy(writeSources(json, Map.of("add-runtime", List.of("one=/other")))::read)
                .hasMessageContaining("specified both as a flag and in the configuration file: runtimes");
    }

    @ParameterizedTest(name = "--{0} {1} is {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            label                | a=b c=d                       | {"labels":["a=b","c=d"]}
            debug                | true                          | {"debug":true}
            mtu                  | 1400                          | {"mtu":1400}
            log-opt              | max-size=10m max-file=3       | {"log-opts":{"max-size":"10m","max-file":"3"}}
            feature              | a b=false                     | {"features":{"a":true,"b":false}}
            default-address-pool | base=10.10.0.0/16,size=24     | {"default-address-pools":[{"base":"10.10.0.0/16","size":24}]}
            default-ulimit       | nofile=1024:2048 nproc=5      | {"default-ulimits":{"nofile":{"Name":"nofile","Soft":1024,"Hard":2048},"nproc":{"Name":"nproc","Soft":5,"Hard":5}}}
            default-network-opt  | bridge=com.example.a=1        | {"default-network-opts":{"bridge":{"com.example.a":"1"}}}
            """)
    void aFlagHasTheSameMeaningAsItsKey(String flag, String words, String json) throws IOException {
        Configuration byFlag =
                writeSources("", Map.of(flag, Arrays.asList(words.split(" ")))).read();

        assertThat(byFlag.values().toString()).isEqualTo(json);
        assertThat(writeSources(json, Map.of()).read().differences(byFlag)).isEmpty();
    }

    @Test
    void aKeyWithoutEffectIsAcceptedWithAWarning() throws IOException {
        Configuration read = writeSources(
                        "{\"live-restore\": true, \"userns-remap\": \"\", \"debug\": false}", Map.of())
                .read();

        assertThat(read.ignoredSettingWarnings())
                .containsExactly(
                        "setting ignored live-restore=true reason=containers always go on when the daemon stops");
    }

    @Test
    void anErrorMessageDoesNotLeakAProxyPassword() throws IOException {
        String proxy = "http://ann:marker@proxy:3128";
        for (String written : List.of("\"%s\"", "[\"%s\"]")) {
            String json = "{\"proxies\": {\"https-proxy\": %s}}".formatted(written.formatted(proxy));

            assertThatThrownBy(writeSources(json, Map.of("https-proxy", List.of(proxy)))::read)
                    .hasMessageContaining("http://xxxxx:xxxxx@proxy:3128")
                    .hasMessageNotContaining("marker");
        }
    }

    @Test
    void proxiesMayBeGroupedInAnObject() throws IOException {
        Configuration read = writeSources("{\"proxies\": {\"http-proxy\": \"http://proxy:3128\"}}", Map.of())
                .read();

        assertThat(read.text("http-proxy")).contains("http://proxy:3128");
    }

    @ParameterizedTest
    @CsvSource({"64M, 67108864", "1g, 1073741824", "512KiB, 524288", "100, 100", "2MB, 2097152"})
    void aSizeIsInBytes(String text, long bytes) throws IOException {
        assertThat(writeSources("{\"default-shm-size\": \"%s\"}".formatted(text), Map.of())
                        .read()
                        .bytes("default-shm-size"))
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, 1", "windows-1252, 2"})
    void anotherEncodingIsNamedWithItsLine(String charset, int line) throws IOException {
        Path file = Files.write(folder.resolve("daemon.json"), "{\n\"labels\": [\"site=León\"]}".getBytes(charset));

        assertThatThrownBy(() -> ConfigurationFile.read(file, true))
                .hasMessageContaining("daemon.json, line %d: this is not UTF-8", line);
    }
}
