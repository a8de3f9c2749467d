package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.schedule.Cron;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.text.Printable;
import io.panal.api.text.Suggestions;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parsed, typed values of the `io.panal.*` labels in a label map. This immutable class is the only parser of
/// the table [Label].
///
/// An invalid label is listed in [#errors], and the other labels still apply. The leader rejects a change that
/// adds an error, and lists the errors of stored labels as problems.
public final class Settings {
    /// The definitions of all labels in [Label], in declaration order.
    public static final List<Setting<?>> ALL = loadDefinitions();

    /// The definitions of all `io.panal.*` labels, by label key.
    private static final Map<String, Setting<?>> BY_KEY = indexDefinitionsByKey();

    /// The service labels whose value is the name of a secret.
    public static final List<Setting<String>> SERVICE_SECRETS = List.of(Label.HTTPS_CERTIFICATE, Label.HTTPS_USERS);

    /// Matches likely typos of the label prefix `io.panal.`, such as `io.panel.`, so that such labels are reported
    /// instead of ignored.
    private static final Pattern MISSPELLED_PREFIX =
            Pattern.compile("(?i)\\s*+((?<exact>io.panal(?![a-z0-9]))|(io.|com.)?p[aeln]{3,5}\\.(?=https|[a-z]+\\.))");

    /// Limits the errors that get a "did you mean" suggestion. Each search takes a millisecond, and a request may
    /// have thousands of labels.
    private static final int SUGGESTIONS_MAX = 20;

    /// The parsed value of each valid `io.panal.*` label, by label key.
    private final Map<String, Object> values = new TreeMap<>();
    /// The errors of unknown, misplaced or invalid labels, in the order found.
    private final List<LabelError> errors = new ArrayList<>();
    /// The HTTPS routes that the labels request.
    private final RouteClaim routeClaim;
    /// The autoscaling policy; empty if the scaling labels are missing or invalid.
    private final Optional<ScalePolicy> scalePolicy;
    /// The dependencies, hooks, schedule and host options that the labels define.
    private final ServiceExtensions extensions;
    /// A job's parsed cron schedule; empty if the schedule label is missing or invalid.
    private final Optional<Cron> jobSchedule;

    Settings(Map<String, String> labels, LabelPlace place) {
        labels.forEach((key, text) -> {
            if (isReserved(key)) {
                parse(key, text.strip(), place);
            }
        });
        for (String key : values.keySet()) {
            definition(key)
                    .flatMap(Setting::prerequisite)
                    .filter(needed -> labels.getOrDefault(needed.key(), "").isBlank())
                    .ifPresent(needed -> recordError(key, LabelText.NEEDS_LABEL.format(needed)));
        }
        routeClaim = place == LabelPlace.SERVICE ? new RouteLabels(this).buildClaim(labels) : RouteClaim.NONE;
        scalePolicy = ScalePolicy.of(this);
        extensions = ServiceExtensions.of(this);
        jobSchedule = find(Label.SCHEDULE)
                .filter(job -> !job.hasNoTimes())
                .flatMap(job -> tryParse(Label.SCHEDULE.key(), () -> Cron.of(job.cron(), job.timeZone())));
        VolumeSettings.validate(this);
        HttpsSettings.validate(this);
    }

    /// Parses the labels of the kind of object named by `place`. The label map of a spec caches the result, so
    /// repeated calls are free.
    public static Settings of(Map<String, String> labels, LabelPlace place) {
        return Labels.of(labels, place).settings();
    }

    /// Returns an immutable copy of the labels that caches the parsed settings, so that repeated calls of [#of]
    /// parse only once.
    public static Map<String, String> withCachedSettings(Map<String, String> labels, LabelPlace place) {
        return Labels.of(labels, place);
    }

    /// Parses the labels of a service, or returns the cached result.
    public static Settings ofService(Map<String, String> labels) {
        return of(labels, LabelPlace.SERVICE);
    }

    /// Returns whether a label key is meant for Panal. A key with a misspelled prefix such as `io.panel.` counts
    /// only if the rest names a known label.
    public static boolean isReserved(String key) {
        if (key.startsWith(Setting.PREFIX)) {
            return true;
        }
        Matcher parts = MISSPELLED_PREFIX.matcher(key);
        return parts.lookingAt()
                && (parts.group("exact") != null
                        || definition(Setting.PREFIX + key.substring(parts.end()))
                                .isPresent());
    }

    /// Returns the definition in [Label] that matches a label key; empty for an unknown key.
    public static Optional<Setting<?>> definition(String key) {
        Setting<?> exact = BY_KEY.get(key);
        return exact != null
                ? Optional.of(exact)
                : ALL.stream().filter(setting -> setting.matches(key)).findFirst();
    }

    /// Returns the parsed value of a label, without applying the default; empty if the label is missing or
    /// invalid.
    public <T> Optional<T> find(Setting<T> setting) {
        return Optional.ofNullable(values.get(setting.key())).map(value -> castValue(setting, value));
    }

