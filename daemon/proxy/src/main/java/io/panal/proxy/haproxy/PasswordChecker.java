package io.panal.proxy.haproxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Crypt;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.Md5Crypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// Verifies HTTP Basic credentials for HAProxy's script `routes.lua`, which caches the results. HAProxy does not
/// support htpasswd's default hash, and would block all routes of a thread for each bcrypt.
///
/// A request is the line `DIGEST LOGIN`, with the login in Base64 as in the header. The response is `right USER`
/// or `wrong`; any other response leaves the HTTP request undecided. A single thread responds, so hashing takes at
/// most one CPU core.
final class PasswordChecker {

    /// Limits the length of a password, as htpasswd does, because the time of SHA-crypt grows with the length.
    private static final int PASSWORD_BYTES_MAX = 255;

    /// Extracts the cost factor of bcrypt (group 1) or the rounds of SHA-crypt (group 2) from an htpasswd line.
    private static final Pattern COST = Pattern.compile(":\\$(?:2.\\$([0-9]+)|.\\$rounds=([0-9]+))\\$");

    /// Receives HAProxy's password queries on a Unix socket.
    private final LineServer server;
    /// The lists of htpasswd lines, by the digest of each list.
    private volatile Map<String, List<String>> passwords = Map.of();

    PasswordChecker(Path socket) {
        server = new LineServer(socket, line -> respond(line.split(" ", 2)));
    }

    /// Sets the passwords against which HAProxy's basic authentication requests are checked. The socket for these
    /// requests is open only while a password list exists.
    ///
    /// @param desired the lists of htpasswd lines, by the digest of each list
    void serve(Map<String, List<String>> desired) throws IOException {
        passwords = desired;
        server.setListening(!desired.isEmpty());
    }

    /// Estimates the time to verify the slowest hash among htpasswd lines, in microseconds and at least 10 ms.
    /// Assumes 80 µs for a round of bcrypt, and 2 µs for a round of SHA-crypt.
    static long costMicros(List<String> users) {
        return users.stream()
                .flatMap(line -> COST.matcher(line).results())
                .mapToLong(cost -> cost.group(1) == null
                        ? 2 * Long.parseLong(cost.group(2))
                        : 80L << Integer.parseInt(cost.group(1)))
                .reduce(10_000, Math::max);
    }

    /// Stops listening for HAProxy's password queries.
    void stop() {
        server.stop();
    }

    /// Returns `right USER`, `wrong` or `unknown` for a request that consists of a password list's digest and a
    /// Base64 login.
    private String respond(String[] request) {
        List<String> users = passwords.get(request[0]);
        if (users == null || request.length < 2) {
            return "unknown";
        }
        try {
            return authenticate(Base64.getDecoder().decode(request[1]), users)
                    .map(name -> "right " + name)
                    .orElse("wrong");
        } catch (IllegalArgumentException malformed) {
            return "wrong";
        }
    }

    /// Returns the user's name if the login `NAME:PASSWORD` matches any of the htpasswd lines.
    private static Optional<String> authenticate(byte[] login, List<String> users) {
        int colon = new String(login, ISO_8859_1).indexOf(':');
        byte[] password = Arrays.copyOfRange(login, colon + 1, login.length);
        if (colon < 0 || password.length > PASSWORD_BYTES_MAX || users.isEmpty()) {
            return Optional.empty();
        }
        String name = new String(login, 0, colon, UTF_8);
        Optional<String> userLine =
                users.stream().filter(line -> line.startsWith(name + ":")).findFirst();
        // Hash for an unknown name too, so that timing does not reveal which names exist.
        String line = userLine.orElse(users.getFirst());
        return matches(password, line.substring(line.indexOf(':') + 1)) ? userLine.map(_ -> name) : Optional.empty();
    }

    /// Verifies a password against an htpasswd hash: bcrypt, SHA-1, APR1 or crypt.
    private static boolean matches(byte[] password, String hash) {
        if (hash.startsWith("$2")) {
            return OpenBSDBCrypt.checkPassword(hash, password);
        }
        String computed = switch (hash.substring(0, 2)) {
            case "{S" -> "{SHA}" + Base64.getEncoder().encodeToString(DigestUtils.sha1(password));
            case "$a" -> Md5Crypt.apr1Crypt(password, hash);
            default -> Crypt.crypt(password, hash);
        };
        return MessageDigest.isEqual(computed.getBytes(UTF_8), hash.getBytes(UTF_8));
    }
}
