package io.panal.compose.stack;

import io.panal.api.model.Config.ConfigSpec;
import io.panal.api.model.ContainerSpec.Mount.LogDriverLike;
import io.panal.api.model.Secret.SecretSpec;
import io.panal.api.reason.ComposeText;
import io.panal.api.reason.PlanText;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.FileSource.Result;
import io.panal.compose.reading.SopsFormat;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans the configs and secrets that a stack creates, and loads the content from a file, a variable or inline
/// text.
final class Contents {
    /// The exclusive size limit of a config: managers reject data of this size and above.
    static final int CONFIG_BYTES_LIMIT = 1_024_000;

    /// The exclusive size limit of a secret.
    static final int SECRET_BYTES_LIMIT = 512_000;

    /// The compose project, which provides the files and variables to load.
    private final Project project;
    /// Indicates that secrets are loaded rather than configs. Only secrets may be decrypted with sops.
    private final boolean isOfSecrets;

    private Contents(Project project, boolean isOfSecrets) {
        this.isOfSecrets = isOfSecrets;
        this.project = project;
    }

    /// Returns the specs of the configs that the stack creates, with the content loaded.
    static List<ConfigSpec> configs(Project project) {
        var contents = new Contents(project, false);
        ProjectObjects configs = project.configs();
        return configs.keysToCreate().stream()
                .map(name -> {
                    ProjectPart part = configs.definition(name);
                    String data = contents.readBase64(part, CONFIG_BYTES_LIMIT);
                    return new ConfigSpec(configs.fullName(name), configs.labels(part), data, templating(part));
                })
                .toList();
    }

    /// Returns the specs of the secrets that the stack creates, with the content loaded.
    static List<SecretSpec> secrets(Project project) {
        var contents = new Contents(project, true);
        ProjectObjects secrets = project.secrets();
        return secrets.keysToCreate().stream()
                .map(name -> {
                    ProjectPart part = secrets.definition(name);
                    String data = project.client().isSecretStored(secrets.fullName(name))
                            ? ""
                            : contents.readBase64(part, SECRET_BYTES_LIMIT);
                    return new SecretSpec(
                            secrets.fullName(name), secrets.labels(part), data, Optional.empty(), templating(part));
                })
                .toList();
    }

    /// Returns a secret's content in Base64, for a build.
    static String readSecret(ProjectPart definition, Project project, int limitBytes) {
        return new Contents(project, true).readBase64(definition, limitBytes);
    }

    /// Returns the `template_driver` of a config or secret in the Engine API's form.
    private static Optional<LogDriverLike> templating(ProjectPart part) {
        return part.text("template_driver").map(driver -> new LogDriverLike(driver, Map.of()));
    }

    /// Returns the content of a config or secret in Base64. Reports an error and returns an empty string if there
    /// is no valid content.
    private String readBase64(ProjectPart part, int limitBytes) {
        for (String key : List.of("content", "environment", "file")) {
            if (part.has(key)) {
                return Base64.getEncoder().encodeToString(readValidated(part, key, limitBytes));
            }
        }
        part.reportError(PlanText.NO_CONTENT.format());
        return "";
    }

    /// Loads and decrypts the content of a config or secret. Reports an error if the content is empty or too
    /// large.
    private byte[] readValidated(ProjectPart part, String key, int limitBytes) {
        Optional<byte[]> found = readRaw(part, key, limitBytes).flatMap(stored -> decryptIfNeeded(part, key, stored));
        found.filter(bytes -> bytes.length == 0).ifPresent(_ -> part.reportError(key, PlanText.EMPTY_CONTENT.format()));
        found.filter(bytes -> bytes.length >= limitBytes)
                .ifPresent(bytes -> part.reportError(key, tooLargeMessage(bytes.length, limitBytes)));
        return found.filter(bytes -> bytes.length < limitBytes).orElse(new byte[0]);
    }

    /// Returns whether the definition has `x-sops: keep`, which deploys sops-encrypted content without decryption.
    static boolean staysEncrypted(ProjectPart part) {
        return part.choice(SopsFormat.KEY, List.of(SopsFormat.KEEP), word -> word)
                .isPresent();
    }

    /// Decrypts a secret that sops has encrypted, unless `x-sops: keep` is set. Reports an error and returns empty
    /// for an encrypted config, or if decryption fails.
    private Optional<byte[]> decryptIfNeeded(ProjectPart part, String key, byte[] stored) {
        Optional<SopsFormat> format = SopsFormat.of(stored);
        if (format.isEmpty() || staysEncrypted(part)) {
            return Optional.of(stored);
        }
        Result plain = isOfSecrets
                ? project.files().decrypt(stored, format.get())
                : new Result.Unreadable(PlanText.CONFIG_WOULD_SHOW_TEXT.format());
        if (plain instanceof Result.Unreadable(String reason)) {
            part.reportError(
                    key, PlanText.CONTENT_ENCRYPTED.format(reason) + "; " + ComposeText.KEEP_ENCRYPTED.format());
        } else if (format.get().isParsed()) {
            part.warn(key, PlanText.PARSED_BY_SOPS.format(format.get().inputType()));
        }
        return plain instanceof Result.Content(byte[] bytes) ? Optional.of(bytes) : Optional.empty();
    }

    /// Loads the undecrypted content from the source `key`: `content`, `environment` or `file`. Returns empty
    /// after reporting an error.
    private Optional<byte[]> readRaw(ProjectPart part, String key, int limitBytes) {
        String value = part.text(key).orElse("");
        return switch (key) {
            case "content" -> Optional.of(value.getBytes(StandardCharsets.UTF_8));
            case "environment" -> readVariable(part, value);
            default -> readFile(part, value, limitBytes);
        };
    }

    /// Reads a config's or secret's content from an environment variable. Reports an error and returns empty if
    /// the variable is unset.
    private Optional<byte[]> readVariable(ProjectPart part, String name) {
        Optional<String> value =
                Optional.ofNullable(project.sources().environment().get(name));
        if (value.isEmpty()) {
            part.reportError("environment", PlanText.CONTENT_VARIABLE_UNSET.format(name));
        }
        return value.map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    /// Reads a config's or secret's content from a file. Reports an error and returns empty on failure.
    private Optional<byte[]> readFile(ProjectPart part, String path, int limitBytes) {
        // The limit is for the plain text, which is shorter than an encrypted file.
        return switch (project.files().read(path, FileSource.FILE_BYTES_MAX)) {
            case Result.Content content -> Optional.of(content.bytes());
            case Result.Missing _ -> reportFileError(part, PlanText.CONTENT_FILE_MISSING.format(path));
            case Result.Unreadable unreadable ->
                reportFileError(part, PlanText.CONTENT_UNREADABLE.format(path, unreadable.reason()));
            case Result.TooLong tooLong -> reportFileError(part, tooLargeMessage(tooLong.bytes(), limitBytes));
        };
    }

    /// Reports an error at the `file` key of a config or secret, and always returns empty.
    private static Optional<byte[]> reportFileError(ProjectPart part, String reason) {
        part.reportError("file", reason);
        return Optional.empty();
    }

    private static String tooLargeMessage(long bytes, int limitBytes) {
        return PlanText.CONTENT_OVER_LIMIT.format(bytes, limitBytes);
    }
}
