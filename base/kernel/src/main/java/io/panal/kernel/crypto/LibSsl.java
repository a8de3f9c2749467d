package io.panal.kernel.crypto;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Calls the functions of the host's `libssl.so.3` that take up to four integers or pointers.
///
/// All share one method handle, because each further signature would generate classes at a command's start. On
/// amd64 and arm64 such arguments are registers, and a function ignores those that it does not declare.
final class LibSsl {
    private static final long OPENSSL_INIT_NO_ATEXIT = 0x80000;

    /// Empty if the library is not installed, or if the JVM allows no native access.
    static final Optional<LibSsl> INSTALLED = load();

    private final SymbolLookup library;
    private final Map<String, MemorySegment> functions = new ConcurrentHashMap<>();

    private LibSsl(SymbolLookup library) {
        this.library = library;
    }

    /// Keeps the handle a constant, which a host without the library does not create.
    private static final class Downcall {
        static final MethodHandle HANDLE = Linker.nativeLinker()
                .downcallHandle(FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    }

    private static Optional<LibSsl> load() {
        try {
            var ssl = new LibSsl(SymbolLookup.libraryLookup("libssl.so.3", Arena.global()));
            // OpenSSL's clean-up at the exit would free what other threads still use.
            return ssl.succeeds("OPENSSL_init_ssl", OPENSSL_INIT_NO_ATEXIT) ? Optional.of(ssl) : Optional.empty();
        } catch (IllegalArgumentException | IllegalCallerException _) {
            return Optional.empty();
        }
    }

    /// Calls a function that returns a pointer, a `long` or nothing.
    long call(String name, long... arguments) {
        MemorySegment function = functions.get(name);
        if (function == null) {
            function = library.findOrThrow(name);
            functions.put(name, function);
        }
        long[] all = new long[4];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        try {
            return (long) Downcall.HANDLE.invokeExact(function, all[0], all[1], all[2], all[3]);
        } catch (Throwable impossible) {
            throw new IllegalStateException("could not call OpenSSL's function " + name, impossible);
        }
    }

    /// Calls a function that returns an `int`.
    int callForInt(String name, long... arguments) {
        return (int) call(name, arguments);
    }

    /// Calls a function that returns 1 for success.
    boolean succeeds(String name, long... arguments) {
        return callForInt(name, arguments) == 1;
    }

    /// Calls a function that returns a constant string; empty for a null pointer.
    String callForText(String name, long... arguments) {
        long text = call(name, arguments);
        return text == 0
                ? ""
                : MemorySegment.ofAddress(text).reinterpret(Integer.MAX_VALUE).getString(0);
    }
}
