package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A user, as `GET /panal/users` lists it and `GET /panal/whoami` returns it.
public final class UserView extends JsonObject {
    public UserView(JsonObject json) {
        super(json.map());
    }

    public String name() {
        return text("Name");
    }

    public String keyExpiresAt() {
        return text("Key.ExpiresAt");
    }

    public long version() {
        return number("Version.Index");
    }

    public Rights rights() {
        return new Rights(tree("Rights"));
    }

    public JsonObject key() {
        return tree("Key");
    }

    public String keyFingerprint() {
        return text("Key.Fingerprint");
    }

    public Map<String, String> locked() {
        return strings("Locked");
    }

    public static List<UserView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, UserView::new);
    }

    /// What a user may do.
    public static final class Rights extends JsonObject {
        public Rights(JsonObject json) {
            super(json.map());
        }

        public boolean isAdmin() {
            return isTrue("Admin");
        }

        public List<String> deploy() {
            return texts("Deploy");
        }

        public List<String> features() {
            return texts("Grants.Features");
        }

        public List<String> sources() {
            return texts("Grants.Sources");
        }

        public List<String> names() {
            return texts("Grants.Names");
        }

        public long nanoCpus() {
            return number("NanoCPUs");
        }

        public long memoryBytes() {
            return number("MemoryBytes");
        }

        public long tasks() {
            return number("Tasks");
        }
    }
}
