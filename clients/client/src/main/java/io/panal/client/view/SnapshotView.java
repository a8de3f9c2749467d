package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A backup of a volume, as its repository lists it.
public final class SnapshotView extends JsonObject {
    public SnapshotView(JsonObject json) {
        super(json.map());
    }

    public String id() {
        return text("ID");
    }

    public String hostname() {
        return text("Hostname");
    }

    public String method() {
        return text("Method");
    }

    public boolean hasSizeBytes() {
        return has("SizeBytes");
    }

    public long sizeBytes() {
        return number("SizeBytes");
    }

    public String check() {
        return text("Check");
    }

    public boolean isOwn() {
        return isTrue("IsOwn");
    }

    public String swarm() {
        return text("Swarm");
    }

    public String takenAt() {
        return text("Time");
    }

    public boolean hasCheck() {
        return has("Check");
    }

    /// The response that lists a volume's backups.
    public static final class Listing extends JsonObject {
        public Listing(JsonObject json) {
            super(json.map());
        }

        public String warning() {
            return text("Warning");
        }

        public List<SnapshotView> snapshots() {
            return wrapAll(trees("Snapshots"), SnapshotView::new);
        }

        public String refusal() {
            return text("Refusal");
        }
    }

    /// The response to a request that restores a backup.
    public static final class Restore extends JsonObject {
        public Restore(JsonObject json) {
            super(json.map());
        }

        public List<String> companions() {
            return texts("Companions");
        }

        public SnapshotView snapshot() {
            return new SnapshotView(tree("Snapshot"));
        }

        public boolean hasNewer() {
            return has("Newer");
        }

        public SnapshotView newer() {
            return new SnapshotView(tree("Newer"));
        }

        public List<String> changedSecrets() {
            return texts("ChangedSecrets");
        }

        public String id() {
            return text("ID");
        }

        public String warning() {
            return text("Warning");
        }
    }
}
