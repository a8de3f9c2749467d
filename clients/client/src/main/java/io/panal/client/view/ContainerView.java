package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A container, as `GET /containers/{id}/json` returns it.
public final class ContainerView extends JsonObject {
    public ContainerView(JsonObject json) {
        super(json.map());
    }

    public State state() {
        return new State(tree("State"));
    }

    public JsonObject config() {
        return tree("Config");
    }

    public HostConfig hostConfig() {
        return new HostConfig(tree("HostConfig"));
    }

    public String id() {
        return text("Id");
    }

    public String name() {
        return text("Name");
    }

    public Map<String, String> labels() {
        return strings("Config.Labels");
    }

    public List<MountPoint> mounts() {
        return wrapAll(trees("Mounts"), MountPoint::new);
    }

    public JsonObject networks() {
        return tree("NetworkSettings.Networks");
    }

    public String imageId() {
        return text("Image");
    }

    public String imageName() {
        return text("Config.Image");
    }

    /// Whether a container runs, and since when.
    public static final class State extends JsonObject {
        public State(JsonObject json) {
            super(json.map());
        }

        public String startedAt() {
            return text("StartedAt");
        }

        public JsonObject health() {
            return tree("Health");
        }

        public boolean isRunning() {
            return isTrue("Running");
        }

        public String status() {
            return text("Status");
        }

        public String healthStatus() {
            return text("Health.Status");
        }

        public boolean isPaused() {
            return isTrue("Paused");
        }
    }

    /// The settings of a container that depend on its host.
    public static final class HostConfig extends JsonObject {
        public HostConfig(JsonObject json) {
            super(json.map());
        }

        public JsonObject restartPolicy() {
            return tree("RestartPolicy");
        }

        public boolean isAutoRemoved() {
            return isTrue("AutoRemove");
        }

        public Map<String, String> tmpfs() {
            return strings("Tmpfs");
        }

        public boolean hasInit() {
            return isTrue("Init");
        }

        public boolean isReadOnly() {
            return isTrue("ReadonlyRootfs");
        }

        public List<MountView> mounts() {
            return wrapAll(trees("Mounts"), MountView::new);
        }

        public String networkMode() {
            return text("NetworkMode");
        }

        public String utsMode() {
            return text("UTSMode");
        }

        public JsonObject portBindings() {
            return tree("PortBindings");
        }
    }

    /// A file system that is mounted in a container.
    public static final class MountPoint extends JsonObject {
        public MountPoint(JsonObject json) {
            super(json.map());
        }

        public String type() {
            return text("Type");
        }

        public String name() {
            return text("Name");
        }

        public String source() {
            return text("Source");
        }

        public String destination() {
            return text("Destination");
        }

        public String mode() {
            return text("Mode");
        }

        public boolean isWritable() {
            return isTrue("RW");
        }
    }
}
