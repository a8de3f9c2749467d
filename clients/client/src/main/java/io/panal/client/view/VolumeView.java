package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A pinned volume, as `GET /panal/volumes` lists it.
public final class VolumeView extends JsonObject {
    public VolumeView(JsonObject json) {
        super(json.map());
    }

    public static List<VolumeView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, VolumeView::new);
    }

    public static VolumeView none() {
        return new VolumeView(empty());
    }

    public boolean hasAwaitedNodes() {
        return has("AwaitedNodes");
    }

    public List<String> awaitedNodes() {
        return texts("AwaitedNodes");
    }

    public boolean hasBackup() {
        return has("Backup");
    }

    public String backupId() {
        return text("Backup.ID");
    }

    public boolean isBeingChecked() {
        return isTrue("Backup.IsCheck");
    }

    public String backupDueAt() {
        return text("BackupDueAt");
    }

    public String createdAt() {
        return text("CreatedAt");
    }

    public String driver() {
        return text("Driver");
    }

    public long epoch() {
        return number("Epoch");
    }

    public String hostname() {
        return text("Hostname");
    }

    public boolean isUnwritable() {
        return isTrue("IsUnwritable");
    }

    public Map<String, String> labels() {
        return strings("Labels");
    }

    public Outcome lastBackup() {
        return new Outcome(tree("LastBackup"));
    }

    public Outcome lastCheck() {
        return new Outcome(tree("LastCheck"));
    }

    public boolean hasLastGoodBackup() {
        return has("LastGoodBackup");
    }

    public Outcome lastGoodBackup() {
        return new Outcome(tree("LastGoodBackup"));
    }

    public Outcome lastGoodCheck() {
        return new Outcome(tree("LastGoodCheck"));
    }

    public JsonObject lastTakeover() {
        return tree("LastTakeover");
    }

    public boolean hasLastTakeoverLossSeconds() {
        return has("LastTakeover.LossSeconds");
    }

    public Outcome lastTransfer() {
        return new Outcome(tree("LastTransfer"));
    }

    public boolean movesAtDrain() {
        return isTrue("MovesAtDrain");
    }

    public String name() {
        return text("Name");
    }

    public String nextBackupAt() {
        return text("NextBackupAt");
    }

    public String nodeId() {
        return text("NodeID");
    }

    public String notice() {
        return text("Notice");
    }

    public String obstacle() {
        return text("Obstacle");
    }

    public Map<String, String> options() {
        return strings("Options");
    }

    public List<String> pinnedServices() {
        return texts("PinnedServices");
    }

    public String problem() {
        return text("Problem");
    }

    public List<String> services() {
        return texts("Services");
    }

    public long sizeBytes() {
        return number("SizeBytes");
    }

    public boolean hasStandby() {
        return has("Standby");
    }

    public StandbyView standby() {
        return new StandbyView(tree("Standby"));
    }

    public String state() {
        return text("State");
    }

    public List<Task> tasks() {
        return wrapAll(trees("Tasks"), Task::new);
    }

    public boolean hasTransfer() {
        return has("Transfer");
    }

    public Transfer transfer() {
        return new Transfer(tree("Transfer"));
    }

    public String transferId() {
        return transfer().id();
    }

    public List<JsonObject> users() {
        return trees("Users");
    }

    public boolean hasWaitsFor() {
        return has("WaitsFor");
    }

    public String waitsFor() {
        return text("WaitsFor");
    }

    /// How a transfer, a backup or a check has ended.
    public static final class Outcome extends JsonObject {
        public Outcome(JsonObject json) {
            super(json.map());
        }

        public String endedAt() {
            return text("At");
        }

        public String id() {
            return text("ID");
        }

        public String snapshot() {
            return text("Snapshot");
        }

        public String error() {
            return text("Error");
        }

        public boolean isNearlyEmpty() {
            return isTrue("IsNearlyEmpty");
        }

        public String warning() {
            return text("Warning");
        }

        public boolean hasEnded() {
            return has("At");
        }

        public boolean isCancelled() {
            return isTrue("IsCancelled");
        }
    }

    /// A task that uses the volume, or waits for it.
    public static final class Task extends JsonObject {
        public Task(JsonObject json) {
            super(json.map());
        }

        public String service() {
            return text("Service");
        }

        public String state() {
            return text("State");
        }

        public String error() {
            return text("Error");
        }

        public boolean isBlocked() {
            return isTrue("IsBlocked");
        }
    }

    /// The copy, move or restore of a volume that is under way.
    public static final class Transfer extends JsonObject {
        public Transfer(JsonObject json) {
            super(json.map());
        }

        public long doneBytes() {
            return number("DoneBytes");
        }

        public String hostname() {
            return text("Hostname");
        }

        public String id() {
            return text("ID");
        }

        public String kind() {
            return text("Kind");
        }

        public String phase() {
            return text("Phase");
        }

        public long totalBytes() {
            return number("TotalBytes");
        }
    }

    /// A volume's files on one node, which the swarm could adopt.
    public static final class Copy extends JsonObject {
        public Copy(JsonObject json) {
            super(json.map());
        }

        public String hostname() {
            return text("Hostname");
        }

        public String name() {
            return text("Name");
        }

        public String kind() {
            return text("Kind");
        }

        public String writtenAt() {
            return text("WrittenAt");
        }

        public long sizeBytes() {
            return number("SizeBytes");
        }

        public static List<Copy> listOf(List<JsonObject> objects) {
            return wrapAll(objects, Copy::new);
        }
    }
}
