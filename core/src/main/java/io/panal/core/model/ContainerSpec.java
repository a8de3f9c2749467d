package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.core.setting.LabelPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The container of a task (Engine API, ContainerSpec). The API returns it exactly as the client sent it.
///
/// @param command replaces the image's entry point
/// @param args replace the image's command
/// @param stopGracePeriod between the stop signal and SIGKILL; 10 s if empty
@JsonInclude(Include.NON_EMPTY)
public record ContainerSpec(
        String image,
        Map<String, String> labels,
        List<String> command,
        List<String> args,
        String hostname,
        List<String> env,
        String dir,
        String user,
        List<String> groups,
        Optional<Privileges> privileges,
        Optional<Boolean> init,
        String stopSignal,
        @JsonInclude(Include.NON_DEFAULT) boolean tty,
        @JsonInclude(Include.NON_DEFAULT) boolean openStdin,
        @JsonInclude(Include.NON_DEFAULT) boolean readOnly,
        List<Mount> mounts,
        Optional<Duration> stopGracePeriod,
        Optional<HealthConfig> healthcheck,
        List<String> hosts,
        @JsonProperty("DNSConfig") Optional<DnsConfig> dnsConfig,
        List<SecretReference> secrets,
        List<ConfigReference> configs,
        String isolation,
        Map<String, String> sysctls,
        List<String> capabilityAdd,
        List<String> capabilityDrop,
        List<Ulimit> ulimits,
        @JsonInclude(Include.NON_DEFAULT) long oomScoreAdj) {
    /// Docker's default time between the stop signal and SIGKILL.
    public static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);

    public ContainerSpec {
        labels = Labels.sortedCopy(labels);
        command = List.copyOf(command);
        args = List.copyOf(args);
        env = List.copyOf(env);
        groups = List.copyOf(groups);
        mounts = List.copyOf(mounts);
        hosts = List.copyOf(hosts);
        secrets = List.copyOf(secrets);
        configs = List.copyOf(configs);
        sysctls = Labels.sortedCopy(sysctls);
        capabilityAdd = List.copyOf(capabilityAdd);
        capabilityDrop = List.copyOf(capabilityDrop);
        ulimits = List.copyOf(ulimits);
    }

    /// Whether these kernel parameters of a container switch IPv6 off on all of its interfaces.
    public static boolean disablesIpv6(Map<String, String> sysctls) {
        return !sysctls.getOrDefault("net.ipv6.conf.all.disable_ipv6", "0").equals("0");
    }

    /// The same container with other secrets and configs.
    public ContainerSpec withSecretsAndConfigs(List<SecretReference> otherSecrets, List<ConfigReference> otherConfigs) {
        return new ContainerSpec(
                image,
                labels,
                command,
                args,
                hostname,
                env,
                dir,
                user,
                groups,
                privileges,
                init,
                stopSignal,
                tty,
                openStdin,
                readOnly,
                mounts,
                stopGracePeriod,
                healthcheck,
                hosts,
                dnsConfig,
                otherSecrets,
                otherConfigs,
                isolation,
                sysctls,
                capabilityAdd,
                capabilityDrop,
                ulimits,
                oomScoreAdj);
    }

    public Duration grace() {
        return stopGracePeriod.orElse(DEFAULT_GRACE);
    }

    @JsonInclude(Include.NON_EMPTY)
    public record Privileges(
            Optional<Map<String, String>> credentialSpec,
            @JsonProperty("SELinuxContext") Optional<SelinuxContext> selinuxContext,
            Optional<Profile> seccomp,
            Optional<Profile> appArmor,
            @JsonInclude(Include.NON_DEFAULT) boolean noNewPrivileges) {
        @JsonInclude(Include.NON_DEFAULT)
        public record SelinuxContext(boolean disable, String user, String role, String type, String level) {}

        /// @param mode default, unconfined, disabled or custom
        /// @param profile base 64; a custom seccomp profile
        @JsonInclude(Include.NON_EMPTY)
        public record Profile(String mode, String profile) {}
    }

    /// @param type bind, volume, tmpfs, npipe, cluster or image
    @JsonInclude(Include.NON_EMPTY)
    public record Mount(
            String type,
            String source,
            String target,
            @JsonInclude(Include.NON_DEFAULT) boolean readOnly,
            String consistency,
            Optional<BindOptions> bindOptions,
            Optional<VolumeOptions> volumeOptions,
            Optional<TmpfsOptions> tmpfsOptions,
            Optional<ImageOptions> imageOptions) {
        public Map<String, String> volumeLabels() {
            return volumeOptions.map(VolumeOptions::labels).orElse(Map.of());
        }

        public boolean isBind() {
            return type.isEmpty() || type.equals("bind");
        }

        /// @param nonRecursive           excludes file systems that are mounted below the source
        /// @param readOnlyNonRecursive   includes them, writable even if the mount is read-only
        /// @param readOnlyForceRecursive fails if the kernel cannot make them read-only too
        @JsonInclude(Include.NON_EMPTY)
        public record BindOptions(
                String propagation,
                @JsonInclude(Include.NON_DEFAULT) boolean nonRecursive,
                @JsonInclude(Include.NON_DEFAULT) boolean createMountpoint,
                @JsonInclude(Include.NON_DEFAULT) boolean readOnlyNonRecursive,
                @JsonInclude(Include.NON_DEFAULT) boolean readOnlyForceRecursive) {}

        @JsonInclude(Include.NON_EMPTY)
        public record VolumeOptions(
                @JsonInclude(Include.NON_DEFAULT) boolean noCopy,
                Map<String, String> labels,
                String subpath,
                Optional<LogDriverLike> driverConfig) {
            public VolumeOptions {
                labels = Labels.of(labels, LabelPlace.VOLUME);
            }
        }

        /// @param subpath the part of the image to mount; empty for the whole image
        @JsonInclude(Include.NON_EMPTY)
        public record ImageOptions(String subpath) {}

        /// The name and options of a driver.
        @JsonInclude(Include.NON_EMPTY)
        public record LogDriverLike(String name, Map<String, String> options) {
            public LogDriverLike {
                options = Labels.sortedCopy(options);
            }
        }

        /// @param mode    permissions of the file system's root, as a number
        /// @param options the options of mount(8); each is a name, or a name and a value
        @JsonInclude(Include.NON_EMPTY)
        public record TmpfsOptions(
                @JsonInclude(Include.NON_DEFAULT) long sizeBytes,
                @Unsigned @JsonInclude(Include.NON_DEFAULT) int mode,
                List<List<String>> options) {
            public TmpfsOptions {
                options = List.copyOf(options);
            }
        }
    }

    /// @param test empty for the image's test; `NONE` disables it; otherwise `CMD ...` or `CMD-SHELL ...`
    @JsonInclude(Include.NON_EMPTY)
    public record HealthConfig(
            List<String> test,
            Optional<Duration> interval,
            Optional<Duration> timeout,
            Optional<Duration> startPeriod,
            Optional<Duration> startInterval,
            @JsonInclude(Include.NON_DEFAULT) int retries) {
        public HealthConfig {
            test = List.copyOf(test);
        }
    }

    @JsonInclude(Include.NON_EMPTY)
    public record DnsConfig(List<String> nameservers, List<String> search, List<String> options) {
        public DnsConfig {
            nameservers = List.copyOf(nameservers);
            search = List.copyOf(search);
            options = List.copyOf(options);
        }
    }

    /// The path, owner and permissions of a secret or config in the container.
    @JsonInclude(Include.NON_EMPTY)
    public record FileTarget(
            String name,
            String uid,
            String gid,
            @Unsigned @JsonInclude(Include.NON_DEFAULT) int mode) {}

    @JsonInclude(Include.NON_EMPTY)
    public record SecretReference(Optional<FileTarget> file, String secretId, String secretName) {}

    @JsonInclude(Include.NON_EMPTY)
    public record ConfigReference(Optional<FileTarget> file, String configId, String configName) {}

    public record Ulimit(String name, long hard, long soft) {}

    /// Whether each slot has a host name that lasts, such as `db-{{.Task.Slot}}`.
    public boolean hasSlotHostname() {
        return hostname.contains(".Task.Slot");
    }
}
