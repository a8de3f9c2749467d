package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.Arguments;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NetworkView;
import io.panal.client.view.SecretView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Finds the ids of a service's networks, secrets and configs.
final class ObjectIds {
    private ObjectIds() {}

    /// Parses an option's network attachments, and resolves each network name to an ID. The result is sorted by
    /// ID.
    static List<TaskSpecView.Attachment> networks(Arguments arguments, String flag, EngineClient engine)
            throws CommandFailure, IOException {
        List<TaskSpecView.Attachment> attachments = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            TaskSpecView.Attachment attachment =
                    new TaskSpecView.Attachment(JsonObject.empty().put("Target", value));
            if (value.indexOf('=') >= 0) {
                attachment = parseAttachment(arguments, flag, value);
            }
            attachment.put("Target", networkId(engine, attachment.target()));
            attachments.add(attachment);
        }
        attachments.sort(Comparator.comparing(attachment -> attachment.target()));
        return attachments;
    }

    static String networkId(EngineClient engine, String name) throws IOException {
        return new NetworkView(engine.get(
                        RequestPath.of(Operation.NETWORK_INSPECT, name).with("scope", "swarm")))
                .id();
    }

    /// Parses the long syntax of `--network`, with the fields `name`, `alias` and `driver-opt`.
    private static TaskSpecView.Attachment parseAttachment(Arguments arguments, String flag, String value)
            throws CommandFailure {
        TaskSpecView.Attachment attachment = new TaskSpecView.Attachment(JsonObject.empty());
        List<String> aliases = new ArrayList<>();
        for (String field : CsvFields.of(value)) {
            String key = KeyValues.key(field).strip().toLowerCase(Locale.ROOT);
            String text = KeyValues.value(field).strip();
            if (field.indexOf('=') < 0) {
                throw arguments.invalid(flag, value, "invalid field " + field);
            }
            switch (key) {
                case "name" -> attachment.put("Target", text);
                case "alias" -> aliases.add(text);
                case "driver-opt" -> attachment.make("DriverOpts").put(KeyValues.key(text), KeyValues.value(text));
                default -> throw arguments.invalid(flag, value, "invalid field key " + key);
            }
        }
        if (attachment.target().isEmpty()) {
            throw arguments.invalid(flag, value, "network name/id is not specified");
        }
        return aliases.isEmpty() ? attachment : new TaskSpecView.Attachment(attachment.put("Aliases", aliases));
    }

    /// Selects the command name and JSON field names for secret references or config references.
    enum Kind {
        /// Selects the field names of a service's secret references.
        SECRET("secret", "SecretID", "SecretName"),
        /// Selects the field names of a service's config references.
        CONFIG("config", "ConfigID", "ConfigName");

        /// The object type in requests and messages: `secret` or `config`.
        private final String word;
        /// The JSON field that holds the referenced ID: `SecretID` or `ConfigID`.
        private final String id;
        /// The JSON field that holds the referenced name: `SecretName` or `ConfigName`.
        private final String name;

        Kind(String word, String id, String name) {
            this.word = word;
            this.id = id;
            this.name = name;
        }

        /// Returns the JSON field that holds the referenced name: `SecretName` or `ConfigName`.
        String nameField() {
            return name;
        }
    }

    /// Parses an option's secret or config references, and adds the ID for each name.
    ///
    /// @throws CommandFailure if an object does not exist, or a target is used twice
    static List<JsonObject> resolveReferences(Kind kind, Arguments arguments, String flag, EngineClient engine)
            throws CommandFailure, IOException {
        List<JsonObject> references = new ArrayList<>();
        Set<String> targets = new HashSet<>();
        List<String> names = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            JsonObject reference = parseReference(kind, arguments, flag, value);
            if (!targets.add(reference.text("File.Name"))) {
                throw CommandFailure.because(
                        "duplicate " + kind.word + " target for " + reference.text(kind.name) + " not allowed");
            }
            references.add(reference);
            names.add(reference.text(kind.name));
        }
        if (names.isEmpty()) {
            return references;
        }
        List<SecretView> found = SecretView.listOf(
                engine.list(RequestPath.of(Verb.LIST.of(kind.word)).filters(Map.of("name", names))));
        for (JsonObject reference : references) {
            String name = reference.text(kind.name);
            SecretView object = found.stream()
                    .filter(candidate -> candidate.spec().name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.because(kind.word + " not found: " + name));
            reference.put(kind.id, object.id());
        }
        return references;
    }

    /// Parses one `--secret` or `--config` value into the Engine API's format, leaving the ID empty.
    private static JsonObject parseReference(Kind kind, Arguments arguments, String flag, String value)
            throws CommandFailure {
        String source = value;
        JsonObject file = JsonObject.empty()
                .put("Name", "")
                .put("UID", "0")
                .put("GID", "0")
                .put("Mode", 292L);
        if (value.indexOf('=') >= 0 || value.indexOf(',') >= 0) {
            source = "";
            for (String field : CsvFields.of(value)) {
                String key = KeyValues.key(field).strip().toLowerCase(Locale.ROOT);
                String text = KeyValues.value(field);
                if (field.indexOf('=') < 0) {
                    throw arguments.invalid(flag, value, "invalid field '" + field + "' must be a key=value pair");
                }
                switch (key) {
                    case "source", "src" -> source = text;
                    case "target" -> file.put("Name", text);
                    case "uid" -> file.put("UID", text);
                    case "gid" -> file.put("GID", text);
                    case "mode" -> file.put("Mode", parseOctalMode(arguments, flag, value, text));
                    default ->
                        throw arguments.invalid(flag, value, "invalid field in " + kind.word + " request: " + key);
                }
            }
            if (source.isEmpty()) {
                throw arguments.invalid(flag, value, "source is required");
            }
        }
        if (file.text("Name").isEmpty()) {
            file.put("Name", source);
        }
        return JsonObject.empty().put("File", file).put(kind.id, "").put(kind.name, source);
    }

    private static long parseOctalMode(Arguments arguments, String flag, String value, String text)
            throws CommandFailure {
        try {
            return Long.parseLong(text, 8);
        } catch (NumberFormatException _) {
            throw arguments.invalid(flag, value, "invalid mode specified: " + text);
        }
    }
}
