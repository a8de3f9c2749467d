package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// The container of a task's spec.
public final class ContainerSpecView extends JsonObject {
    public ContainerSpecView(JsonObject json) {
        super(json.map());
    }

    public boolean hasMounts() {
        return has("Mounts");
    }

    public boolean hasTty() {
        return isTrue("TTY");
    }

    public List<Reference> configs() {
        return wrapAll(trees("Configs"), Reference::new);
    }

    public String image() {
        return text("Image");
    }

    public List<MountView> mounts() {
        return wrapAll(trees("Mounts"), MountView::new);
    }

    public List<Reference> secrets() {
        return wrapAll(trees("Secrets"), Reference::new);
    }

    public List<String> healthcheckTest() {
        return texts("Healthcheck.Test");
    }

    public List<String> env() {
        return texts("Env");
    }

    public List<String> hosts() {
        return texts("Hosts");
    }

    public List<Ulimit> ulimits() {
        return wrapAll(trees("Ulimits"), Ulimit::new);
    }

    public Map<String, String> labels() {
        return strings("Labels");
    }

    public JsonObject privileges() {
        return tree("Privileges");
    }

    public JsonObject labelsObject() {
        return tree("Labels");
    }

    public List<String> capabilityAdd() {
        return texts("CapabilityAdd");
    }

    public List<String> capabilityDrop() {
        return texts("CapabilityDrop");
    }

    public List<String> command() {
        return texts("Command");
    }

    public List<String> args() {
        return texts("Args");
    }

    public boolean hasInit() {
        return has("Init");
    }

    public JsonObject healthcheck() {
        return tree("Healthcheck");
    }

    public String workingDirectory() {
        return text("Dir");
    }

    /// A secret or a config that a container gets as a file.
    public static final class Reference extends JsonObject {
        public Reference(JsonObject json) {
            super(json.map());
        }

        public String fileName() {
            return text("File.Name");
        }

        public JsonObject file() {
            return tree("File");
        }

        public String fileUid() {
            return text("File.UID");
        }

        public String fileGid() {
            return text("File.GID");
        }

        public long fileMode() {
            return number("File.Mode");
        }

        public String secretId() {
            return text("SecretID");
        }

        public String secretName() {
            return text("SecretName");
        }

        public String configName() {
            return text("ConfigName");
        }
    }

    /// A limit of the container's processes.
    public static final class Ulimit extends JsonObject {
        public Ulimit(JsonObject json) {
            super(json.map());
        }

        public String name() {
            return text("Name");
        }

        public long soft() {
            return number("Soft");
        }

        public long hard() {
            return number("Hard");
        }
    }
}
