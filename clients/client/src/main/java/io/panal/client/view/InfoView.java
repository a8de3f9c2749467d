package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The daemon and its host, as `GET /info` returns them.
public final class InfoView extends JsonObject {
    public InfoView(JsonObject json) {
        super(json.map());
    }

    public String name() {
        return text("Name");
    }

    public String defaultRuntime() {
        return text("DefaultRuntime");
    }

    public Membership swarm() {
        return new Membership(tree("Swarm"));
    }

    public long containers() {
        return number("Containers");
    }

    public long containersRunning() {
        return number("ContainersRunning");
    }

    public long containersPaused() {
        return number("ContainersPaused");
    }

    public long containersStopped() {
        return number("ContainersStopped");
    }

    public long images() {
        return number("Images");
    }

    public List<String> volumePlugins() {
        return texts("Plugins.Volume");
    }

    public List<String> networkPlugins() {
        return texts("Plugins.Network");
    }

    public boolean hasAuthorizationPlugins() {
        return has("Plugins.Authorization");
    }

    public List<String> authorizationPlugins() {
        return texts("Plugins.Authorization");
    }

    public List<String> logPlugins() {
        return texts("Plugins.Log");
    }

    public boolean hasRuntimes() {
        return has("Runtimes");
    }

    public JsonObject runtimes() {
        return tree("Runtimes");
    }

    public String initBinary() {
        return text("InitBinary");
    }

    public boolean hasSecurityOptions() {
        return has("SecurityOptions");
    }

    public List<String> securityOptions() {
        return texts("SecurityOptions");
    }

    public long cpus() {
        return number("NCPU");
    }

    public long memoryBytes() {
        return number("MemTotal");
    }

    public String dockerRootDir() {
        return text("DockerRootDir");
    }

    public boolean isDebug() {
        return isTrue("Debug");
    }

    public List<String> labels() {
        return texts("Labels");
    }

    public boolean isExperimentalBuild() {
        return isTrue("ExperimentalBuild");
    }

    public JsonObject registryConfig() {
        return tree("RegistryConfig");
    }

    public boolean hasRegistryConfig() {
        return has("RegistryConfig");
    }

    public boolean isLiveRestoreEnabled() {
        return isTrue("LiveRestoreEnabled");
    }

    public JsonObject clientInfo() {
        return tree("ClientInfo");
    }

    public List<String> warnings() {
        return texts("Warnings");
    }

    /// The daemon's place in a swarm. Only a manager knows the cluster and the numbers of nodes.
    public static final class Membership extends JsonObject {
        public Membership(JsonObject json) {
            super(json.map());
        }

        public String nodeId() {
            return text("NodeID");
        }

        public boolean isManager() {
            return isTrue("ControlAvailable");
        }

        public String localNodeState() {
            return text("LocalNodeState");
        }

        public boolean hasCluster() {
            return has("Cluster");
        }

        public String error() {
            return text("Error");
        }

        public SwarmView cluster() {
            return new SwarmView(tree("Cluster"));
        }

        public String nodeAddr() {
            return text("NodeAddr");
        }

        public List<JsonObject> remoteManagers() {
            return trees("RemoteManagers");
        }

        public long managers() {
            return number("Managers");
        }

        public long nodes() {
            return number("Nodes");
        }
    }
}
