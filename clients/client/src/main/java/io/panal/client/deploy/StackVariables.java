package io.panal.client.deploy;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The variables that the swarm keeps for a stack. They override the files and the shell of whoever deploys.
public record StackVariables(SortedMap<String, Variable> byName) {
    /// The variables of a stack that has none.
    public static final StackVariables NONE = new StackVariables(new TreeMap<>());

    /// A variable's value, and who gets it.
    ///
    /// @param services the services that get it although their file lacks it, by their names in the file
    /// @param isLimited whether only these get it. Otherwise it also replaces each service's variable of this
    ///     name, and fills `${NAME}` in the files
    public record Variable(String value, List<String> services, boolean isLimited) {}

    static StackVariables parse(String json) throws IOException {
        SortedMap<String, Variable> all = new TreeMap<>();
        JsonObject.of(Json.read(json.getBytes(StandardCharsets.UTF_8))).map().forEach((name, value) -> {
            JsonObject fields = JsonObject.of(value);
            if (isValidName(name)) {
                all.put(name, new Variable(fields.text("Value"), fields.texts("Services"), fields.isTrue("IsLimited")));
            }
        });
        return new StackVariables(all);
    }

    /// Returns whether a variable may have a name. Those of Compose would choose the files of other deployers.
    public static boolean isValidName(String name) {
        return name.matches("[A-Za-z_][A-Za-z0-9_.-]*") && !name.startsWith("COMPOSE_");
    }

    /// Returns the text of the stack's setting.
    public String format() {
        Map<String, Object> json = new TreeMap<>();
        byName.forEach((name, variable) -> json.put(
                name,
                Map.of("Value", variable.value(), "Services", variable.services(), "IsLimited", variable.isLimited())));
        return Json.plain(json);
    }

    /// Returns the values that fill `${NAME}`.
    public Map<String, String> forFiles() {
        Map<String, String> values = new TreeMap<>();
        byName.forEach((name, variable) -> {
            if (!variable.isLimited()) {
                values.put(name, variable.value());
            }
        });
        return values;
    }

    /// Returns a service's variables with the stored ones applied. A stored value is never a template.
    ///
    /// @param service the service's name in the file
    public SortedMap<String, String> apply(String service, Map<String, String> variables) {
        SortedMap<String, String> all = new TreeMap<>(variables);
        byName.forEach((name, variable) -> {
            if (variable.services().contains(service) || (!variable.isLimited() && all.containsKey(name))) {
                all.put(name, variable.value().replace("{{", "{{\"{{\"}}"));
            }
        });
        return all;
    }

    /// Applies the stored variables to a spec of the stack.
    void applyTo(ServiceSpecView spec) {
        Map<String, String> before = spec.variables();
        Map<String, String> after = apply(spec.nameInStack(), before);
        if (!after.equals(before)) {
            spec.putVariables(after);
        }
    }
}
