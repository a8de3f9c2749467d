package io.panal.cli.shown;

import io.panal.cli.command.Session;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.template.GoTemplate;
import io.panal.core.template.Row;
import io.panal.core.template.TemplateFailure;
import io.panal.core.template.TemplateFunction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The common part of all `inspect` commands: several references, JSON or a template, and errors at the end.
public final class Inspection {
    private Inspection() {}

    /// Finds the object for a reference.
    @FunctionalInterface
    public interface Lookup {
        JsonObject find(String reference) throws CommandFailure, IOException;
    }

    /// Prints one object in readable form.
    @FunctionalInterface
    public interface Pretty {
        String show(JsonObject object) throws CommandFailure, IOException;
    }

    /// The type of the inspected objects. A template may not use fields that the type never has.
    ///
    /// @param type its name in error messages, such as `swarm.Node`; empty to allow any field
    /// @param optional fields that only some objects have
    public record Kind(String type, List<String> optional) {
        /// Objects with unknown fields.
        public static final Kind ANY = new Kind("", List.of());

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

    /// Prints JSON, on one line with the format `json`, or each object with a template.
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

    /// Prints each object with this method.
    public static int run(List<String> references, Pretty pretty, Lookup lookup, Session session)
            throws CommandFailure, IOException {
        return run(references, pretty, "", lookup, session);
    }

    /// @param emptyOutput the output if nothing was found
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

    private static int throwIfErrors(List<String> errors) throws CommandFailure {
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return 0;
    }
}
