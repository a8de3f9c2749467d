package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;

/// A single create, update or remove operation of a stack deployment.
sealed interface DeploymentStep {
    /// Returns the kind and name of the affected object, such as `service shop_web`.
    String subject();

    /// Returns the new spec of a created or updated service; empty for other steps.
    default ServiceSpecView spec() {
        return ServiceSpecView.none();
    }

    /// Creates a network, secret or config.
    ///
    /// @param previous the version that the new object replaces; empty if there is none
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

    /// Creates a service with this spec.
    record Create(ServiceSpecView spec) implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + spec.name();
        }
    }

    /// Updates an existing service to a new spec.
    ///
    /// @param service the current service
    /// @param previous the current spec, normalized
    /// @param desired the new spec, normalized
    record Update(ServiceView service, ServiceSpecView spec, ServiceSpecView previous, ServiceSpecView desired)
            implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + spec.name();
        }
    }

    /// Removes a service that is no longer in the compose file.
    record RemoveService(ServiceView service) implements DeploymentStep {
        @Override
        public String subject() {
            return "service " + service.name();
        }
    }

    /// Removes a network, secret or config, unless still in use.
    record RemoveObject(ObjectKind kind, JsonObject object) implements DeploymentStep {
        @Override
        public String subject() {
            return kind.word() + " " + kind.nameOf(object);
        }
    }
}
