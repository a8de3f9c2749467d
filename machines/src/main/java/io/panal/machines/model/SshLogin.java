package io.panal.machines.model;

/// How to log in to a host by SSH.
///
/// @param key the private key's file; empty for the keys that the ssh client tries itself
public record SshLogin(String user, int port, String key) {
    public static final int DEFAULT_PORT = 22;
    public static final String ROOT = "root";
}
