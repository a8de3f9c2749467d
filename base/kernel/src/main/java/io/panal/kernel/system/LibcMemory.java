package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/// Returns this process's freed native memory to the kernel.
public final class LibcMemory {
    /// Calls malloc_trim(3), which releases free heap pages; empty if the C library lacks the function.
    private static final Optional<MethodHandle> TRIM = Linker.nativeLinker()
            .defaultLookup()
            .find("malloc_trim")
            .map(found -> Linker.nativeLinker().downcallHandle(found, FunctionDescriptor.of(JAVA_INT, JAVA_LONG)));

    private LibcMemory() {}

    /// Releases all free pages of libc's heap to the kernel. Does nothing with a C library that lacks
    /// `malloc_trim`, which releases free pages automatically.
    public static void trim() {
        if (TRIM.isPresent()) {
            try {
                int _ = (int) TRIM.get().invokeExact(0L);
            } catch (Throwable impossible) {
                throw Bindings.impossible(impossible);
            }
        }
    }
}
