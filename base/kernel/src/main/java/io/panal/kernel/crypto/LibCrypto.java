package io.panal.kernel.crypto;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/// Binds functions of OpenSSL's `libcrypto.so.3`, as the manual pages describe the functions.
///
/// The functions read and write Java arrays directly. The garbage collector must wait during such a call, so each
/// call processes at most [#PIECE] bytes.
final class LibCrypto {
    /// The maximum number of bytes passed to OpenSSL in one call. Keeps each call short, because the call blocks
    /// the garbage collector.
    static final int PIECE = 256 << 10;

    /// Creates the method handles for OpenSSL's native functions.
    private static final Linker LINKER = Linker.nativeLinker();
    /// The functions of the host's OpenSSL 3; empty if the library is not installed.
    private static final Optional<SymbolLookup> SYMBOLS = open("libcrypto.so.3");

    private LibCrypto() {}

    /// Loads a shared library for the process's lifetime; empty if loading fails.
    private static Optional<SymbolLookup> open(String library) {
        try {
            return Optional.of(SymbolLookup.libraryLookup(library, Arena.global()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether the host's `libcrypto.so.3` could be loaded.
    static boolean isInstalled() {
        return SYMBOLS.isPresent();
    }

    /// Returns a handle for a libcrypto function that may access Java arrays directly.
    ///
    /// @param descriptor the types of the result and the arguments; a result of 1 means success
    static MethodHandle function(String name, FunctionDescriptor descriptor) {
        return LINKER.downcallHandle(SYMBOLS.orElseThrow().findOrThrow(name), descriptor, Linker.Option.critical(true));
    }

    /// Throws unless an OpenSSL function has returned 1 for success.
    static void check(String function, int result) {
        if (result != 1) {
            throw new IllegalStateException("OpenSSL's function %s failed".formatted(function));
        }
    }

    /// Wraps an unexpected throwable from a native call in an unchecked exception.
    static IllegalStateException callFailure(Throwable impossible) {
        return impossible instanceof IllegalStateException known
                ? known
                : new IllegalStateException("could not call an OpenSSL function", impossible);
    }

    /// Calls OpenSSL's SHA-256 functions with the state in a Java array, so that no native memory must be freed.
    static final class Hash {
        /// The size of OpenSSL's `SHA256_CTX` in words of 4 bytes.
        static final int STATE_WORDS = 28;

        /// The OpenSSL function that resets a SHA-256 state.
        private static final MethodHandle INIT = function("SHA256_Init", FunctionDescriptor.of(JAVA_INT, ADDRESS));
        /// The OpenSSL function that adds data to a SHA-256 state.
        private static final MethodHandle UPDATE =
                function("SHA256_Update", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG));
        /// The OpenSSL function that outputs the SHA-256 hash.
        private static final MethodHandle FINAL =
                function("SHA256_Final", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

        private Hash() {}

        /// Resets `state`, which holds OpenSSL's `SHA256_CTX`, for a new hash.
        static void init(int[] state) {
            try {
                check("SHA256_Init", (int) INIT.invokeExact(MemorySegment.ofArray(state)));
            } catch (Throwable impossible) {
                throw callFailure(impossible);
            }
        }

        /// Adds bytes to the SHA-256 `state`, in chunks, because each native call blocks the garbage
        /// collector.
        static void update(int[] state, MemorySegment bytes) {
            MemorySegment into = MemorySegment.ofArray(state);
            try {
                for (long done = 0; done < bytes.byteSize(); done += PIECE) {
                    long length = Math.min(PIECE, bytes.byteSize() - done);
                    check("SHA256_Update", (int) UPDATE.invokeExact(into, bytes.asSlice(done, length), length));
                }
            } catch (Throwable impossible) {
                throw callFailure(impossible);
            }
        }

        /// Completes the SHA-256 computation, and writes the 32-byte result to `hash`.
        static void finish(int[] state, byte[] hash) {
            try {
                check("SHA256_Final", (int)
                        FINAL.invokeExact(MemorySegment.ofArray(hash), MemorySegment.ofArray(state)));
            } catch (Throwable impossible) {
                throw callFailure(impossible);
            }
        }
    }
}
