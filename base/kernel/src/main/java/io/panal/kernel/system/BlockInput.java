package io.panal.kernel.system;

import java.io.IOException;
import java.io.InputStream;

/// An input stream whose subclasses implement only the array read; a single byte is read as an array of length 1.
public abstract class BlockInput extends InputStream {
    protected BlockInput() {}

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public abstract int read(byte[] into, int offset, int length) throws IOException;
}
