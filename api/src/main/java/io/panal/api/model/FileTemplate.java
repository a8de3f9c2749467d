package io.panal.api.model;

import io.panal.api.reason.ServiceCheckText;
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

/// Expands the placeholders in a templated secret or config with the values of a task
/// (`docker config create --template-driver golang`).
///
/// Supports the placeholders of [TaskTemplate] and three functions: `env "NAME"` inserts an environment variable
/// of the service; `secret "NAME"` and `config "NAME"` insert the file that the task has at this target, or
/// nothing. Go's statements, such as `if` and `range`, are not supported.
public final class FileTemplate {
    /// The only supported value of `--template-driver`.
    public static final String DRIVER = "golang";

    /// Limits the total size of a task's expanded templates, measured in Base64.
    public static final int TASK_BYTES_MAX = 4 << 20;

    /// Limits the total Base64 size of the expanded templates of all tasks, because the leader keeps a copy for
    /// each task.
    public static final int SWARM_BYTES_MAX = 48 << 20;

    /// Matches a template function call such as `secret "db"`, capturing the function and the quoted argument.
    private static final Pattern FUNCTION = Pattern.compile("(env|secret|config)\\s+(?:\"([^\"]*)\"|`([^`]*)`)");

    /// Supplies the values of task placeholders, such as `{{.Service.Name}}`.
    private final TaskTemplate task;

    /// The values of the template functions, by keys such as `secret db`. The values stay in Base64 until
    /// inserted, because a task may have the same file at many targets.
    private final Map<String, String> values = new TreeMap<>();
    /// Caches the size of each placeholder's value for [#measure].
    private final Map<String, Integer> valueBytes = new LinkedHashMap<>();

    /// Collects the environment variables, secrets and configs that a task's templates can insert.
    ///
    /// @param files the Base64 content of secrets and configs, by id
    public FileTemplate(TaskTemplate task, ContainerSpec container, Map<String, String> files) {
        this.task = task;
        for (String variable : container.env()) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                values.putIfAbsent(
                        "env " + variable.substring(0, equals), encodeBase64(variable.substring(equals + 1)));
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

    /// Replaces the placeholders of a template. Returns the template unchanged if a placeholder has no value.
    ///
    /// @param data the template in Base64
    /// @return the result in Base64; empty if longer than `bytesMax`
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

    /// Returns the first unsupported or unclosed placeholder of a template; empty if there is none.
    ///
    /// @param data the template in Base64
    public static Optional<String> findUnsupportedPlaceholder(String data) {
        List<String> unknown = new ArrayList<>();
        Optional<String> filled = TaskTemplate.forValidation(Map.of())
                .expand(decodeBase64(data), Long.MAX_VALUE, placeholder -> {
                    boolean isKnown = placeholder.startsWith(".Service.Labels.")
                            || parseFunctionCall(placeholder).isPresent();
                    if (!isKnown) {
                        unknown.add("{{%s}}".formatted(placeholder));
                    }
                    return isKnown ? Optional.of("") : Optional.empty();
                });
        return filled.isPresent()
                ? Optional.empty()
                : unknown.stream().findFirst().or(() -> Optional.of(ServiceCheckText.UNCLOSED_PLACEHOLDER.format()));
    }

    /// Estimates the Base64 length of a template after [#expand], without expanding the template. The estimate may
    /// be slightly too high.
    public long measure(TemplateOutline outline) {
        long bytes = outline.textBytes();
        for (var placeholder : outline.placeholders().entrySet()) {
            bytes += (long) placeholder.getValue()
                    * valueBytes.computeIfAbsent(placeholder.getKey(), this::measureValue);
        }
        return 4 * Math.ceilDiv(bytes, 3);
    }

    /// Estimates the size in bytes of the text that replaces a placeholder; 0 if the placeholder has no value.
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

    /// Converts a call such as `secret "db"` to the lookup key `secret db`; empty if the placeholder is no
    /// function call.
    private static Optional<String> parseFunctionCall(String placeholder) {
        Matcher call = FUNCTION.matcher(placeholder);
        return call.matches()
                ? Optional.of(call.group(1) + " " + (call.group(2) == null ? call.group(3) : call.group(2)))
                : Optional.empty();
    }

    private static String decodeBase64(String data) {
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }

    /// Returns whether a secret or config uses the `golang` template driver.
    public static boolean isTemplate(Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        return templating.filter(driver -> driver.name().equals(DRIVER)).isPresent();
    }
}
