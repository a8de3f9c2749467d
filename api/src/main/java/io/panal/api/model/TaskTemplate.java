package io.panal.api.model;

import io.panal.api.template.Functions;
import io.panal.api.template.GoTemplate;
import io.panal.api.template.Row;
import io.panal.api.template.TemplateFailure;
import io.panal.api.template.TemplateFunction;
import io.panal.api.template.WorkBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Expands Go template placeholders such as `{{.Service.Name}}` in a task's host name, environment and mounts.
///
/// Supports Docker's placeholders (`docker service create`, "Create services using templates"): `.Service.ID`,
/// `.Service.Name`, `.Service.Labels`, `.Node.ID`, `.Node.Hostname`, `.Node.Platform.Architecture`,
/// `.Node.Platform.OS`, `.Task.ID`, `.Task.Name`, `.Task.Slot`, and `{{index .Service.Labels "name"}}` for a
/// label. A quoted string is inserted literally: `{{"{{"}}` inserts two braces.
public final class TaskTemplate {
    /// The names of Docker's service, node and task placeholders, except the labels.
    private static final List<String> PLACEHOLDERS = List.of(
            ".Service.ID",
            ".Service.Name",
            ".Node.ID",
            ".Node.Hostname",
            ".Node.Platform.Architecture",
            ".Node.Platform.OS",
            ".Task.ID",
            ".Task.Name",
            ".Task.Slot");
    /// The Go template functions `join` and `index`, by name.
    private static final Map<String, TemplateFunction> FUNCTIONS = functions();

    /// The stand-in value of every placeholder during validation. The value is as long as an id, so that a
    /// template can take a substring.
    private static final String DUMMY_VALUE = "1".repeat(25);

    /// The maximum number of characters that may be processed to expand all Go templates of one task.
    private static final int TASK_WORK_MAX = 2 << 20;

    /// Limits the characters processed when expanding the Go template in a name. Managers expand such names for
    /// every task or replica slot.
    private static final int NAME_WORK_MAX = 64 << 10;

    /// Limits how much text the Go templates in a deployer's task may process. Equals the size limit of such a
    /// user's spec, so that templates take no more of a node's memory than plain text could.
    private static final int DEPLOYER_WORK_MAX = 64 << 10;

    /// The maximum length of a DNS name (RFC 1035, 2.3.4).
    private static final int HOSTNAME_CHARACTERS_MAX = 253;

    /// The start of a placeholder that reads a service label as `.Service.Labels.NAME`.
    private static final String LABEL_PREFIX = ".Service.Labels.";
    /// The start of a placeholder that reads a service label as `index .Service.Labels "NAME"`.
    private static final String LABEL_INDEX_PREFIX = "index .Service.Labels ";

    /// The replacement text of each known placeholder, by a name such as `.Task.Slot`.
    private final Map<String, String> values = new TreeMap<>();
    /// The service's labels, which templates read as `.Service.Labels`.
    private final Map<String, String> labels;
    /// Limits the characters that this instance's template expansions may process in total.
    private final WorkBudget budget;

    /// The ids and names of a task that placeholders can insert.
    ///
    /// @param place the slot number, or the node's id if the task has no numbered slot
    public record Subject(Id<Service> service, String serviceName, Id<Task> task, String place) {
        /// Returns the task's full name, such as `web.1.ID`.
        public String name() {
            return "%s.%s.%s".formatted(serviceName, place, task);
        }
    }

    /// Creates an expander with the values of a task and the task's node.
    ///
    /// @param labels the service's labels
    public TaskTemplate(Subject task, Map<String, String> labels, Id<Node> node, Node.Description description) {
        this(labels, TASK_WORK_MAX);
        values.put(".Service.ID", task.service().value());
        values.put(".Service.Name", task.serviceName());
        values.put(".Task.ID", task.task().value());
        values.put(".Task.Name", task.name());
        values.put(".Task.Slot", task.place());
        addNode(node, description);
    }

    /// Sets the values of the `.Node.*` placeholders.
    private void addNode(Id<Node> node, Node.Description description) {
        values.put(".Node.ID", node.value());
        values.put(".Node.Hostname", description.hostname());
        values.put(".Node.Platform.Architecture", description.platform().architecture());
        values.put(".Node.Platform.OS", description.platform().os());
    }

    /// Creates an expander from objects of the cluster state, as available on a manager.
    public TaskTemplate(Service service, Task task, Id<Node> node, Node.Description description) {
        this(
                new Subject(service.id(), service.spec().name(), task.id(), task.slotName()),
                service.spec().labels(),
                node,
                description);
    }

    private TaskTemplate(Map<String, String> labels, int work) {
        budget = new WorkBudget(work);
        this.labels = labels;
    }

    /// Returns an expander with a dummy value for every placeholder, to validate templates before tasks exist.
    public static TaskTemplate forValidation(Map<String, String> labels) {
        var template = new TaskTemplate(labels, TASK_WORK_MAX);
        PLACEHOLDERS.forEach(name -> template.values.put(name, DUMMY_VALUE));
        return template;
    }

    /// Returns a copy of this template expander for a deployer's task, with a lower limit on the cost of expanding
    /// a template.
    public TaskTemplate withDeployerBudget() {
        var template = new TaskTemplate(labels, DEPLOYER_WORK_MAX);
        template.values.putAll(values);
        return template;
    }

    /// Returns a template expander for checking size limits against the worst case. Each placeholder expands to a
    /// dummy value as long as the longest task name.
    public static TaskTemplate forWorstCaseSize(Map<String, String> labels) {
        var template = new TaskTemplate(labels, TASK_WORK_MAX);
        PLACEHOLDERS.forEach(name -> template.values.put(name, DUMMY_VALUE.repeat(5)));
        return template;
    }

