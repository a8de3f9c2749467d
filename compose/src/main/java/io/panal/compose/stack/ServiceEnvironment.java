package io.panal.compose.stack;

import io.panal.core.model.TaskTemplate;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The environment variables of a service.
final class ServiceEnvironment {
    private static final Pattern FOREIGN_TEMPLATE_START = Pattern.compile("\\{\\{(?!-?\\s*(?:index\\s+)?\\.(?:Service|Node|Task)\\b)");
    private static final String ESCAPED_BRACES = Matcher.quoteReplacement("{{\"{{\"}}");

    private ServiceEnvironment() {}

    /// Ordered by name. A swarm's template, such as `{{.Node.Hostname}}`, is sent as it is.
    static List<String> plan(ProjectPart service, Project project) {
        var template =
                TaskTemplate.forValidation(project.withStackLabel(service.part("deploy").stringMap("labels")));
        return service.assignments("environment").stream()
                .map(variable -> template.expand(variable).isPresent() ? variable : escapeForeignTemplates(variable, service))
                .sorted()
                .toList();
    }

    /// A swarm would refuse a template for the container's own program, such as `{{json .}}`, but compose takes it.
    private static String escapeForeignTemplates(String variable, ProjectPart service) {
        String escaped = FOREIGN_TEMPLATE_START.matcher(variable).replaceAll(ESCAPED_BRACES);
        if (!escaped.equals(variable)) {
            service.part("environment")
                    .warn(
                            variable.split("=", 2)[0],
                            "it is not a template that a swarm can fill in, so the container gets its braces");
        }
        return escaped;
    }
}
