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
    /// The number of random bytes in an invitation token, matching the size of the TLS key.
    private static final int SECRET_BYTES = 32;

    private static final SecureRandom RANDOM = new SecureRandom();

    /// The random token in URL-safe Base64.
    private final String text;
    /// The role with which the invited host joins the swarm.
    private final NodeRole role;
    /// The manager address and join token at the time of the invitation.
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

    /// Returns whether the invited host joins as a manager or a worker.
    NodeRole role() {
        return role;
    }

    /// Returns the manager address and join token that were valid when the invitation was created. An invited host
    /// never gets a newer token.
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
