package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.buildkit.packets.Packet;
import io.panal.buildkit.packets.Packet.PacketType;
import io.panal.buildkit.packets.Stat;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends the files of a tar archive to a directory on the client's host. [FileReceiver] describes the protocol.
final class FileSender {
    /// The maximum amount of file data in one packet.
    private static final int CHUNK_BYTES = 32 << 10;

    /// The gRPC stream on which the build client requests and receives files.
    private final BlockingStream<Packet, Packet> client;
    /// The archive's entries, sorted by path. The client requests content by the index in this list.
    private final List<IndexedEntry> files = new ArrayList<>();

    /// A tar entry and the location of the entry's content.
    ///
    /// @param path the path without leading or trailing slashes
    /// @param contentOffset the byte offset of the content in the archive
    private record IndexedEntry(String path, TarEntry entry, long contentOffset) {}

    private FileSender(BlockingStream<Packet, Packet> client) {
        this.client = client;
    }

    /// Sends the files of a tar archive to a directory of the build client, and blocks until the transfer ends.
    static void send(BlockingStream<Packet, Packet> client, Path archive) throws IOException, InterruptedException {
        FileSender sender = new FileSender(client);
        sender.indexArchive(archive);
        try (FileChannel content = FileChannel.open(archive)) {
            sender.sendFileList();
            sender.serveContentRequests(content);
        }
    }

    /// Builds the sorted list of the tar archive's files, with the offset of each file's content.
    private void indexArchive(Path archive) throws IOException {
        Map<String, IndexedEntry> known = new HashMap<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive), 1 << 16)) {
            TarReader tar = new TarReader(in);
            for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
                String path = normalizePath(next.get().name());
                IndexedEntry placed = new IndexedEntry(path, next.get(), tar.position());
                if (next.get().kind() == TarEntry.Kind.HARD_LINK) {
                    // Each hard link is sent with its own content, because the client would require the first link
                    // before the others.
                    IndexedEntry real = known.get(normalizePath(next.get().link()));
                    placed = real == null ? placed : new IndexedEntry(path, real.entry(), real.contentOffset());
                }
                known.put(path, placed);
                if (!path.isEmpty()) {
                    files.add(placed);
                }
            }
        }
        // Directories come right before their contents: a slash comes before every other character.
        files.sort(Comparator.comparing(file -> file.path().replace('/', '\0')));
    }

    /// Strips leading `./` and slashes, and trailing slashes, from a tar entry name. The root becomes the empty
    /// string.
    private static String normalizePath(String name) {
        return name.replaceFirst("^(\\.?/)+", "").replaceFirst("^\\.$", "").replaceFirst("/+$", "");
    }

    private void sendFileList() throws InterruptedException {
        for (IndexedEntry file : files) {
            TarEntry entry = file.entry();
            send(Packet.newBuilder()
                    .setType(PacketType.PACKET_STAT)
                    .setStat(Stat.newBuilder()
                            .setPath(ByteString.copyFrom(FileNames.bytes(file.path())))
                            .setMode(FileModes.mode(entry))
                            .setUid((int) entry.owner().user())
                            .setGid((int) entry.owner().group())
                            .setSize(entry.sizeBytes())
                            .setModTime(entry.modified().getEpochSecond() * 1_000_000_000L)
                            .setLinkname(ByteString.copyFrom(FileNames.bytes(entry.link())))
                            .setDevmajor(entry.device().major())
                            .setDevminor(entry.device().minor())));
        }
        send(Packet.newBuilder().setType(PacketType.PACKET_STAT));
    }

    /// Sends each file that the client requests from the archive `content`, until the stream ends.
    private void serveContentRequests(FileChannel content) throws IOException, InterruptedException {
        for (Optional<Packet> next = client.read(); next.isPresent(); next = client.read()) {
            Packet packet = next.get();
            switch (packet.getType()) {
                case PACKET_REQ -> sendContent(files.get(packet.getID()), packet.getID(), content);
                case PACKET_FIN -> {
                    send(Packet.newBuilder().setType(PacketType.PACKET_FIN));
                    client.finish();
                }
                case PACKET_ERR ->
                    throw new IOException("the client cannot write the files: "
                            + packet.getData().toStringUtf8());
                default -> throw new IOException("the client sent an unknown packet: " + packet.getType());
            }
        }
    }

    /// Sends one file from the archive to the client in chunks, followed by an empty packet as the end marker.
    private void sendContent(IndexedEntry file, int id, FileChannel from) throws IOException, InterruptedException {
        long left = file.entry().sizeBytes();
        long at = file.contentOffset();
        while (left > 0) {
            ByteBuffer piece = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, left));
            int count = from.read(piece, at);
            if (count < 0) {
                throw new IOException("the files to be sent are gone");
            }
            send(Packet.newBuilder()
                    .setType(PacketType.PACKET_DATA)
                    .setID(id)
                    .setData(ByteString.copyFrom(piece.flip())));
            at += count;
            left -= count;
        }
        send(Packet.newBuilder().setType(PacketType.PACKET_DATA).setID(id));
    }

    private void send(Packet.Builder packet) throws InterruptedException {
        client.write(packet.build());
    }
}
