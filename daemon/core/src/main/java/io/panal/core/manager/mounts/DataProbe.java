package io.panal.core.manager.mounts;

import io.panal.api.codec.Since;
import java.util.Optional;

/// Asks a node whether a location has files.
///
/// @param successor the host path that replaces a host path. If both lead to the same file, nothing stays behind,
///     and the node reports no files
@Since("0.5.0")
public record DataProbe(DataLocation location, Optional<String> successor) {
    /// Returns the probe of a location without a successor.
    static DataProbe of(DataLocation location) {
        return new DataProbe(location, Optional.empty());
    }
}
