package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A moving address, and the node that holds it.
public final class AddressView extends JsonObject {
    public AddressView(JsonObject json) {
        super(json.map());
    }

    public static List<AddressView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, AddressView::new);
    }

    public String holder() {
        return text("Holder");
    }

    public List<String> candidates() {
        return texts("Candidates");
    }

    public String status() {
        return text("Status");
    }

    public String address() {
        return text("Address");
    }

    public boolean isSettled() {
        return isTrue("IsSettled");
    }

    public String since() {
        return text("Since");
    }
}
