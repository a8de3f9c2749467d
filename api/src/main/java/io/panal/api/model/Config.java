package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.setting.LabelPlace;
import java.util.Map;
import java.util.Optional;

/// A swarm config (`docker config`): a file for tasks, whose content every user may read.
public record Config(Id<Config> id, Meta meta, ConfigSpec spec) implements Stored<Config> {
    /// The name, labels, content and template driver of a config (Engine API, ConfigSpec).
    ///
    /// @param data the content in Base64
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record ConfigSpec(
            @JsonInclude(JsonInclude.Include.ALWAYS) String name,
            @JsonInclude(JsonInclude.Include.ALWAYS) Map<String, String> labels,
            String data,
            Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        public ConfigSpec {
            labels = Labels.of(labels, LabelPlace.CONFIG);
        }
    }

    /// Creates a config that the store has not yet given a version or timestamps.
    public static Config create(Id<Config> id, ConfigSpec spec) {
        return new Config(id, Meta.UNSTAMPED, spec);
    }

    /// Returns a copy with other labels. The content of a config never changes.
    public Config withLabels(Map<String, String> labels) {
        return new Config(id, meta, new ConfigSpec(spec.name(), labels, spec.data(), spec.templating()));
    }

    @Override
    public Config withMeta(Meta stamp) {
        return new Config(id, stamp, spec);
    }
}
