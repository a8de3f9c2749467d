package io.panal.core.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A secret or config with placeholders, which each task receives with its own values (`docker config create
/// --template-driver golang`).
///
/// It supports the placeholders of [TaskTemplate] and three functions: `env "NAME"` inserts a variable of the
/// service; `secret "NAME"` and `config "NAME"` insert the file that the task has at this target, or nothing. Go's
/// statements, such as `if` and `range`, are not supported.
public final class FileTemplate {
    /// The only supported driver.
    public static final String DRIVER = "golang";

    /// For all templates of one task, filled in and in base 64.
    public static final int TASK_BYTES_MAX = 4 << 20;

    /// The same for all tasks of the swarm, because the leader keeps a copy for each.
    public static final int SWARM_BYTES_MAX = 48 << 20;

    private static final Pattern FUNCTION = Pattern.compile("(env|secret|config)\\s+(?:\"([^\"]*)\"|`([^`]*)`)");

    private final TaskTemplate task;

    /// In base 64 until they are inserted: a task may have one file at many targets.
    private final Map<String, String> values = new TreeMap<>();
    /// The sizes of the values that [#measure] has looked up, by their placeholders.
    private final Map<String, Integer> valueBytes = new LinkedHashMap<>();

    /// @param files secrets and configs by id, base 64
    public FileTemplate(TaskTemplate task, ContainerSpec container, Map<String, String> files) {
        this.task = task;
        for (String variable : container.env()) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                values.putIfAbsent("env " + variable.substring(0, equals), encodeBase64(variable.substring(equals + 1)));
            }
        }
        for (var secret : container.secrets()) {
            String target = secret.file().map(ContainerSpec.FileTarget::name).orElse(secret.secretName());
            values.put("secret " + target, files.getOrDefault(secret.secretId(), ""));
        }
        for (var config : container.configs()) {
            String target = config.file().map(ContainerSpec.FileTarget::name).orElse(config.configName());
            values.put("config " + target, files.getOrDefault(config.configId(), ""));
        }
    }

    /// Fills in the placeholders. Returns the file unchanged if it contains a placeholder without a value.
    ///
    /// @param data the template, in base 64
    /// @return base 64; empty if that would exceed `bytesMax`
    public Optional<String> expand(String data, long bytesMax) {
        List<String> unknown = new ArrayList<>();
        Optional<String> filled = task.expand(decodeBase64(data), bytesMax, placeholder -> {
            Optional<String> name = parseFunctionCall(placeholder);
            if (name.isEmpty()) {
                unknown.add(placeholder);
            }
            return name.map(key -> decodeBase64(values.getOrDefault(key, "")));
        });
        return unknown.isEmpty()
                ? filled.map(FileTemplate::encodeBase64).filter(file -> file.length() <= bytesMax)
                : Optional.of(data);
    }

    private static String encodeBase64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /// The first unsupported placeholder; empty if there is none.
    ///
    /// @param data base 64
    public static Optional<String> findUnsupportedPlaceholder(String data) {
        List<String> unknown = new ArrayList<>();
        Optional<String> filled = TaskTemplate.forValidation(Map.of()).expand(decodeBase64(data), Long.MAX_VALUE, placeholder -> {
            boolean isKnown = placeholder.startsWith(".Service.Labels.")
                    || parseFunctionCall(placeholder).isPresent();
            if (!isKnown) {
                unknown.add("{{%s}}".formatted(placeholder));
            }
            return isKnown ? Optional.of("") : Optional.empty();
        });
        return filled.isPresent()
                ? Optional.empty()
                : unknown.stream().findFirst().or(() -> Optional.of("{{ without its }}"));
    }

    /// Returns the length in base 64 that [#expand] would give, or slightly more.
    public long measure(TemplateOutline outline) {
        long bytes = outline.textBytes();
        for (var placeholder : outline.placeholders().entrySet()) {
            bytes += (long) placeholder.getValue()
                    * valueBytes.computeIfAbsent(placeholder.getKey(), this::measureValue);
        }
        return 4 * Math.ceilDiv(bytes, 3);
    }

    private int measureValue(String placeholder) {
        return task.value(placeholder)
                .map(value -> value.getBytes(StandardCharsets.UTF_8).length)
                .or(() -> parseFunctionCall(placeholder).map(values::get).map(base64 -> base64.length() / 4 * 3))
                .orElse(0);
    }

    /// Returns the first secret or config that a template inserts and the service lacks, as `secret db`.
    public Optional<String> findMissing(TemplateOutline outline) {
        return outline.placeholders().keySet().stream()
                .flatMap(placeholder -> parseFunctionCall(placeholder).stream())
                .filter(name -> !name.startsWith("env ") && !values.containsKey(name))
                .findFirst();
    }

    /// Returns `secret db` for `secret "db"`.
    private static Optional<String> parseFunctionCall(String placeholder) {
        Matcher call = FUNCTION.matcher(placeholder);
        return call.matches()
                ? Optional.of(call.group(1) + " " + (call.group(2) == null ? call.group(3) : call.group(2)))
                : Optional.empty();
    }

    private static String decodeBase64(String data) {
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }

    /// Whether a secret or config has placeholders.
    public static boolean isTemplate(Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        return templating.filter(driver -> driver.name().equals(DRIVER)).isPresent();
    }
}
