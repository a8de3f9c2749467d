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
        MachineCa.in(directory).certify(directory, "rehearsal", List.of("127.0.0.1", "localhost"));
        ExclusiveFileLock.during(directory.resolve("lock"), ExclusiveFileLock::lastUse);
        LocalHost.rehearse();
        try (var server = RehearsalServer.start(directory)) {
            DaemonProbe.with(directory).ask(server.address(), "/_ping", Duration.ofSeconds(5));
        }
    }
}
