package io.panal.network.names;

import io.panal.core.codec.Codec;
import io.panal.network.plan.OverlayNetwork;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The names of services that a stopping daemon leaves to the next one, which answers with them until it has
/// orders. The kernel keeps the virtual addresses in the same way.
public record SavedDnsNames(List<Zone> zones) {
    public static final SavedDnsNames NONE = new SavedDnsNames(List.of());

    /// Longer than a restart takes. An older name may lead to an address that another service has by now.
    private static final Duration VALIDITY = Duration.ofMinutes(2);

    public SavedDnsNames {
        zones = List.copyOf(zones);
    }

    /// The services of one overlay.
    public record Zone(String networkId, String name, List<OverlayNetwork.Service> services) {
        public Zone {
            services = List.copyOf(services);
        }
    }

    /// Writes the file. Without it the next daemon makes queries wait, so a failure is only logged.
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

    /// Reads the file and removes it, so that only the next daemon uses it.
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
