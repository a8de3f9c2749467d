package io.panal.core.manager.mounts;

import java.util.List;

/// A reason to refuse a change of a service.
///
/// @param cause what would happen to the data
/// @param remedy how to keep the data
/// @param names the values of `--leave-data` with which a user accepts the change, the preferred one first; empty
///     if the change cannot be accepted
public record Objection(String cause, String remedy, List<String> names) {
    public Objection {
        names = List.copyOf(names);
    }
}
