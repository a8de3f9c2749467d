package io.panal.web.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Tests the bounded buffer that keeps the most recent output of a web terminal.
class ScrollbackBufferTest {
    private static final int MEGABYTE = 1 << 20;

    private final ScrollbackBuffer output = new ScrollbackBuffer(ScrollbackBuffer.CAPACITY_BYTES_MAX);

    private void print(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        output.append(bytes, bytes.length);
    }

    private String read(long position) {
        byte[] target = new byte[2 * MEGABYTE];
        int count = output.read(position, target, target.length);
        return new String(target, 0, Math.max(count, 0), StandardCharsets.UTF_8);
    }

    @Test
    void aLateReaderGetsTheEarlierOutput() {
        print("one\ntwo\n");

        assertThat(output.replayPosition()).isZero();
        assertThat(read(0)).isEqualTo("one\ntwo\n");
        assertThat(read(4)).isEqualTo("two\n");
    }

    @Test
    void aTerminalThatPrintsForEverKeepsItsNewestMegabyte() {
        String line = "x".repeat(99) + "\n";
        for (int number = 0; number < 50_000; number++) {
            print(line);
        }
        print("the end\n");

        assertThat(output.oldestPosition()).isEqualTo(50_000 * 100 + 8 - MEGABYTE);
        String newest = read(output.replayPosition());
        assertThat(newest).startsWith("x".repeat(99) + "\n").endsWith("the end\n");
        assertThat(newest.length()).isBetween(MEGABYTE / 2 - 100, MEGABYTE / 2);
    }

    @Test
    void bytesKeepTheirOrderWhateverTheSizeOfThePieces() {
        byte[] all = new byte[3 * MEGABYTE];
        for (int at = 0; at < all.length; at++) {
            all[at] = (byte) (at * 31 + at / 251);
        }
        for (int at = 0, size = 1; at < all.length; at += size, size = size * 3 % 60_001 + 1) {
            byte[] piece = Arrays.copyOfRange(all, at, Math.min(all.length, at + size));
            output.append(piece, piece.length);
        }

        byte[] target = new byte[MEGABYTE];
        int count = output.read(output.oldestPosition(), target, target.length);

        assertThat(count).isEqualTo(MEGABYTE);
        assertThat(target).isEqualTo(Arrays.copyOfRange(all, all.length - MEGABYTE, all.length));
    }

    @Test
    void endOfOutputIsDistinguishedFromNoNewData() {
        print("a");

        assertThat(output.read(1, new byte[10], 10)).isZero();
        output.finish();
        assertThat(output.read(0, new byte[10], 10)).isEqualTo(1);
        assertThat(output.read(1, new byte[10], 10)).isEqualTo(-1);
    }
}
