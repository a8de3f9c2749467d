package io.panal.network.names;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// Recognizes DNS queries in which a task has appended a search domain to an unresolved name. Holds the task's
/// search domains, and the names that recently got NXDOMAIN. Thread-safe.
public final class SearchDomains {
    /// The time after an NXDOMAIN response in which the client is assumed to be trying the search domains.
    private static final Duration SEARCH_PERIOD = Duration.ofSeconds(2);
    /// Limits the number of DNS search domains, and the number of cached names that got NXDOMAIN. The limit is
    /// needed because a deployer controls both.
    private static final int ENTRIES_MAX = 16;
    /// The length of the longest valid DNS name; longer names are not cached.
    private static final int NAME_CHARACTERS_MAX = 253;

    /// The DNS search domains in lower case, each with a leading dot.
    private final List<String> suffixes;
    /// The names that recently got NXDOMAIN, kept to recognize a client's retries with a search domain appended.
    /// Each value is the time until which such retries are expected.
    private final SequencedMap<String, Deadline> deniedNames = new LinkedHashMap<>();

    SearchDomains(List<String> domains) {
        suffixes = domains.stream()
                .limit(ENTRIES_MAX)
                .map(domain -> "." + domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .distinct()
                .toList();
    }

    /// Returns the names that a DNS client may have looked up before appending search domains. Removes one or two
    /// domains, because clients also append a domain to a name that already has a domain.
    Stream<String> stripDomains(String name) {
        return stripOneDomain(name).flatMap(shorter -> Stream.concat(Stream.of(shorter), stripOneDomain(shorter)));
    }

    /// Returns the name without the search domain, once for each search domain that ends the name.
    private Stream<String> stripOneDomain(String name) {
        return suffixes.stream()
                .filter(name::endsWith)
                .map(suffix -> name.substring(0, name.length() - suffix.length()));
    }

    /// Remembers that a name got an NXDOMAIN response, for the period in which the client may retry the name with
    /// search domains appended. The name may gain an address during these retries.
    synchronized void recordDenial(String name) {
        if (name.length() <= NAME_CHARACTERS_MAX) {
            deniedNames.putLast(name, Deadline.after(SEARCH_PERIOD));
        }
        if (deniedNames.size() > ENTRIES_MAX) {
            deniedNames.pollFirstEntry();
        }
    }

    /// Returns whether the task received NXDOMAIN for a name within the last two seconds.
    synchronized boolean wasJustDenied(String name) {
        Deadline end = deniedNames.get(name);
        return end != null && !end.isOver();
    }
}
