package io.panal.compose.stack;

import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceHostOptions.Device;
import io.panal.api.model.ServiceHostOptions.DeviceRequest;
import io.panal.api.reason.PlanText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts the compose keys for `docker run` options that Docker's services lack, such as devices and privileged
/// mode.
final class HostOptions {
    /// The device capability that requests a GPU.
    private static final String GPU = "gpu";
    /// The pattern of a Container Device Interface name, such as `nvidia.com/gpu=all`.
    private static final String CDI_DEVICE_NAME = "[^/=]+/[^/=]+=[^/=]+";

    private HostOptions() {}

    /// Reads a compose service's host options: privileged mode, devices, GPUs, PID and IPC namespaces, and
    /// `shm_size`.
    static ServiceHostOptions plan(ProjectPart service) {
        return new ServiceHostOptions(
                service.isTrue("privileged"),
                devices(service),
                requests(service),
                service.texts("device_cgroup_rules"),
                namespaceMode(service, "pid", List.of("host")),
                namespaceMode(service, "ipc", List.of("host", "none", "private", "shareable")),
                "",
                service.size("shm_size").orElse(0L));
    }

    /// Returns the service's `pid` or `ipc` mode, or an empty string if unset. Reports an error for an unsupported
    /// mode.
    private static String namespaceMode(ProjectPart service, String key, List<String> allowedModes) {
        String expected = String.join(" or ", allowedModes) + "; " + PlanText.NAMESPACE_NOT_SHARED.format();
        return service.read(
                        key,
                        expected,
                        word -> Optional.of(word).filter(choice -> choice.isEmpty() || allowedModes.contains(choice)))
                .orElse("");
    }

    /// Returns the host devices that the service's `devices` lists by path.
    private static List<Device> devices(ProjectPart service) {
        return service.parts("devices").stream()
                .filter(part -> !isCdiDevice(part))
                .map(part -> {
                    String source = part.text("source").orElse("");
                    return new Device(
                            source,
                            part.text("target").orElse(source),
                            part.text("permissions").orElse("rwm"));
                })
                .toList();
    }

    /// Returns whether the source is a Container Device Interface name, such as `nvidia.com/gpu=all`, rather than
    /// a path.
    private static boolean isCdiDevice(ProjectPart device) {
        return device.text("source").orElse("").matches(CDI_DEVICE_NAME);
    }

    /// Collects the service's device requests from CDI names in `devices`, from `gpus`, and from resource
    /// reservations.
    private static List<DeviceRequest> requests(ProjectPart service) {
        List<DeviceRequest> requests = new ArrayList<>();
        List<String> cdiDevices = service.parts("devices").stream()
                .filter(HostOptions::isCdiDevice)
                .map(part -> part.text("source").orElse(""))
                .toList();
        if (!cdiDevices.isEmpty()) {
            requests.add(new DeviceRequest("cdi", 0, cdiDevices, List.of(), Map.of()));
        }
        service.parts("gpus").forEach(part -> requests.add(request(part, true)));
        service.part("deploy")
                .part("resources")
                .part("reservations")
                .parts("devices")
                .forEach(part -> requests.add(request(part, false)));
        return requests;
    }

    /// Converts one compose device request to the Engine API's form. Without a count or ids, all devices are
    /// requested.
    private static DeviceRequest request(ProjectPart part, boolean isGpu) {
        List<String> ids = part.texts("device_ids");
        List<String> capabilities = new ArrayList<>(part.texts("capabilities"));
        if (isGpu && !capabilities.contains(GPU)) {
            capabilities.add(GPU);
        }
        int all = ids.isEmpty() ? -1 : 0;
        return new DeviceRequest(
                part.text("driver").orElse(""),
                part.text("count").orElse("").equals("all")
                        ? -1
                        : part.number("count").orElse((long) all).intValue(),
                ids,
                capabilities.isEmpty() ? List.of() : List.of(capabilities),
                part.stringMap("options"));
    }
}
