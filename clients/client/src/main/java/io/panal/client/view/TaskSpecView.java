package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// What a task runs and where: a service's `TaskTemplate`, and a task's `Spec`.
public final class TaskSpecView extends JsonObject {
    public TaskSpecView(JsonObject json) {
        super(json.map());
    }

    public ContainerSpecView containerSpec() {
        return new ContainerSpecView(tree("ContainerSpec"));
    }

    public long forceUpdate() {
        return number("ForceUpdate");
    }

    public Placement placement() {
        return new Placement(tree("Placement"));
    }

    public JsonObject restartPolicy() {
        return tree("RestartPolicy");
    }

    public String restartPolicyCondition() {
        return text("RestartPolicy.Condition");
    }

    public String logDriverName() {
        return text("LogDriver.Name");
    }

    public List<Attachment> networks() {
        return wrapAll(trees("Networks"), Attachment::new);
    }

    public JsonObject resources() {
        return tree("Resources");
    }

    public String attachedContainerId() {
        return text("NetworkAttachmentSpec.ContainerID");
    }

    public boolean hasRestartPolicy() {
        return has("RestartPolicy");
    }

    public boolean hasLogDriver() {
        return has("LogDriver");
    }

    public boolean hasResources() {
        return has("Resources");
    }

    public boolean hasNetworks() {
        return has("Networks");
    }

    public List<GenericResource> genericResources() {
        return wrapAll(trees("Resources.Reservations.GenericResources"), GenericResource::new);
    }

    public String image() {
        return containerSpec().image();
    }

    /// The rules that choose a task's node.
    public static final class Placement extends JsonObject {
        public Placement(JsonObject json) {
            super(json.map());
        }

        public long maxReplicas() {
            return number("MaxReplicas");
        }

        public List<String> constraints() {
            return texts("Constraints");
        }

        public boolean hasPlatforms() {
            return has("Platforms");
        }

        public List<PlatformView> platforms() {
            return wrapAll(trees("Platforms"), PlatformView::new);
        }

        public List<Preference> preferences() {
            return wrapAll(trees("Preferences"), Preference::new);
        }
    }

    /// A network that a task joins.
    public static final class Attachment extends JsonObject {
        public Attachment(JsonObject json) {
            super(json.map());
        }

        public String target() {
            return text("Target");
        }

        public List<String> aliases() {
            return texts("Aliases");
        }
    }

    /// A node label over whose values the tasks are spread.
    public static final class Preference extends JsonObject {
        public Preference(JsonObject json) {
            super(json.map());
        }

        public String spreadOver() {
            return text("Spread.SpreadDescriptor");
        }
    }

    /// A reservation of a resource that nodes declare, by count or by name.
    public static final class GenericResource extends JsonObject {
        public GenericResource(JsonObject json) {
            super(json.map());
        }

        public String countedKind() {
            return text("DiscreteResourceSpec.Kind");
        }

        public String namedKind() {
            return text("NamedResourceSpec.Kind");
        }

        public static List<GenericResource> listOf(List<JsonObject> objects) {
            return wrapAll(objects, GenericResource::new);
        }

        public JsonObject counted() {
            return tree("DiscreteResourceSpec");
        }
    }
}
