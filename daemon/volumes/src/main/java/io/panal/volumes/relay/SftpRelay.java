package io.panal.volumes.relay;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// Runs ssh on a manager for one SFTP session of a worker, and ends the session at a packet that is not admitted.
///
/// The worker first gets ssh's errors, or an empty string if the session has begun.
///
/// @param ssh the command, which writes its errors to `errorLog`
public record SftpRelay(List<String> ssh, Path errorLog, Predicate<byte[]> admits) {
    /// The largest packet that OpenSSH's server accepts.
    private static final int PACKET_BYTES_MAX = 256 << 10;
    private static final int ERROR_CHARACTERS_MAX = 2000;

    /// Serves the worker until the session ends.
    public void serve(Socket worker) throws IOException {
        var toWorker = new DataOutputStream(worker.getOutputStream());
        Process process;
        try {
            process = new ProcessBuilder(ssh)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException _) {
            toWorker.writeUTF(Managers.UNAVAILABLE + ": install openssh-client on the managers\n");
            return;
        }
        try {
            byte[] version;
            try {
                // The filter knows only version 3, so the worker does not choose.
                writePacket(process.getOutputStream(), new byte[] {1, 0, 0, 0, 3});
                version = readPacket(new DataInputStream(process.getInputStream()));
            } catch (IOException _) {
                String errors = Files.exists(errorLog) ? Files.readString(errorLog) : "";
                toWorker.writeUTF(errors.substring(0, Math.min(errors.length(), ERROR_CHARACTERS_MAX)) + "\n");
                return;
            }
            toWorker.writeUTF("");
            var fromWorker = new DataInputStream(worker.getInputStream());
            byte[] _ = readPacket(fromWorker);
            writePacket(toWorker, version);
            Thread.ofPlatform().daemon().name("sftp-responses").start(() -> copyResponses(process, worker));
            for (byte[] packet = readPacket(fromWorker); admits.test(packet); packet = readPacket(fromWorker)) {
                writePacket(process.getOutputStream(), packet);
            }
        } finally {
            process.destroy();
        }
    }

    private static void copyResponses(Process process, Socket worker) {
        try (worker) {
            process.getInputStream().transferTo(worker.getOutputStream());
        } catch (IOException _) {
            // The session has ended, and restic reports that if it matters.
        }
    }

    private static byte[] readPacket(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > PACKET_BYTES_MAX) {
            throw new IOException("an SFTP packet has %d bytes".formatted(length));
        }
        byte[] packet = new byte[length];
        in.readFully(packet);
        return packet;
    }

    private static void writePacket(OutputStream out, byte[] packet) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES + packet.length)
                .putInt(packet.length)
                .put(packet)
                .array());
        out.flush();
    }
}
