package io.panal.kernel.system;

import java.io.IOException;
import java.io.OutputStream;

/// An output stream whose subclasses implement only the array write; a single byte is written as an array of
/// length 1.
public abstract class BlockOutput extends OutputStream {
    protected BlockOutput() {}

    @Override
    public final void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}
