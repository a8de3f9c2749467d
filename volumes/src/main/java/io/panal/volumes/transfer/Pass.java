package io.panal.volumes.transfer;

/// The two steps of a copy. Each may be repeated, and the last is right without the first.
public enum Pass {
    /// The service runs. The copy need not be consistent; it makes the last pass short.
    FIRST,
    /// Nothing writes to the volume. The copy ends verified and on the disk.
    LAST
}
