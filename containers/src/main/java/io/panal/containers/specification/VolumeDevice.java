package io.panal.containers.specification;

import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The file system of a volume that a user has defined by `type`, `device` and `o`, the options of Docker's local
/// driver.
///
/// @param type the type of the file system; `none` with the option `bind`
/// @param source the device, directory or server to mount
/// @param options the options of mount(8)
record VolumeDevice(String type, String source, List<String> options) {
    private static final String ADDRESS = "addr=";

    static VolumeDevice of(Volumes.Volume volume) {
        var driverOptions = volume.options();
        return new VolumeDevice(
                driverOptions.getOrDefault("type", ""),
                driverOptions.getOrDefault("device", ""),
                List.of(driverOptions.getOrDefault("o", "").split(",")));
    }

    /// @throws ContainersException with dockerd's message
    void mount(Path target) throws IOException {
        try {
            HostMounts.mount(type, source, target, resolveServerOptions());
        } catch (IOException refused) {
            throw ContainersException.failure(
                    "error while mounting volume '%s': failed to mount local volume: mount %s:%s: %s"
                            .formatted(target, source, target, refused.getMessage()));
        }
    }

    /// Unmounts the file system. It waits until a disk is flushed, but never for a server.
    void unmount(Path target) throws IOException {
        if (source.startsWith("/dev/")) {
            HostMounts.unmount(target);
        } else {
            HostMounts.detach(target);
        }
    }

    /// Replaces names of servers by their addresses, because the kernel cannot resolve names.
    private List<String> resolveServerOptions() throws IOException {
        if (!type.startsWith("nfs") && !type.equals("cifs")) {
            return options;
        }
        List<String> resolved = new ArrayList<>();
        for (String option : options) {
            resolved.add(option.startsWith(ADDRESS) ? resolveAddressOption(option.substring(ADDRESS.length())) : option);
        }
        boolean isNamed = options.stream().anyMatch(option -> option.startsWith(ADDRESS));
        if (!isNamed && type.equals("cifs") && source.startsWith("//")) {
            resolved.add(resolveAddressOption(source.substring(2).split("/", 2)[0]));
        }
        return resolved;
    }

    private static String resolveAddressOption(String server) throws IOException {
        return ADDRESS + InetAddress.getByName(server.toLowerCase(Locale.ROOT)).getHostAddress();
    }
}
