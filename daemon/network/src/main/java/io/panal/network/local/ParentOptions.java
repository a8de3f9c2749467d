package io.panal.network.local;

import io.panal.kernel.netlink.Links.ChildType;
import io.panal.network.plan.InterfaceNames;
import io.panal.network.plan.ParentNetwork.Parent;
import java.util.Map;

/// The parsed options of Docker's macvlan and ipvlan drivers. `OptionKeys` handles all other option keys.
///
/// @param isRoutedByHost whether the host routes the containers' packets (ipvlan modes l3 and l3s)
record ParentOptions(Parent parent, ChildType childType, boolean isRoutedByHost) {
    /// The key of the driver option that names the host interface of a macvlan or ipvlan network.
    private static final String PARENT = "parent";
    /// The name of the loopback interface, which is rejected as a macvlan or ipvlan parent.
    private static final String LOOPBACK = "lo";
    private static final int VLAN_ID_MAX = 4094;
    /// The kernel's constant for the macvlan mode that uses the parent interface exclusively.
    private static final int MACVLAN_MODE_PASSTHRU = 8;

    /// Maps each `macvlan_mode` value to the constant from `linux/if_link.h`. The empty string stands for Docker's
    /// default.
    private static final Map<String, Integer> MACVLAN_MODES =
            Map.of("", 4, "bridge", 4, "private", 1, "vepa", 2, "passthru", MACVLAN_MODE_PASSTHRU);
    /// Maps each `ipvlan_mode` value to the kernel's constant; the empty string is the default.
    private static final Map<String, Integer> IPVLAN_MODES = Map.of("", 0, "l2", 0, "l3", 1, "l3s", 2);
    /// Maps each `ipvlan_flag` value to the kernel's constant; the empty string is the default.
    private static final Map<String, Integer> IPVLAN_FLAGS = Map.of("", 0, "bridge", 0, "private", 1, "vepa", 2);

    /// Parses the parent, mode and flag options of a macvlan or ipvlan network.
    ///
    /// @param id the network ID, from which a substitute parent is named
    /// @throws InvalidNetworkException with dockerd's message, if a value is invalid
    static ParentOptions of(String driver, Map<String, String> options, String id) throws InvalidNetworkException {
        Parent parent = parseParent(driver, options.getOrDefault(PARENT, ""), id);
        if (driver.equals(ChildType.MACVLAN)) {
            int mode = parseEnumOption(MACVLAN_MODES, options, driver, "mode", "'bridge' mode");
            return new ParentOptions(parent, new ChildType(driver, mode, 0), false);
        }
        int mode = parseEnumOption(IPVLAN_MODES, options, driver, "mode", "'l2' mode");
        int flag = parseEnumOption(IPVLAN_FLAGS, options, driver, "flag", "'bridge'");
        return new ParentOptions(parent, new ChildType(driver, mode, flag), mode != 0);
    }

    /// Returns whether the network needs exclusive use of the parent interface, as macvlan does in `passthru`
    /// mode.
    boolean isExclusive() {
        return childType.kind().equals(ChildType.MACVLAN) && childType.mode() == MACVLAN_MODE_PASSTHRU;
    }

    /// Translates an option such as `ipvlan_mode` into the kernel's constant, and rejects unknown values.
    private static int parseEnumOption(
            Map<String, Integer> constants,
            Map<String, String> options,
            String driver,
            String optionSuffix,
            String defaultName)
            throws InvalidNetworkException {
        String requested = options.getOrDefault(driver + "_" + optionSuffix, "");
        Integer number = constants.get(requested);
        if (number == null) {
            throw InvalidNetworkException.invalid("requested %s %s '%s' is not valid, %s is the %s driver default"
                    .formatted(driver, optionSuffix, requested, defaultName, driver));
        }
        return number;
    }

    /// Interprets the `parent` option of macvlan or ipvlan: a host interface, a VLAN such as `eth0.10`, or empty
    /// for an isolated network.
    private static Parent parseParent(String driver, String device, String id) throws InvalidNetworkException {
        if (device.isEmpty()) {
            return new Parent.Isolated(InterfaceNames.parent(id));
        }
        if (device.equals(LOOPBACK)) {
            throw InvalidNetworkException.invalid("loopback interface is not a valid %s parent link".formatted(driver));
        }
        int dot = device.lastIndexOf('.');
        String number = device.substring(dot + 1);
        return dot > 0 && number.matches("[0-9]{1,4}") && isValidVlanId(Integer.parseInt(number))
                ? new Parent.Vlan(device, device.substring(0, dot), Integer.parseInt(number))
                : new Parent.Present(device);
    }

    private static boolean isValidVlanId(int number) {
        return number >= 1 && number <= VLAN_ID_MAX;
    }

    /// Verifies that a missing parent interface can be created, which for a user-named parent requires a VLAN name
    /// such as `eth0.10`.
    ///
    /// @throws InvalidNetworkException with dockerd's message otherwise
    void checkCreatable() throws InvalidNetworkException {
        if (parent instanceof Parent.Present(String device)) {
            String number = device.substring(device.lastIndexOf('.') + 1);
            if (number.equals(device)) {
                throw InvalidNetworkException.invalid(
                        "invalid subinterface vlan name %s, example formatting is eth0.10".formatted(device));
            }
            throw InvalidNetworkException.invalid(
                    number.matches("[0-9]+")
                            ? "vlan id must be between 1-4094, received: " + number
                            : "unable to parse a valid vlan id from: %s (ex. eth0.10 for vlan 10)".formatted(number));
        }
    }
}
