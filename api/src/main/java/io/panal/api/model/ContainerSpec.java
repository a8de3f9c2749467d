package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.setting.LabelPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The container settings of a task (Engine API, ContainerSpec). The API returns the spec exactly as sent by the
/// client.
///
/// @param command the replacement for the image's entrypoint
/// @param args the replacement for the image's command
/// @param stopGracePeriod the time between the stop signal and SIGKILL; 10 s if empty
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

    /// Returns whether a container's sysctls disable IPv6 on all interfaces.
    public static boolean disablesIpv6(Map<String, String> sysctls) {
        return !sysctls.getOrDefault("net.ipv6.conf.all.disable_ipv6", "0").equals("0");
    }

    /// Returns a copy with the references to secrets and configs replaced.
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

    /// Returns the time between the stop signal and SIGKILL, which defaults to 10 seconds.
    public Duration grace() {
        return stopGracePeriod.orElse(DEFAULT_GRACE);
    }

    /// The security options of a task's container: credential spec, SELinux, seccomp, AppArmor and
    /// `no-new-privileges`.
    @JsonInclude(Include.NON_EMPTY)
    public record Privileges(
            Optional<Map<String, String>> credentialSpec,
            @JsonProperty("SELinuxContext") Optional<SelinuxContext> selinuxContext,
            Optional<Profile> seccomp,
            Optional<Profile> appArmor,
            @JsonInclude(Include.NON_DEFAULT) boolean noNewPrivileges) {
        /// The SELinux label of a container, or the request to disable labelling.
        @JsonInclude(Include.NON_DEFAULT)
        public record SelinuxContext(boolean disable, String user, String role, String type, String level) {}

        /// The seccomp or AppArmor setting of a container.
        ///
        /// @param mode the mode: `default`, `unconfined`, `disabled` or `custom`
        /// @param profile a custom seccomp profile in Base64
        @JsonInclude(Include.NON_EMPTY)
        public record Profile(String mode, String profile) {}
    }

    /// A file system mount of a container, as specified with `--mount`.
    ///
    /// @param type the mount type: `bind`, `volume`, `tmpfs`, `npipe`, `cluster` or `image`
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
        /// Returns the labels from the mount's volume options; empty if there are no such options.
        public Map<String, String> volumeLabels() {
            return volumeOptions.map(VolumeOptions::labels).orElse(Map.of());
        }

        /// Returns whether this is a bind mount, which is the default if the type is empty.
        public boolean isBind() {
            return type.isEmpty() || type.equals("bind");
        }

        /// The options of a bind mount.
        ///
        /// @param nonRecursive whether to exclude submounts of the source
        /// @param readOnlyNonRecursive whether submounts are included and stay writable even if the mount is
        ///     read-only
        /// @param readOnlyForceRecursive whether to fail if the kernel cannot make submounts read-only too
        @JsonInclude(Include.NON_EMPTY)
        public record BindOptions(
                String propagation,
                @JsonInclude(Include.NON_DEFAULT) boolean nonRecursive,
                @JsonInclude(Include.NON_DEFAULT) boolean createMountpoint,
                @JsonInclude(Include.NON_DEFAULT) boolean readOnlyNonRecursive,
                @JsonInclude(Include.NON_DEFAULT) boolean readOnlyForceRecursive) {}

        /// The options of a volume mount, with the labels and the driver for creating the volume.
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

        /// The options of a mount of type `image`.
        ///
        /// @param subpath the part of the image to mount; empty for the whole image
        @JsonInclude(Include.NON_EMPTY)
        public record ImageOptions(String subpath) {}

        /// The name and options of a driver, such as a volume driver or a template driver. Has the same JSON
        /// shape as a log driver.
        @JsonInclude(Include.NON_EMPTY)
        public record LogDriverLike(String name, Map<String, String> options) {
            public LogDriverLike {
                options = Labels.sortedCopy(options);
            }
        }

        /// The options of a tmpfs mount.
        ///
        /// @param mode the permission bits of the file system's root
        /// @param options the options of mount(8), each a name or a name and a value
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

    /// The health check of a container (Engine API, HealthConfig).
    ///
    /// @param test the command as `CMD ...` or `CMD-SHELL ...`; empty to use the image's check; `NONE` to disable
    ///     the check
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

    /// The name servers, search domains and options for a container's `resolv.conf`.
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

    /// A secret that a container uses, with the file at which the secret appears.
    @JsonInclude(Include.NON_EMPTY)
    public record SecretReference(Optional<FileTarget> file, String secretId, String secretName) {}

    /// A config that a container uses, with the file at which the config appears.
    @JsonInclude(Include.NON_EMPTY)
    public record ConfigReference(Optional<FileTarget> file, String configId, String configName) {}

    /// A resource limit for a container's processes, such as `nofile` (`--ulimit`).
    public record Ulimit(String name, long hard, long soft) {}

    /// Returns whether each replica slot has a stable host name, such as `db-{{.Task.Slot}}`.
    public boolean hasSlotHostname() {
        return hostname.contains(".Task.Slot");
    }
}
