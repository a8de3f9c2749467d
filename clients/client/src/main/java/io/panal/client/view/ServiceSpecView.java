package io.panal.client.view;

import io.panal.api.model.Deployment;
import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A service's spec, as a request sends it and a service has it.
public final class ServiceSpecView extends JsonObject {
    public ServiceSpecView(JsonObject json) {
        super(json.map());
    }

    public static List<ServiceSpecView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ServiceSpecView::new);
    }

    public static ServiceSpecView none() {
        return new ServiceSpecView(empty());
    }

    @Override
    public ServiceSpecView copy() {
        return new ServiceSpecView(super.copy());
    }

    public JsonObject endpointSpec() {
        return tree("EndpointSpec");
    }

    public boolean hasPorts() {
        return has("EndpointSpec.Ports");
    }

    public List<PortView> ports() {
        return wrapAll(trees("EndpointSpec.Ports"), PortView::new);
    }

    public Map<String, String> labels() {
        return strings("Labels");
    }

    public Mode mode() {
        return new Mode(tree("Mode"));
    }

    public JsonObject replicated() {
        return mode().replicated();
    }

    public JsonObject replicatedJob() {
        return mode().replicatedJob();
    }

    public String name() {
        return text("Name");
    }

    public List<TaskSpecView.Attachment> legacyNetworks() {
        return wrapAll(trees("Networks"), TaskSpecView.Attachment::new);
    }

    public UpdateConfig rollbackConfig() {
        return new UpdateConfig(tree("RollbackConfig"));
    }

    public TaskSpecView taskTemplate() {
        return new TaskSpecView(tree("TaskTemplate"));
    }

    public ContainerSpecView containerSpec() {
        return taskTemplate().containerSpec();
    }

    public String image() {
        return containerSpec().image();
    }

    public List<MountView> mounts() {
        return containerSpec().mounts();
    }

    public List<ContainerSpecView.Reference> secrets() {
        return containerSpec().secrets();
    }

    public List<TaskSpecView.Attachment> networks() {
        return taskTemplate().networks();
    }

    public List<String> constraints() {
        return taskTemplate().placement().constraints();
    }

    public List<PlatformView> platforms() {
        return taskTemplate().placement().platforms();
    }

    public UpdateConfig updateConfig() {
        return new UpdateConfig(tree("UpdateConfig"));
    }

    /// Returns the name without the stack's prefix.
    public String nameInStack() {
        String prefix = labels().getOrDefault(Deployment.STACK, "") + "_";
        return name().startsWith(prefix) ? name().substring(prefix.length()) : name();
    }

    /// Returns a copy of the container's variables that have a value, by name.
    public Map<String, String> variables() {
        Map<String, String> variables = new TreeMap<>();
        for (String pair : containerSpec().env()) {
            int equals = pair.indexOf('=');
            if (equals >= 0) {
                variables.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        return variables;
    }

    /// Replaces the container's variables that have a value, and sorts all as a compose file's plan does.
    public void putVariables(Map<String, String> variables) {
        make("TaskTemplate.ContainerSpec")
                .put(
                        "Env",
                        Stream.concat(
                                        containerSpec().env().stream()
                                                .filter(name -> !name.contains("=") && !variables.containsKey(name)),
                                        variables.entrySet().stream()
                                                .map(pair -> pair.getKey() + "=" + pair.getValue()))
                                .sorted()
                                .toList());
    }

    public String endpointSpecMode() {
        return text("EndpointSpec.Mode");
    }

    public JsonObject labelsObject() {
        return tree("Labels");
    }

    /// How many tasks a service has, and whether they end.
    public static final class Mode extends JsonObject {
        public Mode(JsonObject json) {
            super(json.map());
        }

        public boolean isGlobal() {
            return has("Global");
        }

        public boolean isGlobalJob() {
            return has("GlobalJob");
        }

        public boolean isReplicated() {
            return has("Replicated");
        }

        public boolean hasReplicas() {
            return has("Replicated.Replicas");
        }

        public long replicas() {
            return number("Replicated.Replicas");
        }

        public boolean isReplicatedJob() {
            return has("ReplicatedJob");
        }

        public long maxConcurrent() {
            return number("ReplicatedJob.MaxConcurrent");
        }

        public long totalCompletions() {
            return number("ReplicatedJob.TotalCompletions");
        }

        public JsonObject replicated() {
            return tree("Replicated");
        }

        public JsonObject replicatedJob() {
            return tree("ReplicatedJob");
        }
    }

    /// How an update or a rollback replaces tasks.
    public static final class UpdateConfig extends JsonObject {
        public UpdateConfig(JsonObject json) {
            super(json.map());
        }

        public long monitorNanos() {
            return number("Monitor");
        }

        public String order() {
            return text("Order");
        }

        public long delayNanos() {
            return number("Delay");
        }

        public double maxFailureRatio() {
            return decimal("MaxFailureRatio");
        }
    }
}
