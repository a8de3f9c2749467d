package io.panal.core.model;

import java.util.List;

/// The drivers that each node has. Panal has no plugins, so there are no others.
public final class Drivers {
    /// Without `none`, which is part of the engine.
    public static final List<String> OF_LOGS = List.of("fluentd", "gelf", "journald", "json-file", "local", "syslog");

    public static final String OF_VOLUMES = "local";

    private Drivers() {}
}
