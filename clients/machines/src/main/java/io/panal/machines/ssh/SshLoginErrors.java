package io.panal.machines.ssh;

import io.panal.machines.model.SshLogin;
import java.util.regex.Pattern;

/// Translates the errors of a failed SSH login into messages with a cause and a remedy.
///
/// Recognizes OpenSSH's messages (ssh.c, sshconnect.c), which have not changed since version 5.
record SshLoginErrors(Ssh ssh) {
    /// Matches the line in which ssh names the `known_hosts` file that has the outdated host key.
    private static final Pattern OFFENDING_KEY_LINE = Pattern.compile("(?m)^Offending .*key in (.+):\\d+\\s*$");

    /// Returns the message for the user that corresponds to ssh's error output.
    String explain(String stderr) {
        if (stderr.contains("HOST IDENTIFICATION HAS CHANGED") || stderr.contains("Host key verification failed")) {
            return changedHostKeyMessage(stderr);
        }
        if (stderr.contains("Permission denied") || stderr.contains("Too many authentication failures")) {
            return rejectedKeyMessage(stderr);
        }
        if (stderr.contains("Connection refused")
                || stderr.contains("timed out")
                || stderr.contains("No route to host")
                || stderr.contains("unreachable")) {
            return "no SSH server responds at %s, port %d: %s. Is the host on, is sshd running, is the port open?"
                    .formatted(ssh.address(), port(), lastLine(stderr));
        }
        return "ssh cannot log in to %s: %s"
                .formatted(ssh.address(), stderr.isEmpty() ? "it closed the connection without a message" : stderr);
    }

    /// Builds the error message for a changed SSH host key, with the command that removes the old key.
    private String changedHostKeyMessage(String stderr) {
        var offending = OFFENDING_KEY_LINE.matcher(stderr);
        var file = offending.find() ? offending.group(1) : ssh.knownHosts().toString();
        var host =
                port() == SshLogin.DEFAULT_PORT ? ssh.address().toString() : "[%s]:%d".formatted(ssh.address(), port());
        return ("the SSH key of the host at %s has changed: another host may have taken its place."
                        + " If you have reinstalled it, remove its old key and try again:\n  ssh-keygen -f %s -R '%s'")
                .formatted(ssh.address(), file, host);
    }

    /// Builds the error message for a server that rejects the user's SSH keys, with an `ssh-copy-id` hint.
    private String rejectedKeyMessage(String stderr) {
        var key = ssh.login().key();
        return """
                %s does not accept "%s" with any of %s (%s). Add a key there, with the user's password:
                  ssh-copy-id %s-p %d %s@%s
                or choose another key or user with --generic-ssh-key and --generic-ssh-user""".formatted(
                        ssh.address(),
                        ssh.login().user(),
                        key.isEmpty() ? "your keys" : "the keys in " + key,
                        lastLine(stderr),
                        key.isEmpty() ? "" : "-i %s ".formatted(key),
                        port(),
                        ssh.login().user(),
                        ssh.address());
    }

    /// Returns the SSH port of the server on which the login failed.
    private int port() {
        return ssh.login().port();
    }

    private static String lastLine(String stderr) {
        return stderr.substring(stderr.lastIndexOf('\n') + 1).strip();
    }
}
