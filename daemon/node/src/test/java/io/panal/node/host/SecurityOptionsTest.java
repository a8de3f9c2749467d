package io.panal.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.panal.api.host.HostConfig;
import io.panal.containers.plan.IsolationPlan;
import io.panal.core.engine.HostRequests;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing and validation of a container's security options, masked paths, limits and devices.
class SecurityOptionsTest {
    private static HostConfig parseHostConfig(String text) {
        return HostRequests.read(text.replace('\'', '"'), HostConfig.class).body();
    }

    @ParameterizedTest
    @CsvSource({
        "no-new-privileges, true",
        "no-new-privileges=true, true",
        "no-new-privileges:true, true",
        "no-new-privileges=1, true",
        "no-new-privileges=false, false",
        "label=disable, false"
    })
    void allFormsOfNoNewPrivilegesAreRead(String option, boolean expected) throws Exception {
        assertThat(SecurityOptions.of(List.of(option)).noNewPrivileges()).isEqualTo(expected);
    }

    @Test
    void aSeccompProfileIsReadCompletely() throws Exception {
        var profile = "{\"defaultAction\":\"SCMP_ACT_ALLOW\",\"comment\":\"a=b\"}";

        assertThat(SecurityOptions.of(List.of("seccomp=" + profile)).seccomp()).contains(profile);
        assertThat(SecurityOptions.of(List.of("seccomp=unconfined")).filtered()).isFalse();
        assertThat(SecurityOptions.of(List.of("seccomp=builtin")))
                .isEqualTo(new SecurityOptions(false, true, Optional.empty(), Optional.empty(), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"foo", "foo=bar", "systempaths=foo", "no-new-privileges=maybe", "writable-cgroups=maybe"})
    void anUnsupportedOptionIsRefusedWithItsText(String option) {
        assertThatThrownBy(() -> SecurityOptions.of(List.of(option))).hasMessageContaining(option);
    }

    @Test
    void aLabelIsRefusedOnHostsWithSelinux() {
        assumeTrue(SecurityOptions.hasSelinux(), "this kernel has no SELinux");
        assertThatThrownBy(() -> SecurityOptions.of(List.of("label=type:web_t")))
                .hasMessageContaining("label=type:web_t");
    }

    @Test
    void aLabelIsIgnoredWithAWarningOnOtherHosts() throws Exception {
        assumeFalse(SecurityOptions.hasSelinux(), "this kernel has SELinux");
        assertThat(SecurityOptions.of(List.of("label=type:web_t"))).isEqualTo(SecurityOptions.of(List.of()));
        assertThat(UnsupportedCombinations.warnings(parseHostConfig("{'SecurityOpt':['label=type:web_t']}")))
                .containsExactly("this host has no SELinux: --security-opt label is ignored.");
    }

    @Test
    void systemPathsAreMaskedUnlessBothListsAreEmpty() throws Exception {
        var none = SecurityOptions.of(List.of());

        assertThat(IsolationOptions.of(parseHostConfig("{'MaskedPaths':null}"), none)
                        .paths())
                .isEmpty();
        assertThat(IsolationOptions.of(parseHostConfig("{'MaskedPaths':[],'ReadonlyPaths':[]}"), none)
                        .paths())
                .contains(new IsolationPlan.Paths(List.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'MemorySwap':1} | You should always set the Memory limit",
                "{'MemoryReservation':1} | Minimum memory reservation allowed is 6MB",
                "{'CpusetCpus':'0-4000'} | Requested CPUs are not available - requested 0-4000",
                "{'CpusetMems':'x'} | Invalid value x for cpuset mems",
                "{'CpuPeriod':5} | CPU cfs period can not be less than 1ms",
                "{'NanoCpus':5,'CpuQuota':5000} | Conflicting options: Nano CPUs and CPU Quota",
            })
    void anInvalidLimitIsRefusedWithDockersMessage(String host, String text) {
        assertThatThrownBy(() -> IsolationOptions.limits(parseHostConfig(host).resources(), 0))
                .hasMessageContaining(text);
    }

    @Test
    void devicesAndTheirRulesAreReadOrRefused() throws Exception {
        var none = SecurityOptions.of(List.of());
        var isolation = IsolationOptions.of(
                parseHostConfig(
                        "{'Devices':[{'PathOnHost':'/dev/fuse'}],'DeviceCgroupRules':['c 10:* rw'],'CgroupParent':'jobs'}"),
                none);

        assertThat(isolation.devices()).containsExactly(new IsolationPlan.Device("/dev/fuse", "/dev/fuse", "rwm"));
        assertThat(isolation.rules())
                .containsExactly(new IsolationPlan.DeviceRule('c', Optional.of(10L), Optional.empty(), "rw"));
        assertThat(isolation.parentGroup()).contains("/jobs");
        assertThatThrownBy(() -> IsolationOptions.of(parseHostConfig("{'DeviceCgroupRules':['x 10:200 rwm']}"), none))
                .hasMessageContaining("invalid device cgroup rule format: 'x 10:200 rwm'");
        assertThatThrownBy(() -> IsolationOptions.of(parseHostConfig("{'CgroupParent':'/../other'}"), none))
                .hasMessageContaining("invalid cgroup parent");
    }
}
