package io.panal.compose.specification;

import static io.panal.compose.specification.Shapes.BOOLEAN;
import static io.panal.compose.specification.Shapes.BYTES;
import static io.panal.compose.specification.Shapes.COMMAND;
import static io.panal.compose.specification.Shapes.COUNT;
import static io.panal.compose.specification.Shapes.DECIMAL;
import static io.panal.compose.specification.Shapes.DURATION;
import static io.panal.compose.specification.Shapes.EXTRA_HOSTS;
import static io.panal.compose.specification.Shapes.INTEGER;
import static io.panal.compose.specification.Shapes.MODE;
import static io.panal.compose.specification.Shapes.ONE_OR_MORE;
import static io.panal.compose.specification.Shapes.PAIRS;
import static io.panal.compose.specification.Shapes.PATH;
import static io.panal.compose.specification.Shapes.PATHS;
import static io.panal.compose.specification.Shapes.TEXT;
import static io.panal.compose.specification.Shapes.TEXTS;
import static io.panal.compose.specification.Shapes.ULIMITS;
import static io.panal.compose.specification.Shapes.VARIABLES;
import static io.panal.compose.specification.Shapes.items;
import static io.panal.compose.specification.Shapes.oneOf;
import static io.panal.compose.specification.Shapes.referencesWith;
import static io.panal.compose.specification.Shapes.section;
import static io.panal.compose.specification.Shapes.uniqueItems;
import static io.panal.compose.specification.SpecificationKey.key;
import static io.panal.compose.specification.SpecificationKey.requiredKey;

import io.panal.compose.specification.KeyShape.Names;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.KeyShape.WithShortForm;
import java.util.Optional;

/// The schema of the compose keys that all containers share: services, jobs and `pre_start` commands.
final class ContainerKeys {
    /// The schema of the compose key `logging`. A later file with another `driver` replaces the whole section.
    private static final KeyShape LOGGING = new Section(
            "logging",
            section("logging", key("driver", TEXT), key("options", new Names(TEXT)))
                    .keys(),
            Optional.of("driver"));

    /// The schema of per-device rate limits, such as `blkio_config.device_read_bps`.
    private static final KeyShape BLOCK_IO_RATES =
            items(section("blkio_limit", requiredKey("path", TEXT), requiredKey("rate", BYTES)));

    /// The schema of the compose key `blkio_config`.
    private static final KeyShape BLOCK_IO = section(
            "blkio_config",
            key("device_read_bps", BLOCK_IO_RATES),
            key("device_read_iops", BLOCK_IO_RATES),
            key("device_write_bps", BLOCK_IO_RATES),
            key("device_write_iops", BLOCK_IO_RATES),
            key("weight", INTEGER),
            key(
                    "weight_device",
                    items(section("blkio_weight", requiredKey("path", TEXT), requiredKey("weight", INTEGER)))));

    /// The schema of a request for devices by capability, as used in `gpus` and `deploy`.
    static final Section DEVICE_REQUEST = section(
            "device request",
            key("capabilities", TEXTS),
            key("count", COUNT),
            key("device_ids", TEXTS),
            key("driver", TEXT),
            key("options", PAIRS));

    /// The schema of the compose key `devices`, with one item for each target path.
    private static final KeyShape DEVICES = uniqueItems(
            new WithShortForm(
                    MountForm.DEVICE,
                    section(
                            "device",
                            requiredKey("source", TEXT),
                            key("target", TEXT, "{source}"),
                            key("permissions", TEXT, "rwm"))),
            "target");

    /// The schema of the compose key `env_file`.
    private static final KeyShape ENVIRONMENT_FILES = new WithShortForm(
            ShortForms.SINGLE_ITEM,
            items(new WithShortForm(
                    ShortForms.singleKey("path"),
                    section(
                            "env_file",
                            requiredKey("path", PATH),
                            key("format", oneOf("raw")),
                            key("required", BOOLEAN, "true")))));

    /// The schema of one entry in a service's `networks`.
    private static final Section NETWORK = section(
            "network of a service",
            key("aliases", TEXTS),
            key("interface_name", TEXT),
            key("ipv4_address", TEXT),
            key("ipv6_address", TEXT),
            key("link_local_ips", TEXTS),
            key("mac_address", TEXT),
            key("driver_opts", new Names(TEXT)),
            key("priority", INTEGER),
            key("gw_priority", INTEGER),
            key("use_service_name_alias", BOOLEAN));

    /// The schema of a mount's `tmpfs` section.
    private static final KeyShape TMPFS_OPTIONS = section("tmpfs", key("size", BYTES), key("mode", MODE));
    /// The schema of a mount's `image` section.
    private static final KeyShape IMAGE_MOUNT_OPTIONS = section("image", key("subpath", TEXT));
    /// The values that Compose allows for a mount's `type`.
    private static final String[] MOUNT_TYPES = {"bind", "volume", "tmpfs", "cluster", "npipe", "image"};

    /// The schema of a service's `volumes`, with one item for each target path.
    private static final KeyShape VOLUMES = uniqueItems(
            new WithShortForm(
                    MountForm.VOLUME,
                    section(
                            "volume of a service",
                            requiredKey("type", oneOf(MOUNT_TYPES)),
                            key("source", TEXT),
                            requiredKey("target", TEXT),
                            key("read_only", BOOLEAN),
                            key("consistency", TEXT),
                            key(
                                    "bind",
                                    section(
                                            "bind",
                                            key("propagation", TEXT),
                                            key("create_host_path", BOOLEAN),
                                            key("recursive", oneOf("enabled", "disabled", "writable", "readonly")),
                                            key("selinux", oneOf("z", "Z")))),
                            key(
                                    "volume",
                                    section(
                                            "volume",
                                            key("labels", PAIRS),
                                            key("nocopy", BOOLEAN),
                                            key("subpath", TEXT))),
                            key("tmpfs", TMPFS_OPTIONS),
                            key("image", IMAGE_MOUNT_OPTIONS))),
            "target");

