package io.panal.api.model;

import java.util.List;

/// Lists the built-in log and volume drivers of every node. Panal has no plugins, so there are no other drivers.
public final class Drivers {
    /// The names of the supported log drivers, except `none`, which is part of the engine.
    public static final List<String> LOG_DRIVERS =
            List.of("fluentd", "gelf", "journald", "json-file", "local", "syslog");

    /// The name of the only supported volume driver.
    public static final String VOLUME_DRIVER = "local";

    private Drivers() {}
}
