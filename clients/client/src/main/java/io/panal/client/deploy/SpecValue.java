package io.panal.client.deploy;

import io.panal.api.text.ImageNames;
import io.panal.client.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One leaf value of a service spec, for comparing specs as sets.
///
/// @param path the service's name followed by the field path; for an environment variable, the path ends with the
///     variable's name
public record SpecValue(String path, String text) {
    /// Flattens service specs into a set of leaf values, so that specs can be compared. Image names are normalized
    /// and have no digests.
    public static Set<SpecValue> allOf(List<JsonObject> specs) {
        Set<SpecValue> values = new HashSet<>();
        specs.forEach(spec -> collect(spec.text("Name"), spec.map(), values));
        return values;
    }

    /// Adds each leaf value below a spec field to `values`, recursively. A command line counts as one value.
    private static void collect(String path, @Nullable Object member, Set<SpecValue> values) {
        switch (member) {
            case null -> {}
            case Map<?, ?> members -> members.forEach((name, below) -> collect(path + "." + name, below, values));
            case List<?> elements
            when !path.matches(".*\\.(Command|Args|Test)") ->
                elements.forEach(element -> collect(path, element, values));
            case String variable
            when path.endsWith(".ContainerSpec.Env") ->
                values.add(new SpecValue(path + "." + variable.split("=", 2)[0], variable));
            case String image
            when path.endsWith(".ContainerSpec.Image") ->
                values.add(new SpecValue(path, CanonicalSpec.normalizeImage(ImageNames.withoutDigest(image))));
            case Object other -> values.add(new SpecValue(path, other.toString()));
        }
    }
}
