package io.panal.network.names;

import io.panal.api.codec.Codec;
import io.panal.network.plan.OverlayNetwork;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The service DNS records that are preserved across a daemon restart. The new daemon serves these records until
/// the leader sends the desired state. The corresponding virtual IPs likewise survive in the kernel.
public record SavedDnsNames(List<Zone> zones) {
    /// The value for a start without DNS records from a previous daemon.
    public static final SavedDnsNames NONE = new SavedDnsNames(List.of());

    /// The maximum age of saved DNS records, which exceeds the duration of a restart. An older record may point to
    /// an address that now belongs to another service.
    private static final Duration VALIDITY = Duration.ofMinutes(2);

    public SavedDnsNames {
        zones = List.copyOf(zones);
    }

    /// The saved services of a single overlay network.
    public record Zone(String networkId, String name, List<OverlayNetwork.Service> services) {
        public Zone {
            services = List.copyOf(services);
        }
    }

    /// Saves the services' DNS records, so that the daemon can resolve the names right after a restart. A failure
    /// is only logged, because without the file, DNS queries merely wait for the leader's data.
    public static void save(List<OverlayNetwork> overlays, Path file) {
        List<Zone> zones = overlays.stream()
                .filter(overlay -> !overlay.ingress())
                .map(overlay -> new Zone(overlay.id(), overlay.name(), overlay.services()))
                .toList();
        try {
            Files.write(file, Codec.BINARY.write(new SavedDnsNames(zones)));
        } catch (IOException failed) {
            Resolver.LOG.log(Level.WARNING, () -> "could not leave the names to the next daemon reason=" + failed);
        }
    }

    /// Reads and deletes the saved DNS records, so that only the next daemon uses the records. Returns [#NONE] if
    /// the file is missing, expired or corrupt.
    public static SavedDnsNames loadAndDelete(Path file) throws IOException {
        if (!Files.exists(file)) {
            return NONE;
        }
        try {
            Instant written = Files.getLastModifiedTime(file).toInstant();
            return written.plus(VALIDITY).isAfter(Instant.now())
                    ? Codec.BINARY.read(Files.readAllBytes(file), SavedDnsNames.class)
                    : NONE;
        } catch (Codec.Malformed damaged) {
            Resolver.LOG.log(Level.WARNING, () -> "the names are unknown until the next orders reason=" + damaged);
            return NONE;
        } finally {
            Files.delete(file);
        }
    }
}
