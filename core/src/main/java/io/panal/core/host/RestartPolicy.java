package io.panal.core.host;

/// When to restart a container that has ended.
///
/// @param name              no, always, unless-stopped or on-failure; empty means no
/// @param maximumRetryCount the most restarts for on-failure; zero for no limit
public record RestartPolicy(String name, int maximumRetryCount) {}
