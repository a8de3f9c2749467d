package io.panal.compose.stack;

import io.panal.api.reason.KeyText;
import io.panal.compose.stack.Treatment.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The support table of all Compose keys: whether a stack honours, ignores or rejects each key.
///
/// Source of the names: compose-spec's schema of 2026, with `jobs` from the specification's draft.
public final class Treatments {
    /// Lists whether a stack honours, ignores or rejects each compose key outside `services`.
    ///
    /// Each row has three cells: keys, kind and explanation. Keys after a colon are nested in the key before the
    /// colon. The default values follow `but`. The explanation of a refused or ignored key names a [KeyText].
    private static final String TOP_LEVEL_ROWS = """
            version | not needed | all files use the current specification
            name | honoured | name of the stack, unless the command gives another
            include: path env_file project_directory | honoured | other compose files that belong to this one
            models | ignored | NO_MODELS
            jobs.*: triggers.manual | honoured | the job runs when `panal run` starts it
            jobs.*.triggers.schedule: cron timezone | honoured | when the job runs
            jobs.*.triggers.schedule: missed_fires | honoured | whether the job runs once after it missed a time because the swarm had no leader
            jobs.*.triggers.schedule: concurrency | refused but forbid | JOBS_DO_NOT_OVERLAP
            networks.*: name external | honoured | name of the network in the swarm, and whether it exists already
            networks.*: driver | honoured | `overlay`; a stack uses an overlay for `bridge` too
            networks.*: driver_opts attachable internal labels enable_ipv6 | honoured | like the options of `docker network create`
            networks.*: enable_ipv4 | refused but true | OVERLAYS_HAVE_IPV4
            networks.*.ipam: driver options | honoured | like the options of `docker network create`
            networks.*.ipam.config: subnet ip_range gateway aux_addresses | honoured | addresses of the network
            volumes.*: name external driver_opts labels | honoured | a node creates the volume for the first task that mounts it
            volumes.*: driver | honoured | `local`; Panal has no plugins, so other drivers are refused
            configs.*: name external labels template_driver | honoured | like the options of `docker config create`
            configs.*: content environment file | honoured | content of the config
            secrets.*: name external labels template_driver | honoured | like the options of `docker secret create`
            secrets.*: driver driver_opts | refused | NO_SECRET_PLUGINS
            secrets.*: environment file | honoured | content of the secret
            """;

    /// The wildcard in the table of supported compose keys. Matches all unlisted keys of a section.
    private static final String OTHERS = "others";

    /// The path prefix of a job's keys in the table of supported compose keys.
    private static final String JOB_PREFIX = "jobs.*.";
    /// The path prefix of a service's keys in the table of supported compose keys.
    private static final String SERVICE_PREFIX = "services.*.";
    /// The support level of every compose key in a stack, in table order.
    private static final List<Treatment> ALL = parseTable();
    /// The support level of each compose key, by path such as `services.*.ports.target`.
    private static final NavigableMap<String, Treatment> BY_PATH = byPath();

    private Treatments() {}

    /// Returns for every compose key whether a stack honours, ignores or rejects the key. Top-level keys come
    /// first, then service keys. Jobs share the keys of services, and add a few keys.
    public static List<Treatment> all() {
        return ALL;
    }

    /// Returns how a stack treats the compose key at a path such as `services.*.image`; empty if the key is not
    /// listed.
    static Optional<Treatment> of(String path) {
        String others = path.substring(0, path.lastIndexOf('.') + 1) + OTHERS;
        return Optional.ofNullable(BY_PATH.get(path)).or(() -> Optional.ofNullable(BY_PATH.get(others)));
    }

    /// Returns whether the table of supported compose keys lists keys below the path.
    static boolean hasNestedKeys(String path) {
        String next = BY_PATH.higherKey(path + ".");
        return next != null && next.startsWith(path + ".");
    }

    /// Returns a nested compose key's lookup path, such as `services.*.image`, with `*` for a user-chosen name. A
    /// key that jobs share with services maps to the service's path.
    static String childPath(String parentPath, String name) {
        String prefix = parentPath.isEmpty() ? "" : parentPath + ".";
        if (hasNestedKeys(prefix + "*")) {
            return prefix + "*";
        }
        boolean isOfService =
                prefix.equals(JOB_PREFIX) && !BY_PATH.containsKey(prefix + name) && !hasNestedKeys(prefix + name);
        return (isOfService ? SERVICE_PREFIX : prefix) + name;
    }

    /// Indexes the support levels of all compose keys by key path.
    private static NavigableMap<String, Treatment> byPath() {
        NavigableMap<String, Treatment> treatments = new TreeMap<>();
        ALL.forEach(treatment -> treatments.put(treatment.path(), treatment));
        return treatments;
    }

    /// Parses the text tables that state the support level of each compose key.
    private static List<Treatment> parseTable() {
        List<Treatment> treatments = new ArrayList<>();
        TOP_LEVEL_ROWS.lines().forEach(line -> parseRow(line, "", treatments));
        ServiceTreatments.TABLE.lines().forEach(line -> parseRow(line, SERVICE_PREFIX, treatments));
        return List.copyOf(treatments);
    }

    /// Parses one row of the table of supported compose keys, and adds an entry for each key to `treatments`.
    private static void parseRow(String line, String prefix, List<Treatment> treatments) {
        String[] cells = line.split(" \\| ", 3);
        int colon = cells[0].indexOf(':');
        String parentPath = prefix + (colon < 0 ? "" : cells[0].substring(0, colon) + ".");
        String[] kind = cells[1].split(" but ", 2);
        List<String> defaultValues = kind.length == 2 ? List.of(kind[1].split(" ")) : List.of();
        Kind support = Kind.valueOf(kind[0].replace(' ', '_').toUpperCase(Locale.ROOT));
        // Only these explanations are messages. The others are for the manual.
        boolean isMessage = support == Kind.REFUSED || support == Kind.IGNORED;
        String explanation = isMessage ? KeyText.valueOf(cells[2]).format() : cells[2];
        Arrays.stream(cells[0].substring(colon + 1).strip().split(" "))
                .map(name -> new Treatment(parentPath + name, support, explanation, defaultValues))
                .forEach(treatments::add);
    }
}
