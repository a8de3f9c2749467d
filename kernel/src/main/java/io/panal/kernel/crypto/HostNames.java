package io.panal.kernel.crypto;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLPeerUnverifiedException;

/// The hosts for which a certificate is valid, by its alternative names only. As in Go, the common name does not
/// count.
///
/// The JDK's own check first reads 150 public authorities to decide whether a wildcard is too wide.
///
/// @param names the names of domains, in lower case
/// @param addresses the addresses in the JDK's format
record HostNames(List<String> names, List<InetAddress> addresses) {
    private static final int SAN_TYPE_DNS_NAME = 2;
    private static final int SAN_TYPE_IP_ADDRESS = 7;

    HostNames {
        names = List.copyOf(names);
        addresses = List.copyOf(addresses);
    }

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

    /// @param host a name or an address; case and a final dot do not matter
    boolean matches(String host) {
        if (isLiteral(host)) {
            return addresses.contains(InetAddress.ofLiteral(host));
        }
        String desired = host.toLowerCase(Locale.ROOT);
        String name = desired.endsWith(".") ? desired.substring(0, desired.length() - 1) : desired;
        return names.stream().anyMatch(pattern -> matchesPattern(pattern, name));
    }

    /// The docker client's message for a host that is not included.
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

    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    /// A star stands for exactly one label, the first.
    private static boolean matchesPattern(String pattern, String name) {
        if (!pattern.startsWith("*.")) {
            return !pattern.isEmpty() && pattern.equals(name);
        }
        int dot = name.indexOf('.');
        return dot > 0 && name.substring(dot).equals(pattern.substring(1));
    }
}
