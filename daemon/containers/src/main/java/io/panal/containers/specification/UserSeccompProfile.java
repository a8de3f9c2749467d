package io.panal.containers.specification;

import io.panal.api.text.Architectures;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.KernelVersion;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Converts a user's seccomp profile (`docker run --security-opt seccomp=FILE`) to the format that runc reads.
///
/// Docker's format has two more features: rules that apply only to some capabilities, architectures and kernels
/// (`includes`, `excludes`), and lists of compatible architectures (`archMap`). Source: the profiles of
/// github.com/moby/profiles.
final class UserSeccompProfile {
    /// The host's CPU architecture in Go's naming, as used in the `arches` filter of a seccomp rule.
    private static final String GO_ARCHITECTURE = Architectures.toGoName(System.getProperty("os.arch", ""));

    /// The values against which the `includes` and `excludes` of seccomp rules are evaluated.
    ///
    /// @param kernel the kernel's version in the form of `uname -r`
    record RuleContext(Set<String> capabilities, String kernel) {}

    /// The container's capabilities and the kernel version, which select the applicable seccomp rules.
    private final RuleContext context;

    UserSeccompProfile(List<String> capabilities) {
        this(new RuleContext(Set.copyOf(capabilities), System.getProperty("os.version")));
    }

    UserSeccompProfile(RuleContext context) {
        this.context = context;
    }

    /// Parses a seccomp profile in Docker's JSON format, and returns the OCI form with only the rules that apply.
    ///
    /// @throws ContainersException if the string is not a valid profile
    ObjectNode convert(String profile) throws ContainersException {
        JsonNode tree;
        try {
            tree = JsonMapper.shared().readTree(profile);
        } catch (JacksonException malformed) {
            throw invalidProfile("decoding seccomp profile failed: " + malformed.getOriginalMessage());
        }
        if (!tree.path("defaultAction").isString()) {
            throw invalidProfile("the seccomp profile has no defaultAction");
        }
        if (!tree.path("architectures").isEmpty() && !tree.path("archMap").isEmpty()) {
            throw invalidProfile("both 'architectures' and 'archMap' are specified in the seccomp profile,"
                    + " use either 'architectures' or 'archMap'");
        }
        var converted = JsonMapper.shared().createObjectNode();
        for (var key : List.of("defaultAction", "defaultErrnoRet", "flags", "listenerPath", "listenerMetadata")) {
            copy(tree, converted, key);
        }
        var architectures = converted.putArray("architectures");
        tree.path("architectures").forEach(architectures::add);
        for (var entry : tree.path("archMap")) {
            if (SeccompProfile.architectures()
                    .getFirst()
                    .equals(entry.path("architecture").asString(""))) {
                architectures.add(entry.path("architecture"));
                entry.path("subArchitectures").forEach(architectures::add);
            }
        }
        var calls = converted.putArray("syscalls");
        for (var rule : tree.path("syscalls")) {
            if (isApplicable(rule)) {
                calls.add(convertRule(rule));
            }
        }
        return converted;
    }

    private static ContainersException invalidProfile(String reason) {
        return ContainersException.invalid(reason);
    }

    /// Copies a JSON property, unless the property is missing or null.
    private static void copy(JsonNode from, ObjectNode to, String key) {
        if (!from.path(key).isMissingNode() && !from.path(key).isNull()) {
            to.set(key, from.path(key));
        }
    }

    /// Converts an entry of `syscalls` from Docker's seccomp format to the OCI format.
    private static ObjectNode convertRule(JsonNode rule) throws ContainersException {
        boolean hasSingleName = !rule.path("name").asString("").isEmpty();
        if (hasSingleName == !rule.path("names").isEmpty()) {
            throw invalidProfile("each entry of 'syscalls' in the seccomp profile needs either 'name' or 'names'");
        }
        var converted = JsonMapper.shared().createObjectNode();
        if (hasSingleName) {
            converted.putArray("names").add(rule.path("name"));
        }
        for (var key : List.of("names", "action", "errnoRet", "args")) {
            copy(rule, converted, key);
        }
        return converted;
    }

    /// Returns whether a rule's `includes` and `excludes` select this architecture, kernel and set of
    /// capabilities.
    private boolean isApplicable(JsonNode rule) throws ContainersException {
        var included = rule.path("includes");
        var excluded = rule.path("excludes");
        return (included.path("arches").isEmpty()
                        || stringSet(included, "arches").contains(GO_ARCHITECTURE))
                && context.capabilities().containsAll(stringSet(included, "caps"))
                && (included.path("minKernel").asString("").isEmpty() || hasMinKernel(included))
                && !stringSet(excluded, "arches").contains(GO_ARCHITECTURE)
                && stringSet(excluded, "caps").stream().noneMatch(context.capabilities()::contains)
                && (excluded.path("minKernel").asString("").isEmpty() || !hasMinKernel(excluded));
    }

    /// Returns the strings of an array, such as `caps`, in a rule's `includes` or `excludes` object.
    private static Set<String> stringSet(JsonNode filter, String key) {
        return filter.path(key).valueStream().map(word -> word.asString("")).collect(Collectors.toSet());
    }

    /// Returns whether the kernel's version is at least the filter's `minKernel`, such as `4.8`.
    private boolean hasMinKernel(JsonNode filter) throws ContainersException {
        var text = filter.path("minKernel").asString("");
        if (!text.matches("[0-9]{1,5}\\.[0-9]{1,5}")) {
            throw invalidProfile("invalid minKernel in the seccomp profile, expected a version such as 4.8: " + text);
        }
        return new KernelVersion(context.kernel()).isAtLeast(text);
    }
}
