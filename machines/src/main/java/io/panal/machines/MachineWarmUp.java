package io.panal.machines;

import io.panal.machines.host.LocalHost;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.tls.DaemonProbe;
import io.panal.machines.tls.MachineCa;
import io.panal.machines.tls.RehearsalServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs once through everything that each creation does with keys and TLS, so that the class cache contains these
/// classes: loading them takes longer than creating the namespaces.
public final class MachineWarmUp {
    private MachineWarmUp() {}

    /// @param directory an empty directory, in which this leaves certificates
    public static void run(Path directory) throws IOException {
        MachineCa.openOrCreate(directory).issueServerCertificate(directory, "rehearsal", List.of("127.0.0.1", "localhost"));
        ExclusiveFileLock.runLocked(directory.resolve("lock"), ExclusiveFileLock::deleteOnClose);
        LocalHost.warmUp();
        try (var server = RehearsalServer.start(directory)) {
            DaemonProbe.fromCertificates(directory).fetch(server.address(), "/_ping", Duration.ofSeconds(5));
        }
    }
}
