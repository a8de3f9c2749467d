package io.panal.kernel.crypto;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Verifies host names against a certificate's subject alternative names. As in Go, the common name is ignored.
///
/// Replaces the JDK's check, which first loads 150 public CAs to decide whether a wildcard is too wide.
///
/// @param names the DNS names, in lower case
/// @param addresses the IP addresses
record HostNames(List<String> names, List<InetAddress> addresses) {
    /// The X.509 type number of a DNS name among the subject alternative names.
    private static final int SAN_TYPE_DNS_NAME = 2;
    /// The X.509 type number of an IP address among the subject alternative names.
    private static final int SAN_TYPE_IP_ADDRESS = 7;

    HostNames {
        names = List.copyOf(names);
        addresses = List.copyOf(addresses);
    }

    /// Extracts the DNS names and IP addresses from a certificate's subject alternative names.
    static HostNames of(X509Certificate certificate) throws SSLPeerUnverifiedException {
        List<String> names = new ArrayList<>();
        List<InetAddress> addresses = new ArrayList<>();
        try {
            var alternatives = certificate.getSubjectAlternativeNames();
            for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                int kind = (Integer) alternative.get(0);
                if (kind == SAN_TYPE_DNS_NAME) {
                    names.add(String.valueOf(alternative.get(1)).toLowerCase(Locale.ROOT));
                } else if (kind == SAN_TYPE_IP_ADDRESS) {
                    addresses.add(InetAddress.ofLiteral(String.valueOf(alternative.get(1))));
                }
            }
        } catch (CertificateParsingException unreadable) {
            throw new SSLPeerUnverifiedException("the server's certificate cannot be read: " + unreadable.getMessage());
        }
        return new HostNames(names, addresses);
    }

    /// Returns whether the certificate is valid for a host.
    ///
    /// @param host a DNS name or an IP address; case and a trailing dot are ignored
    boolean matches(String host) {
        if (isLiteral(host)) {
            return addresses.contains(InetAddress.ofLiteral(host));
        }
        String desired = host.toLowerCase(Locale.ROOT);
        String name = desired.endsWith(".") ? desired.substring(0, desired.length() - 1) : desired;
        return names.stream().anyMatch(pattern -> matchesPattern(pattern, name));
    }

    /// Returns the docker client's error message for a host that the certificate does not cover.
    String mismatchMessage(String host) {
        boolean literal = isLiteral(host);
        List<String> valid =
                literal ? addresses.stream().map(InetAddress::getHostAddress).toList() : names;
        if (valid.isEmpty()) {
            return literal
                    ? "cannot validate certificate for %s because it doesn't contain any IP SANs".formatted(host)
                    : "certificate is not valid for any names, but wanted to match " + host;
        }
        return "certificate is valid for %s, not %s".formatted(String.join(", ", valid), host);
    }

    /// Returns whether `host` looks like an IP address rather than a DNS name.
    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    /// Returns whether a DNS name matches a name of the certificate, where a leading `*` stands for exactly one
    /// label.
    private static boolean matchesPattern(String pattern, String name) {
        if (!pattern.startsWith("*.")) {
            return !pattern.isEmpty() && pattern.equals(name);
        }
        int dot = name.indexOf('.');
        return dot > 0 && name.substring(dot).equals(pattern.substring(1));
    }
}
