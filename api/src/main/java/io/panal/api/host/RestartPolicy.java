package io.panal.api.host;

/// Specifies when to restart a container that has exited, as in `docker run --restart`.
///
/// @param name the policy: `no`, `always`, `unless-stopped` or `on-failure`; empty means `no`
/// @param maximumRetryCount the maximum number of restarts for `on-failure`; zero for no limit
public record RestartPolicy(String name, int maximumRetryCount) {}
