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
    /// The message type of an error or acknowledgement (`NLMSG_ERROR`).
    private static final int TYPE_ERROR = 2;
    /// The message type that ends a dump (`NLMSG_DONE`).
    private static final int TYPE_DONE = 3;
    /// The flag of a dump made inconsistent by concurrent changes (`NLM_F_DUMP_INTR`).
    private static final int FLAG_INTERRUPTED = 0x10;
    /// The attribute with the kernel's explanation of an error (`NLMSGERR_ATTR_MSG`).
    private static final int ERROR_TEXT = 1;
    /// The size of an error message's fixed part: the error number, and the header of the rejected request.
    private static final int ERROR_BYTES = 4 + NetlinkMessage.HEADER_BYTES;
    /// The size of the error number that begins an `NLMSG_DONE` message.
    private static final int DONE_BYTES = 4;

    /// The requests that were sent together, in the order of the sequence numbers.
    private final List<NetlinkMessage> requests;
    /// The sequence number of the first request, for matching replies to requests.
    private final int firstSequence;
    /// The sending socket's netlink port id; messages with another id are ignored.
    private final int port;
    /// The kernel's data messages so far, without errors and acknowledgements.
    private final List<NetlinkReply> replies = new ArrayList<>();
    /// The kernel's first error that the failed request does not ignore.
    private Optional<KernelException> failure = Optional.empty();
    /// Indicates that kernel objects changed during the dump, so that the result may be inconsistent.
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

    /// Returns the kernel's data messages, without errors and acknowledgements.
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

    /// Records a message from the kernel as data, as an error or as the end of a dump.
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
