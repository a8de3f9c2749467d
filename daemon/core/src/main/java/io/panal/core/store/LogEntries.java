package io.panal.core.store;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Feature;
import io.panal.api.codec.Since;
import io.panal.api.reason.LeaderText;
import io.panal.api.text.Sizes;
import io.panal.core.decision.DecisionEntry;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// Converts batches to entries of the Raft log and back, and knows what fits into an entry.
///
/// A batch that would not fit is compressed. A service's record lists its ports up to four times, so a media
/// server's range fits only in that form.
public final class LogEntries {
    /// Limits the size of an entry: 1.5 MiB, as in swarmkit.
    public static final int BYTES_MAX = 3 << 19;

    /// Limits the size of a batch before compression, and so the memory and time that each manager needs for it.
    private static final int UNCOMPRESSED_BYTES_MAX = 7 << 19;

    /// The fields of a [Batch], or a whole batch in compressed form. An older manager reads `needs`, and stops.
    private record Entry(
            Instant at,
            List<Change> changes,
            String needs,
            List<DecisionEntry> decisions,
            @Since("0.5.0") Optional<byte[]> deflated) {}

    private LogEntries() {}

    /// Returns the entry for a batch. The log refuses it if it has more than [#BYTES_MAX] bytes.
    ///
    /// @param view the state that tells whether all nodes read compressed entries
    public static byte[] write(Batch batch, View view) {
        byte[] plain = Codec.BINARY.write(batch);
        if (plain.length <= BYTES_MAX || plain.length > UNCOMPRESSED_BYTES_MAX || !canCompress(view)) {
            return plain;
        }
        return Codec.BINARY.write(new Entry(
                batch.at(), List.of(), Feature.COMPRESSED_ENTRIES.release(), List.of(), Optional.of(deflate(plain))));
    }

    /// Returns the batch in an entry.
    public static Batch read(byte[] bytes) {
        Entry entry = Codec.BINARY.read(bytes, Entry.class);
        return entry.deflated()
                .map(deflated -> Codec.BINARY.read(inflate(deflated), Batch.class))
                .orElseGet(() -> new Batch(entry.at(), entry.changes(), entry.needs(), entry.decisions()));
    }

    /// Returns whether the log accepts these changes in one entry, with `spareBytes` left over.
    public static boolean fits(List<Change> changes, int spareBytes, View view) {
        byte[] plain = Codec.BINARY.write(new Batch(Instant.EPOCH, changes, "", List.of()));
        // Smile stores binary data in seven bits of each byte.
        return plain.length + spareBytes <= BYTES_MAX
                || (plain.length + spareBytes <= UNCOMPRESSED_BYTES_MAX
                        && canCompress(view)
                        && deflate(plain).length / 7 * 8 + spareBytes <= BYTES_MAX);
    }

    /// Returns the size of a change, or of any other value, in an entry that is not compressed.
    public static int measure(Object value) {
        return Codec.BINARY.write(value).length;
    }

    /// Describes how much an entry holds, for the refusal of changes that do not fit.
    public static String describeLimit(View view) {
        String limit = Sizes.binary(BYTES_MAX);
        return canCompress(view)
                ? LeaderText.ENTRY_HOLDS_COMPRESSED.format(limit, Sizes.binary(UNCOMPRESSED_BYTES_MAX))
                : LeaderText.ENTRY_HOLDS_UNTIL_UPGRADE.format(limit, Feature.COMPRESSED_ENTRIES.release());
    }

    private static boolean canCompress(View view) {
        return view.supports(Feature.COMPRESSED_ENTRIES);
    }

    /// Returns the length of `plain` in four bytes, followed by its compressed form.
    private static byte[] deflate(byte[] plain) {
        try (var deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(plain);
            deflater.finish();
            // Data that cannot be compressed grows by less than a thousandth.
            ByteBuffer out =
                    ByteBuffer.allocate(plain.length + plain.length / 16).putInt(plain.length);
            while (!deflater.finished() && out.hasRemaining()) {
                int _ = deflater.deflate(out);
            }
            return Arrays.copyOf(out.array(), out.position());
        }
    }

    private static byte[] inflate(byte[] deflated) {
        ByteBuffer in = ByteBuffer.wrap(deflated);
        byte[] plain = new byte[in.getInt()];
        try (var inflater = new Inflater()) {
            inflater.setInput(in);
            if (inflater.inflate(plain) != plain.length) {
                throw new DataFormatException("it is shorter than %d bytes".formatted(plain.length));
            }
            return plain;
        } catch (DataFormatException damaged) {
            throw new IllegalStateException("a compressed entry of the log is damaged", damaged);
        }
    }
}
