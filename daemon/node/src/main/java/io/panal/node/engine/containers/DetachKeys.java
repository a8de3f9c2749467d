package io.panal.node.engine.containers;

import io.panal.http.HttpRefusal;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Filters a terminal's input, and reports the end of the stream when the user types the detach key sequence.
final class DetachKeys extends FilterInputStream {
    private static final String DEFAULT_KEYS = "ctrl-p,ctrl-q";
    private static final String CTRL_PREFIX = "ctrl-";

    /// The key sequence that detaches the client; empty to disable detaching.
    private final byte[] keys;
    /// The filtered bytes that the caller has not read yet.
    private ByteBuffer filteredInput = ByteBuffer.allocate(0);
    /// The number of keys of the detach sequence that the user has typed so far.
    private int matchedKeyCount;
    /// Indicates that the user has typed the whole detach sequence.
    private boolean detached;

    /// Wraps a client's input to watch for the detach sequence.
    ///
    /// @param keys the sequence from [#parse]; empty if there is no terminal, which disables detaching
    DetachKeys(InputStream in, byte[] keys) {
        super(in);
        this.keys = keys.clone();
    }

    /// Parses a `--detach-keys` value into bytes.
    ///
    /// The keys are separated by commas. Each key is a character, or `ctrl-` with a letter or a character from
    /// `@[\]^_`. An empty string means Ctrl-P Ctrl-Q.
    static byte[] parse(String text) throws HttpRefusal {
        String[] names = (text.isEmpty() ? DEFAULT_KEYS : text).split(",", -1);
        byte[] keys = new byte[names.length];
        for (int i = 0; i < names.length; i++) {
            String name = names[i];
            if (name.length() == 1) {
                keys[i] = (byte) name.charAt(0);
            } else if (name.matches(CTRL_PREFIX + "[a-zA-Z@\\[\\\\\\]^_]")) {
                keys[i] = (byte) (name.charAt(CTRL_PREFIX.length()) & 0x1f);
            } else {
                throw new HttpRefusal(400, "Invalid detach keys (%s) provided".formatted(text));
            }
        }
        return keys;
    }

    /// Returns whether the user has typed the whole detach sequence.
    boolean isDetached() {
        return detached;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /// Reads input without the detach sequence, and returns -1 after the user has detached.
    ///
    /// Keys that may begin the sequence are held back until the next key arrives, because a shell would act on
    /// Ctrl-P.
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (keys.length == 0) {
            return super.read(target, offset, length);
        }
        byte[] piece = new byte[Math.max(1, length)];
        while (!filteredInput.hasRemaining()) {
            int count = detached ? -1 : super.read(piece, 0, piece.length);
            if (count < 0 && (detached || matchedKeyCount == 0)) {
                return -1;
            }
            filteredInput = ByteBuffer.wrap(removeDetachSequence(piece, count));
        }
        int count = Math.min(length, filteredInput.remaining());
        filteredInput.get(target, offset, count);
        return count;
    }

    /// Matches a chunk of input against the detach sequence, and returns the bytes that do not belong to the
    /// sequence.
    ///
    /// @param count the number of valid bytes; negative at the end of the input
    private byte[] removeDetachSequence(byte[] piece, int count) {
        var plain = new ByteArrayOutputStream();
        if (count < 0) {
            flushPartialMatch(plain);
        }
        for (int i = 0; i < count && !detached; i++) {
            if (piece[i] != keys[matchedKeyCount]) {
                flushPartialMatch(plain);
            }
            if (piece[i] == keys[matchedKeyCount]) {
                matchedKeyCount++;
            } else {
                plain.write(piece[i]);
            }
            detached = matchedKeyCount == keys.length;
        }
        return plain.toByteArray();
    }

    /// Writes out the keys that were held back as a possible start of the detach sequence.
    private void flushPartialMatch(ByteArrayOutputStream plain) {
        plain.write(keys, 0, matchedKeyCount);
        matchedKeyCount = 0;
    }
}
