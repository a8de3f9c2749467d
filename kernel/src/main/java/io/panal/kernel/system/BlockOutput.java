package io.panal.kernel.system;

import java.io.IOException;
import java.io.OutputStream;

/// A stream that writes blocks, and a single byte as a block of one.
public abstract class BlockOutput extends OutputStream {
    protected BlockOutput() {}

    @Override
    public final void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}
