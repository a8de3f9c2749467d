package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/// Computes 128-bit XXH3 checksums with the host's `libxxhash.so.0`, which rsync uses too.
///
/// The checksum detects accidental differences at memory speed. XXH3 is not cryptographic, and offers no
/// protection against an attacker who chooses both inputs.
public final class XxHash {
    /// The length of an XXH3 checksum in bytes.
    public static final int BYTES = 16;

    /// The address of the native 128-bit XXH3 function; empty if libxxhash is not installed.
    private static final Optional<MemorySegment> FUNCTION = lookUpFunction();
    /// Invokes the native XXH3 function, whose address is the first argument.
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(
                    MemoryLayout.structLayout(JAVA_LONG, JAVA_LONG), JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private XxHash() {}

    /// Returns whether the host has `libxxhash.so.0` with the 128-bit XXH3 function.
    public static boolean isInstalled() {
        return FUNCTION.isPresent();
    }

    /// Computes the seeded XXH3 checksum of a memory segment. The library must be installed.
    ///
    /// @param bytes the input, which must be native memory
    /// @param result a segment whose first 16 bytes receive the checksum
    public static void hash(MemorySegment bytes, long seed, MemorySegment result) {
        try {
            var _ = (MemorySegment) CALL.invokeExact(
                    FUNCTION.orElseThrow(),
                    SegmentAllocator.prefixAllocator(result),
                    bytes.address(),
                    bytes.byteSize(),
                    seed);
        } catch (Throwable thrown) {
            throw Bindings.impossible(thrown);
        }
    }

    /// Loads libxxhash, and returns the address of the 128-bit XXH3 function; empty if either is missing.
    private static Optional<MemorySegment> lookUpFunction() {
        try {
            SymbolLookup library = SymbolLookup.libraryLookup("libxxhash.so.0", Arena.global());
            // The dispatch variant uses this CPU's widest vector instructions, and exists only in builds for x86.
            return library.find("XXH3_128bits_withSeed_dispatch").or(() -> library.find("XXH3_128bits_withSeed"));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
