package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A link, a passkey, a session or a key with which a user signs in.
public final class CredentialView extends JsonObject {
    public CredentialView(JsonObject json) {
        super(json.map());
    }

    public String url() {
        return text("Url");
    }

    public String expiresAt() {
        return text("ExpiresAt");
    }

    public String id() {
        return text("Id");
    }

    public String type() {
        return text("Type");
    }

    public String name() {
        return text("Name");
    }

    public String createdAt() {
        return text("CreatedAt");
    }

    public static List<CredentialView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, CredentialView::new);
    }
}
