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

/// Exercises the key and TLS code of a machine's creation once, so that the JVM's class cache contains these
/// classes. Loading the classes takes longer than creating the namespaces.
public final class MachineWarmUp {
    private MachineWarmUp() {}

    /// Issues certificates, takes a lock, runs a shell and pings a temporary TLS server, only to load the classes
    /// involved.
    ///
    /// @param directory an empty directory, in which certificates are left behind
    public static void run(Path directory) throws IOException {
        MachineCa.openOrCreate(directory)
                .issueServerCertificate(directory, "rehearsal", List.of("127.0.0.1", "localhost"));
        ExclusiveFileLock.runLocked(directory.resolve("lock"), ExclusiveFileLock::deleteOnClose);
        LocalHost.warmUp();
        try (var server = RehearsalServer.start(directory)) {
            DaemonProbe.fromCertificates(directory).fetch(server.address(), "/_ping", Duration.ofSeconds(5));
        }
    }
}
