package io.panal.containers.images;

import io.panal.containers.store.ImageStore;
import io.panal.images.reference.Digest;
import io.panal.images.transfer.ContentSource;
import java.io.IOException;
import java.io.InputStream;

/// Reads the blobs of an image push from containerd's store.
record StoreSource(ImageStore store) implements ContentSource {
    @Override
    public boolean has(Digest digest) throws IOException {
        return store.size(digest.toString()).isPresent();
    }

    @Override
    public InputStream open(Digest digest, long offset) throws IOException {
        return store.open(digest.toString(), offset);
    }
}
