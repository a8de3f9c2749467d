package io.panal.machines.model;

/// The user, port and key for logging in to a host by SSH.
///
/// @param key the path of the private key; empty to use the ssh client's default keys
public record SshLogin(String user, int port, String key) {
    public static final int DEFAULT_PORT = 22;
    /// The superuser's login name.
    public static final String ROOT = "root";
}
