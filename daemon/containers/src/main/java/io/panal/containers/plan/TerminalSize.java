package io.panal.containers.plan;

import java.util.List;
import java.util.Optional;

/// The size of a terminal in characters, each from 1 to 65535.
public record TerminalSize(int rows, int columns) {
    /// Limits the rows and the columns, because the kernel's `struct winsize` has 16 bits for each.
    private static final int SIDE_MAX = 0xffff;

    /// Parses the Engine API's `ConsoleSize`: rows, then columns.
    ///
    /// @return empty unless the list has two valid sizes; a client without a terminal sends zeros
    public static Optional<TerminalSize> of(List<Integer> sides) {
        return sides.size() == 2 && sides.stream().allMatch(side -> side > 0 && side <= SIDE_MAX)
                ? Optional.of(new TerminalSize(sides.getFirst(), sides.getLast()))
                : Optional.empty();
    }
}
