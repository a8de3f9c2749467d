package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Optional;

/// `POST /containers/X/update`.
@GoName("container.UpdateConfig")
@Ignored(fields = "CgroupParent", because = UpdateContainer.KEPT, option = "--cgroup-parent")
@Ignored(fields = "Devices", because = UpdateContainer.KEPT, option = "--device")
@Ignored(fields = "DeviceCgroupRules", because = UpdateContainer.KEPT, option = "--device-cgroup-rule")
@Ignored(fields = "DeviceRequests", because = UpdateContainer.KEPT, option = "--gpus")
@Ignored(fields = "Ulimits", because = UpdateContainer.KEPT, option = "--ulimit")
@Ignored(fields = "MemorySwappiness", because = UpdateContainer.KEPT, option = "--memory-swappiness")
@Ignored(fields = "OomKillDisable", because = UpdateContainer.KEPT, option = "--oom-kill-disable")
@Ignored(fields = "BlkioWeightDevice", because = UpdateContainer.KEPT, option = "--blkio-weight-device")
@Ignored(fields = "BlkioDeviceReadBps", because = UpdateContainer.KEPT, option = "--device-read-bps")
@Ignored(fields = "BlkioDeviceWriteBps", because = UpdateContainer.KEPT, option = "--device-write-bps")
@Ignored(fields = "BlkioDeviceReadIOps", because = UpdateContainer.KEPT, option = "--device-read-iops")
@Ignored(fields = "BlkioDeviceWriteIOps", because = UpdateContainer.KEPT, option = "--device-write-iops")
public record UpdateContainer(@JsonUnwrapped Resources resources, Optional<RestartPolicy> restartPolicy) {
    static final String KEPT = "it cannot be changed after the container was created";
}
