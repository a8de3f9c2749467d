package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.api.text.Utf8;
import io.panal.http.HttpRefusal;
import io.panal.kernel.disk.Directories;
import io.panal.machines.store.MachineStorage;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/// Provides the playground's session templates: the built-in templates, and custom templates stored as YAML files
/// in a directory.
public final class Templates {
    private static final Logger LOG = System.getLogger(Templates.class.getName());
    /// The names of the playground templates on the classpath, in display order.
    private static final List<String> BUILT_IN = List.of(
            "3-managers-2-workers",
            "5-managers",
            "1-manager-1-worker",
            "1-manager",
            "5-machines-without-swarm",
            "2-machines-without-swarm",
            "1-machine-without-swarm");

    /// Holds the YAML files of the custom playground templates.
    private final Path directory;

    /// Creates a store for the custom templates in `directory`, which need not exist yet.
    public Templates(Path directory) {
        this.directory = directory;
    }

    /// An entry in the list of available session templates.
    ///
    /// @param isCustom whether the template is a user's file, which can be removed
    public record Entry(SessionTemplate template, boolean isCustom) {}

    /// Returns all templates in display order: the built-in templates, then the valid custom templates by name.
    public List<Entry> all() throws IOException {
        var all = new ArrayList<Entry>();
        for (String name : BUILT_IN) {
            all.add(new Entry(loadBuiltIn(name), false));
        }
        if (Files.isDirectory(directory)) {
            for (Path file : Directories.list(directory).stream()
                    .filter(path -> path.toString().endsWith(".yaml"))
                    .sorted()
                    .toList()) {
                loadCustom(file).ifPresent(template -> all.add(new Entry(template, true)));
            }
        }
        return all;
    }

    /// Loads a custom template. Logs an invalid file and returns empty, so that the other templates remain
    /// available.
    private static Optional<SessionTemplate> loadCustom(Path file) {
        try {
            SessionTemplate template = parse(Utf8.decode(Files.readAllBytes(file), file.toString(), IOException::new))
                    .validate(Integer.MAX_VALUE);
            if (file.endsWith(template.name() + ".yaml")) {
                return Optional.of(template);
            }
            LOG.log(
                    Level.WARNING,
                    () -> "template ignored file=%s reason=its name is %s".formatted(file, template.name()));
        } catch (IOException wrong) {
            LOG.log(Level.WARNING, () -> "template ignored file=%s reason=%s".formatted(file, wrong.getMessage()));
        }
        return Optional.empty();
    }

    /// Returns the built-in or custom template with this name.
    ///
    /// @throws HttpRefusal 404 if there is none
    public SessionTemplate requireByName(String name) throws IOException {
        List<String> names =
                all().stream().map(listed -> listed.template().name()).toList();
        return find(name)
                .orElseThrow(() ->
                        new HttpRefusal(404, RequestText.NO_SUCH_TEMPLATE.format(name, String.join(", ", names))));
    }

    /// Returns the built-in or custom playground template with this name, if any.
    public Optional<SessionTemplate> find(String name) throws IOException {
        return all().stream()
                .map(Entry::template)
                .filter(template -> template.name().equals(name))
                .findFirst();
    }

    /// Parses the named playground template from the classpath.
    private static SessionTemplate loadBuiltIn(String name) throws IOException {
        try (InputStream file = Templates.class.getResourceAsStream("/io/panal/web/templates/" + name + ".yaml")) {
            if (file == null) {
                throw new IllegalStateException("no resource for template " + name);
            }
            return parse(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /// Parses a session template from YAML, without validating the values.
    ///
    /// @throws HttpRefusal 400 with the invalid line or key
    public static SessionTemplate parse(String yaml) throws HttpRefusal {
        try {
            // Aliases could make a list contain itself, or grow exponentially.
            var settings = LoadSettings.builder().setLabel("template").setMaxAliasesForCollections(0);
            Object read = new Load(settings.build()).loadFromString(yaml);
            if (read == null) {
                throw new HttpRefusal(400, RefusalText.TEMPLATE_EMPTY.format());
            }
            return JsonRecords.JSON.convertValue(read, SessionTemplate.class);
        } catch (UnrecognizedPropertyException unknown) {
            throw new HttpRefusal(
                    400,
                    RequestText.UNKNOWN_TEMPLATE_KEY.format(unknown.getPropertyName(), unknown.getKnownPropertyIds()));
        } catch (JacksonException wrong) {
            throw new HttpRefusal(400, RequestText.INVALID_TEMPLATE.format(wrong.getOriginalMessage()));
        } catch (YamlEngineException wrong) {
            throw new HttpRefusal(400, RequestText.INVALID_TEMPLATE.format(wrong.getMessage()));
        }
    }

    /// Saves a custom template, replacing any custom template with the same name.
    ///
    /// @throws HttpRefusal 409 if a built-in template has this name; 400 if the template is invalid
    public void save(SessionTemplate requested) throws IOException {
        // The template's name becomes a file name.
        SessionTemplate template = requested.validate(Integer.MAX_VALUE);
        if (BUILT_IN.contains(template.name())) {
            throw new HttpRefusal(409, RefusalText.TEMPLATE_NAME_TAKEN.format(template.name()));
        }
        Files.createDirectories(directory);
        // JSON is YAML.
        MachineStorage.writeAtomically(
                directory.resolve(template.name() + ".yaml"),
                JsonRecords.JSON.writerWithDefaultPrettyPrinter().writeValueAsString(template) + "\n");
    }

    /// Deletes the file of a custom template.
    ///
    /// @throws HttpRefusal 404 if there is no custom template with this name
    public void remove(String name) throws IOException {
        boolean isOwn = all().stream()
                .anyMatch(entry -> entry.isCustom() && entry.template().name().equals(name));
        if (!isOwn) {
            throw new HttpRefusal(404, RequestText.NO_TEMPLATE_OF_YOURS.format(name));
        }
        Files.delete(directory.resolve(name + ".yaml"));
    }
}
