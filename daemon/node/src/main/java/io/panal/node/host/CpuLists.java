package io.panal.node.host;

import io.panal.containers.plan.ContainersException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.regex.Pattern;

/// Validates cpuset lists of CPU cores and memory nodes, in the kernel's format `0-2,4`.
final class CpuLists {
    /// Matches a cpuset list such as `0-2,4`.
    private static final Pattern LIST = Pattern.compile("[0-9]{1,4}(-[0-9]{1,4})?(,[0-9]{1,4}(-[0-9]{1,4})?)*");

    private CpuLists() {}

    /// Verifies that a cpuset list is well-formed and that this host has all listed numbers, and returns the list.
    ///
    /// @param kind the string `cpuset cpus` or `cpuset mems`
    /// @throws ContainersException with dockerd's message
    static String validate(String list, String kind) throws ContainersException {
        if (list.isEmpty()) {
            return list;
        }
        if (!LIST.matcher(list).matches()) {
            throw invalidFormatError(list, kind);
        }
        for (String range : list.split(",", -1)) {
            String[] ends = range.split("-", 2);
            if (Integer.parseInt(ends[0]) > Integer.parseInt(ends[ends.length - 1])) {
                throw invalidFormatError(list, kind);
            }
        }
        boolean ofCores = kind.endsWith("cpus");
        String here = readOnlineList(ofCores ? "cpu" : "node");
        BitSet missing = parse(list);
        missing.andNot(parse(here));
        if (!missing.isEmpty()) {
            throw ContainersException.invalid("Requested %s are not available - requested %s, available: %s"
                    .formatted(ofCores ? "CPUs" : "memory nodes", list, here));
        }
        return list;
    }

    private static ContainersException invalidFormatError(String list, String kind) {
        return ContainersException.invalid("Invalid value %s for %s: invalid format: %s".formatted(list, kind, list));
    }

    /// Reads the list of online CPUs or memory nodes from sysfs. A kernel without NUMA support has the single node
    /// `0`.
    private static String readOnlineList(String kind) {
        Path file = Path.of("/sys/devices/system", kind, "online");
        try {
            return Files.exists(file) ? Files.readString(file).strip() : "0";
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read " + file, failed);
        }
    }

    /// Expands a cpuset list such as `0-2,4` into a set of numbers.
    private static BitSet parse(String list) {
        var numbers = new BitSet();
        for (String range : list.split(",", -1)) {
            String[] ends = range.split("-", 2);
            int first = Integer.parseInt(ends[0]);
            int last = Integer.parseInt(ends[ends.length - 1]);
            numbers.set(first, last + 1);
        }
        return numbers;
    }
}
