package io.panal.core.manager.orchestrator;

import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Order;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.core.route.Routes;
import io.panal.core.store.View;

/// Chooses the order of an update whose spec names none.
final class UpdateOrders {
    private UpdateOrders() {}

    /// Returns whether a release starts the new tasks first, because it would otherwise stop a whole site before
    /// it has tried them. Two tasks that could write to the same files never run side by side unasked.
    static boolean startsFirstByDefault(Service service, View view) {
        ServiceSpec spec = service.spec();
        if (spec.updateConfig().filter(config -> config.order() != Order.UNSET).isPresent()) {
            return false;
        }
        UpdateConfig config = spec.updateConfig().orElse(ServiceSpec.DEFAULT_UPDATE);
        long tasks =
                spec.mode() instanceof ServiceSpec.Mode.Global ? view.nodes().size() : spec.replicas();
        boolean stopsAllTasks = config.parallelism() == 0 || config.parallelism() >= tasks;
        boolean writesFiles = spec.mounts().stream()
                .anyMatch(mount ->
                        !mount.readOnly() && (mount.isBind() || mount.type().equals("volume")));
        boolean isRollback = service.updateStatus()
                .filter(status -> status.state() == UpdateState.ROLLBACK_STARTED)
                .isPresent();
        return stopsAllTasks
                && !writesFiles
                && !isRollback
                && spec.maxUnavailable().isEmpty()
                && !Routes.of(spec, view).isEmpty()
                && ReleaseFallbacks.has(service, view);
    }
}
