package io.panal.core.manager.control;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SpecLimits;
import io.panal.api.reason.LeaderText;
import io.panal.api.text.Sizes;
import io.panal.core.manager.allocator.PublishedPorts;
import io.panal.core.store.Change;
import io.panal.core.store.LogEntries;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Refuses objects that are too large. An accepted object leaves room for what the leader adds to it later.
final class SizeChecks {
    /// The room in an entry of the log for a service's addresses, its status, and its release.
    private static final int SPARE_BYTES = 16 << 10;

    private SizeChecks() {}

    /// Returns an error response if a command's spec is above a limit. Cheap, so that it can precede all other
    /// checks.
    static Optional<Response> validate(Command command, View view) {
        Optional<String> reason = switch (command) {
            case Command.CreateService create -> validateSpec(create.spec(), create.id(), view);
            case Command.UpdateService update
            when update.rollback() ->
                view.services()
                        .find(update.id())
                        .flatMap(Service::previousSpec)
                        .flatMap(previous -> validateSpec(previous, update.id(), view));
            case Command.UpdateService update -> validateSpec(update.spec(), update.id(), view);
            case Command.CreateNetwork create ->
                validateLabels("network " + create.spec().name(), create.spec(), Optional.empty());
            case Command.UpdateNode update ->
                validateLabels(
                        LeaderText.THE_NODE.format(update.id()),
                        update.spec(),
                        view.nodes().find(update.id()).map(Node::spec));
            case Command.UpdateCluster update ->
                validateLabels("the swarm", update.spec(), view.cluster().map(Cluster::spec));
            case Command _ -> Optional.empty();
        };
        return reason.map(Responses::invalid);
    }

    private static Optional<String> validateLabels(String subject, Object spec, Optional<?> stored) {
        return SpecLimits.refusalOfSize(spec, stored)
                .map(reason -> LeaderText.LABELS_TOO_LARGE.format(subject, reason));
    }

    private static Optional<String> validateSpec(ServiceSpec spec, Id<Service> id, View view) {
        Optional<Service> stored = view.services().find(id);
        int allocated = stored.map(service -> service.endpoint().ports().size()).orElse(0);
        return SpecLimits.refusal(spec, stored.map(Service::spec), allocated)
                .or(() -> PublishedPorts.findExcess(spec, id, view))
                .map(reason -> LeaderText.SERVICE_TOO_LARGE.format(spec.name(), reason));
    }

    /// Returns the service without its previous spec if that spec is above the limits, and either the service is
    /// within them now or the log has no room for both. No rollback may bring an oversized spec back.
    static Service dropOversizedPreviousSpec(Service service, Optional<Revision> fresh, View view) {
        return service.previousSpec().filter(SpecLimits::isExceededBy).isPresent()
                        && (!SpecLimits.isExceededBy(service.spec())
                                || validateEntry(service, fresh, view).isPresent())
                ? service.withoutPreviousSpec()
                : service;
    }

    /// Returns why the log would refuse the service, as it is now or once its ports are allocated.
    ///
    /// @param fresh the revision that is stored with the service
    static Optional<String> validateEntry(Service service, Optional<Revision> fresh, View view) {
        ServiceSpec spec = service.spec();
        Service allocated = service.withEndpoint(new Service.Endpoint(spec.endpointSpec(), spec.ports(), List.of()));
        Service largest = service.endpoint().ports().size() > spec.ports().size() ? service : allocated;
        List<Change> changes = new ArrayList<>(List.of(new Change.Put(largest)));
        fresh.map(Change.Put::new).ifPresent(changes::add);
        return LogEntries.fits(changes, SPARE_BYTES, view)
                ? Optional.empty()
                : Optional.of(LeaderText.SERVICE_TOO_LARGE.format(
                        spec.name(),
                        LeaderText.SERVICE_ENTRY_TAKES.format(
                                Sizes.binary(LogEntries.measure(changes)), LogEntries.describeLimit(view))));
    }
}
