package io.panal.compose.stack;

import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.PlanText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts a compose service's `environment` to the container spec's variables, escaping Go templates that a
/// swarm cannot expand.
final class ServiceEnvironment {
    /// Matches a `{{` that does not start a swarm template on `.Service`, `.Node` or `.Task`.
    private static final Pattern FOREIGN_TEMPLATE_START =
            Pattern.compile("\\{\\{(?!-?\\s*(?:index\\s+)?\\.(?:Service|Node|Task)\\b)");
    /// The regex replacement that escapes `{{`, so that Go template expansion outputs the braces literally.
    private static final String ESCAPED_BRACES = Matcher.quoteReplacement("{{\"{{\"}}");

    private ServiceEnvironment() {}

    /// Returns the service's environment as sorted `NAME=value` strings. A swarm template, such as
    /// `{{.Node.Hostname}}`, is left unchanged.
    static List<String> plan(ProjectPart service, Project project) {
        var template = TaskTemplate.forValidation(
                project.withStackLabel(service.part("deploy").stringMap("labels")));
        return service.assignments("environment").stream()
                .map(variable ->
                        template.expand(variable).isPresent() ? variable : escapeForeignTemplates(variable, service))
                .sorted()
                .toList();
    }

    /// Escapes the Go templates that are meant for the container's own program, such as `{{json .}}`, and warns.
    /// Compose accepts such values, but a swarm would reject the template.
    private static String escapeForeignTemplates(String variable, ProjectPart service) {
        String escaped = FOREIGN_TEMPLATE_START.matcher(variable).replaceAll(ESCAPED_BRACES);
        if (!escaped.equals(variable)) {
            service.part("environment").warn(variable.split("=", 2)[0], PlanText.NOT_A_SWARM_TEMPLATE.format());
        }
        return escaped;
    }
}
