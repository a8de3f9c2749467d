package io.panal.web.cluster;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/// Reads the Engine API's lists into little memory, because the served dashboard holds them once for each user.
///
/// Services and tasks lose the parts of their specs that the dashboard does not show, such as the environment.
/// Equal objects are shared, so nobody may change a result.
final class CompactLists {
    /// The fields of a task that the dashboard reads, without the spec.
    private static final List<String> TASK_FIELDS = List.of(
            "ID", "ServiceID", "NodeID", "Slot", "CreatedAt", "DesiredState", "Status", "JobIteration", "CrashLoop");
    /// The fields of a task's spec that the dashboard reads.
    private static final List<String> TASK_SPEC_FIELDS =
            List.of("ContainerSpec.Image", "ContainerSpec.Healthcheck.Test", "RestartPolicy.Delay");
    /// The fields of a service's task template that the dashboard reads.
    private static final List<String> TEMPLATE_FIELDS = List.of(
            "Networks",
            "ContainerSpec.Image",
            "ContainerSpec.Secrets",
            "ContainerSpec.Configs",
            "ContainerSpec.Mounts");

    /// One instance of each JSON object that is still in use.
    private static final Map<Object, WeakReference<Object>> INSTANCES = new WeakHashMap<>();

    private CompactLists() {}

    /// Reads a list of nodes, services, tasks or networks.
    static List<JsonObject> read(PicturePart part, InputStream list) throws IOException {
        return Json.readList(
                list,
                object -> JsonObject.of(intern(
                        switch (part) {
                            case TASKS -> compactTask(new TaskView(object));
                            case SERVICES -> compactService(new ServiceView(object));
                            case NODES, NETWORKS -> object;
                        })));
    }

    private static JsonObject compactTask(TaskView task) {
        ServiceSpecView spec = new ServiceSpecView(task.spec());
        // Crashes count together only if the tasks' whole specs are equal.
        long checksum = Json.compact(spec.map()).hashCode();
        return select(task, TASK_FIELDS)
                .put("Spec", intern(select(spec, TASK_SPEC_FIELDS).put("Checksum", checksum)));
    }

    private static JsonObject compactService(ServiceView service) {
        ServiceSpecView spec = service.spec();
        spec.put("TaskTemplate", select(spec.taskTemplate(), TEMPLATE_FIELDS).map());
        spec.labelsObject()
                .map()
                .keySet()
                .removeIf(key -> !key.startsWith("io.panal.") && !key.equals(PictureJson.STACK_LABEL));
        return service.hasPreviousSpec() ? new ServiceView(service.put("PreviousSpec", Map.of())) : service;
    }

    /// Returns an object with only the fields at these dotted paths.
    private static JsonObject select(JsonObject object, List<String> paths) {
        JsonObject selection = JsonObject.empty();
        for (String path : paths) {
            if (object.has(path)) {
                int dot = path.lastIndexOf('.');
                JsonObject parent = dot < 0 ? selection : selection.make(path.substring(0, dot));
                parent.put(path.substring(dot + 1), object.at(path));
            }
        }
        return selection;
    }

    /// Returns the shared map that equals the object's.
    private static synchronized Object intern(JsonObject object) {
        Object shared =
                INSTANCES.computeIfAbsent(object.map(), WeakReference::new).get();
        return shared == null ? object.map() : shared;
    }
}
