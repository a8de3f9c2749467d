package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.setting.LabelPlace;
import java.util.Map;
import java.util.Optional;

/// A file for tasks whose content every user may read.
public record Config(Id<Config> id, Meta meta, ConfigSpec spec) implements Stored<Config> {
    /// @param data base 64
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

    public static Config create(Id<Config> id, ConfigSpec spec) {
        return new Config(id, Meta.UNSTAMPED, spec);
    }

    /// Changes the labels. The content never changes.
    public Config withLabels(Map<String, String> labels) {
        return new Config(id, meta, new ConfigSpec(spec.name(), labels, spec.data(), spec.templating()));
    }

    @Override
    public Config withMeta(Meta stamp) {
        return new Config(id, stamp, spec);
    }
}
