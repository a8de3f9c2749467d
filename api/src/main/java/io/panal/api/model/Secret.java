package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import io.panal.api.setting.LabelPlace;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A swarm secret (`docker secret`): a file for tasks, whose content users cannot read.
///
/// @param alerts the delivery state; present if the secret defines an alert receiver
/// @param isOfDeployer whether a deployer created the secret
/// @param hasBackups whether a backup was made with the repository and password in this secret
public record Secret(
        Id<Secret> id,
        Meta meta,
        SecretSpec spec,
        Optional<SentAlerts> alerts,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isOfDeployer,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean hasBackups)
        implements Stored<Secret> {
    /// The name, labels, content and drivers of a secret (Engine API, SecretSpec).
    ///
    /// @param data the content in Base64; never shown by the API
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

        SecretSpec withLabels(Map<String, String> next) {
            return new SecretSpec(name, next, data, driver, templating);
        }
    }

    public Secret {
        if (!spec.labels().containsKey(Label.ALERT_FORMAT.key())) {
            alerts = Optional.empty();
        } else {
            Map<String, String> labels = new TreeMap<>(spec.labels());
            SentAlerts labelled = SentAlerts.extractFromLegacyLabels(labels);
            alerts = Optional.of(alerts.orElse(labelled));
            spec = spec.withLabels(labels);
        }
    }

    /// Creates a secret that the store has not yet given a version or timestamps.
    public static Secret create(Id<Secret> id, SecretSpec spec) {
        return new Secret(id, Meta.UNSTAMPED, spec, Optional.empty(), false, false);
    }

    /// Returns a copy with other labels. The content of a secret never changes.
    public Secret withLabels(Map<String, String> labels) {
        return new Secret(id, meta, spec.withLabels(labels), alerts, isOfDeployer, hasBackups);
    }

    /// Returns a copy marked as created by a deployer.
    public Secret markCreatedByDeployer() {
        return new Secret(id, meta, spec, alerts, true, hasBackups);
    }

    /// Returns a copy marked as the secret with which a backup was made.
    public Secret markHasBackups() {
        return new Secret(id, meta, spec, alerts, isOfDeployer, true);
    }

    /// Returns a copy with another delivery state, for a secret that defines an alert receiver.
    public Secret withAlerts(SentAlerts next) {
        return new Secret(id, meta, spec, Optional.of(next), isOfDeployer, hasBackups);
    }

    @Override
    public Secret withMeta(Meta stamp) {
        return new Secret(id, stamp, spec, alerts, isOfDeployer, hasBackups);
    }
}
