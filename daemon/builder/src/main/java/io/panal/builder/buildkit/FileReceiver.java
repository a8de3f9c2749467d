package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.buildkit.packets.Packet;
import io.panal.buildkit.packets.Packet.PacketType;
import io.panal.buildkit.packets.Stat;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Copies a directory from the client into a tar archive.
///
/// The client first lists all files, sorted by path. The engine then requests contents by index, and the client
/// interleaves the chunks of several files. Source: tonistiigi/fsutil, `receive.go` and `send.go`.
final class FileReceiver {
    /// Limits the outstanding file requests. This many keep the client busy; with thousands, the client would
    /// block until the engine reads.
    private static final int PENDING_REQUESTS_MAX = 128;

    /// The gRPC stream on which the build client sends files.
    private final BlockingStream<Packet, Packet> client;
    /// The tar archive into which the received files are written.
    private final RandomAccessArchive archive;
    /// Finds the unchanged files in the previous build context, which need no transfer.
    private final ContextChanges changes;
    /// The callback for the number of bytes received so far.
    private final LongConsumer progress;
    /// The new and changed files whose content must be requested from the client.
    private final List<RequestedFile> requested = new ArrayList<>();
    /// The total size of the packets received so far, for progress reports.
    private long arrivedBytes;

    /// A file whose content has not arrived completely.
    private static final class RequestedFile {
        /// The file's index in the client's file list, which identifies the file in packets.
        private final int id;
        /// The file's tar header, with the expected size.
        private final TarEntry entry;
        /// The byte offset of the space reserved for the file's content in the archive.
        private final long contentOffset;
        /// The number of content bytes written to the archive so far.
        private long arrivedBytes;

        RequestedFile(int id, TarEntry entry, long contentOffset) {
            this.id = id;
            this.entry = entry;
            this.contentOffset = contentOffset;
        }
    }

    /// The destination of received files.
    ///
    /// @param changes the comparison with the previous context, which supplies unchanged files
    record Target(RandomAccessArchive archive, ContextChanges changes) {}

    private FileReceiver(BlockingStream<Packet, Packet> client, Target target, LongConsumer progress) {
        this.client = client;
        this.archive = target.archive();
        this.changes = target.changes();
        this.progress = progress;
    }

    /// Receives the client's file list and the contents of all changed files into the target archive.
    ///
    /// @param progress a callback for the number of bytes received so far
    static void receive(BlockingStream<Packet, Packet> client, Target target, LongConsumer progress)
            throws IOException, InterruptedException {
        FileReceiver receiver = new FileReceiver(client, target, progress);
        receiver.receiveFileList();
        receiver.receiveContents();
        receiver.finish();
    }

    /// Reads the metadata of all the client's files, and adds an archive entry for each file.
    private void receiveFileList() throws IOException, InterruptedException {
        int id = 0;
        for (Packet next = readPacket(); next.hasStat(); next = readPacket()) {
            add(id++, next.getStat());
        }
    }

    /// Adds a listed file to the archive. An unchanged file is copied from the previous context; other content is
    /// queued for transfer.
    private void add(int id, Stat file) throws IOException {
        long start = archive.end();
        Optional<RandomAccessArchive.Range> unchanged = changes.findUnchanged(file);
        if (unchanged.isPresent()) {
            archive.addAll(unchanged.get());
        } else {
            Optional<TarEntry> entry = toTarEntry(file);
            if (entry.isEmpty()) {
                return;
            }
            long place = archive.add(entry.get());
            if (entry.get().sizeBytes() > 0) {
                requested.add(new RequestedFile(id, entry.get(), place));
            }
        }
        changes.record(file, start, archive.end());
    }

    /// Reads the client's next packet and reports progress. Throws on an error packet or at the end of the stream.
    private Packet readPacket() throws IOException, InterruptedException {
        Packet packet =
                client.read().orElseThrow(() -> new IOException("the client ended before it had sent all files"));
        if (packet.getType() == PacketType.PACKET_ERR) {
            throw new IOException(
                    "the client cannot send its files: " + packet.getData().toStringUtf8());
        }
        arrivedBytes += packet.getSerializedSize();
        progress.accept(arrivedBytes);
        return packet;
    }

    /// Requests the new and changed files from the client in batches, and writes the chunks to the archive.
    private void receiveContents() throws IOException, InterruptedException {
        Map<Integer, RequestedFile> open = new HashMap<>();
        int requestCount = 0;
        while (requestCount < requested.size() || !open.isEmpty()) {
            // Batch the requests: a batch costs each side only one wake-up.
            boolean hasRoom = open.size() <= PENDING_REQUESTS_MAX / 2;
            while (hasRoom && requestCount < requested.size() && open.size() < PENDING_REQUESTS_MAX) {
                RequestedFile file = requested.get(requestCount++);
                open.put(file.id, file);
                client.write(Packet.newBuilder()
                        .setType(PacketType.PACKET_REQ)
                        .setID(file.id)
                        .build());
            }
            Packet piece = readPacket();
            RequestedFile file = open.get(piece.getID());
            if (file == null || piece.getType() != PacketType.PACKET_DATA) {
                throw new IOException("the client sent what it was not asked for: " + piece.getType());
            }
            if (piece.getData().isEmpty()) {
                requireComplete(file);
                open.remove(file.id);
            } else {
                appendChunk(file, piece.getData());
            }
        }
    }

    /// Writes a chunk of a file to the archive. A file that grows during the transfer, such as a log, is truncated
    /// to the listed size.
    private void appendChunk(RequestedFile file, ByteString bytes) throws IOException {
        long room = file.entry.sizeBytes() - file.arrivedBytes;
        int count = (int) Math.min(room, bytes.size());
        archive.write(bytes.substring(0, count).asReadOnlyByteBuffer(), file.contentOffset + file.arrivedBytes);
        file.arrivedBytes += count;
    }

    /// Throws if fewer bytes arrived than the client listed for the file.
    private static void requireComplete(RequestedFile file) throws IOException {
        if (file.arrivedBytes < file.entry.sizeBytes()) {
            throw new IOException(
                    "%s became shorter while it was read".formatted(FileNames.toDisplayName(file.entry.name())));
        }
    }

    /// Sends the final packet of the transfer, and waits for the client to end the stream.
    private void finish() throws IOException, InterruptedException {
        client.write(Packet.newBuilder().setType(PacketType.PACKET_FIN).build());
        client.finish();
        while (client.read().isPresent()) {
            // Messages after the last file have no meaning here.
        }
    }

    /// Converts a file's metadata to a tar entry. Returns empty for a socket, which is useless without the
    /// listening process.
    private static Optional<TarEntry> toTarEntry(Stat stat) {
        Optional<TarEntry.Kind> kind = FileModes.kind(stat);
        String link = FileNames.text(stat.getLinkname().toByteArray());
        return kind.map(one -> new TarEntry(
                FileNames.text(stat.getPath().toByteArray()),
                one,
                FileModes.permissions(stat.getMode()),
                new TarEntry.Owner(Integer.toUnsignedLong(stat.getUid()), Integer.toUnsignedLong(stat.getGid())),
                Instant.ofEpochSecond(0, stat.getModTime()),
                one == TarEntry.Kind.FILE ? stat.getSize() : 0,
                link,
                new TarEntry.Device((int) stat.getDevmajor(), (int) stat.getDevminor())));
    }
}
