package io.panal.core.model;

import java.util.List;

/// The drivers that each node has. Panal has no plugins, so there are no others.
public final class Drivers {
    /// Without `none`, which is part of the engine.
    public static final List<String> LOG_DRIVERS = List.of("fluentd", "gelf", "journald", "json-file", "local", "syslog");

    public static final String VOLUME_DRIVER = "local";

    private Drivers() {}
}
