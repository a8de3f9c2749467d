package io.panal.compose.reading;

import io.panal.compose.specification.KeyShape;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiFunction;

/// Interprets a compose file's service settings as `docker stack deploy` would, by applying the enabled
/// compatibility rules ([DockerRule]).
final class DockerServices {
    /// The paths of the service keys that map arbitrary names to strings.
    private static final List<String> STRING_MAP_PATHS =
            List.of("environment", "labels", "sysctls", "deploy.labels", "logging.options");

    private DockerServices() {}

    /// Reformats unquoted numbers in string maps such as `environment`, if [DockerRule#NUMBERS] is enabled. Must
    /// run before variable interpolation, because the values of variables are not reformatted.
    static Mapping rewriteNumbers(Mapping project, ReadContext surroundings) {
        Mapping result = project;
        if (surroundings.isEnabled(DockerRule.NUMBERS)) {
            for (String path : STRING_MAP_PATHS) {
                result = rewrite(
                        result,
                        "services.*." + path + ".*",
                        (_, scalar) -> scalar.form() == Scalar.Form.PLAIN
                                ? DockerScalars.rewriteNumber(scalar.text())
                                : scalar.text());
            }
        }
        return result;
    }

    /// Removes shell comments from each `command` and `entrypoint`, if [DockerRule#COMMAND_COMMENTS] is enabled.
    static Tree dropComments(Tree project, ReadContext surroundings) {
        if (!surroundings.isEnabled(DockerRule.COMMAND_COMMENTS) || !(project instanceof Mapping mapping)) {
            return project;
        }
        BiFunction<String, Scalar, String> change = (_, line) -> DockerScalars.dropComments(line.text());
        return rewrite(rewrite(mapping, "services.*.command", change), "services.*.entrypoint", change);
    }

    /// Removes `network_mode` from all services if [DockerRule#NO_NETWORK_MODE] applies, so that the services stay
    /// on the stack's networks.
    static Mapping dropNetworkModes(Mapping project, ReadContext surroundings) {
        Mapping services = project.mappingAt("services");
        if (!surroundings.isEnabled(DockerRule.NO_NETWORK_MODE)
                || services.entries().isEmpty()) {
            return project;
        }
        SequencedMap<String, Mapping.Entry> entries = new LinkedHashMap<>(services.entries());
        entries.replaceAll((name, entry) ->
                new Mapping.Entry(entry.place(), services.mappingAt(name).without("network_mode")));
        return project.with("services", new Mapping(services.place(), entries));
    }

    /// Fills the services' empty environment variables from the client's environment, if
    /// [DockerRule#EMPTY_VARIABLES] is enabled.
    static Mapping fillEmptyVariables(Mapping project, ReadContext surroundings) {
        if (!surroundings.isEnabled(DockerRule.EMPTY_VARIABLES)) {
            return project;
        }
        return rewrite(
                project,
                "services.*.environment.*",
                (name, scalar) ->
                        scalar.text().isEmpty() ? surroundings.variable(name).orElse("") : scalar.text());
    }

    /// Removes the list items that a later compose file replaces under Docker's rules. A service keeps one port
    /// for each published number, and one secret or config for each source. Applies only to services that both
    /// files define.
    static Mapping dropReplacedItems(Mapping merged, Mapping earlier, Mapping later) {
        Mapping result = merged;
        for (String name : later.mappingAt("services").entries().keySet()) {
            for (String key : List.of("ports", "secrets", "configs")) {
                if (!earlier.mappingAt("services").mappingAt(name).items(key).isEmpty()) {
                    Mapping service = result.mappingAt("services").mappingAt(name);
                    var identity = new KeyShape.MergeRule.ByKeys(List.of("published", "source"));
                    var kept = new Sequence(service.place(), TreeOverlay.deduplicate(identity, service.items(key)));
                    result =
                            result.with("services", result.mappingAt("services").with(name, service.with(key, kept)));
                }
            }
        }
        return result;
    }

    /// Returns a copy of the mapping with `change` applied to the scalars at a dotted path, in which `*` matches
    /// any key.
    private static Mapping rewrite(Mapping mapping, String path, BiFunction<String, Scalar, String> change) {
        String[] steps = path.split("\\.", 2);
        SequencedMap<String, Mapping.Entry> entries = new LinkedHashMap<>(mapping.entries());
        entries.replaceAll((key, entry) -> {
            if (!steps[0].equals("*") && !steps[0].equals(key)) {
                return entry;
            }
            Tree changed = switch (entry.value()) {
                case Mapping below when steps.length > 1 -> rewrite(below, steps[1], change);
                case Scalar scalar
                when steps.length == 1 && !scalar.isNull() ->
                    Scalar.ofString(scalar.place(), change.apply(key, scalar));
                case Tree other -> other;
            };
            return new Mapping.Entry(entry.place(), changed);
        });
        return new Mapping(mapping.place(), entries);
    }
}
