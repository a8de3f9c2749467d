package io.panal.containers.plan;

import io.panal.api.text.Booleans;
import io.panal.api.text.Sizes;
import io.panal.containers.forwarding.LogSource;
import io.panal.containers.forwarding.Receivers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// A container's `--log-driver` and `--log-opt` values, before validation.
///
/// The names match dockerd 28.5, as observed.
///
/// @param driver the driver's name: json-file, local, none, or a driver of [Receivers]; empty for the default
public record LogDriverOptions(String driver, Map<String, String> options) {
    /// Matches a placeholder such as `{{.Name}}` in the log option `tag`.
    private static final Pattern TEMPLATE_FIELD = Pattern.compile("\\{\\{\\s*\\.([A-Za-z]+)\\s*}}");
    private static final int SHORT_ID_LENGTH = 12;

    /// The options of the driver `local`. `mode` and `max-buffer-size` have no effect, because logging never
    /// blocks a container.
    private static final List<String> LOCAL_OPTIONS = List.of("mode", "max-buffer-size", "compress");

    /// The options that all log drivers except `local` accept.
    private static final List<String> COMMON_OPTIONS =
            List.of("mode", "max-buffer-size", "compress", "labels", "labels-regex", "env", "env-regex", "tag");

    /// The Docker log drivers that Panal lacks, for which the error lists the alternatives.
    private static final List<String> UNSUPPORTED_DOCKER_DRIVERS = List.of("awslogs", "gcplogs", "splunk");

    private static final List<String> ROTATION_OPTIONS = List.of("max-size", "max-file");

    /// The default log rotation, taken from Docker's `local` driver. Docker's `json-file` has no limit, and fills
    /// disks.
    private static final Map<String, String> DEFAULT_ROTATION = Map.of("max-size", "20m", "max-file", "5");

    /// The container data from which log attributes and tags are built.
    ///
    /// @param environment the environment variables as `NAME=value`
    public record ContainerMetadata(
            String id,
            String name,
            String image,
            String imageId,
            Map<String, String> labels,
            List<String> environment) {}

    /// Validates the driver and options, and returns a container's settings for log rotation, attributes and
    /// forwarding.
    ///
    /// @throws ContainersException if an option is invalid; with dockerd's message where dockerd has a message
    public LogPlan plan(ContainerMetadata subject) throws ContainersException {
        if (driver.equals("none")) {
            return new LogPlan(false, 0, 1);
        }
        boolean isForwarded = Receivers.isKnown(driver);
        if (isForwarded) {
            var mistake = Receivers.findOptionError(driver, options, COMMON_OPTIONS);
            if (mistake.isPresent()) {
                throw invalid(mistake.get());
            }
        } else {
            validateFileDriver();
        }
        Map<String, String> attributes = attributes(subject);
        // Forwarded lines are also written to a file, for `docker logs`.
        // With a size of its own, `json-file` keeps one file, as in Docker.
        boolean isOneFile = !isForwarded && !driver.equals("local") && options.containsKey("max-size");
        Map<String, String> defaults = isOneFile ? Map.of("max-file", "1") : DEFAULT_ROTATION;
        String size = optionOrDefault("max-size", defaults);
        return new LogPlan(
                true,
                Sizes.parse(size).orElseThrow(() -> ContainersException.invalid("invalid size: '%s'".formatted(size))),
                parseMaxFile(optionOrDefault("max-file", defaults)),
                attributes.isEmpty() ? Optional.empty() : Optional.of(attributes),
                isForwarded ? Optional.of(forwarding(subject, attributes)) : Optional.empty(),
                parseCompress());
    }

    /// Parses the boolean log option `compress`; empty if unset.
    private Optional<Boolean> parseCompress() throws ContainersException {
        String text = optionOrDefault("compress", Map.of());
        Optional<Boolean> requested = Booleans.parse(text);
        if (requested.isEmpty() && !text.isEmpty()) {
            throw invalid("invalid value for compress: \"%s\": expected true or false".formatted(text));
        }
        return requested;
    }

    /// Builds a container's settings for a remote log driver such as syslog. The tag defaults to the short
    /// container ID.
    private LogPlan.Forwarding forwarding(ContainerMetadata subject, Map<String, String> attributes) {
        Map<String, String> chosen = new TreeMap<>(attributes);
        String tag = chosen.remove("tag");
        return new LogPlan.Forwarding(
                driver,
                options,
                new LogSource(
                        subject.id(),
                        subject.name(),
                        subject.image(),
                        subject.imageId(),
                        chosen,
                        tag == null ? subject.id().substring(0, SHORT_ID_LENGTH) : tag));
    }

