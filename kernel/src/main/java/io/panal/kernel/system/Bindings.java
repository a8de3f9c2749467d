package io.panal.kernel.system;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Optional;

/// Binds libc functions so that `errno` can be read after a call.
public final class Bindings {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final SymbolLookup LIBC = LINKER.defaultLookup();
    private static final StructLayout CALL_STATE_LAYOUT = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE_LAYOUT.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private Bindings() {}

    /// Returns why this host's C library is too old; empty if it has `mknodat`, the newest function that Panal binds.
    public static Optional<String> findRefusal() {
        return LIBC.find("mknodat").isPresent()
                ? Optional.empty()
                : Optional.of("the C library is too old: Panal needs glibc 2.33 or later");
    }

    /// Binds a function. The first argument of each call is a segment of [#state].
    public static MethodHandle bind(String name, FunctionDescriptor descriptor) {
        return LINKER.downcallHandle(LIBC.findOrThrow(name), descriptor, Linker.Option.captureCallState("errno"));
    }

    /// Binds a C function whose arguments from `firstVariadic` on are variadic, which some processors pass
    /// differently.
    static MethodHandle bindVariadic(String name, FunctionDescriptor descriptor, int firstVariadic) {
        return LINKER.downcallHandle(
                LIBC.findOrThrow(name),
                descriptor,
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(firstVariadic));
    }

    /// One call of a bound function.
    @FunctionalInterface
    public interface Call {
        /// @param arena the memory for the arguments; it closes after the call
        /// @param state the function's first argument
        long run(Arena arena, MemorySegment state) throws Throwable;
    }

    /// Makes a call and returns its result.
    ///
    /// @param description describes the call in the exception's message
    /// @throws KernelException if the result is negative
    public static int call(String description, Call call) throws KernelException {
        return requireSuccess(description, attempt(call));
    }

    /// Makes a call of which the caller expects some errors.
    ///
    /// @return the result, or the negated error number
    static int attempt(Call call) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = state(arena);
            long result = call.run(arena, state);
            return result < 0 ? -errno(state) : (int) result;
        } catch (Throwable thrown) {
            throw impossible(thrown);
        }
    }

    /// @param result the result of [#attempt]
    static int requireSuccess(String description, int result) throws KernelException {
        if (result < 0) {
            throw new KernelException(description, -result);
        }
        return result;
    }

    /// Allocates the memory in which a call leaves its error number.
    public static MemorySegment state(Arena arena) {
        return arena.allocate(CALL_STATE_LAYOUT);
    }

    public static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    /// Returns the result of a call.
    ///
    /// @param description describes the call in the exception's message
    /// @throws KernelException if the result is negative
    public static int requireSuccess(String description, int result, MemorySegment state) throws KernelException {
        if (result < 0) {
            throw new KernelException(description, errno(state));
        }
        return result;
    }

    /// Wraps an exception that a method handle declares, but a bound C function never throws.
    public static IllegalStateException impossible(Throwable thrown) {
        return new IllegalStateException("could not call the C library", thrown);
    }
}
