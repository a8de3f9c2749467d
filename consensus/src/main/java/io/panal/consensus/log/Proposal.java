package io.panal.consensus.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// A message submitted to the Raft log: a type byte followed by the content. An application entry also states the
/// submitter's term.
final class Proposal implements Message {
    /// The state machine's response for an entry that was applied.
    static final Message APPLIED = Message.valueOf(ByteString.EMPTY);
    /// The state machine's response for an ignored entry that was submitted in an earlier term.
    static final Message STALE = Message.valueOf(ByteString.copyFromUtf8("stale"));

    private static final byte ENTRY = 1;
    private static final byte BARRIER = 0;
    private static final byte KEYS = 2;

    private final ByteString content;
    private volatile boolean isAppendStarted;

    private Proposal(ByteString content) {
        this.content = content;
    }

    static Proposal entry(long term, byte[] payload) {
        byte[] head =
                ByteBuffer.allocate(1 + Long.BYTES).put(ENTRY).putLong(term).array();
        return new Proposal(ByteString.copyFrom(head).concat(ByteString.copyFrom(payload)));
    }

    static Proposal barrier() {
        return new Proposal(ByteString.copyFrom(new byte[] {BARRIER}));
    }

    /// Creates a filler entry of the given size, which has no effect on the state.
    static Proposal padding(int bytes) {
        return new Proposal(ByteString.copyFrom(new byte[bytes]));
    }

    static Proposal keys(KeyStep step) {
        return new Proposal(ByteString.copyFrom(new byte[] {KEYS}).concat(ByteString.copyFrom(step.encode())));
    }

    static boolean isKeyStep(ByteBuffer content) {
        return content.get(0) == KEYS;
    }

    static KeyStep step(ByteBuffer content) throws IOException {
        var encoded = new byte[content.limit() - 1];
        content.get(1, encoded);
        return KeyStep.decode(encoded);
    }

    static boolean isEntry(ByteBuffer content) {
        return content.get(0) == ENTRY;
    }

    static long submissionTerm(ByteBuffer content) {
        return content.getLong(1);
    }

    static byte[] payload(ByteBuffer content) {
        var payload = new byte[content.limit() - 1 - Long.BYTES];
        content.get(1 + Long.BYTES, payload);
        return payload;
    }

    @Override
    public ByteString getContent() {
        return content;
    }

    /// Returns whether the leader has begun to append the entry. From then on, the entry may be in the log even
    /// after a failure.
    boolean mayBeInTheLog() {
        return isAppendStarted;
    }

    void markAppendStarted() {
        isAppendStarted = true;
    }
}
