package io.panal.images.client;

import io.panal.images.archive.ListBudget;
import io.panal.images.client.RegistrySession.Call;
import io.panal.images.manifest.LimitedJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Reads a registry's paginated lists, where each page names the next page in the header
/// `Link: <...>; rel="next"`.
final class ResultPages {
    /// Captures the next page's URL in a `Link` header.
    private static final Pattern NEXT_PAGE_LINK = Pattern.compile("<([^>]+)>;\\s*rel=\"?next\"?");
    /// Limits the size of each page of a registry's tag or repository list.
    private static final int PAGE_BYTES_MAX = 4 << 20;
    /// Limits the pages fetched, so that a registry cannot send an endless list.
    private static final int PAGES_MAX = 1000;

    private ResultPages() {}

    /// Fetches all pages of a list of tags or repositories, and returns the names.
    ///
    /// @param field the JSON field that holds the names
    static List<String> fetchAll(RegistrySession session, String pathAndQuery, String field) throws IOException {
        try (var budget = new ListBudget()) {
            return fetchAll(session, pathAndQuery, field, budget);
        }
    }

    /// Follows a registry's pagination, and collects the names in the JSON `field`. `budget` limits the memory of
    /// the result.
    private static List<String> fetchAll(RegistrySession session, String pathAndQuery, String field, ListBudget budget)
            throws IOException {
        List<String> names = new ArrayList<>();
        String next = pathAndQuery;
        for (int page = 0; page < PAGES_MAX; page++) {
            HttpResponse<InputStream> response = RegistrySession.expect(session.send(new Call("GET", next)), 200);
            try (InputStream body = response.body()) {
                for (JsonNode name : LimitedJson.read("a page", body.readNBytes(PAGE_BYTES_MAX + 1), PAGE_BYTES_MAX)
                        .path(field)) {
                    budget.spend(name.asString(""));
                    names.add(name.asString(""));
                }
            } catch (JacksonException notJson) {
                throw RegistryException.invalid("cannot read the registry's list: " + notJson.getOriginalMessage());
            }
            Matcher link =
                    NEXT_PAGE_LINK.matcher(response.headers().firstValue("Link").orElse(""));
            if (!link.find()) {
                return names;
            }
            next = WebAddresses.resolve(response.uri(), link.group(1)).toString();
        }
        throw RegistryException.invalid("the registry's list has no end");
    }
}
