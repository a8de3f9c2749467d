package io.panal.api.request;

import io.panal.api.Hashes;
import java.util.Locale;

/// Derives the code that `panal login` prints, and that the user types into the dashboard to enrol a key.
///
/// The code is no secret. It ties the key in a link to the user's own terminal, so that a link from somebody
/// else and a click enrol nothing.
public final class LoginCodes {
    private LoginCodes() {}

    /// Returns the code for a key's fingerprint, such as `3F9A-07C2`.
    public static String derive(String fingerprint) {
        String hash = Hashes.hex("panal login " + fingerprint).toUpperCase(Locale.ROOT);
        return hash.substring(0, 4) + "-" + hash.substring(4, 8);
    }

    /// Returns whether a typed code belongs to a key. Case, spaces and hyphens do not matter.
    public static boolean isValid(String code, String fingerprint) {
        return code.replaceAll("[\\s-]", "")
                .equalsIgnoreCase(derive(fingerprint).replace("-", ""));
    }
}
