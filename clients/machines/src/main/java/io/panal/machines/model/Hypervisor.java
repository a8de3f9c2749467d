package io.panal.machines.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The hypervisors with which Panal can run virtual machines.
public enum Hypervisor {
    QEMU,
    VIRTUALBOX;

    /// Returns the hypervisor that a `--driver` value selects, or empty for any other driver.
    public static Optional<Hypervisor> of(String driver) {
        return Arrays.stream(values())
                .filter(hypervisor -> hypervisor.driverName().equals(driver))
                .findFirst();
    }

    /// Returns the `--driver` value that selects this hypervisor, such as `qemu`.
    public String driverName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
