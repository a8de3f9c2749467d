package io.panal.containers.lifecycle;

import io.panal.containers.devices.CdiDevices;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.IsolationPlan;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Adds CDI devices to a container's OCI specification at each start, because a reboot may change a device's
/// number and the driver's files.
final class DeviceInjection {
    /// The file in the container's directory that holds the specification without injected devices.
    private static final String ORIGINAL_SPECIFICATION_FILE = "specification.json";

    /// The JSON pointer to the cgroup's device access rules in an OCI specification.
    private static final String DEVICE_RULES_POINTER = "/linux/resources/devices";

    private final ContainersSettings settings;
    /// Reads and updates the containers' OCI specifications in containerd.
    private final ContainerRecords records;
    /// Looks up devices in this host's Container Device Interface files.
    private final CdiDevices devices;

    DeviceInjection(ContainersSettings settings, ContainerRecords records) {
        this.settings = settings;
        this.records = records;
        this.devices = new CdiDevices(settings.defaults().deviceDirectories());
    }

    /// Rebuilds a container's OCI specification with the plan's CDI devices, if any, and keeps the current
    /// resource limits.
    ///
    /// @throws ContainersException if a device is not available; the message names the device
    void inject(ContainerPlan plan) throws IOException {
        var requests = plan.host().isolation().further().flatMap(IsolationPlan.ExtraSettings::vendorDevices);
        if (requests.isEmpty()) {
            return;
        }
        var file = new DurableFile(settings.directory(plan.id()).resolve(ORIGINAL_SPECIFICATION_FILE));
        var now = (ObjectNode) records.specification(plan.id());
        Optional<byte[]> before = file.load();
        if (before.isEmpty()) {
            before = Optional.of(JsonMapper.shared().writeValueAsBytes(now));
            file.save(before.get());
        }
        var specification = (ObjectNode) JsonMapper.shared().readTree(before.get());
        // The limits may have changed since the file was written.
        var rules = specification.at(DEVICE_RULES_POINTER);
        specification
                .withObjectProperty("linux")
                .set("resources", now.path("linux").path("resources").deepCopy());
        specification
                .withObjectProperty("linux")
                .withObjectProperty("resources")
                .set("devices", rules);
        try {
            devices.inject(requests.get(), specification);
        } catch (IOException missing) {
            throw ContainersException.failure(String.valueOf(missing.getMessage()));
        }
        records.updateSpecification(plan.id(), JsonMapper.shared().writeValueAsBytes(specification));
    }
}
