package io.panal.api.host;

import java.util.Map;

/// The body of `POST /volumes/create`.
///
/// @param name the volume's name; empty for a random name
@GoName("volume.CreateOptions")
@Refused(field = "ClusterVolumeSpec", option = "--type", instead = "only local volumes are supported")
public record CreateVolume(String name, String driver, Map<String, String> driverOpts, Map<String, String> labels) {}
