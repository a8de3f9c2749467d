package io.panal.cli.format;

import io.panal.api.text.ImageNames;
import io.panal.cli.table.ListKind;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats the service table of `service ls` and `stack services`.
public final class ServiceRows {
    /// The default table format and column headers of `service ls` and `stack services`.
    private static final ListKind LISTING = new ListKind(
            "*service.serviceContext",
            "table {{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}",
            Map.of(
                    "ID", "ID",
                    "Name", "NAME",
                    "Mode", "MODE",
                    "Replicas", "REPLICAS",
                    "Image", "IMAGE",
                    "Ports", "PORTS"));

    private ServiceRows() {}

    /// Renders services sorted by name.
    ///
    /// @param format the value of `--format`; empty for the default table
    public static String render(String format, List<ServiceView> services) {
        List<ServiceView> sorted = new ArrayList<>(services);
        sorted.sort((one, other) -> Text.NATURAL.compare(one.name(), other.name()));
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (ServiceView service : sorted) {
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("ID", Text.shortId(service.id()));
            row.put("Name", service.name());
            row.put("Mode", mode(service.mode()));
            row.put("Replicas", replicas(service));
            row.put("Image", ImageNames.displayName(service.image()));
            row.put("Ports", formatPorts(service));
            rows.add(row);
        }
        return LISTING.render(format, rows);
    }

    /// Returns the text of the `MODE` column, such as `replicated` or `global job`.
    private static String mode(ServiceSpecView.Mode mode) {
        if (mode.isGlobal()) {
            return "global";
        }
        if (mode.isReplicatedJob()) {
            return "replicated job";
        }
        return mode.isGlobalJob() ? "global job" : "replicated";
    }

    /// Returns the text of the `REPLICAS` column, such as `2/3`, with completions for a job.
    private static String replicas(ServiceView service) {
        ServiceView.Counts status = service.serviceStatus();
        String counted = status.runningTasks() + "/" + status.desiredTasks();
        JsonObject job = service.spec().replicatedJob();
        if (service.spec().mode().isReplicatedJob()) {
            // For jobs, the number of completed tasks matters; running tasks are still working on it.
            return counted + " (" + status.completedTasks() + "/" + job.number("TotalCompletions") + " completed)";
        }
        if (service.spec().mode().isGlobalJob()) {
            long completed = status.completedTasks();
            return counted + " (" + completed + "/" + (status.desiredTasks() + completed) + " completed)";
        }
        long most = service.spec().taskTemplate().placement().maxReplicas();
        return most > 0 ? counted + " (max " + most + " per node)" : counted;
    }

    /// Formats a service's ingress ports, merging consecutive ports into ranges: `*:8000-8002->80-82/tcp`.
    private static String formatPorts(ServiceView service) {
        List<PortView> ports = service.ports();
        ports.sort((one, other) -> {
            int order = one.protocol().compareTo(other.protocol());
            order = order != 0 ? order : Text.formatPortAddress(one).compareTo(Text.formatPortAddress(other));
            return order != 0 ? order : Long.compare(one.publishedPort(), other.publishedPort());
        });
        List<String> ranges = new ArrayList<>();
        Range range = new Range(0, 0, 0, 0, "", "");
        for (PortView port : ports) {
            if (!port.publishMode().equals("ingress")) {
                continue;
            }
            if (range.isContinuedBy(port)) {
                range = range.extendTo(port);
            } else {
                range.addTo(ranges);
                range = Range.of(port);
            }
        }
        range.addTo(ranges);
        return String.join(", ", ranges);
    }

    /// A run of consecutive published and target ports, with inclusive ends, on the same protocol and host
    /// address.
    private record Range(
            long published, long publishedEnd, long target, long targetEnd, String protocol, String address) {
        /// Returns a port range that contains only this port mapping.
        static Range of(PortView port) {
            long published = port.publishedPort();
            long target = port.targetPort();
            return new Range(published, published, target, target, port.protocol(), Text.formatPortAddress(port));
        }

        /// Returns whether a port mapping directly follows this range, with the same protocol and host
        /// address.
        boolean isContinuedBy(PortView port) {
            long publishedStep = port.publishedPort() - publishedEnd;
            long targetStep = port.targetPort() - targetEnd;
            boolean overlaps = targetEnd != target && targetStep <= 0;
            return port.protocol().equals(protocol)
                    && Text.formatPortAddress(port).equals(address)
                    && publishedStep >= 0
                    && publishedStep <= 1
                    && targetStep >= 0
                    && targetStep <= 1
                    && !overlaps;
        }

        /// Returns a copy of this port range that ends at the given port mapping.
        Range extendTo(PortView port) {
            return new Range(published, port.publishedPort(), target, port.targetPort(), protocol, address);
        }

        /// Appends this range as text, such as `*:8000-8002->80-82/tcp`, unless no port is published.
        void addTo(List<String> ranges) {
            if (published > 0) {
                ranges.add(address + ":" + formatRange(published, publishedEnd) + "->" + formatRange(target, targetEnd)
                        + "/" + protocol);
            }
        }

        private static String formatRange(long start, long end) {
            return end > start ? start + "-" + end : Long.toString(start);
        }
    }
}
