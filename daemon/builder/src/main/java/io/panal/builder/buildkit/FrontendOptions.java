package io.panal.builder.buildkit;

import io.panal.api.text.Booleans;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildHistory;
import io.panal.builder.dockerfile.BuildPlatform;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/// The client's options for the Dockerfile frontend. Options that Docker honours and Panal does not are rejected.
///
/// Source: BuildKit's `frontend/dockerui/config.go`, buildx's `build/opt.go`.
record FrontendOptions(Map<String, String> attributes) {
    private static final Set<String> SUPPORTED_OPTIONS = Set.of(
            "add-hosts",
            "cgroup-parent",
            "context",
            "contextkey",
            "dockerfilekey",
            "filename",
            "force-network-mode",
            "image-resolve-mode",
            "multi-platform",
            "no-cache",
            "platform",
            "shm-size",
            "target",
            "ulimit");
    /// The options that are ignored without a warning: the client's capabilities, optional cache hints, and the
    /// frontend's image.
    private static final Set<String> WITHOUT_EFFECT =
            Set.of("cache-from", "cache-imports", "cmdline", "frontend.caps", "source");

    /// Matches the value of an attestation that is disabled, or that buildx adds by default.
    private static final String IGNORABLE_ATTESTATION = "(.*,)?disabled=true(,.*)?|mode=min,inline-only=true";

    /// The build options that only the real BuildKit implements. Setting such an option fails the build.
    private static final Set<String> UNSUPPORTED_OPTIONS =
            Set.of("build-arg:BUILDKIT_SANDBOX_HOSTNAME", "contextsubdir", "hostname");

    /// The prefixes of known option families, such as `build-arg:`, which cause no warning about an unknown
    /// option.
    private static final List<String> OPTION_PREFIXES = List.of(
            "attest:", "build-arg:", "context:", "input-metadata:", "label:", "local-sessionid:", "sharedkey:", "vcs:");

    FrontendOptions {
        attributes = Map.copyOf(attributes);
    }

    /// Validates the client's build options, rejecting `--call`, attestations and other unsupported features.
    static FrontendOptions of(Map<String, String> attributes) throws BuildException {
        for (Map.Entry<String, String> attribute : new TreeMap<>(attributes).entrySet()) {
            String name = attribute.getKey();
            String value = attribute.getValue();
            if (name.equals("requestid")) {
                throw UnsupportedFeatures.requiresBuildkit("--call (%s)".formatted(value));
            }
            if (name.startsWith("attest:") && !value.matches(IGNORABLE_ATTESTATION)) {
                throw UnsupportedFeatures.requiresBuildkit("the attestation --" + name.substring("attest:".length()));
            }
            if (UNSUPPORTED_OPTIONS.contains(name) && !value.isEmpty()) {
                throw UnsupportedFeatures.requiresBuildkit("the build option " + name);
            }
        }
        return new FrontendOptions(attributes);
    }

    /// Returns the target platforms, with this host's platform first. Returns a single empty string if the client
    /// specifies none.
    List<String> platforms() throws BuildException {
        Set<String> platforms = new LinkedHashSet<>();
        for (String text : commaSeparatedValues("platform")) {
            BuildPlatform.parse(text).ifPresent(platform -> platforms.add(platform.toString()));
        }
        String hostPlatform = BuildPlatform.NATIVE.toString();
        return platforms.isEmpty()
                ? List.of("")
                : platforms.stream()
                        .sorted(Comparator.comparing((String text) -> !text.equals(hostPlatform))
                                .thenComparing(text -> !text.startsWith(hostPlatform + "/")))
                        .toList();
    }

    /// Returns whether the result must be an image index, either for several platforms or on explicit request.
    boolean isMultiPlatform() throws BuildException {
        return platforms().size() > 1
                || Booleans.isTrue(text("multi-platform"))
                || Booleans.isTrue(text("build-arg:BUILDKIT_MULTI_PLATFORM"));
    }

    Build.Options toBuildOptions(String platform) {
        return new Build.Options(
                group("build-arg:"),
                group("label:"),
                text("target"),
                platform,
                usesCache(),
                noCacheStages(),
                BuildHistory.BUILDKIT);
    }

    /// Returns a warning for each build option that is ignored because neither Panal nor Docker recognizes the
    /// option.
    List<String> warnings() {
        return attributes.keySet().stream()
                .filter(name -> !SUPPORTED_OPTIONS.contains(name)
                        && !WITHOUT_EFFECT.contains(name)
                        && !UNSUPPORTED_OPTIONS.contains(name))
                .filter(name -> OPTION_PREFIXES.stream().noneMatch(name::startsWith))
                .sorted()
                .map("the unknown build option %s is ignored"::formatted)
                .toList();
    }

    /// Returns the value of an option, or an empty string if unset.
    String text(String name) {
        return attributes.getOrDefault(name, "");
    }

    /// Returns the client's name for the directory with the Dockerfile or the context.
    ///
    /// @param role the kind of directory: `dockerfile` or `context`
    String directory(String role) {
        return text(role + "key").isEmpty() ? role : text(role + "key");
    }

    String dockerfileName() {
        return text("filename").isEmpty() ? "Dockerfile" : text("filename");
    }

    /// Returns the options whose names start with `prefix`, keyed by the rest of the name.
    Map<String, String> group(String prefix) {
        Map<String, String> group = new TreeMap<>();
        attributes.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                group.put(name.substring(prefix.length()), value);
            }
        });
        return group;
    }

    /// Returns whether cached steps may be reused: false only if `no-cache` is set without a list of stages.
    private boolean usesCache() {
        return !attributes.containsKey("no-cache") || !text("no-cache").isEmpty();
    }

    /// Returns the names of the stages that must be built without the cache.
    private Set<String> noCacheStages() {
        return text("no-cache").isEmpty()
                ? Set.of()
                : new TreeSet<>(List.of(text("no-cache").split(",", -1)));
    }

    /// Returns the options for the containers of `RUN` commands, keyed by the parameter names of `POST /build`.
    Map<String, String> containerOptions() throws BuildException {
        Map<String, String> options = new TreeMap<>();
        options.put("shmsize", text("shm-size"));
        options.put("cgroupparent", text("cgroup-parent"));
        List<String> hosts = new ArrayList<>();
        for (String host : commaSeparatedValues("add-hosts")) {
            hosts.add(host.replaceFirst("=", ":"));
        }
        options.put("extrahosts", String.join(",", hosts));
        if (!text("ulimit").isEmpty()) {
            options.put("ulimits", ulimitsAsJson());
        }
        return options;
    }

    /// Returns the value of the named option, split at commas and without quotes; empty if unset.
    private List<String> commaSeparatedValues(String name) {
        return text(name).isEmpty()
                ? List.of()
                : List.of(text(name).replace("\"", "").split(",", -1));
    }

    /// Converts the `ulimit` option, such as `nofile=1000:2000,nproc=10`, to the Engine API's JSON.
    private String ulimitsAsJson() throws BuildException {
        ArrayNode limits = JsonMapper.shared().createArrayNode();
        for (String limit : commaSeparatedValues("ulimit")) {
            String[] parts = limit.split("[=:]", 3);
            if (parts.length < 2 || !limit.matches("[a-z]+=-?[0-9]{1,18}(:-?[0-9]{1,18})?")) {
                throw new BuildException("invalid ulimit: " + limit);
            }
            limits.addObject()
                    .put("Name", parts[0])
                    .put("Soft", Long.parseLong(parts[1]))
                    .put("Hard", Long.parseLong(parts[parts.length - 1]));
        }
        return limits.toString();
    }
}