    /// The schema of `mounts`, which resembles `--mount` of `docker run` and has no short syntax.
    private static final KeyShape MOUNTS = uniqueItems(
            section(
                    "mount",
                    requiredKey("type", oneOf(MOUNT_TYPES)),
                    key("source", TEXT),
                    requiredKey("target", TEXT),
                    key("read_only", BOOLEAN),
                    key("consistency", TEXT),
                    key(
                            "bind",
                            section(
                                    "bind",
                                    key("propagation", TEXT),
                                    key("create_src", BOOLEAN),
                                    key("recursive", oneOf("enabled", "disabled", "writable", "readonly")))),
                    key(
                            "volume",
                            section(
                                    "volume",
                                    key("labels", PAIRS),
                                    key("nocopy", BOOLEAN),
                                    key("subpath", TEXT),
                                    key("driver", TEXT),
                                    key("driver_opts", new Names(TEXT)))),
                    key("tmpfs", TMPFS_OPTIONS),
                    key("image", IMAGE_MOUNT_OPTIONS)),
            "target");

    /// The schema of the compose keys that configure any container, such as `image` and `environment`.
    static final Section CONTAINER = section(
            "container",
            key("image", TEXT),
            key("command", COMMAND),
            key("entrypoint", COMMAND),
            key("environment", VARIABLES),
            key("env_file", ENVIRONMENT_FILES),
            key("labels", PAIRS),
            key("label_file", PATHS),
            key("annotations", PAIRS),
            key("configs", fileReferences("/{source}")),
            key("secrets", fileReferences("/run/secrets/{source}")),
            key("volumes", VOLUMES),
            key("volumes_from", TEXTS),
            key("mounts", MOUNTS),
            key("tmpfs", ONE_OR_MORE),
            key("networks", referencesWith(NETWORK)),
            key("network_mode", TEXT),
            key("mac_address", TEXT),
            key("hostname", TEXT),
            key("domainname", TEXT),
            key("dns", ONE_OR_MORE),
            key("dns_opt", TEXTS),
            key("dns_search", ONE_OR_MORE),
            key("extra_hosts", EXTRA_HOSTS),
            key("user", TEXT),
            key("group_add", TEXTS),
            key("working_dir", TEXT),
            key("umask", MODE),
            key("init", BOOLEAN),
            key("stop_signal", TEXT),
            key("stop_grace_period", DURATION),
            key("logging", LOGGING),
            key(
                    "models",
                    referencesWith(section("model of a service", key("endpoint_var", TEXT), key("model_var", TEXT)))),
            key("platform", TEXT),
            key(
                    "pull_policy",
                    oneOf(
                            "always",
                            "never",
                            "missing",
                            "if_not_present",
                            "build",
                            "refresh",
                            "daily",
                            "weekly",
                            "every_*")),
            key("pull_refresh_after", TEXT),
            key("read_only", BOOLEAN),
            key("privileged", BOOLEAN),
            key("cap_add", TEXTS),
            key("cap_drop", TEXTS),
            key("security_opt", TEXTS),
            key("userns_mode", TEXT),
            key("use_api_socket", BOOLEAN),
            key(
                    "credential_spec",
                    section("credential_spec", key("config", TEXT), key("file", TEXT), key("registry", TEXT))),
            key("devices", DEVICES),
            key("device_cgroup_rules", TEXTS),
            key("gpus", new WithShortForm(ShortForms.GPUS, items(DEVICE_REQUEST))),
            key("sysctls", PAIRS),
            key("ulimits", ULIMITS),
            key("shm_size", BYTES),
            key("storage_opt", new Names(TEXT)),
            key("ipc", TEXT),
            key("pid", TEXT),
            key("uts", TEXT),
            key("isolation", TEXT),
            key("runtime", TEXT),
            key("cgroup", oneOf("host", "private")),
            key("cgroup_parent", TEXT),
            key("blkio_config", BLOCK_IO),
            key("cpus", DECIMAL),
            key("cpuset", TEXT),
            key("cpu_count", INTEGER),
            key("cpu_percent", DECIMAL),
            key("cpu_shares", INTEGER),
            key("cpu_quota", INTEGER),
            key("cpu_period", INTEGER),
            key("cpu_rt_period", INTEGER),
            key("cpu_rt_runtime", INTEGER),
            key("mem_limit", BYTES),
            key("mem_reservation", BYTES),
            key("mem_swappiness", INTEGER),
            key("memswap_limit", BYTES),
            key("oom_kill_disable", BOOLEAN),
            key("oom_score_adj", INTEGER),
            key("pids_limit", INTEGER));

    private ContainerKeys() {}

    /// Returns the schema of a list of configs or secrets that are mounted as files in a container.
    ///
    /// @param defaultTarget the default path in the container, in which `{source}` stands for the object's name
    static KeyShape fileReferences(String defaultTarget) {
        return uniqueItems(
                new WithShortForm(
                        ShortForms.singleKey("source"),
                        section(
                                "file of a container",
                                requiredKey("source", TEXT),
                                key("target", TEXT, defaultTarget),
                                key("uid", TEXT),
                                key("gid", TEXT),
                                key("mode", MODE))),
                "target");
    }
}
