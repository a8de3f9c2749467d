package io.panal.compose.specification;

import static io.panal.compose.specification.ContainerKeys.CONTAINER;
import static io.panal.compose.specification.Shapes.BOOLEAN;
import static io.panal.compose.specification.Shapes.BYTES;
import static io.panal.compose.specification.Shapes.COMMAND;
import static io.panal.compose.specification.Shapes.DURATION;
import static io.panal.compose.specification.Shapes.EXTRA_HOSTS;
import static io.panal.compose.specification.Shapes.INTEGER;
import static io.panal.compose.specification.Shapes.ONE_OR_MORE;
import static io.panal.compose.specification.Shapes.PAIRS;
import static io.panal.compose.specification.Shapes.PATH;
import static io.panal.compose.specification.Shapes.TEXT;
import static io.panal.compose.specification.Shapes.TEXTS;
import static io.panal.compose.specification.Shapes.ULIMITS;
import static io.panal.compose.specification.Shapes.VARIABLES;
import static io.panal.compose.specification.Shapes.items;
import static io.panal.compose.specification.Shapes.oneOf;
import static io.panal.compose.specification.Shapes.referencesWith;
import static io.panal.compose.specification.Shapes.section;
import static io.panal.compose.specification.Shapes.uniqueItems;
import static io.panal.compose.specification.Shapes.value;
import static io.panal.compose.specification.SpecificationKey.key;
import static io.panal.compose.specification.SpecificationKey.requiredKey;

import io.panal.compose.specification.KeyShape.Items;
import io.panal.compose.specification.KeyShape.MergeRule;
import io.panal.compose.specification.KeyShape.Names;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.KeyShape.WithShortForm;
import java.util.List;

/// The schema of compose services and jobs, which extends the keys in [ContainerKeys].
final class ServiceKeys {
    /// The schema of a compose service's `build` section.
    private static final KeyShape BUILD = new WithShortForm(
            ShortForms.singleKey("context"),
            section(
                    "build",
                    key("context", value(ValueKind.SOURCE), "."),
                    key("dockerfile", TEXT),
                    key("dockerfile_inline", value(ValueKind.CONTENT)),
                    key("args", VARIABLES),
                    key("target", TEXT),
                    key("tags", TEXTS),
                    key("platforms", TEXTS),
                    key("labels", PAIRS),
                    key("additional_contexts", new WithShortForm(ShortForms.PAIRS, new Names(value(ValueKind.SOURCE)))),
                    key("secrets", ContainerKeys.fileReferences("/run/secrets/{source}")),
                    key(
                            "ssh",
                            new WithShortForm(
                                    ShortForms.SINGLE_ITEM, new WithShortForm(ShortForms.PAIRS, new Names(TEXT)))),
                    key("cache_from", TEXTS),
                    key("cache_to", TEXTS),
                    key("no_cache", BOOLEAN),
                    key("no_cache_filter", ONE_OR_MORE),
                    key("pull", BOOLEAN),
                    key("provenance", TEXT),
                    key("sbom", TEXT),
                    key("entitlements", TEXTS),
                    key("privileged", BOOLEAN),
                    key("isolation", TEXT),
                    key("network", TEXT),
                    key("extra_hosts", EXTRA_HOSTS),
                    key("shm_size", BYTES),
                    key("ulimits", ULIMITS)));

    /// The schema of the compose key `depends_on`.
    private static final KeyShape DEPENDENCIES = referencesWith(section(
            "dependency",
            key(
                    "condition",
                    oneOf("service_started", "service_healthy", "service_completed_successfully"),
                    "service_started"),
            key("restart", BOOLEAN),
            key("required", BOOLEAN, "true")));

    /// The schema of the compose key `healthcheck`.
    private static final KeyShape HEALTH_CHECK = section(
            "healthcheck",
            key("test", new WithShortForm(ShortForms.HEALTH_TEST, new Items(TEXT, new MergeRule.Replaced()))),
            key("interval", DURATION),
            key("timeout", DURATION),
            key("retries", INTEGER),
            key("start_period", DURATION),
            key("start_interval", DURATION),
            key("disable", BOOLEAN));

