package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The served dashboard's settings, and its state on each manager.
public final class DashboardView extends JsonObject {
    public DashboardView(JsonObject json) {
        super(json.map());
    }

    public String name() {
        return text("Settings.Name");
    }

    public String certificate() {
        return text("Settings.Certificate");
    }

    public String problem() {
        return text("Problem");
    }

    public String issuer() {
        return text("Issuer");
    }

    public List<Instance> managers() {
        return wrapAll(trees("Managers"), Instance::new);
    }

    public String url() {
        return text("Url");
    }

    public List<String> allowed() {
        return texts("Settings.Allowed");
    }

    public String warning() {
        return text("Warning");
    }

    public Oidc oidc() {
        return new Oidc(tree("Oidc"));
    }

    /// The dashboard on one manager.
    public static final class Instance extends JsonObject {
        public Instance(JsonObject json) {
            super(json.map());
        }

        public boolean isSettled() {
            return isTrue("IsSettled");
        }

        public boolean isDown() {
            return isTrue("IsDown");
        }

        public String hostname() {
            return text("Hostname");
        }

        public String address() {
            return text("Address");
        }

        public String status() {
            return text("Status");
        }
    }

    /// The provider through which users sign in.
    public static final class Oidc extends JsonObject {
        public Oidc(JsonObject json) {
            super(json.map());
        }

        public String issuer() {
            return text("Issuer");
        }

        public String clientId() {
            return text("Client.ID");
        }

        public List<String> scopes() {
            return texts("Scopes");
        }

        public String groupsClaim() {
            return text("GroupsClaim");
        }

        public boolean ignoresAuthTime() {
            return isTrue("IgnoresAuthTime");
        }

        public List<Role> roles() {
            return wrapAll(trees("Roles"), Role::new);
        }
    }

    /// The rights that the members of a provider's group get.
    public static final class Role extends JsonObject {
        public Role(JsonObject json) {
            super(json.map());
        }

        public String group() {
            return text("Group");
        }

        public UserView.Rights rights() {
            return new UserView.Rights(tree("Rights"));
        }
    }
}
