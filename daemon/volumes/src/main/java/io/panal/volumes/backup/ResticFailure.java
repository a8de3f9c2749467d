package io.panal.volumes.backup;

import io.panal.volumes.relay.Managers;
import java.util.Arrays;
import java.util.regex.Pattern;

/// Classifies a failure of restic by patterns in stderr, because version 0.14 exits with status 1 for every error.
/// The first matching constant wins.
enum ResticFailure {
    /// No manager lets this worker use the server's key.
    NO_RELAY(
            Managers.UNAVAILABLE,
            "is reached through the managers, and none helps: check them, and their port 7946/tcp"),
    /// The password does not decrypt the repository.
    WRONG_PASSWORD("wrong password or no key found", "does not accept the password: correct RESTIC_PASSWORD"),
    /// The repository's configuration or key is damaged, as after two concurrent runs of `restic init`.
    TWO_KEYS(
            "config or key \\w+ is damaged",
            "is damaged, as when two programs create it at once: if it has no backups yet, delete it and try again"),
    /// The SFTP server's host key differs from the configured key.
    WRONG_HOST(
            "Host key verification failed",
            "is on a server with another key: check that server, then correct SFTP_HOST_KEY"),
    /// The server's TLS certificate is not trusted.
    UNTRUSTED("x509: ", "has a certificate that this node does not accept: correct the address, or add CA_CERTIFICATE"),
    /// The ssh client, which SFTP needs, is not installed.
    NO_SSH("\"ssh\": executable file not found", "needs ssh on this node: install openssh-client"),
    /// The S3 or SFTP server rejects the credentials. Cloudflare R2 responds to an unknown key with
    /// `Unauthorized`.
    DENIED(
            "Access ?Denied|signature we calculated|Access Key Id|Permission denied \\(|: (401 )?Unauthorized",
            "refuses the login: correct the keys, or give them the right to read, write and delete there"),
    /// The repository or the local disk has no space left, or a Backblaze B2 account has reached its cap.
    FULL(
            "no space left on device|quota exceeded|storage cap exceeded|SSH_FX_NO_SPACE",
            "or this node's disk is full: free some space, and try again"),
    /// Another restic process holds the repository's lock.
    LOCKED(
            "repository is already locked",
            "is locked by another restic: wait for its end; if it no longer runs, remove its lock with restic unlock"),
    /// The repository or the bucket does not exist.
    MISSING(
            "bucket does not exist|unable to open config file: .*(does not exist|no such file)",
            "does not exist: check RESTIC_REPOSITORY. It exists after the first backup; a directory only on the node that made it, which --node names"),
    /// The SFTP server has closed the connection before the session began, as servers with a limit of connections
    /// do. The words are ssh's, and come before restic's.
    BUSY(
            "(?s)(kex_exchange_identification|Connection (closed|reset) by|closed by remote host|Received disconnect)"
                    + ".*unable to start the sftp session",
            "is on a server that turns the connection away: if it limits their number, give the volumes different schedules"),
    /// The repository's server is unreachable or does not respond.
    SILENT(
            "dial tcp|timeout|deadline exceeded|connection reset|unable to start the sftp session|ssh command exited|connection lost",
            "does not respond: check its server and the network from this node, and try again"),
    /// restic could not list the snapshots.
    UNLISTED("could not load snapshots:", "cannot list its snapshots: remove the cause, and try again"),
    /// Any failure that matches no known error message.
    OTHER("", "cannot be used: remove the cause, and try again");

    /// Matches the text in restic's stderr that indicates this failure.
    private final Pattern pattern;
    /// The cause and the remedy for the user, as the rest of a sentence that begins with "the repository".
    private final String explanation;

    ResticFailure(String pattern, String explanation) {
        this.pattern = Pattern.compile(pattern);
        this.explanation = explanation;
    }

    /// Returns the first kind of failure that matches restic's stderr, or [#OTHER].
    static ResticFailure classify(String stderr) {
        return Arrays.stream(values())
                .filter(kind -> kind.pattern.matcher(stderr).find())
                .findFirst()
                .orElseThrow();
    }

    /// Returns whether a server or the managers may just be away for a moment.
    boolean isTransient() {
        return this == SILENT || this == NO_RELAY;
    }

    /// Returns whether retries cannot fix this failure, so that restic should be stopped instead of retrying for
    /// 15 minutes.
    boolean isPermanent() {
        return this == DENIED || this == UNTRUSTED || this == FULL || this == MISSING;
    }

    /// Returns the cause and the remedy for the user, as the rest of a sentence that begins with "the repository".
    String explanation() {
        return explanation;
    }
}
