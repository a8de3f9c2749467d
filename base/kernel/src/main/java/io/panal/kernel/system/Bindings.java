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

/// Binds and calls libc functions through Java's foreign function API, and captures `errno` after each call.
public final class Bindings {
    /// Creates the method handles for native C functions.
    private static final Linker LINKER = Linker.nativeLinker();
    /// Looks up functions in the host's C library.
    private static final SymbolLookup LIBC = LINKER.defaultLookup();
    /// The layout of the memory in which the JVM saves `errno` after a native call.
    private static final StructLayout CALL_STATE_LAYOUT = Linker.Option.captureStateLayout();
    /// Reads `errno` from the state saved after a native call.
    private static final VarHandle ERRNO = CALL_STATE_LAYOUT.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private Bindings() {}

    /// Returns an error message if this host's C library is too old; empty if the library has `mknodat`, the
    /// newest function that Panal binds.
    public static Optional<String> findRefusal() {
        return LIBC.find("mknodat").isPresent()
                ? Optional.empty()
                : Optional.of("the C library is too old: Panal needs glibc 2.33 or later");
    }

    /// Returns a handle for a libc function. The first argument of each call must be a segment from [#state],
    /// which receives `errno`.
    public static MethodHandle bind(String name, FunctionDescriptor descriptor) {
        return LINKER.downcallHandle(LIBC.findOrThrow(name), descriptor, Linker.Option.captureCallState("errno"));
    }

    /// Binds a C function whose arguments from the index `firstVariadic` on are variadic, which some CPU
    /// architectures pass differently.
    static MethodHandle bindVariadic(String name, FunctionDescriptor descriptor, int firstVariadic) {
        return LINKER.downcallHandle(
                LIBC.findOrThrow(name),
                descriptor,
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(firstVariadic));
    }

    /// Performs one invocation of a bound libc function.
    @FunctionalInterface
    public interface Call {
        /// Invokes the libc function, and returns the result, which is negative on failure.
        ///
        /// @param arena the memory for the arguments, which is freed after the call
        /// @param state the handle's first argument, which receives `errno`
        long run(Arena arena, MemorySegment state) throws Throwable;
    }

    /// Invokes a libc function, and returns the non-negative result.
    ///
    /// @param description the description of the call in the exception's message
    /// @throws KernelException with the `errno` if the result is negative
    public static int call(String description, Call call) throws KernelException {
        return requireSuccess(description, attempt(call));
    }

    /// Invokes a libc function without throwing on failure, for callers that expect certain errors.
    ///
    /// @return the result, or the negated `errno`
    static int attempt(Call call) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = state(arena);
            long result = call.run(arena, state);
            return result < 0 ? -errno(state) : (int) result;
        } catch (Throwable thrown) {
            throw impossible(thrown);
        }
    }

    /// Returns the result of [#attempt], or throws if the result is a negated `errno`.
    ///
    /// @param description the description of the call in the exception's message
    static int requireSuccess(String description, int result) throws KernelException {
        if (result < 0) {
            throw new KernelException(description, -result);
        }
        return result;
    }

    /// Allocates the memory in which a bound function's call stores `errno`.
    public static MemorySegment state(Arena arena) {
        return arena.allocate(CALL_STATE_LAYOUT);
    }

    /// Returns the `errno` that a call has stored in a segment from [#state].
    public static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    /// Returns the result of a libc call if the call has succeeded.
    ///
    /// @param description the description of the call in the exception's message
    /// @throws KernelException with the `errno` in `state` if the result is negative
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
