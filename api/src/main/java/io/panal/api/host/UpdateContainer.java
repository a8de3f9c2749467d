package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Optional;

/// The body of `POST /containers/X/update`, which changes the resource limits and restart policy of an existing
/// container.
@GoName("container.UpdateConfig")
@Ignored(fields = "CgroupParent", because = UpdateContainer.FIXED_AT_CREATION, option = "--cgroup-parent")
@Ignored(fields = "Devices", because = UpdateContainer.FIXED_AT_CREATION, option = "--device")
@Ignored(fields = "DeviceCgroupRules", because = UpdateContainer.FIXED_AT_CREATION, option = "--device-cgroup-rule")
@Ignored(fields = "DeviceRequests", because = UpdateContainer.FIXED_AT_CREATION, option = "--gpus")
@Ignored(fields = "Ulimits", because = UpdateContainer.FIXED_AT_CREATION, option = "--ulimit")
@Ignored(fields = "MemorySwappiness", because = UpdateContainer.FIXED_AT_CREATION, option = "--memory-swappiness")
@Ignored(fields = "OomKillDisable", because = UpdateContainer.FIXED_AT_CREATION, option = "--oom-kill-disable")
@Ignored(fields = "BlkioWeightDevice", because = UpdateContainer.FIXED_AT_CREATION, option = "--blkio-weight-device")
@Ignored(fields = "BlkioDeviceReadBps", because = UpdateContainer.FIXED_AT_CREATION, option = "--device-read-bps")
@Ignored(fields = "BlkioDeviceWriteBps", because = UpdateContainer.FIXED_AT_CREATION, option = "--device-write-bps")
@Ignored(fields = "BlkioDeviceReadIOps", because = UpdateContainer.FIXED_AT_CREATION, option = "--device-read-iops")
@Ignored(fields = "BlkioDeviceWriteIOps", because = UpdateContainer.FIXED_AT_CREATION, option = "--device-write-iops")
public record UpdateContainer(@JsonUnwrapped Resources resources, Optional<RestartPolicy> restartPolicy) {
    /// Explains to the client why an update ignores an option.
    static final String FIXED_AT_CREATION = "it cannot be changed after the container was created";
}
