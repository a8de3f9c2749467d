package io.panal.containers.specification;

import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.HostAddresses;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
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
    /// The prefix of the mount option that names the NFS or CIFS server.
    private static final String ADDRESS = "addr=";

    /// Reads the mount parameters from a volume's driver options `type`, `device` and `o`.
    static VolumeDevice of(Volumes.Volume volume) {
        var driverOptions = volume.options();
        return new VolumeDevice(
                driverOptions.getOrDefault("type", ""),
                driverOptions.getOrDefault("device", ""),
                List.of(driverOptions.getOrDefault("o", "").split(",")));
    }

    /// Mounts the volume's file system at the target.
    ///
    /// @throws ContainersException with dockerd's message, if the mount fails
    void mount(Path target) throws IOException {
        try {
            HostMounts.mount(type, source, target, resolveServerOptions());
        } catch (IOException refused) {
            throw ContainersException.failure(
                    "error while mounting volume '%s': failed to mount local volume: mount %s:%s: %s"
                            .formatted(target, source, target, refused.getMessage()));
        }
    }

    /// Unmounts the file system. Waits until a local disk is flushed, but never waits for a server.
    void unmount(Path target) throws IOException {
        if (source.startsWith("/dev/")) {
            HostMounts.unmount(target);
        } else {
            HostMounts.detach(target);
        }
    }

    /// Returns the mount options with the NFS or CIFS server's hostname resolved to an IP address, because the
    /// kernel cannot resolve names.
    private List<String> resolveServerOptions() throws IOException {
        if (!type.startsWith("nfs") && !type.equals("cifs")) {
            return options;
        }
        List<String> resolved = new ArrayList<>();
        for (String option : options) {
            resolved.add(
                    option.startsWith(ADDRESS) ? resolveAddressOption(option.substring(ADDRESS.length())) : option);
        }
        boolean isNamed = options.stream().anyMatch(option -> option.startsWith(ADDRESS));
        if (!isNamed && type.equals("cifs") && source.startsWith("//")) {
            resolved.add(resolveAddressOption(source.substring(2).split("/", 2)[0]));
        }
        return resolved;
    }

    /// Resolves a server's hostname, and returns the mount option `addr=IP`.
    private static String resolveAddressOption(String server) throws IOException {
        return ADDRESS + HostAddresses.resolve(server.toLowerCase(Locale.ROOT)).getHostAddress();
    }
}
