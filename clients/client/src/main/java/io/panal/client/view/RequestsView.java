package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The counts and times of a group of requests: those of a route, a path or a period.
public final class RequestsView extends JsonObject {
    public RequestsView(JsonObject json) {
        super(json.map());
    }

    public long errors() {
        return number("Errors");
    }

    public long requests() {
        return number("Requests");
    }

    public long timeouts() {
        return number("Timeouts");
    }

    public List<RequestsView> paths() {
        return wrapAll(trees("Paths"), RequestsView::new);
    }

    public List<RequestsView> periods() {
        return wrapAll(trees("Periods"), RequestsView::new);
    }

    public String path() {
        return text("Path");
    }

    public String since() {
        return text("Since");
    }

    public long release() {
        return number("Release");
    }

    public long waitMillis() {
        return number("WaitMillis");
    }
}
