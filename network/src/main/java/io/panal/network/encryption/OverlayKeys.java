package io.panal.network.encryption;

import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The encryption keys of an overlay network, as distributed by the managers.
///
/// @param present the generation of the key used for encryption; the other keys only decrypt
/// @param secrets the keys, by generation
public record OverlayKeys(int present, SortedMap<Integer, byte[]> secrets) {
    public OverlayKeys {
        secrets = new TreeMap<>(secrets);
        if (!secrets.containsKey(present)) {
            throw new IllegalArgumentException("there is no key of the present generation %d".formatted(present));
        }
    }

    /// Returns the key of a generation, or empty if the key has been retired or has not arrived yet.
    Optional<byte[]> secret(int generation) {
        return Optional.ofNullable(secrets.get(generation));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OverlayKeys keys
                && keys.present == present
                && keys.secrets.keySet().equals(secrets.keySet())
                && secrets.entrySet().stream()
                        .allMatch(entry -> Arrays.equals(entry.getValue(), keys.secrets.get(entry.getKey())));
    }

    @Override
    public int hashCode() {
        return 31 * present + secrets.keySet().hashCode();
    }

    /// Lists the key generations without the secrets, which must not be logged.
    @Override
    public String toString() {
        return "Keys[present=" + present + ", known=" + secrets.keySet() + "]";
    }
}
