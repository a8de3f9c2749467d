package io.panal.node.invitation;

import io.panal.consensus.identity.NodeRole;
import io.panal.kernel.time.Deadline;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;

/// The secret of an invitation, which an invited host sends.
final class InvitationSecret {
    /// As many bits as the connection's key.
    private static final int SECRET_BYTES = 32;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final String text;
    private final NodeRole role;
    private final JoinTicket ticket;
    private final Deadline expiry;

    InvitationSecret(NodeRole role, JoinTicket ticket, Duration validity) {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        this.role = role;
        this.ticket = ticket;
        expiry = Deadline.after(validity);
    }

    /// Contains only characters that need no escaping in a URL.
    String text() {
        return text;
    }

    NodeRole role() {
        return role;
    }

    /// The ticket at the time of the invitation; hosts never get a later one.
    JoinTicket ticket() {
        return ticket;
    }

    Deadline expiry() {
        return expiry;
    }

    /// Compares in constant time.
    boolean matches(String candidate) {
        return MessageDigest.isEqual(
                text.getBytes(StandardCharsets.US_ASCII), candidate.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return "a secret for a " + role;
    }
}