    /// Returns an expander with only the values that all tasks of a slot share, on any node.
    ///
    /// @param slot the slot number; below 1 if the slot has no stable number
    public static TaskTemplate ofSlot(Service service, int slot) {
        var template = new TaskTemplate(service.spec().labels(), NAME_WORK_MAX);
        template.values.put(".Service.ID", service.id().value());
        template.values.put(".Service.Name", service.spec().name());
        if (slot > 0) {
            template.values.put(".Task.Slot", Integer.toString(slot));
        }
        return template;
    }

    /// Returns a template expander for a service's replica on a given node. The expander knows only the
    /// placeholder values that stay the same across the replica's tasks.
    public static TaskTemplate ofSlotOn(Service service, int slot, Node node) {
        TaskTemplate template = ofSlot(service, slot);
        node.description().ifPresent(description -> template.addNode(node.id(), description));
        return template;
    }

    /// Expands a template in Go's full template language, with Swarm's function `join SEPARATOR TEXT...`.
    ///
    /// @return empty if the template is invalid, has an unknown placeholder, or exceeds the work budget shared
    ///     with earlier calls
    public Optional<String> expand(String text) {
        return expandWithin(text, budget);
    }

    /// Expands the placeholders in a task's host name, like [#expand(String)]. Allows less template work, because
    /// the name is sent to every node of a network. Also returns empty if the result is too long for DNS.
    public Optional<String> expandHostname(String text) {
        return expandWithin(text, new WorkBudget(NAME_WORK_MAX))
                .filter(name -> name.length() <= HOSTNAME_CHARACTERS_MAX);
    }

    /// Renders an untrusted Go template. Returns empty if the template is invalid, or exceeds the character limit
    /// `work`.
    private Optional<String> expandWithin(String text, WorkBudget work) {
        return text.contains("{{")
                ? GoTemplate.renderUntrusted(text, FUNCTIONS, buildContext(""), work)
                : Optional.of(text);
    }

    /// Builds the template data for the known placeholders under a path such as `.Node`; an empty path gives the
    /// root.
    private Row buildContext(String parentPath) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        for (String name : PLACEHOLDERS) {
            if (name.startsWith(parentPath + ".") && values.containsKey(name)) {
                String field = name.substring(parentPath.length() + 1).split("\\.", -1)[0];
                String path = parentPath + "." + field;
                fields.computeIfAbsent(field, _ -> path.equals(name) ? values.get(name) : buildContext(path));
            }
        }
        if (parentPath.equals(".Service")) {
            fields.put("Labels", labels);
        }
        return new Row("template.Context", fields);
    }

    /// Creates the Go template functions `join` and `index`, by name.
    private static Map<String, TemplateFunction> functions() {
        Map<String, TemplateFunction> functions = new TreeMap<>();
        functions.put(
                "join",
                (List<@Nullable Object> arguments) -> IntStream.range(1, arguments.size())
                        .mapToObj(at -> Functions.stringArgument(arguments, at))
                        .collect(Collectors.joining(Functions.stringArgument(arguments, 0))));
        // Labels are the only map, and Go gives an empty text for a label that is missing.
        functions.put("index", (List<@Nullable Object> arguments) -> {
            if (arguments.size() != 2 || !(arguments.getFirst() instanceof Map<?, ?> labels)) {
                throw TemplateFailure.executionError("index needs the labels and a name");
            }
            return Objects.requireNonNullElse(labels.get(Functions.stringArgument(arguments, 1)), "");
        });
        return functions;
    }

    /// Expands plain placeholders only, without Go's statements and functions.
    ///
    /// @param fallback a callback that resolves other placeholders, from the text between the braces
    /// @return empty if a placeholder is unresolved or not closed, or if the result exceeds `charactersMax`
    public Optional<String> expand(String text, long charactersMax, Function<String, Optional<String>> fallback) {
        StringBuilder expanded = new StringBuilder(text.length());
        Map<String, Optional<String>> resolved = new LinkedHashMap<>();
        Function<String, Optional<String>> resolve =
                placeholder -> value(placeholder).or(() -> fallback.apply(placeholder));
        int at = 0;
        for (int open = text.indexOf("{{"); open >= 0; open = text.indexOf("{{", at)) {
            int close = text.indexOf("}}", open);
            String placeholder =
                    text.substring(open + 2, Math.max(open + 2, close)).strip();
            Optional<String> value = close < 0 ? Optional.empty() : resolved.computeIfAbsent(placeholder, resolve);
            if (value.isEmpty() || (long) expanded.length() + value.get().length() > charactersMax) {
                return Optional.empty();
            }
            expanded.append(text, at, open).append(value.get());
            at = close + 2;
        }
        return Optional.of(expanded.append(text, at, text.length()).toString());
    }

    /// Returns the value of a plain placeholder, such as `.Task.Slot`; empty if the placeholder is unknown.
    Optional<String> value(String placeholder) {
        if (placeholder.startsWith(LABEL_PREFIX)) {
            return Optional.ofNullable(labels.get(placeholder.substring(LABEL_PREFIX.length())));
        }
        if (placeholder.startsWith(LABEL_INDEX_PREFIX)) {
            String name = placeholder.substring(LABEL_INDEX_PREFIX.length()).strip();
            return Optional.of(labels.getOrDefault(name.substring(1, Math.max(1, name.length() - 1)), ""));
        }
        boolean isText = placeholder.length() > 1 && placeholder.indexOf('"', 1) == placeholder.length() - 1;
        return placeholder.startsWith("\"") && isText
                ? Optional.of(placeholder.substring(1, placeholder.length() - 1))
                : Optional.ofNullable(values.get(placeholder));
    }
}
