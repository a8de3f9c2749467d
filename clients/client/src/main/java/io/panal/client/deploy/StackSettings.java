package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.StackSetting;
import io.panal.api.reason.EnvironmentText;
import io.panal.api.request.Operation;
import io.panal.api.setting.Setting;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What the swarm keeps for a stack beside its file: each [StackSetting], and the secrets of `panal secret set`.
///
/// A setting's config has a number in its name, so only one of two clients can store the next value.
public final class StackSettings {
    /// The longest name of a config, without the number.
    private static final int NAME_START_MAX = 56;

    private final EngineClient engine;
    private final String stack;
    private final List<SecretView> configs;

    private StackSettings(EngineClient engine, String stack, List<SecretView> configs) {
        this.engine = engine;
        this.stack = stack;
        this.configs = configs;
    }

    /// Fetches the settings of a stack, which need not exist.
    public static StackSettings read(EngineClient engine, String stack) throws IOException {
        return new StackSettings(engine, stack, list(engine, Operation.CONFIG_LIST, stack, Label.STACK_SETTING));
    }

    private static List<SecretView> list(EngineClient engine, Operation operation, String stack, Setting<?> label)
            throws IOException {
        return SecretView.listOf(engine.list(RequestPath.of(operation)
                .filters(Map.of("label", List.of(CurrentStack.LABEL + "=" + stack, label.key())))));
    }

    /// Fetches the previews whose settings the user may read, each with its expiry; that is empty if it is no
    /// time.
    public static Map<String, String> readPreviews(EngineClient engine) throws IOException {
        Map<String, String> expiries = new TreeMap<>();
        SecretView.listOf(engine.list(RequestPath.of(Operation.CONFIG_LIST)
                        .filter("label", Label.STACK_SETTING.key() + "=" + StackSetting.EXPIRY.word())))
                .stream()
                .sorted(Comparator.comparingLong(SecretView::version))
                .forEachOrdered(config -> expiries.put(
                        config.labels().getOrDefault(CurrentStack.LABEL, ""),
                        StackSetting.parseExpiry(StackSetting.decode(config.data()))
                                .map(Instant::toString)
                                .orElse("")));
        return expiries;
    }

    /// Fetches the newest stored version of each secret of a stack, by the name without a version.
    public static Map<String, SecretView> readSecrets(EngineClient engine, String stack) throws IOException {
        return findNewestStored(list(engine, Operation.SECRET_LIST, stack, Label.STORED));
    }

    static Map<String, SecretView> findNewestStored(Collection<? extends JsonObject> secrets) {
        Map<String, SecretView> newest = new TreeMap<>();
        secrets.stream()
                .map(SecretView::new)
                .filter(secret -> secret.labels().containsKey(Label.STORED.key()))
                .sorted(Comparator.comparing(secret -> secret.creationTime()))
                .forEachOrdered(secret -> newest.put(FileVersions.baseName(secret), secret));
        return newest;
    }

    /// Returns whether a config holds a setting, and so belongs to no file.
    static boolean isSetting(JsonObject config) {
        return StackSetting.of(new SecretView(config).labels()).isPresent();
    }

    /// Returns the stack's name.
    public String stack() {
        return stack;
    }

    /// Returns a setting's text, as it was when it was fetched.
    public Optional<String> find(StackSetting setting) {
        return find(configs, setting);
    }

    /// Returns the variables among a stack's configs.
    static StackVariables findVariables(Collection<? extends JsonObject> configs) throws IOException {
        return StackVariables.parse(find(configs, StackSetting.VARIABLES).orElse("{}"));
    }

    private static Optional<String> find(Collection<? extends JsonObject> configs, StackSetting setting) {
        return configs.stream()
                .map(SecretView::new)
                .filter(config -> StackSetting.of(config.labels()).equals(Optional.of(setting)))
                .max(Comparator.comparingLong(SecretView::version))
                .map(config -> StackSetting.decode(config.data()));
    }

    /// Returns the variables of `panal env set`.
    public StackVariables variables() throws IOException {
        return findVariables(configs);
    }

    private List<SecretView> listVersions(StackSetting setting) {
        return configs.stream()
                .filter(config -> StackSetting.of(config.labels()).equals(Optional.of(setting)))
                .toList();
    }

    /// Replaces a setting.
    ///
    /// @throws CommandFailure if another client has replaced it since it was fetched
    public void store(StackSetting setting, String text) throws CommandFailure, IOException {
        long number = 1
                + listVersions(setting).stream()
                        .map(config -> config.name().substring(config.name().lastIndexOf('_') + 1))
                        .filter(digits -> digits.matches("[0-9]{1,6}"))
                        .mapToLong(Long::parseLong)
                        .max()
                        .orElse(0);
        String start = stack + "_" + setting.word();
        String id;
        try {
            id = engine.post(
                            Operation.CONFIG_CREATE,
                            Map.of(
                                    "Name",
                                    start.substring(0, Math.min(start.length(), NAME_START_MAX)) + "_" + number,
                                    "Labels",
                                    Map.of(CurrentStack.LABEL, stack, Label.STACK_SETTING.key(), setting.word()),
                                    "Data",
                                    Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))))
                    .id();
        } catch (RefusedException refused) {
            if (refused.status() == 409) {
                throw overtaken(setting);
            }
            throw refused;
        }
        Set<String> known = listVersions(setting).stream().map(SecretView::id).collect(Collectors.toSet());
        // The name is free again if two other clients have stored a value meanwhile.
        if (!read(engine, stack).listVersions(setting).stream()
                .allMatch(config -> config.id().equals(id) || known.contains(config.id()))) {
            engine.delete(Operation.CONFIG_REMOVE, id);
            throw overtaken(setting);
        }
        remove(setting);
    }

    private CommandFailure overtaken(StackSetting setting) {
        return CommandFailure.because(EnvironmentText.SETTINGS_CHANGED_MEANWHILE.format(setting.word(), stack));
    }

    /// Removes a setting, as it was when it was fetched.
    public void remove(StackSetting setting) throws IOException {
        for (SecretView config : listVersions(setting)) {
            try {
                engine.delete(Operation.CONFIG_REMOVE, config.id());
            } catch (RefusedException refused) {
                if (!refused.isNotFound()) {
                    throw refused;
                }
            }
        }
    }
}
