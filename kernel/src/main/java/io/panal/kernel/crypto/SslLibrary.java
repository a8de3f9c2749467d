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
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Calls the functions of `libssl.so.3`, and those of `libcrypto.so.3` below it.
///
/// Java generates classes for each shape of function, so there are only two. On amd64 and arm64, numbers and
/// pointers travel in the same registers, and a function ignores those that it does not need.
final class SslLibrary {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final Optional<SymbolLookup> NAMES = Library.open("libssl.so.3");
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
    private static final int MOST_ARGUMENTS = 4;
    private static final MethodHandle WITH_NUMBERS =
            LINKER.downcallHandle(FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    private static final MethodHandle WITH_BYTES = LINKER.downcallHandle(
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, ADDRESS, JAVA_INT), Linker.Option.critical(true));

    private SslLibrary() {}

    static boolean isInstalled() {
        return NAMES.isPresent();
    }

    private static MemorySegment function(String name) {
        return FUNCTIONS.computeIfAbsent(name, missing -> NAMES.orElseThrow().findOrThrow(missing));
    }

    /// @param arguments at most four numbers or addresses
    /// @return cast it to `int` if the function returns one
    static long call(String name, long... arguments) {
        long[] all = Arrays.copyOf(arguments, MOST_ARGUMENTS);
        try {
            return (long) WITH_NUMBERS.invokeExact(function(name), all[0], all[1], all[2], all[3]);
        } catch (Throwable impossible) {
            throw Library.broken(impossible);
        }
    }

    /// Calls a function that reads or fills a buffer, such as `SSL_read`, and advances the buffer.
    ///
    /// @return the number of bytes, at most [Library#PIECE]; zero or less if there were none
    static int transfer(String name, long object, ByteBuffer bytes) {
        try {
            int length = Math.min(bytes.remaining(), Library.PIECE);
            int count = (int) WITH_BYTES.invokeExact(function(name), object, MemorySegment.ofBuffer(bytes), length);
            bytes.position(bytes.position() + Math.max(0, count));
            return count;
        } catch (Throwable impossible) {
            throw Library.broken(impossible);
        }
    }

    /// The address of a new function that returns 1, whatever its arguments are.
    static long successCallback() {
        return LINKER.upcallStub(MethodHandles.constant(int.class, 1), FunctionDescriptor.of(JAVA_INT), Arena.global())
                .address();
    }

    /// The reason for this thread's last failure. Empties the thread's queue of errors.
    static String takeError() {
        long text = call("ERR_reason_error_string", call("ERR_get_error"));
        call("ERR_clear_error");
        return text == 0
                ? "OpenSSL names no reason"
                : MemorySegment.ofAddress(text).reinterpret(Integer.MAX_VALUE).getString(0);
    }
}
