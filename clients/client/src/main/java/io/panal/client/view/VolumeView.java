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

    @Override
    public VolumeView copy() {
        return new VolumeView(super.copy());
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

    public JsonObject lastBackup() {
        return tree("LastBackup");
    }

    public JsonObject lastCheck() {
        return tree("LastCheck");
    }

    public boolean hasLastGoodBackup() {
        return has("LastGoodBackup");
    }

    public JsonObject lastGoodBackup() {
        return tree("LastGoodBackup");
    }

    public String lastGoodBackupAt() {
        return text("LastGoodBackup.At");
    }

    public String lastGoodBackupId() {
        return text("LastGoodBackup.ID");
    }

    public String lastGoodBackupSnapshot() {
        return text("LastGoodBackup.Snapshot");
    }

    public JsonObject lastGoodCheck() {
        return tree("LastGoodCheck");
    }

    public JsonObject lastTakeover() {
        return tree("LastTakeover");
    }

    public boolean hasLastTakeoverLossSeconds() {
        return has("LastTakeover.LossSeconds");
    }

    public JsonObject lastTransfer() {
        return tree("LastTransfer");
    }

    public String lastTransferError() {
        return text("LastTransfer.Error");
    }

    public String lastTransferId() {
        return text("LastTransfer.ID");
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

    public boolean hasStandbyCopiedAt() {
        return has("Standby.CopiedAt");
    }

    public String standbyCopiedAt() {
        return text("Standby.CopiedAt");
    }

    public long standbyIntervalSeconds() {
        return number("Standby.IntervalSeconds");
    }

    public String standbyNodeId() {
        return text("Standby.NodeID");
    }

    public String standbyRefusal() {
        return text("Standby.Refusal");
    }

    public String state() {
        return text("State");
    }

    public List<JsonObject> tasks() {
        return trees("Tasks");
    }

    public boolean hasTransfer() {
        return has("Transfer");
    }

    public JsonObject transfer() {
        return tree("Transfer");
    }

    public long transferDoneBytes() {
        return number("Transfer.DoneBytes");
    }

    public String transferHostname() {
        return text("Transfer.Hostname");
    }

    public String transferId() {
        return text("Transfer.ID");
    }

    public String transferKind() {
        return text("Transfer.Kind");
    }

    public String transferPhase() {
        return text("Transfer.Phase");
    }

    public long transferTotalBytes() {
        return number("Transfer.TotalBytes");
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
}