    /// Returns the parsed value of a label, or else the default.
    ///
    /// @throws java.util.NoSuchElementException if there is neither a value nor a default
    public <T> T value(Setting<T> setting) {
        return find(setting)
                .orElseGet(() -> setting.defaultValue().orElseThrow().value());
    }

    /// Returns the values of a setting that can have several labels, each ending in a user-chosen `NAME`. The map
    /// is keyed and sorted by that name.
    public <T> Map<String, T> byName(Setting<T> setting) {
        Map<String, T> named = new TreeMap<>();
        values.forEach((key, value) -> {
            if (setting.matches(key)) {
                named.put(key.substring(setting.keyFor("").length()), castValue(setting, value));
            }
        });
        return named;
    }

    /// Returns all label errors. Errors of single labels come first, so that a misspelled label is reported before
    /// the resulting missing label.
    public List<LabelError> errors() {
        return List.copyOf(errors);
    }

    /// Returns the HTTPS routes that the labels request. There are no routes if any route label is invalid,
    /// because that label may restrict access.
    public RouteClaim routeClaim() {
        return routeClaim;
    }

    /// Returns the autoscaling policy; empty if the scaling labels are missing or invalid.
    public Optional<ScalePolicy> scalePolicy() {
        return scalePolicy;
    }

    /// Returns the dependencies, hooks, schedule and host options that the labels define.
    public ServiceExtensions extensions() {
        return extensions;
    }

    /// Returns a job's parsed cron schedule; empty if the schedule label is missing or invalid.
    public Optional<Cron> jobSchedule() {
        return jobSchedule;
    }

    /// Stores the parsed value of one label, or records an error if the label is unknown, invalid or on the wrong
    /// kind of object.
    private void parse(String key, String text, LabelPlace place) {
        Optional<Setting<?>> found = definition(key);
        if (found.isEmpty()) {
            recordError(
                    key,
                    LabelText.UNKNOWN_LABEL.format()
                            + (errors.size() < SUGGESTIONS_MAX ? suggestNearestKey(key, place) : ""));
        } else if (!found.get().places().contains(place)) {
            recordError(key, LabelText.LABEL_MISPLACED.format(found.get().directions()));
        } else if (!text.isEmpty() || !found.get().mayBeEmpty()) {
            tryParse(key, () -> found.get().type().parser().apply(text)).ifPresent(value -> values.put(key, value));
        }
    }

    /// Returns a "did you mean" suffix with the known label that is most similar to an unknown key.
    private static String suggestNearestKey(String key, LabelPlace place) {
        String typed = Printable.line(key, 80);
        Map<String, Setting<?>> candidates = new LinkedHashMap<>();
        for (Setting<?> setting : ALL) {
            String[] parts = typed.split("\\.", setting.key().split("\\.", -1).length);
            candidates.put(setting.keyFor(parts[parts.length - 1]), setting);
        }
        String nearest = Suggestions.nearest(typed, candidates.keySet(), 200).orElseThrow();
        Setting<?> setting = Objects.requireNonNull(candidates.get(nearest));
        return "; "
                + (setting.places().contains(place)
                        ? LabelText.DID_YOU_MEAN.format(nearest)
                        : LabelText.DID_YOU_MEAN_ELSEWHERE.format(nearest, setting.directions()));
    }

    /// Runs a parser or a validating constructor. On an `IllegalArgumentException`, records an error for the label
    /// `key` and returns empty.
    <T> Optional<T> tryParse(String key, Supplier<T> parser) {
        try {
            return Optional.of(parser.get());
        } catch (IllegalArgumentException wrong) {
            recordError(key, String.valueOf(wrong.getMessage()));
            return Optional.empty();
        }
    }

    /// Records an error for a label unless a condition holds. Used during construction, for rules that span
    /// several labels.
    void require(boolean holds, Setting<?> setting, String reason) {
        if (!holds) {
            recordError(setting.key(), reason);
        }
    }

    /// Returns the first validation error among the labels whose key starts with `prefix`.
    Optional<LabelError> firstErrorWithPrefix(String prefix) {
        return errors.stream().filter(error -> error.label().startsWith(prefix)).findFirst();
    }

    /// Adds a validation error for the label with this key.
    private void recordError(String key, String reason) {
        errors.add(new LabelError("", key, reason));
    }

    /// Casts a parsed label value to the setting's type. The setting serves only to infer that type.
    @SuppressWarnings("unchecked") // only the setting's own parser has put a value under its key
    private static <T> T castValue(Setting<T> unused, Object value) {
        return (T) value;
    }

    /// Reads all label definitions from the constants of [Label], by reflection.
    private static List<Setting<?>> loadDefinitions() {
        List<Setting<?>> rows = new ArrayList<>();
        for (Field row : Label.class.getFields()) {
            try {
                rows.add((Setting<?>) row.get(null));
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException("cannot read the public field " + row, impossible);
            }
        }
        return List.copyOf(rows);
    }

    /// Builds the lookup table from label key to label definition.
    private static Map<String, Setting<?>> indexDefinitionsByKey() {
        Map<String, Setting<?>> byKey = new LinkedHashMap<>();
        ALL.forEach(setting -> byKey.put(setting.key(), setting));
        return byKey;
    }
}
