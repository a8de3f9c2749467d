package io.panal.kernel.crypto;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A security provider that gives this process, TLS included, OpenSSL's AES-GCM and SHA-256.
public final class OpenSsl extends Provider {
    private static final long serialVersionUID = 1;

    private OpenSsl() {
        super("PanalOpenSsl", "3", "AES-GCM and SHA-256 of the host's OpenSSL");
        putService(new Algorithm(this, "MessageDigest", "SHA-256", Sha256::new));
        putService(new Algorithm(this, "Cipher", "AES/GCM/NoPadding", AesGcm::new));
    }

    /// Makes OpenSSL the JDK's first provider, if this host has OpenSSL 3.
    ///
    /// @return whether this host has it
    public static boolean use() {
        return LibCrypto.isInstalled() && Security.insertProviderAt(new OpenSsl(), 1) != 0;
    }

    private static final class Algorithm extends Service {
        private final Supplier<Object> factory;

        Algorithm(Provider provider, String type, String algorithm, Supplier<Object> factory) {
            super(provider, type, algorithm, OpenSsl.class.getName(), List.of(), Map.of());
            this.factory = factory;
        }

        @Override
        public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
            return factory.get();
        }
    }
}
