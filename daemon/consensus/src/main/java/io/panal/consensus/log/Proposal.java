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
    /// The result of a Raft entry that the state machine ignored because the entry was submitted in an earlier
    /// term.
    static final Message STALE = Message.valueOf(ByteString.copyFromUtf8("stale"));

    /// The type byte of a Raft entry that changes the cluster state.
    private static final byte ENTRY = 1;
    /// The type byte of a no-op Raft entry, as used for read barriers.
    private static final byte BARRIER = 0;
    /// The type byte of a Raft entry with a step of an encryption key rotation.
    private static final byte KEYS = 2;

    /// The unencrypted Raft entry, beginning with the type byte.
    private final ByteString content;
    /// Indicates that the leader has begun to append this entry, so that a failure leaves the outcome unknown.
    private volatile boolean isAppendStarted;

    private Proposal(ByteString content) {
        this.content = content;
    }

    /// Creates a Raft proposal with application data. The proposal takes effect only if appended to the log in
    /// `term`.
    static Proposal entry(long term, byte[] payload) {
        byte[] head =
                ByteBuffer.allocate(1 + Long.BYTES).put(ENTRY).putLong(term).array();
        return new Proposal(ByteString.copyFrom(head).concat(ByteString.copyFrom(payload)));
    }

    /// Creates a no-op entry whose commit confirms the leadership.
    static Proposal barrier() {
        return new Proposal(ByteString.copyFrom(new byte[] {BARRIER}));
    }

    /// Creates a filler entry of the given size, which has no effect on the state.
    static Proposal padding(int bytes) {
        return new Proposal(ByteString.copyFrom(new byte[bytes]));
    }

    /// Creates the Raft entry for one step of an encryption key rotation.
    static Proposal keys(KeyStep step) {
        return new Proposal(ByteString.copyFrom(new byte[] {KEYS}).concat(ByteString.copyFrom(step.encode())));
    }

    /// Returns whether a decrypted Raft entry is a step of an encryption key rotation.
    static boolean isKeyStep(ByteBuffer content) {
        return content.get(0) == KEYS;
    }

    /// Parses the key rotation step in a decrypted Raft entry.
    static KeyStep step(ByteBuffer content) throws IOException {
        var encoded = new byte[content.limit() - 1];
        content.get(1, encoded);
        return KeyStep.decode(encoded);
    }

    /// Returns whether a decrypted Raft entry has application data, rather than a no-op or a key rotation step.
    static boolean isEntry(ByteBuffer content) {
        return content.get(0) == ENTRY;
    }

    /// Returns the Raft term in which an application entry was submitted.
    static long submissionTerm(ByteBuffer content) {
        return content.getLong(1);
    }

    /// Returns an application entry's data, without the type byte and the term.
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

    /// Records that the leader has begun to append this entry to the Raft log.
    void markAppendStarted() {
        isAppendStarted = true;
    }
}