    /// The schema of a compose service's `ports` list.
    private static final KeyShape PORTS = new WithShortForm(
            PortForm.SHORT,
            uniqueItems(
                    section(
                            "port",
                            key("name", TEXT),
                            key("mode", oneOf("ingress", "host"), "ingress"),
                            key("host_ip", TEXT),
                            requiredKey("target", value(ValueKind.PORT)),
                            key("published", value(ValueKind.PORTS)),
                            key("protocol", TEXT, "tcp"),
                            key("app_protocol", TEXT)),
                    "host_ip",
                    "target",
                    "published",
                    "protocol"));

    /// The schema of the compose keys that only services and jobs share, such as `build`, `ports` and
    /// `depends_on`.
    private static final Section WORKLOAD = section(
            "workload",
            key("build", BUILD),
            key("depends_on", DEPENDENCIES),
            key("expose", TEXTS),
            key("healthcheck", HEALTH_CHECK),
            key("ports", PORTS),
            key("stdin_open", BOOLEAN),
            key("tty", BOOLEAN),
            key("profiles", TEXTS));

    /// The schema of a hook command, such as an item of `post_start` or `pre_stop`.
    private static final Section HOOK = section(
            "hook",
            requiredKey("command", COMMAND),
            key("user", TEXT),
            key("privileged", BOOLEAN),
            key("working_dir", TEXT),
            key("environment", VARIABLES));

    /// The schema of the `develop` section, which configures `docker compose watch`.
    private static final KeyShape DEVELOP = section(
            "develop",
            key(
                    "watch",
                    items(section(
                            "watch",
                            requiredKey("path", PATH),
                            requiredKey("action", oneOf("rebuild", "sync", "restart", "sync+restart", "sync+exec")),
                            key("target", TEXT),
                            key("ignore", ONE_OR_MORE),
                            key("include", ONE_OR_MORE),
                            key("exec", HOOK),
                            key("initial_sync", BOOLEAN)))));

    /// The schema of one entry in a compose file's `services`.
    static final Section SERVICE = section(
            "service",
            List.of(CONTAINER, WORKLOAD),
            key(
                    "extends",
                    new WithShortForm(
                            ShortForms.singleKey("service"),
                            section("extends", requiredKey("service", TEXT), key("file", PATH)))),
            key("deploy", DeployKeys.DEPLOY),
            key("restart", oneOf("no", "always", "on-failure", "on-failure:*", "unless-stopped")),
            key("scale", INTEGER),
            key("container_name", value(ValueKind.NAME)),
            key("attach", BOOLEAN),
            key("links", TEXTS),
            key("external_links", TEXTS),
            key("develop", DEVELOP),
            key("provider", section("provider", requiredKey("type", TEXT), key("options", new Names(ONE_OR_MORE)))),
            key("pre_start", items(section("pre_start", List.of(CONTAINER), key("per_replica", BOOLEAN)))),
            key("post_start", items(HOOK)),
            key("pre_stop", items(HOOK)));

    /// The schema of one entry in a compose file's `jobs`.
    static final Section JOB = section(
            "job",
            List.of(CONTAINER, WORKLOAD),
            key("deploy", DeployKeys.DEPLOY),
            key("restart", oneOf("no", "on-failure", "on-failure:*")),
            requiredKey(
                    "triggers",
                    section(
                            "triggers",
                            key("manual", BOOLEAN),
                            key(
                                    "schedule",
                                    items(new WithShortForm(
                                            ShortForms.singleKey("cron"),
                                            section(
                                                    "schedule",
                                                    requiredKey("cron", TEXT),
                                                    key("timezone", TEXT, "UTC"),
                                                    key("concurrency", oneOf("forbid", "queue"), "forbid"),
                                                    key("missed_fires", oneOf("one", "skip"), "one"))))))));

    private ServiceKeys() {}
}
