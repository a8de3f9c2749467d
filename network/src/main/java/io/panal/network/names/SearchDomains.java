package io.panal.network.names;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// The DNS search domains that a task appends to unresolved names, with a cache of recently denied names.
/// Thread-safe.
public final class SearchDomains {
    /// The time after an NXDOMAIN response in which the client is assumed to be trying the search domains.
    private static final Duration SEARCH_PERIOD = Duration.ofSeconds(2);
    /// Limits both the search domains and the cache of denied names, because a non-admin user controls both.
    private static final int ENTRIES_MAX = 16;
    private static final int NAME_CHARACTERS_MAX = 253;

    private final List<String> suffixes;
    private final SequencedMap<String, Deadline> deniedNames = new LinkedHashMap<>();

    SearchDomains(List<String> domains) {
        suffixes = domains.stream()
                .limit(ENTRIES_MAX)
                .map(domain -> "." + domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .distinct()
                .toList();
    }

    /// Returns the variants of a name with a search domain removed once or twice. Clients also append a domain to
    /// a name that already has a domain.
    Stream<String> stripDomains(String name) {
        return stripOneDomain(name).flatMap(shorter -> Stream.concat(Stream.of(shorter), stripOneDomain(shorter)));
    }

    private Stream<String> stripOneDomain(String name) {
        return suffixes.stream()
                .filter(name::endsWith)
                .map(suffix -> name.substring(0, name.length() - suffix.length()));
    }

    /// Records an NXDOMAIN response, after which the client may try the search domains. The name may gain an
    /// address before that search ends.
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
