package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.setting.LabelPlace;
import java.util.Map;
import java.util.Optional;

/// A file for tasks whose content users cannot read.
public record Secret(Id<Secret> id, Meta meta, SecretSpec spec) implements Stored<Secret> {
    /// The label of a secret that contains the address of a receiver of alerts.
    public static final String ALERT_FORMAT = "io.panal.alert.format";

    /// @param data base 64; never shown by the API
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record SecretSpec(
            @JsonInclude(JsonInclude.Include.ALWAYS) String name,
            @JsonInclude(JsonInclude.Include.ALWAYS) Map<String, String> labels,
            String data,
            Optional<ContainerSpec.Mount.LogDriverLike> driver,
            Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        public SecretSpec {
            labels = Labels.of(labels, LabelPlace.SECRET);
        }
    }

    public static Secret created(Id<Secret> id, SecretSpec spec) {
        return new Secret(id, Meta.UNSTAMPED, spec);
    }

    /// Changes the labels. The content never changes.
    public Secret relabelled(Map<String, String> labels) {
        return new Secret(id, meta, new SecretSpec(spec.name(), labels, spec.data(), spec.driver(), spec.templating()));
    }

    @Override
    public Secret stamped(Meta stamp) {
        return new Secret(id, stamp, spec);
    }
}
