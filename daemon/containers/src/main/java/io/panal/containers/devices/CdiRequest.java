package io.panal.containers.devices;

import java.util.List;
import java.util.Map;

/// A user's request for CDI devices or GPUs.
///
/// @param driver the value `cdi` for devices by fully qualified name, such as `acme.com/tool=1`; otherwise the GPU
///     vendor, or empty for any vendor
/// @param count the number of GPUs; -1 for all
/// @param ids the fully qualified device names, or the IDs of GPUs
/// @param capabilities the alternative sets of capabilities; a device must satisfy at least one whole set
public record CdiRequest(
        String driver, int count, List<String> ids, List<List<String>> capabilities, Map<String, String> options) {
    public CdiRequest {
        ids = List.copyOf(ids);
        capabilities = List.copyOf(capabilities);
        options = Map.copyOf(options);
    }
}
