package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A route, as `GET /panal/routes` lists it.
public final class RouteView extends JsonObject {
    public RouteView(JsonObject json) {
        super(json.map());
    }

    public static List<RouteView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, RouteView::new);
    }

    public static RouteView none() {
        return new RouteView(empty());
    }

    public boolean isAsleep() {
        return isTrue("Asleep");
    }

    public String closedPort() {
        return text("ClosedPort");
    }

    public boolean hasEnd() {
        return has("End");
    }

    public String end() {
        return text("End");
    }

    public String issuer() {
        return text("Issuer");
    }

    public String name() {
        return text("Name");
    }

    public boolean isUserSupplied() {
        return isTrue("Own");
    }

    public long port() {
        return number("Port");
    }

    public String problem() {
        return text("Problem");
    }

    public long ready() {
        return number("Ready");
    }

    public String service() {
        return text("Service");
    }

    public String trafficFailure() {
        return text("Traffic.Failure");
    }

    public RequestsView trafficRecent() {
        return new RequestsView(tree("Traffic.Recent"));
    }

    public boolean isInMaintenance() {
        return isTrue("Maintenance");
    }
}
