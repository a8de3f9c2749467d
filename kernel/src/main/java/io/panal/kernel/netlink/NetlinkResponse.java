package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the kernel's replies and errors for netlink requests that were sent together.
///
/// Ignores messages with another port id or sequence number: after a failed receive, the socket's buffer may still
/// hold responses to earlier requests. Source: netlink(7).
final class NetlinkResponse {
    private static final int TYPE_ERROR = 2;
    private static final int TYPE_DONE = 3;
    private static final int FLAG_INTERRUPTED = 0x10;
    private static final int ERROR_TEXT = 1;
    /// The size of an error message's fixed part: the error number, and the header of the rejected request.
    private static final int ERROR_BYTES = 4 + NetlinkMessage.HEADER_BYTES;
    private static final int DONE_BYTES = 4;

    private final List<NetlinkMessage> requests;
    private final int firstSequence;
    private final int port;
    private final List<NetlinkReply> replies = new ArrayList<>();
    private Optional<KernelException> failure = Optional.empty();
    private boolean isInterrupted;

    /// Creates an empty response for a group of requests.
    ///
    /// @param firstSequence the sequence number of the first request; the others are numbered consecutively
    /// @param port the netlink port id of the sending socket
    NetlinkResponse(List<NetlinkMessage> requests, int firstSequence, int port) {
        this.requests = List.copyOf(requests);
        this.firstSequence = firstSequence;
        this.port = port;
    }

    List<NetlinkReply> replies() {
        return List.copyOf(replies);
    }

    /// Returns whether objects changed during the dump, so that the result may be inconsistent.
    boolean isInterrupted() {
        return isInterrupted;
    }

    /// Throws the kernel's first error, if any, apart from errors that the request treats as success.
    void throwFailure() throws KernelException {
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /// Parses a received datagram, which contains one or more messages in the host's byte order, and adds the
    /// messages to this response.
    void read(ByteBuffer datagram) {
        int offset = 0;
        while (offset + NetlinkMessage.HEADER_BYTES <= datagram.limit()) {
            int length = datagram.getInt(offset);
            if (length < NetlinkMessage.HEADER_BYTES || length > datagram.limit() - offset) {
                break;
            }
            int index = datagram.getInt(offset + 8) - firstSequence;
            if (index >= 0 && index < requests.size() && datagram.getInt(offset + 12) == port) {
                readMessage(datagram.slice(offset, length).order(ByteOrder.nativeOrder()), requests.get(index));
            }
            offset += (length + 3) & ~3;
        }
    }

    private void readMessage(ByteBuffer message, NetlinkMessage request) {
        int type = Short.toUnsignedInt(message.getShort(4));
        isInterrupted |= (message.getShort(6) & FLAG_INTERRUPTED) != 0;
        ByteBuffer body = message.slice(NetlinkMessage.HEADER_BYTES, message.limit() - NetlinkMessage.HEADER_BYTES)
                .order(ByteOrder.nativeOrder());
        switch (type) {
            case TYPE_ERROR -> readError(body, ERROR_BYTES, request);
            case TYPE_DONE -> readError(body, DONE_BYTES, request);
            default -> replies.add(new NetlinkReply(type, body));
        }
    }

    /// Records the error of an `NLMSG_ERROR` or `NLMSG_DONE` message, unless the request ignores the error or an
    /// earlier error exists.
    ///
    /// @param fixedBytes the number of bytes before the attributes, which may explain the error
    private void readError(ByteBuffer body, int fixedBytes, NetlinkMessage request) {
        int error = body.limit() < 4 ? 0 : -body.getInt(0);
        if (error <= 0 || request.ignoresError(error) || failure.isPresent()) {
            return;
        }
        String text = body.limit() <= fixedBytes
                ? ""
                : NetlinkReply.Attributes.of(body.slice(fixedBytes, body.limit() - fixedBytes))
                        .text(ERROR_TEXT)
                        .orElse("");
        failure = Optional.of(new KernelException(request.description(), error, text));
    }
}
