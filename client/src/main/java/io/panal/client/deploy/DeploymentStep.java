package io.panal.client.deploy;

import io.panal.client.json.JsonObject;

/// A single change.
sealed interface DeploymentStep {
    /// Kind and name of the object, such as `service shop_web`.
    String subject();

    /// The specification that a service gets; empty for other steps.
    default JsonObject spec() {
        return JsonObject.empty();
    }

    /// Creates a network, secret or config.
    ///
    /// @param previous the version that this one replaces; empty if there is none
    record CreateObject(ObjectKind kind, JsonObject body, JsonObject previous) implements DeploymentStep {
        @Override
        public String subject() {
            return kind.word() + " " + body.text("Name");
        }
    }

    /// Changes the labels of a secret or config.
    record Relabel(ObjectKind kind, JsonObject object, JsonObject labels) implements DeploymentStep {
        @Override
        public String subject() {
            return kind.word() + " " + kind.nameOf(object);
        }
    }

    record Create(JsonObject spec) implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + spec.text("Name");
        }
    }

    /// @param service the current service
    /// @param previous the current specification, canonical
    /// @param desired the new specification, canonical
    record Update(JsonObject service, JsonObject spec, JsonObject previous, JsonObject desired)
            implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + spec.text("Name");
        }
    }

    record RemoveService(JsonObject service) implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + service.text("Spec.Name");
        }
    }

    /// Removes a network, secret or config, unless it is still in use.
    record RemoveObject(ObjectKind kind, JsonObject object) implements DeploymentStep {
        @Override
        public String subject() {
            return kind.word() + " " + kind.nameOf(object);
        }
    }
}
