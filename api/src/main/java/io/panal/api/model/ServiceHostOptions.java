package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/// The `docker run` options of a service for which Docker's service specification has no field, such as devices
/// and privileged mode.
///
/// Names and values match the Engine API's HostConfig. Empty, zero and false have no effect.
///
/// @param pidMode the PID namespace: `host` or empty; `ipcMode` may also be `none`, `private` or `shareable`
/// @param shmSize the size of `/dev/shm`, in bytes
/// @param networkMode the network namespace: `host` or `none`
@JsonInclude(Include.NON_DEFAULT)
public record ServiceHostOptions(
        boolean privileged,
        List<Device> devices,
        List<DeviceRequest> deviceRequests,
        List<String> deviceCgroupRules,
        @JsonProperty("PidMode") String pidMode,
        String ipcMode,
        String networkMode,
        long shmSize) {
    /// The default container isolation, with no privileges, devices or host namespaces.
    public static final ServiceHostOptions NONE =
            new ServiceHostOptions(false, List.of(), List.of(), List.of(), "", "", "", 0);

    public ServiceHostOptions {
        devices = List.copyOf(devices);
        deviceRequests = List.copyOf(deviceRequests);
        deviceCgroupRules = List.copyOf(deviceCgroupRules);
    }

    /// A host device mapped into the container (`--device`).
    ///
    /// @param cgroupPermissions a combination of r, w and m
    @JsonInclude(Include.NON_DEFAULT)
    public record Device(String pathOnHost, String pathInContainer, String cgroupPermissions) {}

    /// A request for devices, such as GPUs, selected by vendor name or by capability.
    ///
    /// @param driver the value `cdi` for names such as `acme.com/tool=1`; any other value requests GPUs
    /// @param count the number of devices; -1 for all
    /// @param capabilities the alternatives, each a set of required capabilities
    @JsonInclude(Include.NON_DEFAULT)
    public record DeviceRequest(
            String driver,
            int count,
            @JsonProperty("DeviceIDs") List<String> deviceIds,
            List<List<String>> capabilities,
            Map<String, String> options) {
        public DeviceRequest {
            deviceIds = List.copyOf(deviceIds);
            capabilities = List.copyOf(capabilities);
            options = Labels.sortedCopy(options);
        }
    }
}