    /// Returns whether a log has the default `max-size` and `max-file`.
    public static boolean isDefaultRotation(LogPlan plan) {
        return Sizes.parse(DEFAULT_ROTATION.getOrDefault("max-size", "")).equals(Optional.of(plan.maxBytes()))
                && String.valueOf(plan.maxFiles()).equals(DEFAULT_ROTATION.get("max-file"));
    }

    /// Rejects a log driver other than `json-file` or `local`, and any option that the driver lacks.
    private void validateFileDriver() throws ContainersException {
        boolean isLocal = driver.equals("local");
        if (!isLocal && !driver.isEmpty() && !driver.equals("json-file")) {
            // Clients compare the text for a name that Docker does not know either.
            String others = UNSUPPORTED_DOCKER_DRIVERS.contains(driver)
                    ? "; available are json-file, local, none, syslog, journald, gelf and fluentd"
                    : "";
            throw invalid("logger: no log driver named '%s' is registered%s".formatted(driver, others));
        }
        for (String option : new TreeMap<>(options).keySet()) {
            boolean known =
                    ROTATION_OPTIONS.contains(option) || (isLocal ? LOCAL_OPTIONS : COMMON_OPTIONS).contains(option);
            if (!known) {
                throw invalid("unknown log opt '%s' for %s"
                        .formatted(option, isLocal ? "log driver local" : "json-file log driver"));
            }
        }
    }

    private String optionOrDefault(String option, Map<String, String> defaults) {
        return options.getOrDefault(option, defaults.getOrDefault(option, ""));
    }

    private static int parseMaxFile(String text) throws ContainersException {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw invalid("invalid value for max-file: \"%s\": expected a number of at least 1".formatted(text));
        }
        return Integer.parseInt(text);
    }

    /// Creates the error for an invalid log driver or log option.
    private static ContainersException invalid(String reason) {
        return ContainersException.invalid(reason);
    }

    /// Returns the labels, environment variables and tag that the log options add to each log line.
    private Map<String, String> attributes(ContainerMetadata subject) throws ContainersException {
        Map<String, String> variables = new TreeMap<>();
        for (String pair : subject.environment()) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                variables.put(parts[0], parts[1]);
            }
        }
        Map<String, String> attributes = new TreeMap<>();
        copySelectedAttributes(attributes, subject.labels(), "labels");
        copySelectedAttributes(attributes, variables, "env");
        String tag = options.getOrDefault("tag", "");
        if (!tag.isEmpty()) {
            attributes.put("tag", expandTag(tag, subject));
        }
        return attributes;
    }

    /// Copies to `chosen` the entries that the log option `labels` or `env` selects, by name or by the `-regex`
    /// variant.
    private void copySelectedAttributes(Map<String, String> chosen, Map<String, String> from, String option)
            throws ContainersException {
        List<String> names = List.of(options.getOrDefault(option, "").split(","));
        String pattern = options.getOrDefault(option + "-regex", "");
        Pattern regex;
        try {
            regex = Pattern.compile(pattern);
        } catch (PatternSyntaxException malformed) {
            throw invalid("invalid log opt %s-regex: %s".formatted(option, malformed.getDescription()));
        }
        from.forEach((name, value) -> {
            if (names.contains(name)
                    || (!pattern.isEmpty() && regex.matcher(name).find())) {
                chosen.put(name, value);
            }
        });
    }

    /// Fills in placeholders such as `{{.Name}}` in the log option `tag`, and rejects unknown placeholders.
    private static String expandTag(String template, ContainerMetadata subject) throws ContainersException {
        String imageId = subject.imageId().replaceFirst("^sha256:", "");
        var text = new StringBuilder();
        Matcher words = TEMPLATE_FIELD.matcher(template);
        List<String> unknown = new ArrayList<>();
        while (words.find()) {
            String value = switch (words.group(1)) {
                case "ID" -> subject.id().substring(0, SHORT_ID_LENGTH);
                case "FullID" -> subject.id();
                case "Name" -> subject.name();
                case "ImageName" -> subject.image();
                case "ImageID" -> imageId.substring(0, Math.min(SHORT_ID_LENGTH, imageId.length()));
                case "ImageFullID" -> subject.imageId();
                case "DaemonName" -> "docker";
                default -> {
                    unknown.add(words.group());
                    yield "";
                }
            };
            words.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        words.appendTail(text);
        if (!unknown.isEmpty() || text.indexOf("{{") >= 0) {
            throw invalid("invalid log opt tag: %s contains an unknown template".formatted(template));
        }
        return text.toString();
    }
}
