package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// The swarm, as `GET /swarm` returns it.
public final class SwarmView extends JsonObject {
    public SwarmView(JsonObject json) {
        super(json.map());
    }

    public static SwarmView none() {
        return new SwarmView(empty());
    }

    public long dataPathPort() {
        return number("DataPathPort");
    }

    public boolean hasDefaultAddrPool() {
        return has("DefaultAddrPool");
    }

    public List<String> defaultAddrPool() {
        return texts("DefaultAddrPool");
    }

    public String id() {
        return text("ID");
    }

    public String managerToken() {
        return text("JoinTokens.Manager");
    }

    public String workerToken() {
        return text("JoinTokens.Worker");
    }

    public boolean isRootRotationInProgress() {
        return isTrue("RootRotationInProgress");
    }

    public Spec spec() {
        return new Spec(tree("Spec"));
    }

    public Map<String, String> labels() {
        return strings("Spec.Labels");
    }

    public long subnetSize() {
        return number("SubnetSize");
    }

    public TlsInfoView tlsInfo() {
        return new TlsInfoView(tree("TLSInfo"));
    }

    public long version() {
        return number("Version.Index");
    }

    /// The swarm's settings.
    public static final class Spec extends JsonObject {
        public Spec(JsonObject json) {
            super(json.map());
        }

        public boolean isAutolocked() {
            return isTrue("EncryptionConfig.AutoLockManagers");
        }

        public long taskHistoryRetentionLimit() {
            return number("Orchestration.TaskHistoryRetentionLimit");
        }

        public long snapshotInterval() {
            return number("Raft.SnapshotInterval");
        }

        public long heartbeatTick() {
            return number("Raft.HeartbeatTick");
        }

        public long electionTick() {
            return number("Raft.ElectionTick");
        }

        public long heartbeatPeriodNanos() {
            return number("Dispatcher.HeartbeatPeriod");
        }

        public long certificateExpiryNanos() {
            return number("CAConfig.NodeCertExpiry");
        }

        public long forceRotate() {
            return number("CAConfig.ForceRotate");
        }

        public List<ExternalCa> externalCas() {
            return wrapAll(trees("CAConfig.ExternalCAs"), ExternalCa::new);
        }
    }

    /// A CA outside the swarm that signs the nodes' certificates.
    public static final class ExternalCa extends JsonObject {
        public ExternalCa(JsonObject json) {
            super(json.map());
        }

        public String protocol() {
            return text("Protocol");
        }

        public String url() {
            return text("URL");
        }
    }
}
