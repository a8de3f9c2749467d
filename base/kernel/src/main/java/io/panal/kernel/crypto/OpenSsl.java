package io.panal.kernel.crypto;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A JCA security provider that supplies OpenSSL's AES-GCM and SHA-256 to this process, including the JDK's TLS.
public final class OpenSsl extends Provider {
    private static final long serialVersionUID = 1;

    private OpenSsl() {
        super("PanalOpenSsl", "3", "AES-GCM and SHA-256 of the host's OpenSSL");
        putService(new Algorithm(this, "MessageDigest", "SHA-256", Sha256::new));
        putService(new Algorithm(this, "Cipher", "AES/GCM/NoPadding", AesGcm::new));
    }

    /// Installs this provider as the JDK's first security provider, if the host has OpenSSL 3.
    ///
    /// @return whether the host has OpenSSL 3
    public static boolean use() {
        return LibCrypto.isInstalled() && Security.insertProviderAt(new OpenSsl(), 1) != 0;
    }

    /// A JCA service that creates an algorithm's implementation with a factory instead of reflection.
    private static final class Algorithm extends Service {
        /// Creates a new OpenSSL-based cipher or digest instance.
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
