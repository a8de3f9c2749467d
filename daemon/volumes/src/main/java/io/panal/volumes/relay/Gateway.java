package io.panal.volumes.relay;

import java.io.Closeable;
import java.util.List;
import java.util.Map;

/// What a worker's restic connects to in place of a repository's server. It listens on the loopback interface, and
/// demands a token that only restic gets.
public sealed interface Gateway extends Closeable permits S3Gateway, SftpGateway {
    /// Returns restic's options.
    List<String> options();

    /// Returns the environment variables that replace those of the repository.
    Map<String, String> environment();
}
