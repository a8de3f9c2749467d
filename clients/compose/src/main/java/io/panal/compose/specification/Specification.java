package io.panal.compose.specification;

import static io.panal.compose.specification.Shapes.BOOLEAN;
import static io.panal.compose.specification.Shapes.INTEGER;
import static io.panal.compose.specification.Shapes.PAIRS;
import static io.panal.compose.specification.Shapes.PATH;
import static io.panal.compose.specification.Shapes.PATHS;
import static io.panal.compose.specification.Shapes.TEXT;
import static io.panal.compose.specification.Shapes.TEXTS;
import static io.panal.compose.specification.Shapes.items;
import static io.panal.compose.specification.Shapes.section;
import static io.panal.compose.specification.Shapes.value;
import static io.panal.compose.specification.SpecificationKey.key;
import static io.panal.compose.specification.SpecificationKey.requiredKey;

import io.panal.compose.specification.KeyShape.Items;
import io.panal.compose.specification.KeyShape.Names;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.KeyShape.WithShortForm;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The schema of a whole compose file, according to the Compose specification.
public final class Specification {
    /// The schema of one entry of `services`.
    public static final Section SERVICE = ServiceKeys.SERVICE;

    /// The schema of a string map with user-chosen keys, such as `driver_opts`.
    private static final KeyShape STRING_MAP = new Names(TEXT);

    /// The schema of one entry in a compose file's top-level `networks`.
    private static final KeyShape NETWORK = new WithShortForm(
            ShortForms.EXTERNAL,
            section(
                    "network",
                    key("name", TEXT),
                    key("external", BOOLEAN),
                    key("driver", TEXT),
                    key("driver_opts", STRING_MAP),
                    key("attachable", BOOLEAN),
                    key("internal", BOOLEAN),
                    key("enable_ipv4", BOOLEAN),
                    key("enable_ipv6", BOOLEAN),
                    key("labels", PAIRS),
                    key(
                            "ipam",
                            section(
                                    "ipam",
                                    key("driver", TEXT),
                                    key(
                                            "config",
                                            items(section(
                                                    "subnet",
                                                    key("subnet", TEXT),
                                                    key("ip_range", TEXT),
                                                    key("gateway", TEXT),
                                                    key("aux_addresses", STRING_MAP)))),
                                    key("options", STRING_MAP)))));

    /// The schema of one entry in a compose file's top-level `volumes`.
    private static final KeyShape VOLUME = new WithShortForm(
            ShortForms.EXTERNAL,
            section(
                    "volume",
                    key("name", TEXT),
                    key("external", BOOLEAN),
                    key("driver", TEXT),
                    key("driver_opts", STRING_MAP),
                    key("labels", PAIRS)));

    /// The schema of one entry in a compose file's top-level `configs`.
    private static final KeyShape CONFIG = new WithShortForm(
            ShortForms.EXTERNAL,
            section(
                    "config",
                    key("name", TEXT),
                    key("external", BOOLEAN),
                    key("file", PATH),
                    key("content", value(ValueKind.CONTENT)),
                    key("environment", TEXT),
                    key("labels", PAIRS),
                    key("template_driver", TEXT)));

    /// The schema of one entry in a compose file's top-level `secrets`.
    private static final KeyShape SECRET = new WithShortForm(
            ShortForms.EXTERNAL,
            section(
                    "secret",
                    key("name", TEXT),
                    key("external", BOOLEAN),
                    key("file", PATH),
                    key("environment", TEXT),
                    key("labels", PAIRS),
                    key("driver", TEXT),
                    key("driver_opts", STRING_MAP),
                    key("template_driver", TEXT)));

    /// The schema of one AI model in a compose file's top-level `models`.
    private static final KeyShape MODEL = section(
            "model",
            key("name", TEXT),
            requiredKey("model", TEXT),
            key("context_size", INTEGER),
            key("runtime_flags", TEXTS));

    /// The schema of the top-level `include`, which imports other compose projects.
    private static final KeyShape INCLUDE = items(new WithShortForm(
            ShortForms.singleKey("path"),
            section("include", requiredKey("path", PATHS), key("env_file", PATHS), key("project_directory", PATH))));

    /// The schema of a compose file's top level.
    public static final Section PROJECT = section(
            "project",
            key("version", TEXT),
            key("name", TEXT),
            key("include", INCLUDE),
            key("services", new Names(SERVICE)),
            key("jobs", new Names(ServiceKeys.JOB)),
            key("networks", new Names(NETWORK)),
            key("volumes", new Names(VOLUME)),
            key("configs", new Names(CONFIG)),
            key("secrets", new Names(SECRET)),
            key("models", new Names(MODEL)));

    private Specification() {}

    /// Returns all keys of the specification by path, such as `services.*.ports[].target`.
    public static SequencedMap<String, SpecificationKey> keys() {
        SequencedMap<String, SpecificationKey> keys = new LinkedHashMap<>();
        collectKeys(PROJECT, "", keys);
        return Collections.unmodifiableSequencedMap(keys);
    }

    /// Walks a schema recursively, and adds each compose key to `keys` under the key's full path.
    private static void collectKeys(KeyShape shape, String path, SequencedMap<String, SpecificationKey> keys) {
        switch (shape.longForm()) {
            case Section section -> {
                for (SpecificationKey key : section.keys().values()) {
                    String below = path.isEmpty() ? key.name() : path + "." + key.name();
                    keys.put(below, key);
                    collectKeys(key.shape(), below, keys);
                }
            }
            case Names(KeyShape value) -> collectKeys(value, path + ".*", keys);
            case Items(KeyShape item, KeyShape.MergeRule _) -> collectKeys(item, path + "[]", keys);
            case KeyShape.Value _, KeyShape.Anything _, KeyShape.WithShortForm _ -> {}
        }
    }
}
