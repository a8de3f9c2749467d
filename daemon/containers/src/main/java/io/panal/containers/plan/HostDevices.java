package io.panal.containers.plan;

import io.panal.api.host.HostConfig;
import io.panal.containers.devices.CdiRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Validates the device settings of a create request, and converts the settings for the container's plan.
public final class HostDevices {
    /// Matches a device cgroup rule such as `c 10:200 rwm`.
    private static final Pattern RULE = Pattern.compile("([acb]) ([0-9]{1,9}|\\*):([0-9]{1,9}|\\*) ([rwm]{1,3})");
    /// Matches a device's permissions: read, write and mknod, as in `rwm`.
    private static final Pattern ACCESS = Pattern.compile("[rwm]{1,3}");

    private HostDevices() {}

    /// Validates the `--device` mappings. The target defaults to the host path, and the access to `rwm`.
    ///
    /// @throws ContainersException if a host path is not absolute, or the access has letters other than r, w and m
    public static List<IsolationPlan.Device> parseDevices(List<HostConfig.Device> requestedDevices)
            throws ContainersException {
        List<IsolationPlan.Device> devices = new ArrayList<>();
        for (HostConfig.Device device : requestedDevices) {
            String source = device.pathOnHost();
            String target = device.pathInContainer();
            String access = device.cgroupPermissions();
            if (!source.startsWith("/")
                    || !(access.isEmpty() || ACCESS.matcher(access).matches())) {
                throw ContainersException.invalid(
                        "invalid device: %s:%s:%s: expected an absolute path, and an access of r, w and m"
                                .formatted(source, target, access));
            }
            devices.add(new IsolationPlan.Device(
                    source, target.isEmpty() ? source : target, access.isEmpty() ? "rwm" : access));
        }
        return devices;
    }

    /// Parses the values of `--device-cgroup-rule`.
    ///
    /// @throws ContainersException if a rule does not have the form `c 10:200 rwm`
    public static List<IsolationPlan.DeviceRule> parseCgroupRules(List<String> requestedRules)
            throws ContainersException {
        List<IsolationPlan.DeviceRule> rules = new ArrayList<>();
        for (String text : requestedRules) {
            Matcher rule = RULE.matcher(text);
            if (!rule.matches()) {
                throw ContainersException.invalid("invalid device cgroup rule format: '%s'".formatted(text));
            }
            rules.add(new IsolationPlan.DeviceRule(
                    rule.group(1).charAt(0),
                    parseDeviceNumber(rule.group(2)),
                    parseDeviceNumber(rule.group(3)),
                    rule.group(4)));
        }
        return rules;
    }

    /// Parses a major or minor device number; empty for the wildcard `*`.
    private static Optional<Long> parseDeviceNumber(String text) {
        return text.equals("*") ? Optional.empty() : Optional.of(Long.parseLong(text));
    }

    /// Converts the Engine API's device requests to CDI requests; empty if there are none.
    public static Optional<List<CdiRequest>> toCdiRequests(List<HostConfig.DeviceRequest> requests) {
        return requests.isEmpty()
                ? Optional.empty()
                : Optional.of(requests.stream()
                        .map(request -> new CdiRequest(
                                request.driver(),
                                request.count(),
                                request.deviceIds(),
                                request.capabilities(),
                                request.options()))
                        .toList());
    }
}
