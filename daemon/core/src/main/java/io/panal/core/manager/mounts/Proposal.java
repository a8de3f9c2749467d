package io.panal.core.manager.mounts;

import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import java.util.List;

/// The services as a command would leave them.
///
/// @param stack the stack of which `services` are all services; empty for a command about single services
/// @param present the services that exist now: those of `services`, and the others of the stack
/// @param prunes whether the present services that `services` lacks are removed
public record Proposal(Origin origin, String stack, List<Service> present, List<ServiceSpec> services, boolean prunes) {
    public Proposal {
        present = List.copyOf(present);
        services = List.copyOf(services);
    }

    /// Where the proposed services come from, which decides what a user can do about an objection.
    public enum Origin {
        /// A compose file.
        FILE,
        /// The options of a command.
        OPTIONS,
        /// An earlier version.
        ROLLBACK
    }
}
