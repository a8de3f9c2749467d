package io.panal.cli.format;

import io.panal.api.template.GoTemplate;
import io.panal.api.template.Row;
import io.panal.api.template.TemplateFailure;
import io.panal.api.template.TemplateFunction;
import io.panal.cli.command.Session;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements the shared part of all `inspect` commands: looks up several objects, prints JSON or a template, and
/// reports errors at the end.
public final class Inspection {
    private Inspection() {}

    /// Fetches the objects that an `inspect` command prints.
    @FunctionalInterface
    public interface Lookup {
        /// Fetches the object with this name or ID from the daemon.
        JsonObject find(String reference) throws CommandFailure, IOException;
    }

    /// Formats inspected objects for humans.
    @FunctionalInterface
    public interface Pretty {
        /// Returns the text to print for one object, including the final line break.
        String show(JsonObject object) throws CommandFailure, IOException;
    }

    /// The type of the inspected objects. A template may not use fields that the type never has.
    ///
    /// @param type the Go type name for error messages, such as `swarm.Node`; empty to allow any field
    /// @param optional the fields that only some objects have
    public record Kind(String type, List<String> optional) {
        /// The object type for `inspect` output whose `--format` template may use any field.
        public static final Kind ANY = new Kind("", List.of());

        /// Wraps an inspected object for a `--format` template, so that absent optional fields evaluate to
        /// null instead of failing.
        @Nullable
        Object templateData(JsonObject object) {
            if (type.isEmpty()) {
                return object.map();
            }
            Map<String, @Nullable Object> fields = new LinkedHashMap<>(object.map());
            for (String name : optional) {
                fields.putIfAbsent(name, (TemplateFunction) _ -> null);
            }
            return new Row(type, fields, true);
        }
    }

    /// Prints the referenced objects as indented JSON, as compact JSON for the format `json`, or through a Go
    /// template.
    ///
    /// @return the exit code 0
    /// @throws CommandFailure after printing, with one line per failed object
    public static int run(List<String> references, String format, Kind kind, Lookup lookup, Session session)
            throws CommandFailure, IOException {
        if (!format.isEmpty() && !format.equals("json")) {
            GoTemplate template = FormatTemplates.parse(format);
            return run(references, object -> template.render(kind.templateData(object)) + "\n", "\n", lookup, session);
        }
        List<Map<String, @Nullable Object>> found = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (String reference : references) {
            try {
                found.add(lookup.find(reference).map());
            } catch (IOException | CommandFailure refused) {
                errors.add(String.valueOf(refused.getMessage()));
            }
        }
        session.out().print((format.isEmpty() ? Json.prettyPrint(found, "    ") : Json.compact(found)) + "\n");
        return throwIfErrors(errors);
    }

    /// Prints each referenced object with a custom formatter.
    ///
    /// @return the exit code 0
    /// @throws CommandFailure after printing, with one line per failed object
    public static int run(List<String> references, Pretty pretty, Lookup lookup, Session session)
            throws CommandFailure, IOException {
        return run(references, pretty, "", lookup, session);
    }

    /// Prints each referenced object with the formatter, and reports all errors at the end.
    ///
    /// @param emptyOutput the text to print if no object could be printed
    private static int run(List<String> references, Pretty pretty, String emptyOutput, Lookup lookup, Session session)
            throws CommandFailure, IOException {
        List<String> errors = new ArrayList<>();
        for (String reference : references) {
            try {
                session.out().print(pretty.show(lookup.find(reference)));
            } catch (IOException | CommandFailure refused) {
                errors.add(String.valueOf(refused.getMessage()));
            } catch (TemplateFailure unfit) {
                errors.add("template parsing error: " + unfit.getMessage());
            }
        }
        if (errors.size() == references.size()) {
            session.out().print(emptyOutput);
        }
        return throwIfErrors(errors);
    }

    /// Throws a failure with one line per error, or returns exit code 0 if there are none.
    private static int throwIfErrors(List<String> errors) throws CommandFailure {
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return 0;
    }
}
