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

/// XXH3 with 128 bits, from the host's `libxxhash.so.0`, which rsync uses too.
///
/// It finds accidental differences as fast as memory delivers the bytes. It is no defence against someone who
/// chooses both inputs.
public final class XxHash {
    public static final int BYTES = 16;

    private static final Optional<MemorySegment> FUNCTION = lookUpFunction();
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(
                    MemoryLayout.structLayout(JAVA_LONG, JAVA_LONG), JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private XxHash() {}

    public static boolean isInstalled() {
        return FUNCTION.isPresent();
    }

    /// @param bytes native memory
    /// @param result its first 16 bytes get the hash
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

    private static Optional<MemorySegment> lookUpFunction() {
        try {
            SymbolLookup library = SymbolLookup.libraryLookup("libxxhash.so.0", Arena.global());
            // The first chooses the widest instructions of this processor; only builds for x86 have it.
            return library.find("XXH3_128bits_withSeed_dispatch").or(() -> library.find("XXH3_128bits_withSeed"));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
