package io.panal.node.invitation;

import io.panal.consensus.identity.NodeRole;
import io.panal.kernel.time.Deadline;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;

/// A random, expiring token that an invited host presents to install Panal and join the swarm.
final class InvitationSecret {
    /// The length of a secret, which has as many bits as the connection's key.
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

    /// Returns the secret as a string that needs no escaping in a URL.
    String text() {
        return text;
    }

    NodeRole role() {
        return role;
    }

    /// Returns the join ticket from the time of the invitation. An invited host never gets a later ticket.
    JoinTicket ticket() {
        return ticket;
    }

    Deadline expiry() {
        return expiry;
    }

    /// Returns whether a presented string equals this secret, comparing in constant time.
    boolean matches(String candidate) {
        return MessageDigest.isEqual(
                text.getBytes(StandardCharsets.US_ASCII), candidate.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return "a secret for a " + role;
    }
}
